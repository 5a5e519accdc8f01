package io.perigee.client;

import io.perigee.protocol.ErrorCode;
import org.agrona.DirectBuffer;

import java.time.Duration;

/**
 * Sends messages in transactions to a topic at one broker, and answers that broker's checks for its producer group: in
 * the caller's thread, without waiting, and without allocation except for checks. Half messages and ends are sent again
 * after a lost session, and take effect once. Belongs to one thread.
 */
public interface TransactionPublisher extends AutoCloseable
{
    /**
     * Largest number of commits and rollbacks that can wait for their answers. From half of this number on, the
     * publisher takes no half messages and no checks.
     */
    int MAX_PENDING_ENDS = 8192;

    /**
     * Send a half message, which no consumer gets before its commit.
     *
     * @return a sequence that the handler gets with the answer, or a negative result of {@link Publisher}.
     */
    long prepare(int queueId, DirectBuffer buffer, int offset, int length);

    /**
     * Send a half message with more than a body. Its property {@code CHECK_IMMUNITY_TIME_IN_SECONDS} sets the time of
     * the first check.
     *
     * @param message without a topic and a delay; can be reused when this returns.
     * @return as {@link #prepare(int, DirectBuffer, int, int)}.
     */
    long prepare(OutgoingMessage message);

    /**
     * Commit a transaction of the group. The next polls send the request until it is answered.
     *
     * @return false before the first connection, at {@link #MAX_PENDING_ENDS}, and after the close.
     * @throws IllegalArgumentException if no transaction can have the id.
     */
    boolean commit(long transactionId);

    /** Roll a transaction of the group back, in the manner of {@link #commit}. */
    boolean rollback(long transactionId);

    /**
     * Call the handler, send ends, keep the sessions alive, connect. Never waits. A handler must not call it.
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
    default boolean isClosed()
    {
        return ErrorCode.CLIENT_CLOSED == fault();
    }

    /** The last error; OK while none is known. */
    ErrorCode fault();

    /**
     * Poll until the publisher is connected.
     *
     * @throws PerigeeException with the reason, after the timeout or earlier if more time cannot help.
     */
    void awaitConnected(Duration timeout);

    /** Poll until nothing is in flight; false after the timeout. */
    boolean awaitAnswers(Duration timeout);

    /** End the sessions. What is in flight gets OUTCOME_UNKNOWN. Idempotent. A handler must not call it. */
    @Override
    void close();
}
