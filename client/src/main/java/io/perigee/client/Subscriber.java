package io.perigee.client;

import io.perigee.client.annotation.Internal;
import io.perigee.protocol.ErrorCode;
import org.agrona.MutableDirectBuffer;

import java.time.Duration;

/**
 * Reads messages in the caller's thread, without allocation and without waiting. {@link #poll} must be called
 * regularly: it also keeps the sessions alive, commits offsets, and reconnects after a failure. Belongs to one thread.
 * <p>
 * The messages of a queue come in order and, in the life of a subscriber, once. After a failure, the next member of the
 * group gets the messages again that were not committed.
 */
public interface Subscriber extends AutoCloseable
{
    /**
     * A reading position that an application can store, to resume a queue after a restart. Besides the queue offset it
     * holds the id of the broker's log and the leadership term, from which the broker can detect whether it has lost
     * messages since the position was taken.
     *
     * @param queueOffset of the next message.
     * @param logId       the id of the broker's log to which the offset refers; 0 for the log of the broker that the
     *                    subscriber is connected to.
     * @param term        the broker's leadership term at the time when it reported or confirmed the offset.
     */
    record Position(long queueOffset, long logId, long term)
    {
    }

    /**
     * Pass messages to the handler, keep the sessions alive, send commits, and connect if necessary. Never waits.
     *
     * @param limit largest number of messages.
     * @return number of messages that were handed out.
     * @throws IllegalStateException if a message handler calls it.
     */
    int poll(MessageHandler handler, int limit);

    /**
     * Whether the subscriber is reading all its queues; in a consumer group, these are the queues assigned to this
     * member. The result becomes true once all topics have been looked up at the broker, and false again when a session
     * is lost.
     */
    boolean isConnected();

    /**
     * Whether the subscriber is connected, and has received the initial snapshot (the newest message of each key) of
     * every queue that it reads {@linkplain Subscription#fromLastValues() starting with such a snapshot}.
     */
    default boolean isSnapshotComplete()
    {
        return isConnected();
    }

    /**
     * Whether all messages before the {@linkplain Subscription#untilTime end of the subscription} were handed out. A
     * member of a group considers the queues that it reads. Further polls deliver nothing.
     *
     * @return false if the subscription has no end.
     */
    default boolean isAtEnd()
    {
        return false;
    }

    /**
     * The same for one queue, which is true also while another member of the group reads it.
     */
    default boolean isAtEnd(final int topicId, final int queueId)
    {
        return isAtEnd();
    }

    /**
     * The time until the next message of a {@linkplain Subscription#speed paced} subscription is due. A thread that
     * sleeps must wake early, because a sleep lasts at least 50 microseconds too long, and must poll each second.
     *
     * @return 0 if no message waits for its time.
     */
    default long dueInNs()
    {
        return 0;
    }

    /**
     * Add key patterns to a topic's {@linkplain Subscription#keys watch list}, the filter that selects messages by
     * their keys. If the subscription starts with the newest stored message of each key, the handler gets that message
     * for each newly matching key and then its later messages; other keys are not delivered again. The next poll sends
     * the change to the broker, and a later poll calls {@link SubscriptionListener#onWatching} for each pattern. A
     * handler or listener may call this method, and the subscriber need not be connected.
     *
     * @throws PerigeeException if a pattern is malformed, the topic would have too many patterns, the topic was not
     *                          subscribed with a key filter, or the subscriber belongs to a consumer group. The
     *                          patterns are then unchanged.
     */
    void watch(String topic, String... patterns);

    /**
     * Remove key patterns from a topic's watch list, the filter that selects messages by their keys. From this call on,
     * messages with those keys are no longer delivered, unless another pattern matches them. Only patterns that are
     * literally on the list are removed; any other is ignored, even if a prefix pattern on the list covers it.
     *
     * @throws PerigeeException in the same cases as {@link #watch}, such as a malformed pattern or a topic that was not
     *                          subscribed with a key filter.
     */
    void unwatch(String topic, String... patterns);

