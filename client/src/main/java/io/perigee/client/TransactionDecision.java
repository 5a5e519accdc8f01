package io.perigee.client;

/** The decision of a {@link TransactionHandler} about a transaction. */
public enum TransactionDecision
{
    /** The local transaction is committed: deliver the message. */
    COMMIT,
    /** The local transaction is not committed, and never will be. */
    ROLLBACK,
    /** The transaction stays open, until it is ended by its id or the broker checks it. */
    UNKNOWN
}
