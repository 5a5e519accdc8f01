package io.perigee.client.producer;

/** The result of a half message and of its local transaction. The queue offset is -1: a commit assigns it. */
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
