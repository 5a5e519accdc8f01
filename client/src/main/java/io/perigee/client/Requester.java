package io.perigee.client;

import io.perigee.protocol.ErrorCode;
import org.agrona.DirectBuffer;

import java.time.Duration;

/**
 * Sends requests to a topic at one broker, and receives their replies: an idempotent {@link Publisher} and a
 * {@link Subscriber}, in the caller's thread, without allocation and without waiting. Belongs to one thread.
 */
public interface Requester extends AutoCloseable
{
    /** Largest number of requests that can wait for their replies. */
    int MAX_PENDING = 4096;

    /**
     * Send a request to a queue of the topic.
     *
     * @return the id of the request, which is 1 for the first and then consecutive, or a negative result of
     *         {@link Publisher}: NOT_CONNECTED until replies can be received, BACK_PRESSURED at {@link #MAX_PENDING}.
     */
    long request(int queueId, DirectBuffer buffer, int offset, int length);

    /**
     * Send a request with more than a body.
     *
     * @param message without a topic; can be reused when this returns.
     * @return as {@link #request(int, DirectBuffer, int, int)}.
     */
    long request(OutgoingMessage message);

    /**
     * Hand out replies and failures, keep the sessions alive, connect. Never waits.
     *
     * @param limit largest number of replies.
     * @return how much was done; 0 if nothing.
     */
    int poll(ReplyHandler handler, int limit);

    /** The broker that requests go to; null as long as none was found. */
    BrokerInfo broker();

    /** Number of queues of the topic; 0 as long as it is not known. */
    int queueCount();

    /** Number of requests without an outcome. */
    int pending();

    /** Number of replies that were dropped, because their requests had an outcome already. */
    long droppedReplies();

    /** Whether requests can be sent and replies received. */
    boolean isConnected();

    /** Whether this requester or its client was closed. */
    default boolean isClosed()
    {
        return ErrorCode.CLIENT_CLOSED == fault();
    }

    /** The last error; OK while none is known. */
    ErrorCode fault();

    /**
     * Poll, without handing out replies or failures, until the requester is connected.
     *
     * @throws PerigeeException with the reason, after the timeout or earlier if more time cannot help.
     */
    void awaitConnected(Duration timeout);

    /** End the sessions. Pending requests get no outcome. Idempotent. A handler must not call it. */
    @Override
    void close();
}
