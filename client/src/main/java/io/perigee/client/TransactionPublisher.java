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
     * Largest number of commits and rollbacks that can wait for the broker's answer. Once half as many wait, the
     * publisher starts no new transactions, and does not take the broker's queries about undecided transactions.
     */
    int MAX_PENDING_ENDS = 8192;

    /**
     * Send a half message, which no consumer gets before its commit.
     *
     * @return a sequence that the handler gets with the answer, or a negative result of {@link Publisher}.
     */
    long prepare(int queueId, DirectBuffer buffer, int offset, int length);

    /**
     * Open a transaction with a message that has keys or properties besides its body. Its property
     * {@code CHECK_IMMUNITY_TIME_IN_SECONDS} sets when the broker first checks the outcome.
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
     * Pass the results of half messages and the broker's checks to the {@link TransactionHandler}, send commits and
     * rollbacks, keep the sessions alive, and connect if necessary. Never waits. That handler must not call it.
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

    /**
     * Poll until the broker has answered all messages, commits and rollbacks. Returns false if the timeout expires
     * first.
     */
    boolean awaitAnswers(Duration timeout);

    /**
     * End the sessions. Unanswered messages, commits and rollbacks are reported as OUTCOME_UNKNOWN. Calling it again
     * has no effect. A handler must not call it.
     */
    @Override
    void close();
}
