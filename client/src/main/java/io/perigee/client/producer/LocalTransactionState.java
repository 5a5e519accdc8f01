package io.perigee.client.producer;

/** The answer of a {@link TransactionListener}. */
public enum LocalTransactionState
{
    /** The local transaction is committed: deliver the message. */
    COMMIT_MESSAGE,
    /** The local transaction is not committed, and never will be. */
    ROLLBACK_MESSAGE,
    /** The outcome is not known yet, so the broker checks the transaction again later. The spelling is RocketMQ's. */
    UNKNOW
}
