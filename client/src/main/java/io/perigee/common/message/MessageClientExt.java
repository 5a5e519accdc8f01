package io.perigee.common.message;

/**
 * A message as a consumer receives it. It has two ids: the message id, which the producer has assigned, and the offset
 * message id, which encodes where the message is stored.
 */
public class MessageClientExt extends MessageExt
{
    private static final long serialVersionUID = 1L;

    /**
     * Id that names the location of the message.
     *
     * @return hexadecimal digits that identify the broker's log and the message's position in it; every replica returns
     *         the same id.
     */
    public String getOffsetMsgId()
    {
        return super.getMsgId();
    }

    public void setOffsetMsgId(final String offsetMsgId)
    {
        super.setMsgId(offsetMsgId);
    }

    /**
     * Id that the producer's client gave.
     *
     * @return the id; the offset message id if the producer gave none.
     */
    @Override
    public String getMsgId()
    {
        final String uniqId = MessageClientIDSetter.getUniqID(this);
        return null == uniqId ? getOffsetMsgId() : uniqId;
    }

    /**
     * Id of the transaction in which the message was sent.
     *
     * @return the transaction id that the producer's TransactionListener has seen; null if the message was not sent in
     *         a transaction.
     */
    @Override
    public String getTransactionId()
    {
        final String id = super.getTransactionId();
        return null == id && null != getProperty(MessageConst.PROPERTY_PRODUCER_GROUP) ? getMsgId() : id;
    }

    /** This setter has no effect, because {@link #getMsgId()} returns the unique id from the message's properties. */
    @Override
    public void setMsgId(final String msgId)
    {
    }
}
