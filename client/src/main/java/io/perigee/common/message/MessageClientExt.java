package io.perigee.common.message;

/**
 * A message as a consumer receives it. Its id is the one that the producer's client gave; the offset message id names
 * its location.
 */
public class MessageClientExt extends MessageExt
{
    private static final long serialVersionUID = 1L;

    /**
     * Id that names the location of the message.
     *
     * @return log and position, in hexadecimal; the same from every replica.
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
     * @return the id that its TransactionListener got; null for a plain message.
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
