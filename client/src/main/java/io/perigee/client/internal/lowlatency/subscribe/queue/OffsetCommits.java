package io.perigee.client.internal.lowlatency.subscribe.queue;

import io.perigee.protocol.ErrorCode;
import org.agrona.DirectBuffer;

/**
 * Stores the offsets of a subscriber's group: by plain commits, or in steps together with messages.
 */
public interface OffsetCommits
{
    void onSessionOpen(boolean isMaster);

    default void onSessionEnded(final ErrorCode code)
    {
    }

    /** Returns whether a frame of the request session was an answer that only these commits can match. */
    default boolean onFrame(final int templateId, final DirectBuffer buffer, final int offset)
    {
        return false;
    }

    /** The broker has reported {@link QueueSubscription#groupOffset()}. */
    default void onGroupOffset(final QueueSubscription queue, final boolean isReset)
    {
    }

    /**
     * A poll has called the handler.
     *
     * @param mayBeExpired whether that took so long that the broker may have ended the session.
     */
    default void onHandled(final long durationNs, final boolean mayBeExpired)
    {
    }

    /** Whether no message may be handed out now, because its commit would find no room. */
    default boolean isFull()
    {
        return false;
    }

    /** Whether the group may be moved back to an earlier start, which repeats the messages that it has consumed. */
    default boolean mayRepeat()
    {
        return true;
    }

    void commit(QueueSubscription queue, long queueOffset);

    /** Commit where the group starts in a queue, without delay: the next member must not start elsewhere. */
    void commitStart(QueueSubscription queue);

    /** Have all commits stored. */
    void flush();

    /** Whether all work of the request session must be done without a pause. */
    boolean isFlushing();

    /** Whether the frames of the request session must be read without a pause. */
    default boolean awaitsAnswers()
    {
        return false;
    }

    /** The steps that wait for the broker. */
    default int inFlight()
    {
        return 0;
    }

    /** Whether no commit waits for the broker. */
    boolean areStored();

    void poll(long nowNs);

    /** Report a refused commit, once. */
    default void throwRefusal()
    {
    }

    /**
     * Send the last commit of a queue that this member releases.
     *
     * @return false if the queue cannot be released yet.
     */
    boolean sendLast(QueueSubscription queue);
}
