package io.perigee.client;

import io.perigee.protocol.ErrorCode;

/**
 * Receives the events of a {@link Subscriber} besides messages. Only the subscriber's poll calls the listener, which
 * must not throw. If the method for an error is not overridden, that error is logged, once for each cause.
 */
public interface SubscriptionListener
{
    /** A listener with the default behaviour for every event. */
    SubscriptionListener NONE = new SubscriptionListener()
    {
    };

    /**
     * Called when reading of a queue continues at another offset than the one after the last message. Messages were
     * removed or lost in a crash, the broker has another log, or the offsets of the group were reset.
     *
     * @param topic      of the queue.
     * @param queueId    of the queue.
     * @param fromOffset that would have been next; -1 if the queue had no offset yet.
     * @param toOffset   that is next.
     * @param code       why: OFFSET_TOO_SMALL, OFFSET_TOO_LARGE, OFFSET_MOVED, LOG_CHANGED or OFFSETS_RESET.
     */
    default void onOffsetMoved(
        final String topic, final int queueId, final long fromOffset, final long toOffset, final ErrorCode code)
    {
    }

    /**
     * A message is left out because it is damaged on the broker's disk; the queue goes on after it.
     *
     * @param topic       of the queue.
     * @param queueId     of the queue.
     * @param queueOffset of the message.
     * @param position    of the message in the broker's log.
     * @param file        of the broker that holds it, within the data directory.
     */
    default void onMessageDamaged(
        final String topic, final int queueId, final long queueOffset, final long position, final String file)
    {
    }

    /**
     * A queue cannot be read for now. The other queues go on, and this one is tried again every second. Called once for
     * each queue and reason.
     *
     * @param code        why, such as LIMIT_REACHED, TOPIC_NOT_READABLE or STORAGE_FULL. After MESSAGE_TOO_LARGE the
     *                    queue waits for {@link Subscriber#seek}.
     * @param explanation names the limit and its setting, if one was reached; may be empty.
     */
    default void onQueueRefused(final String topic, final int queueId, final ErrorCode code, final String explanation)
    {
    }

    /**
     * A snapshot of the {@linkplain Subscription#fromLastValues() last values} of a queue starts. The snapshot omits
     * deleted keys, so the application should discard the values that it holds for that queue. Called for each queue
     * that the subscriber starts or acquires, and again if it may have missed a change: after {@link #onOffsetMoved} or
     * {@link #onMessageDamaged}, or if the broker has dropped a deletion marker that it has not read.
     */
    default void onSnapshotStart(final String topic, final int queueId)
    {
    }

    /**
     * Called when the last-value snapshot of a queue is complete: the value of each key has been delivered, and the
     * following messages are changes.
     *
     * @param queueOffset from which the changes follow. Without conflation the snapshot is exactly the state before it.
     */
    default void onSnapshotEnd(final String topic, final int queueId, final long queueOffset)
    {
    }

    /**
     * Called when a pattern of {@link Subscriber#watch} has taken effect in all queues. With last values, the handler
     * has by then received the last value of each matching key. Not called if the pattern is removed first.
     */
    default void onWatching(final String topic, final String pattern)
    {
    }

    /**
     * Called when the broker has refused a key pattern that was added with {@link Subscriber#watch}. The pattern is
     * removed from the subscriber's watch list.
     *
     * @param code        why, such as TOO_MANY_PATTERNS.
     * @param explanation names the limit and its setting.
     */
    default void onWatchRefused(
        final String topic, final String pattern, final ErrorCode code, final String explanation)
    {
    }

    /**
     * Called when this member of the group starts to read a queue. It is called for each queue even if the group has no
     * other member.
     */
    default void onQueueAcquired(final String topic, final int queueId)
    {
    }

    /**
     * Called when the group has no committed offset in a queue, and so starts reading it at the given offset.
     *
     * @param queueOffset of the first message that it will get.
     * @param olderCount  number of stored messages before that.
     */
    default void onGroupStarted(
        final String topic, final int queueId, final long queueOffset, final long olderCount)
    {
    }

    /**
     * Called when a queue is to move to another member of the group. No more messages of that queue are delivered.
     * Commit the finished messages in this call; the other member continues at that offset.
     *
     * @return false to be called again by a later poll, because messages of the queue are still being consumed.
     */
    default boolean onQueueWanted(final String topic, final int queueId)
    {
        return true;
    }

    /**
     * Another member of the group reads a queue, because this one was disconnected for too long. Messages that are not
     * done yet must not be consumed any more. Also called after {@link #onQueueEnded}.
     */
    default void onQueueLost(final String topic, final int queueId)
    {
    }

    /**
     * Called when a queue no longer exists. Before this call, a subscriber that reads its last values gets an empty
     * snapshot. After it, the group member that owned the queue gets {@link #onQueueLost}.
     *
     * @param code TOPIC_NOT_FOUND: the topic was deleted, so forget its offsets; a new topic of that name is read from
     *             its first message. QUEUE_NOT_FOUND: the topic has fewer queues. If the queue is added again, reading
     *             continues where it stopped; in a group, at the committed offset.
     */
    default void onQueueEnded(final String topic, final int queueId, final ErrorCode code)
    {
    }

    /**
     * The broker has answered {@link Subscriber#sendBack}.
     *
     * @param position of the message.
     * @param code     OK if the message is stored and will be delivered again. MESSAGE_NOT_FOUND if the broker no
     *                 longer has it. OUTCOME_UNKNOWN if it may or may not be delivered again. With any other code, no
     *                 retry is scheduled.
     */
    default void onSentBack(final long position, final ErrorCode code)
    {
    }

    /**
     * Like {@link #onSentBack(long, ErrorCode)}, which it calls by default.
     *
     * @param explanation names the limit and its setting, if one was reached; may be empty.
     */
    default void onSentBack(final long position, final ErrorCode code, final String explanation)
    {
        onSentBack(position, code);
    }

    /**
     * Called when the subscriber is reading all its queues, after the first connect and after each reconnect. In a
     * group, these are the queues assigned to this member.
     */
    default void onConnected()
    {
    }

    /**
     * The connection was lost or could not be made; the subscriber reconnects.
     *
     * @param code        why.
     * @param explanation may be empty.
     */
    default void onDisconnected(final ErrorCode code, final String explanation)
    {
    }

    /**
     * Called after a reconnect, with the broker's reason for ending the previous session. That reason was not available
     * yet at {@link #onDisconnected}. The call precedes {@link #onConnected()}.
     *
     * @param code why, such as SESSION_EXPIRED or SESSION_TOO_SLOW.
     */
    default void onSessionEndExplained(final ErrorCode code)
    {
    }
}
