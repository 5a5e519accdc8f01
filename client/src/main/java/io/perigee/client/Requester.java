package io.perigee.client;

import io.perigee.client.internal.shared.Replies;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import org.agrona.DirectBuffer;

import java.time.Duration;

/**
 * Sends requests to a topic at one broker, and receives their replies. It combines an idempotent {@link Publisher} and
 * a {@link Subscriber}, and runs in the caller's thread without allocation and without waiting. Belongs to one thread.
 */
public interface Requester extends AutoCloseable
{
    /** Largest number of requests that can wait for their first replies. */
    int MAX_PENDING = 4096;
    /** From this number of requests that wait for further replies on, new ones are back-pressured. */
    int MAX_OPEN = 1_000_000;

    /**
     * Whether a reply is the last one of its request. If it is not, the request waits for further replies without a
     * timeout.
     */
    static boolean isLast(final RecordView reply)
    {
        return Replies.isLast(reply);
    }

    /**
     * Send a request to a queue of the topic.
     *
     * @return the id of the request, counted consecutively from 1, or a negative error constant of {@link Publisher}:
     *         NOT_CONNECTED until the requester can receive replies, and BACK_PRESSURED while {@link #MAX_PENDING}
     *         requests are waiting for their first replies.
     */
    long request(int queueId, DirectBuffer buffer, int offset, int length);

    /**
     * Send a request that has keys, properties or other fields besides its body.
     *
     * @param message the request, whose topic must not be set. It can be reused when this method returns.
     * @return the id of the request, or a negative error constant, as for
     *         {@link #request(int, DirectBuffer, int, int)}.
     */
    long request(OutgoingMessage message);

    /**
     * Pass replies and failures to the handler, keep the sessions alive, and connect if necessary. Never waits.
     *
     * @param limit largest number of replies.
     * @return how much was done; 0 if nothing.
     */
    int poll(ReplyHandler handler, int limit);

    /**
     * Stop waiting for the replies to a request. The handler gets nothing more for it, and the responder is not told.
     *
     * @return false if the request had ended.
     */
    boolean abandon(long requestId);

    /** The broker that requests go to; null as long as none was found. */
    BrokerInfo broker();

    /** Number of queues of the topic; 0 as long as it is not known. */
    int queueCount();

    /** The number of requests that have neither received their last reply nor failed yet. */
    int pending();

    /** The number of replies that were dropped because their requests had already ended. */
    long droppedReplies();

    /** Whether requests can be sent and replies received. */
    boolean isConnected();

    /** Whether this requester or its client was closed. */
    boolean isClosed();

    /** The last error; OK while none is known. */
    ErrorCode fault();

    /**
     * Poll, without handing out replies or failures, until the requester is connected.
     *
     * @throws PerigeeException if the requester is not connected when the timeout expires, or earlier if the error is
     *                          permanent.
     */
    void awaitConnected(Duration timeout);

    /**
     * Wait as {@link Publisher#close()} does until the requests are stored, but not for their replies, and end the
     * sessions. Pending requests get no outcome. Idempotent. A handler must not call it.
     *
     * @throws PerigeeException if a pending request was refused, or is not known to be stored.
     */
    @Override
    void close();

    /** End the sessions without waiting. Pending requests may not be stored. */
    void closeNow();
}
