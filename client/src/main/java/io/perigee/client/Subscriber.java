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
     * holds the broker's log id and leadership term, by which the broker detects whether it has lost messages since.
     *
     * @param queueOffset of the next message.
     * @param logId       log of the broker that the offset belongs to; 0 for the log of the session.
     * @param term        of the broker when it reported or confirmed the offset.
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
     * Whether the subscriber is reading all its queues; in a group, these are the queues assigned to this member. It is
     * true from the end of the topic lookups until a session is lost.
     */
    boolean isConnected();

    /**
     * Whether the subscriber is connected, and has received the complete snapshot of each queue that it reads
     * {@linkplain Subscription#fromLastValues() from its last values}.
     */
    default boolean isSnapshotComplete()
    {
        return isConnected();
    }

    /**
     * Add patterns to the {@linkplain Subscription#keys watch list} of a topic. If the topic is read from its last
     * values, the handler gets the current value of each added key and then its changes; other keys are not delivered
     * again. The next poll sends the change, and a later one calls {@link SubscriptionListener#onWatching} for each
     * pattern. A handler or listener may call it, and the subscriber need not be connected.
     *
     * @throws PerigeeException if a pattern is malformed, the list would be too long, the topic has no list, or the
     *                          subscriber has a group. The list is then unchanged.
     */
    default void watch(final String topic, final String... patterns)
    {
        throw new UnsupportedOperationException("this subscriber has no watch lists");
    }

    /**
     * Remove patterns from the watch list of a topic. From this call on their messages are not handed out, unless
     * another pattern matches them. A pattern that is not on the list is ignored, even if a prefix covers it.
     *
     * @throws PerigeeException as {@link #watch}.
     */
    default void unwatch(final String topic, final String... patterns)
    {
        throw new UnsupportedOperationException("this subscriber has no watch lists");
    }

    /**
     * Whether the subscriber is receiving the messages whose keys match a pattern. That requires a connection, and the
     * pattern on the topic's watch list (its key filter). If the topic is read from its last values, the current values
     * of the matching keys must also have been delivered.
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
     * @return true without a group.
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
    default PerigeeException refusal(final String topic)
    {
        return null;
    }

    /**
     * Details of the last error, {@link #fault()}: the queue, topic or group that it concerns and, if a limit was
     * reached, the limit's value and setting.
     *
     * @return may be empty.
     */
    default String faultDetail()
    {
        return "";
    }

    /**
     * The reason why the last session was lost. At first it is the reason that this client has observed. After the
     * reconnect it is the broker's reason, such as SESSION_EXPIRED if this process was paused for a while.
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
     * Request that the broker stores all commits now. The call does not wait: poll until {@link #areCommitsStored()}.
     * Use a limit of 0 in those polls if messages lead to further commits; on a busy topic the wait may not end
     * otherwise.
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
     * Continue reading a queue at a position that the application has stored outside the broker. If the broker has lost
     * messages before that position in a crash or a restore, reading continues at the first message that was not read,
     * and the listener is notified.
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
     * The point up to which the subscriber has read {@linkplain Subscription#inLogOrder() in log order}. In a handler
     * this includes the current message. Between messages it moves past the records of other topics. Allocates.
     *
     * @return null without log order, and until the start is known.
     */
    default Bookmark bookmark()
    {
        return null;
    }

    /**
     * Write the {@link #bookmark()} without allocation, as {@link Bookmark#LENGTH} bytes for {@link Bookmark#decode}.
     *
     * @return false if there is none.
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
     * The number of bytes of the broker's log, including other topics, that a subscriber in log order has yet to read,
     * as the broker last reported.
     *
     * @return 0 if it has caught up; -1 without log order, or while it is not connected.
     */
    default long lagBytes()
    {
        return -1;
    }

    /**
     * For a subscription {@linkplain Subscription#inLogOrder() in log order}: the term of the master or leader from
     * which this subscriber reads. It is 0 until that broker has accepted the subscriber's position, and while the
     * subscriber is disconnected or reads from another replica.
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
     * @param delayLevel        1 for the shortest delay of the broker, 0 for one that rises with each retry, -1 to
     *                          store the message in the topic {@code %DLQ%GROUP} at once.
     * @param maxReconsumeCount after so many retries it is stored in that topic.
     * @return false if the broker cannot be asked now: try again after a later poll.
     */
    boolean sendBack(int topicId, int queueId, long position, int delayLevel, int maxReconsumeCount);

    /**
     * Report that the application has finished with a message, so that the broker may send that many more bytes of its
     * queue. This is needed only if the subscription has set {@link Subscription#returnsCredit(boolean)}.
     *
     * @param recordLengthBytes {@code message.length()} of a message that is done.
     */
    void returnCredit(int topicId, int queueId, int recordLengthBytes);

    /**
     * Keep measuring the latency of a message after the handler has returned. The broker samples some messages for
     * {@link Admin#stageLatencies()}. A handler that passes a message to another thread calls this, so that the stage
     * {@code handled} includes the work of that thread. Allocates for a sampled message only.
     *
     * @param position {@code message.position()}.
     * @return to be run once, by any thread, when the message is done; null if the message is not sampled.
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
     * Offset of the next message to be written to a queue, as the broker last reported it. In direct read it is the
     * offset after the last message that was read.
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
     * @throws PerigeeException      with the reason, after the timeout or earlier if more time cannot help. It is also
     *                               thrown if the thread is interrupted; the interrupt flag stays set.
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
     * Start to leave the consumer group gracefully. This member keeps each of its queues until
     * {@link SubscriptionListener#onQueueWanted} returns true for it. Close the subscriber once all queues are
     * released, or as soon as it is disconnected.
     *
     * @return false if the broker is not connected, or older than version 0.4.
     */
    @Internal
    default boolean leaveGroup()
    {
        return false;
    }

    /**
     * After {@link #leaveGroup()}, hand back to the broker each queue whose messages the application has finished.
     * Returns whether the broker has answered all requests to release a queue.
     */
    @Internal
    default boolean tryRelease()
    {
        return true;
    }

    /**
     * Close like {@link #closeNow()}, but without notifying the broker. As after a lost connection, the other members
     * of the group get this member's queues only when its leases on them have expired.
     */
    @Internal
    default void closeKeepingLeases()
    {
        closeNow();
    }

    /**
     * End the subscriber's request and delivery sessions. The call first waits until the commits are stored, even for a
     * broker that is still starting, but no longer than the client's close timeout. Messages whose commit could not be
     * stored are delivered again. An interrupt does not shorten the wait, and its flag stays set. Calling it again has
     * no effect.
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
    default void closeNow()
    {
        close();
    }
}
