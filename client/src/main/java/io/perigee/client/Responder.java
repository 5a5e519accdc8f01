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
    /** The result of {@code reply} if the message to answer is not a request. */
    long NOT_A_REQUEST = -20;

    /**
     * Pass requests to the handler, keep the sessions alive, and connect if necessary. Never waits. Messages are held
     * back while replies cannot be sent, so a handler that replies once to its message meets no back-pressure.
     *
     * @param limit largest number of messages.
     * @return number of messages that were handed out.
     */
    int poll(MessageHandler handler, int limit);

    /**
     * Send a reply that has only a body.
     *
     * @param request as the handler has got it, or a view of a copy.
     * @return {@link #ACCEPTED}, {@link #NOT_A_REQUEST}, or a negative result of {@link Publisher}.
     */
    long reply(RecordView request, DirectBuffer buffer, int offset, int length);

    /**
     * Send a reply that has keys, properties or other fields besides its body.
     *
     * @param message whose topic, queue and tag are replaced; can be reused when this returns.
     * @return as {@link #reply(RecordView, DirectBuffer, int, int)}.
     */
    long reply(RecordView request, OutgoingMessage message);

    /**
     * The number of replies that the broker has not acknowledged yet. Poll until it is 0 before closing the responder.
     */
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
     * @throws PerigeeException with the reason, after the timeout or earlier if more time cannot help.
     */
    void awaitConnected(Duration timeout);

    /** Close the subscriber and the publisher. Idempotent. A handler must not call it. */
    @Override
    void close();
}
