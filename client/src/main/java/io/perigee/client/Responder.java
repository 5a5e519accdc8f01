package io.perigee.client;

import io.perigee.journal.record.RecordView;
import org.agrona.DirectBuffer;

import java.time.Duration;

/**
 * Reads requests at one broker, and stores their replies there. It combines a {@link Subscriber} and an idempotent
 * {@link Publisher}, and runs in the caller's thread without allocation and without waiting. Belongs to one thread.
 */
public interface Responder extends AutoCloseable
{
    /** The result of {@code reply} if the reply was sent, or will be sent by a later poll. */
    long ACCEPTED = 1;
    /** The result of {@code reply} if the message to answer is not a request, or the address is not open. */
    long NOT_A_REQUEST = -20;

    /**
     * Pass requests to the handler, keep the sessions alive, and connect if necessary. Never waits. A request is passed
     * to the handler only when a reply can be sent. Up to 4,096 replies, or 16 MiB, wait in the responder for room
     * or for a session, and only further ones are back-pressured.
     *
     * @param limit largest number of messages.
     * @return number of messages that were handed out.
     */
    int poll(MessageHandler handler, int limit);

    /**
     * Send the last reply to a request. It has only a body.
     *
     * @param request the request to answer: the view that the handler has received, or a view of a copy of that record.
     * @return {@link #ACCEPTED}, {@link #NOT_A_REQUEST}, or a negative result of {@link Publisher}.
     */
    long reply(RecordView request, DirectBuffer buffer, int offset, int length);

    /**
     * Send the last reply, with keys, properties or other fields besides its body.
     *
     * @param message the reply. Its topic, queue and tag are ignored. It can be reused when this method returns.
     * @return {@link #ACCEPTED} or a negative error constant, as for
     *         {@link #reply(RecordView, DirectBuffer, int, int)}.
     */
    long reply(RecordView request, OutgoingMessage message);

    /**
     * Send a reply at any time after its request, in the responder's thread. Replies arrive in their order.
     *
     * @param to     taken from the request, which this responder's broker has stored.
     * @param isLast whether no further reply follows. The address is then no longer open, if the reply is accepted.
     * @return {@link #ACCEPTED}, {@link #NOT_A_REQUEST} after the last reply, or a negative result of
     *         {@link Publisher}.
     */
    long reply(ReplyAddress to, DirectBuffer buffer, int offset, int length, boolean isLast);

    /**
     * The same with keys, properties or other fields besides the body.
     *
     * @return as {@link #reply(ReplyAddress, DirectBuffer, int, int, boolean)}.
     */
    long reply(ReplyAddress to, OutgoingMessage message, boolean isLast);

    /** The number of replies that the broker has not acknowledged yet. */
    int pending();

    /** Whether this responder or its client was closed. */
    default boolean isClosed()
    {
        return subscriber().isClosed();
    }

    /**
     * The subscriber that reads the requests. The application may use it to commit and to query offsets, but must not
     * poll it.
     */
    Subscriber subscriber();

    /**
     * The publisher that sends the replies, so that the application can set its ack handler.
     *
     * @return null until the subscriber has connected.
     */
    Publisher publisher();

    /**
     * Poll, without taking messages, until requests can be read and replies sent.
     *
     * @throws PerigeeException if the responder is not connected when the timeout expires, or earlier if the error is
     *                          permanent.
     */
    void awaitConnected(Duration timeout);

    /**
     * Wait for the replies as {@link Publisher#close()} does, and close the subscriber. Idempotent. A handler must not
     * call it.
     *
     * @throws PerigeeException if a reply has failed, and no ack handler has got that result.
     */
    @Override
    void close();

    /** End the sessions without waiting for replies and commits. */
    void closeNow();
}