    /**
     * Whether a key pattern is in effect, so that the subscriber receives the messages whose keys match it. This
     * requires that the subscriber is connected, and that the pattern is part of the topic's key filter. If the
     * subscription starts with the newest stored message of each key, those messages must also have been delivered for
     * the matching keys.
     */
    default boolean isWatching(final String topic, final String pattern)
    {
        return false;
    }

    /**
     * Whether this group member certainly still owns the queues that it reads. The result is false once the broker has
     * been unreachable for the session timeout, and no message of these queues may be consumed then. Any thread may
     * call this.
     *
     * @return always true if the subscriber belongs to no consumer group.
     */
    boolean hasLease();

    /**
     * Whether {@link #close()} was called.
     */
    boolean isClosed();

    /**
     * The last error. While the subscriber is connected, it is the reason why a queue cannot be read: see
     * {@link SubscriptionListener#onQueueRefused}.
     *
     * @return OK while none is known.
     */
    ErrorCode fault();

    /**
     * The reason why access control keeps the subscriber from reading a topic: the broker refuses the session, the
     * group, or that topic. Polls continue to read the other topics, and retry the refused one.
     *
     * @return null if no refusal is known.
     */
    PerigeeException refusal(String topic);

    /**
     * Details of the last error, {@link #fault()}: the queue, topic or group that it concerns and, if a limit was
     * reached, the limit's value and setting.
     *
     * @return may be empty.
     */
    String faultDetail();

    /**
     * The reason why the most recent session with the broker was lost. Until the subscriber has reconnected, this is
     * the reason that the client has observed. Afterwards it is the reason that the broker reports. A timeout is
     * SESSION_EXPIRED if this process has paused for too long, and otherwise CONNECTION_SILENT.
     *
     * @return OK if no session was lost yet.
     */
    ErrorCode lastSessionEnd();

    /**
     * Whether messages are {@linkplain Subscription#directRead(boolean) read directly} from the broker's mapped log
     * now, and if not, why.
     */
    default DirectReadState directReadState()
    {
        return DirectReadState.OFF;
    }

    /**
     * The number of delivered messages that were read directly from the broker's mapped log, instead of being sent by
     * the broker.
     */
    default long directMessages()
    {
        return 0;
    }

    /**
     * The broker that messages come from.
     *
     * @return null as long as none was found.
     */
    BrokerInfo broker();

    /**
     * Id of a topic of the subscription, as messages carry it.
     *
     * @return 0 as long as it was not looked up.
     */
    int topicId(String topic);

    /**
     * Name of a topic.
     *
     * @return null if it is not of this subscription.
     */
    String topic(int topicId);

    /**
     * Number of queues of a topic of the subscription.
     *
     * @return 0 as long as it was not looked up.
     */
    int queueCount(String topic);

    /**
     * Commit an offset in a queue of the subscription's first topic: see {@link #commit(int, int, long)}.
     *
     * @return false if there is no group, the subscriber does not read that queue, or is closed.
     */
    boolean commit(int queueId, long nextOffset);

    /**
     * Commit all messages of a queue before an offset, for the group. A later poll sends the commit; after a crash
     * before that, the messages are delivered again. The broker refuses an offset past the end of the queue, and a
     * later poll throws that error.
     *
     * @param nextOffset where the group goes on.
     * @return false if there is no group, the subscriber does not read that queue, or is closed.
     */
    boolean commit(int topicId, int queueId, long nextOffset);

    /**
     * Request that the broker stores all pending offset commits now. The call does not wait: poll until
     * {@link #areCommitsStored()} returns true. If handling a message causes another commit, poll with a message limit
     * of 0; otherwise, on a busy topic, new commits may stay pending forever.
     */
    void flushCommits();

