package io.perigee.client.producer;

import io.perigee.client.annotation.Internal;
import io.perigee.common.message.MessageQueue;
import io.perigee.protocol.OffsetMessageId;

/**
 * Where a message was stored.
 */
public class SendResult
{
    private SendStatus sendStatus;
    private String msgId;
    private String offsetMsgId;
    private MessageQueue messageQueue;
    private long queueOffset;
    private String recallHandle;
    private String transactionId;
    private String brokerName;
    private long bornTimestampMs;
    private long position;

    /**
     * Create a result whose fields are not set yet.
     */
    public SendResult()
    {
    }

    /**
     * Create the result of a send.
     *
     * @param sendStatus   how safe the message is.
     * @param msgId        id that the client gave; those of a batch are joined by commas.
     * @param offsetMsgId  id that tells where it is stored; that of the first message of a batch.
     * @param messageQueue its queue.
     * @param queueOffset  its number in the queue; that of the first message of a batch.
     */
    public SendResult(
        final SendStatus sendStatus,
        final String msgId,
        final String offsetMsgId,
        final MessageQueue messageQueue,
        final long queueOffset)
    {
        this.sendStatus = sendStatus;
        this.msgId = msgId;
        this.offsetMsgId = offsetMsgId;
        this.messageQueue = messageQueue;
        this.queueOffset = queueOffset;
    }

    /** Create the result for a stored message. Its offset message id is computed only on demand. */
    @Internal
    public SendResult(
        final SendStatus sendStatus,
        final String msgId,
        final long bornTimestampMs,
        final long position,
        final MessageQueue messageQueue,
        final long queueOffset)
    {
        this(sendStatus, msgId, null, messageQueue, queueOffset);
        this.brokerName = messageQueue.getBrokerName();
        this.bornTimestampMs = bornTimestampMs;
        this.position = position;
    }

    /**
     * State in which the message was stored.
     *
     * @return how safe it is.
     */
    public SendStatus getSendStatus()
    {
        return sendStatus;
    }

    public void setSendStatus(final SendStatus sendStatus)
    {
        this.sendStatus = sendStatus;
    }

    /**
     * Id that the client gave the message.
     *
     * @return the id; those of a batch are joined by commas.
     */
    public String getMsgId()
    {
        return msgId;
    }

    public void setMsgId(final String msgId)
    {
        this.msgId = msgId;
    }

    /**
     * Id that tells where the message is stored.
     *
     * @return the id; that of the first message of a batch.
     */
    public String getOffsetMsgId()
    {
        return null == offsetMsgId && null != brokerName ?
            OffsetMessageId.of(brokerName, bornTimestampMs, position) : offsetMsgId;
    }

    public void setOffsetMsgId(final String offsetMsgId)
    {
        this.offsetMsgId = offsetMsgId;
    }

    /**
     * Queue of the message.
     */
    public MessageQueue getMessageQueue()
    {
        return messageQueue;
    }

    public void setMessageQueue(final MessageQueue messageQueue)
    {
        this.messageQueue = messageQueue;
    }

    /**
     * Number of the message in its queue.
     *
     * @return the offset, from 0; that of the first message of a batch; -1 for a delayed message.
     */
    public long getQueueOffset()
    {
        return queueOffset;
    }

    public void setQueueOffset(final long queueOffset)
    {
        this.queueOffset = queueOffset;
    }

    /**
     * The handle with which {@link MQProducer#recallMessage(String, String)} recalls a delayed message.
     *
     * @return null unless the message is delayed.
     */
    public String getRecallHandle()
    {
        return recallHandle;
    }

    public void setRecallHandle(final String recallHandle)
    {
        this.recallHandle = recallHandle;
    }

    /** The id of the transaction, which equals the message id; null if the message was not sent in a transaction. */
    public String getTransactionId()
    {
        return transactionId;
    }

    public void setTransactionId(final String transactionId)
    {
        this.transactionId = transactionId;
    }

    @Override
    public String toString()
    {
        return "SendResult [sendStatus=" + sendStatus + ", msgId=" + msgId + ", offsetMsgId=" + getOffsetMsgId() +
            ", messageQueue=" + messageQueue + ", queueOffset=" + queueOffset + "]";
    }
}
