package io.perigee.client;

import io.perigee.protocol.ErrorCode;
import org.agrona.DirectBuffer;

import java.time.Duration;

/**
 * Sends messages in transactions to a topic at one broker, and answers that broker's checks of the producer group's
 * undecided transactions. It runs in the caller's thread without waiting, and allocates only for checks. Half messages
 * (which wait for their commit), commits and rollbacks are resent after a lost session, and take effect once. Belongs
 * to one thread.
 */
public interface TransactionPublisher extends AutoCloseable
{
    /**
     * The largest number of commits and rollbacks that can wait for the broker's answer. While half this number or more
     * are waiting, the publisher starts no new transactions, and accepts no queries from the broker about undecided
     * transactions.
     */
    int MAX_PENDING_ENDS = 8192;

    /**
     * Send a half message, which no consumer gets before its commit.
     *
     * @return a sequence that the handler gets with the answer, or a negative result of {@link Publisher}.
     */
    long prepare(int queueId, DirectBuffer buffer, int offset, int length);

    /**
     * Open a transaction with a message that has keys or properties besides its body. The message's property
     * {@code CHECK_IMMUNITY_TIME_IN_SECONDS} sets how long the broker waits before it first asks for the outcome of the
     * undecided transaction.
     *
     * @param message the message, which must have neither a topic nor a delay set. It can be reused when this method
     *                returns.
     * @return the sequence number of the send, or a negative error constant, as for
     *         {@link #prepare(int, DirectBuffer, int, int)}.
     */
    long prepare(OutgoingMessage message);

    /**
     * Commit a transaction of the group. The next polls send the request until it is answered.
     *
     * @return false if the commit was not accepted: the publisher has never been connected, is closed, or already has
     *         {@link #MAX_PENDING_ENDS} unanswered commits and rollbacks.
     * @throws IllegalArgumentException if the number is not a valid transaction id.
     */
    boolean commit(long transactionId);

    /** Roll a transaction of the group back, in the manner of {@link #commit}. */
    boolean rollback(long transactionId);

    /**
     * Pass the broker's acknowledgements of prepared (half) messages, and its queries about undecided transactions, to
     * the {@link TransactionHandler}. The call also sends commits and rollbacks, keeps the sessions alive, and connects
     * if necessary. It never waits, and the handler must not call it.
     *
     * @return how much was done; 0 if nothing.
     */
    int poll();

    /** Number of half messages, commits and rollbacks without an answer. */
    int inFlight();

    /** The broker that messages go to; null as long as none was found. */
    BrokerInfo broker();

    /** Number of queues of the topic; 0 as long as it is not known. */
    int queueCount();

    /** Whether half messages, commits and rollbacks can be sent. */
    boolean isConnected();

    /** Whether this publisher or its client was closed. */
    boolean isClosed();

    /** The last error; OK while none is known. */
    ErrorCode fault();

    /**
     * Poll until the publisher is connected.
     *
     * @throws PerigeeException if the publisher is not connected when the timeout expires, or earlier if the error is
     *                          permanent.
     */
    void awaitConnected(Duration timeout);

    /**
     * Poll until the broker has answered all messages, commits and rollbacks. Returns false if the timeout expires
     * first, or if one of them has failed since the last call that has seen all answers.
     */
    boolean awaitAnswers(Duration timeout);

    /**
     * Wait for the answers as {@link Publisher#close()} does, and end the sessions. The handler still decides the
     * transactions that are prepared during that wait. A second call has no effect. A handler must not call it.
     *
     * @throws PerigeeException if a commit or rollback has failed, and neither {@link TransactionHandler#onEnded} nor
     *                          {@link #awaitAnswers} has reported that.
     */
    @Override
    void close();

    /** End the sessions without waiting. Unanswered messages, commits and rollbacks are reported as OUTCOME_UNKNOWN. */
    void closeNow();
}
