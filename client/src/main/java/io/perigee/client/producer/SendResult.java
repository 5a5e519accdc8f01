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
     * @param sendStatus   how safely the message is stored.
     * @param msgId        the message id that the client has assigned; for a batch, the ids of all messages, joined by
     *                     commas.
     * @param offsetMsgId  the id that encodes where the message is stored; for a batch, the id of its first message.
     * @param messageQueue the queue that stores the message.
     * @param queueOffset  the offset of the message in its queue; for a batch, the offset of its first message.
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

    /**
     * Create the result for a stored message. The offset message id, which encodes the message's location in the log,
     * is computed only when it is requested.
     */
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
     * @return the status, which tells how safely the message is stored.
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
     * @return the message id; for a batch, the ids of all messages, joined by commas.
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
     * @return the id that encodes the message's location; for a batch, the id of its first message.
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
     * @return the queue offset, counted from 0; for a batch, the offset of its first message; -1 for a delayed message.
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
