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
     * Called when the subscriber jumps in a queue, so that the next message does not directly follow the previous one.
     * This happens if messages were deleted or lost in a crash, if the broker's log was replaced by another one, or if
     * the group's offsets were reset.
     * <p>
     * A listener that overrides this method lets its subscriber continue after missing messages. Otherwise the queue
     * {@linkplain Subscription#skipGaps(boolean) waits}.
     *
     * @param topic      of the queue.
     * @param queueId    of the queue.
     * @param fromOffset the offset that would have been read next without the jump; -1 if the subscriber had no offset
     *                   in the queue yet.
     * @param toOffset   the offset at which reading continues.
     * @param code       why: OFFSET_TOO_SMALL, OFFSET_TOO_LARGE, OFFSET_MOVED, LOG_CHANGED or OFFSETS_RESET.
     */
    default void onOffsetMoved(
        final String topic, final int queueId, final long fromOffset, final long toOffset, final ErrorCode code)
    {
    }

    /**
     * A message is left out because it is damaged on the broker's disk; the queue goes on after it. Unless the
     * listener overrides this method, the queue {@linkplain Subscription#skipGaps(boolean) waits} at the message.
     *
     * @param topic       of the queue.
     * @param queueId     of the queue.
     * @param queueOffset of the message.
     * @param position    of the message in the broker's log.
     * @param file        the name of the broker's file that holds the damaged message, relative to its data directory.
     */
    default void onMessageDamaged(
        final String topic, final int queueId, final long queueOffset, final long position, final String file)
    {
    }

    /**
     * A queue cannot be read for now. The other queues go on, and this one is tried again every second. Called once for
     * each queue and reason.
     *
     * @param code        why the queue cannot be read, such as LIMIT_REACHED, TOPIC_NOT_READABLE or STORAGE_FULL. After
     *                    MESSAGE_TOO_LARGE, the queue is not read further until the application calls
     *                    {@link Subscriber#seek}. WAITS_AT_DAMAGE, WAITS_AT_GAP and WAITS_AFTER_LOSS mean that
     *                    the queue would {@linkplain Subscription#skipGaps(boolean) skip messages}.
     * @param explanation names the limit and its setting, if one was reached; may be empty.
     */
    default void onQueueRefused(final String topic, final int queueId, final ErrorCode code, final String explanation)
    {
    }

    /**
     * Called before the subscriber delivers a queue's snapshot, which consists of the
     * {@linkplain Subscription#fromLastValues() newest message of each key}. The snapshot omits deleted keys, so the
     * application should discard the values that it holds for that queue. A snapshot is delivered whenever the
     * subscriber starts to read a queue, and again if the subscriber may have missed a change: after
     * {@link #onOffsetMoved} or {@link #onMessageDamaged}, or if the broker has removed the record of a key's deletion
     * before the subscriber read it.
     * <p>
     * Unless the listener overrides this method, the subscriber stores the keys that it has delivered. Each of them
     * that a snapshot omits then reaches the handler as a deletion, before {@link #onSnapshotEnd}.
     */
    default void onSnapshotStart(final String topic, final int queueId)
    {
    }

    /**
     * Called when the last-value snapshot of a queue is complete: the value of each key has been delivered, and the
     * following messages are changes.
     *
     * @param queueOffset the offset from which the messages after the snapshot are delivered. Unless the subscription
     *                    conflates (skips outdated values of a key), the snapshot is exactly the state of the keys
     *                    before this offset.
     */
    default void onSnapshotEnd(final String topic, final int queueId, final long queueOffset)
    {
    }

    /**
     * Called when a key pattern that was added with {@link Subscriber#watch} has taken effect in all queues of the
     * topic. If the subscription starts with the newest stored message of each key, the handler has by then received
     * that message for each matching key. Not called if the pattern is removed before it takes effect.
     */
    default void onWatching(final String topic, final String pattern)
    {
    }

    /**
     * Called when the broker has refused a key pattern that was added with {@link Subscriber#watch}. The subscriber
     * removes the pattern from the topic's key filter.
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
     * Called when this member has lost a queue to another member of the group, because it was disconnected for too
     * long. The application must stop processing the messages of that queue that it has not finished. This method is
     * also called after {@link #onQueueEnded}, when the queue no longer exists.
     */
    default void onQueueLost(final String topic, final int queueId)
    {
    }

    /**
     * Called when a queue no longer exists. If the subscription starts with the newest message of each key, the
     * subscriber first gets an empty snapshot for the queue, which clears its keys. In a consumer group, the member
     * that owned the queue gets {@link #onQueueLost} after this call.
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
     * Called when the broker has answered a request to send a message back for a retry, with an explanation of any
     * error. By default it calls {@link #onSentBack(long, ErrorCode)}.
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
     * Called when the subscriber may be missing new messages, so that its silence does not mean a quiet topic, and
     * again when the code changes. The subscriber still delivers the messages that its replica has, and looks for a
     * current replica by itself. An ordinary failover is too short for this call.
     *
     * @param code        REPLICA_STALE if the replica has been cut off from its leader or master, or behind it, for
     *                    1.5 s; CONNECTION_SILENT if nothing has arrived from the broker for 2 s; otherwise the reason
     *                    why the subscriber has not been connected for 2 s.
     * @param explanation may be empty.
     */
    default void onStale(final ErrorCode code, final String explanation)
    {
    }

    /** Called after {@link #onStale}, when the subscriber reads from a current replica again. It may have a backlog. */
    default void onCurrent()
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
