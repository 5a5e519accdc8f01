package io.perigee.client;

import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;

/**
 * Decides the transactions of a {@link TransactionPublisher}, which calls it from its poll. An exception leaves the
 * transaction open, and is thrown by that poll.
 */
public interface TransactionHandler
{
    /**
     * Called when the broker has stored the half message, which consumers get only after a commit. Run the local
     * transaction now, or later in another thread.
     *
     * @param sequence      that {@link TransactionPublisher#prepare} has returned.
     * @param transactionId for {@link TransactionPublisher#commit} and {@link TransactionPublisher#rollback}.
     */
    TransactionDecision onPrepared(long sequence, long transactionId);

    /**
     * Called when the broker has refused the half message, which opens a transaction and is delivered only after the
     * commit. Do not run the local transaction. If the status is OUTCOME_UNKNOWN, the broker may have stored the
     * message after all, and will then ask for the transaction's outcome later.
     */
    void onFailure(long sequence, ErrorCode status);

    /**
     * The broker asks for the outcome of a transaction that any producer of the group has begun.
     *
     * @param message the half message; valid during the call.
     */
    TransactionDecision onCheck(TransactionInfo transaction, RecordView message);

    /**
     * The broker has answered a commit or a rollback.
     *
     * @param status OK if the transaction has been committed or rolled back as requested; otherwise the error.
     */
    default void onEnded(final long transactionId, final boolean isCommit, final ErrorCode status)
    {
    }
}
