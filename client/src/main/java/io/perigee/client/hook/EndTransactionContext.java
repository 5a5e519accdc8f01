package io.perigee.client.hook;

import io.perigee.client.producer.LocalTransactionState;
import io.perigee.common.message.Message;

/**
 * The information that an {@link EndTransactionHook} receives about a producer's decision on one transaction. The
 * setters change only this object, and do not affect the decision.
 */
public class EndTransactionContext
{
    private String producerGroup;
    private Message message;
    private String brokerAddr;
    private String msgId;
    private String transactionId;
    private LocalTransactionState transactionState;
    private boolean fromTransactionCheck;

    public String getProducerGroup()
    {
        return producerGroup;
    }

    public void setProducerGroup(final String producerGroup)
    {
        this.producerGroup = producerGroup;
    }

    /** The message of the transaction, with the properties that hooks have added to it. */
    public Message getMessage()
    {
        return message;
    }

    public void setMessage(final Message message)
    {
        this.message = message;
    }

    /**
     * HOST:PORT of the broker that holds the transaction's message; null if the topic's route no longer lists that
     * broker.
     */
    public String getBrokerAddr()
    {
        return brokerAddr;
    }

    public void setBrokerAddr(final String brokerAddr)
    {
        this.brokerAddr = brokerAddr;
    }

    public String getMsgId()
    {
        return msgId;
    }

    public void setMsgId(final String msgId)
    {
        this.msgId = msgId;
    }

    public String getTransactionId()
    {
        return transactionId;
    }

    public void setTransactionId(final String transactionId)
    {
        this.transactionId = transactionId;
    }

    /** This producer's decision about the transaction. The broker keeps the first commit or rollback that it gets. */
    public LocalTransactionState getTransactionState()
    {
        return transactionState;
    }

    public void setTransactionState(final LocalTransactionState transactionState)
    {
        this.transactionState = transactionState;
    }

    public boolean isFromTransactionCheck()
    {
        return fromTransactionCheck;
    }

    public void setFromTransactionCheck(final boolean fromTransactionCheck)
    {
        this.fromTransactionCheck = fromTransactionCheck;
    }
}
