package io.perigee.client;

import io.perigee.protocol.ErrorCode;
import org.agrona.DirectBuffer;

import java.time.Duration;

/**
 * A publisher with a name, which copies a source to its broker once and in order, across its own restarts. Each message
 * has a <i>position</i> in the source, and the broker keeps the last stored one. Belongs to one thread.
 * <pre>{@code
 * try (Feed feed = client.addFeed("xnas", "ticks"))
 * {
 *     for (long next = feed.awaitPosition(timeout) + 1; source.read(next, message); next++)
 *     {
 *         feed.offer(next, message);
 *     }
 * }
 * }</pre>
 * Positions start at 1 or more, rise, and may have gaps. A position that is stored or was just offered is a repeat, and
 * its message is not sent. After a temporary refusal or a lost session the feed repeats its unanswered sends by itself,
 * and no later message overtakes them.
 * <p>
 * The feed <i>stops</i> if another instance starts, or if the broker refuses a message for good. It then stores nothing
 * more, and each call that sends or polls throws a {@link PerigeeException} with the reason.
 *
 * @see FeedStatus
 */
public interface Feed extends AutoCloseable
{
    /**
     * Poll until this instance has started, and all its accepted messages are stored.
     *
     * @return the last stored position; 0 if the feed has never stored a message.
     * @throws PerigeeException at the timeout, or earlier if waiting cannot help. The feed keeps its messages.
     */
    long awaitPosition(Duration timeout);

    /** The last position that the broker has confirmed; -1 before the start. */
    long position();

    /** The topic that the feed was opened with. */
    PublishedTopic topic();

    /** Add another topic of the same broker, as {@link Publisher#addTopic(String)} does. */
    PublishedTopic addTopic(String name);

    /**
     * Send a message. The call polls from time to time, and waits for as long as the feed has no room, so no message is
     * left out. A message without a queue goes to queue 0.
     *
     * @throws PerigeeException         if the position goes back, the message cannot be sent, or the thread is
     *                                  interrupted while it waits. The message is then not sent.
     * @throws IllegalArgumentException if the message is delayed.
     */
    void offer(long position, OutgoingMessage message);

    /** Send a body to queue 0 of the feed's topic, as {@link #offer(long, OutgoingMessage)} does. */
    void offer(long position, DirectBuffer buffer, int offset, int length);

    /** Send messages that are stored all or none, and have one position together. Waits as an offer does. */
    void offerBatch(long position, PublishedTopic target, int queueId, MessageBatch batch);

    /**
     * Send a message without waiting or polling. After a negative result, offer the same position again: a later one
     * would leave this message out.
     *
     * @return the position, or a negative result of {@link Publisher}.
     * @throws PerigeeException if the position goes back.
     */
    long tryOffer(long position, OutgoingMessage message);

    /** Send a batch as {@link #tryOffer} sends a message. */
    long tryOfferBatch(long position, PublishedTopic target, int queueId, MessageBatch batch);

    /**
     * Read answers, repeat sends, and keep the session alive. Call it while the source is quiet, or readers learn after
     * the session timeout that the feed is lost. Never waits.
     *
     * @return how much was done; 0 if nothing.
     */
    int poll();

    /** Whether the broker accepts the messages of this instance now. */
    boolean isConnected();

    /** Why the feed waits or has stopped; OK if no error is known. */
    ErrorCode fault();

    /** Longest body, and longest batch, in bytes. */
    int maxMessageLengthBytes();

    /**
     * Wait for the accepted messages as {@link Publisher#close()} does, and until the broker has stored the close.
     *
     * @throws PerigeeException if one of them is not confirmed. The next instance continues at the right position.
     */
    @Override
    void close();

    /** End the instance without waiting. Readers see it as lost. */
    void closeNow();
}
