package io.perigee.client.producer;

/**
 * The result of a send in a transaction, with the outcome of its local transaction. The queue offset is -1, because the
 * message gets its offset only at the commit.
 */
public class TransactionSendResult extends SendResult
{
    private LocalTransactionState localTransactionState;

    public TransactionSendResult()
    {
    }

    public LocalTransactionState getLocalTransactionState()
    {
        return localTransactionState;
    }

    public void setLocalTransactionState(final LocalTransactionState localTransactionState)
    {
        this.localTransactionState = localTransactionState;
    }
}