    /**
     * Whether the broker has stored all commits, as durably as its acknowledgement level promises.
     */
    boolean areCommitsStored();

    /**
     * Continue reading a queue at another offset.
     *
     * @param queueOffset of the next message to be handed out, 0 or more.
     * @return false if the subscriber does not read that queue.
     */
    default boolean seek(final int topicId, final int queueId, final long queueOffset)
    {
        return seek(topicId, queueId, new Position(queueOffset, 0, 0));
    }

    /**
     * Continue reading a queue at a position that the application has saved outside the broker. If the broker has since
     * lost messages before that position, in a crash or a restore from a backup, reading continues instead at the first
     * message that the application has not read, and the {@link SubscriptionListener} is notified.
     *
     * @return false if the subscriber does not read that queue.
     */
    boolean seek(int topicId, int queueId, Position position);

    /**
     * Position of the next message of a queue.
     *
     * @return null if the subscriber does not read that queue.
     */
    Position position(int topicId, int queueId);

    /**
     * The position in the broker's log up to which this subscriber has read, if it reads its topics
     * {@linkplain Subscription#inLogOrder() in the order of the log}. The application can save it to resume there.
     * Inside a message handler, the current message counts as read. The position also advances over records of topics
     * that are not subscribed. The call allocates memory.
     *
     * @return null if the subscriber does not read in the order of the log, or does not know its start position yet.
     */
    default Bookmark bookmark()
    {
        return null;
    }

    /**
     * Write the subscriber's current reading position in the log, the {@link #bookmark()}, to a buffer without
     * allocating memory. It takes {@link Bookmark#LENGTH} bytes, which {@link Bookmark#decode} can read.
     *
     * @return false if the subscriber has no such position: it does not read in the order of the log, or does not know
     *         its start yet.
     */
    default boolean putBookmark(final MutableDirectBuffer buffer, final int offset)
    {
        return false;
    }

    /**
     * The position in the broker's log up to which this subscriber has read; see {@link #bookmark()}.
     *
     * @return -1 if there is none.
     */
    default long bookmarkPosition()
    {
        return -1;
    }

    /**
     * How far this subscriber is behind the end of the broker's log, in bytes, as the broker last reported. Records of
     * other topics are included. This applies only to a subscriber that reads in the order of the log, instead of queue
     * by queue.
     *
     * @return 0 if it has caught up; -1 without log order, or while it is not connected.
     */
    default long lagBytes()
    {
        return -1;
    }

    /**
     * The leadership term of the master or leader that this subscriber reads from, if it reads
     * {@linkplain Subscription#inLogOrder() in the order of the broker's log}. The result is 0 until that broker has
     * accepted the subscriber's start position, while the subscriber is disconnected, and while it reads from a slave
     * or follower.
     */
    @Internal
    default long confirmedTerm()
    {
        return 0;
    }

    /**
     * Send a message back that this member has failed on, so that its group gets it again later: see
     * {@link Subscription#retries()}. {@link SubscriptionListener#onSentBack} reports when the broker has stored it. Do
     * not commit an offset past the message before that.
     *
     * @param position          {@code message.position()}.
     * @param delayLevel        selects the delay before the retry: 1 for the broker's shortest delay level, 0 for a
     *                          delay that grows with each retry, -1 for no retry, which stores the message in the
     *                          dead-letter topic {@code %DLQ%GROUP} at once.
     * @param maxReconsumeCount the number of retries after which the message is stored in the group's dead-letter topic
     *                          instead of being retried again.
     * @return false if the broker cannot be asked now: try again after a later poll.
     */
    boolean sendBack(int topicId, int queueId, long position, int delayLevel, int maxReconsumeCount);

    /**
     * Report that the application has finished with a message, so that the broker may send that many more bytes of its
     * queue. This is needed only if the subscription has set {@link Subscription#returnsCredit(boolean)}.
     *
     * @param recordLengthBytes the {@code message.length()} of the message that the application has finished with.
     */
    void returnCredit(int topicId, int queueId, int recordLengthBytes);

    /**
     * Extend the latency measurement of a message beyond the return of its handler. The broker measures a sample of the
     * messages for {@link Admin#stageLatencies()}. A handler that passes a message to another thread calls this method,
     * so that the reported time of the stage {@code handled} includes that thread's work. The call allocates memory
     * only if the message is in the sample.
     *
     * @param position {@code message.position()}.
     * @return an action that ends the measurement. Run it once, in any thread, when the message is fully processed.
     *         Null if this message's latency is not measured.
     */
    Runnable deferHandled(long position);

    /**
     * Offset of the next message of a queue.
     *
     * @return -1 if it is not known.
     */
    long nextOffset(int topicId, int queueId);

    /**
     * Number of messages that the subscriber could not read because the broker had removed them, or because they are
     * damaged on its disk. The listener was told of each.
     *
     * @return 0 for a queue that is not read.
     */
    long missedMessages(int topicId, int queueId);

    /**
     * The offset that the next message written to a queue will get, as the broker last reported it. While the
     * subscriber reads directly from the broker's memory-mapped log, the result is instead the offset after the last
     * message that it has read.
     *
     * @return -1 if it is not known.
     */
    long maxOffset(int topicId, int queueId);

    /**
     * Offset of the first stored message of a queue, as the broker last reported it: see
     * {@link Subscription#tracksMinOffsets(boolean)}.
     *
     * @return -1 if it is not known.
     */
    default long minOffset(final int topicId, final int queueId)
    {
        return -1;
    }

    /**
     * Poll, without taking messages, until the subscriber is connected and reading all its queues.
     *
     * @throws PerigeeException      if the subscriber is not connected when the timeout expires, or earlier if the
     *                               error is permanent. It is also thrown if the thread is interrupted; the interrupt
     *                               flag stays set.
     * @throws IllegalStateException if the subscriber is closed.
     */
    void awaitConnected(Duration timeout);

    /**
     * Poll, without taking messages, until all commits are stored. If there is no session, the call also waits for the
     * next session.
     *
     * @return false if a commit is not known to be stored after the timeout.
     */
    boolean awaitCommits(Duration timeout);

    /**
     * Start to leave the consumer group gracefully. For each of its queues, this member remains the owner until
     * {@link SubscriptionListener#onQueueWanted} returns true, which signals that the application has finished with
     * that queue. Close the subscriber once all queues are released, or as soon as it is disconnected.
     *
     * @return false if the broker is not connected.
     */
    @Internal
    default boolean leaveGroup()
    {
        return false;
    }

    /**
     * Release to the broker each queue whose messages the application has finished processing; to be called after
     * {@link #leaveGroup()}. Returns true if no release request is still waiting for the broker's answer.
     */
    @Internal
    default boolean tryRelease()
    {
        return true;
    }

    /**
     * Close the subscriber like {@link #closeNow()}, but without notifying the broker, which treats it like a lost
     * connection. The other members of the group therefore get this member's queues only when its leases (time-limited
     * exclusive rights) on them have expired.
     */
    @Internal
    default void closeKeepingLeases()
    {
        closeNow();
    }

    /**
     * Close the subscriber and its sessions with the broker. The call first waits until the pending offset commits are
     * stored, even if the broker is still starting, but no longer than the client's close timeout. Messages whose
     * commit could not be stored will be delivered again. Interrupting the thread does not shorten the wait, and the
     * interrupt flag stays set. Further calls have no effect.
     *
     * @throws IllegalStateException if a message handler calls it.
     */
    @Override
    void close();

    /**
     * End the subscriber's sessions without waiting for commits. A thread that must not wait calls
     * {@link #flushCommits()}, polls until {@link #areCommitsStored()}, and then calls this. Idempotent.
     *
     * @throws IllegalStateException if a message handler calls it.
     */
    void closeNow();
}
