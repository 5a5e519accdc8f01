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
     * An offset of a queue, with what it needs to be valid after a restart of the subscriber and the broker.
     *
     * @param queueOffset of the next message.
     * @param logId       log of the broker that the offset belongs to; 0 for the log of the session.
     * @param term        of the broker when it has named or confirmed the offset.
     */
    record Position(long queueOffset, long logId, long term)
    {
    }

    /**
     * Hand out messages, keep the sessions alive, commit, connect. Never waits.
     *
     * @param limit largest number of messages.
     * @return number of messages that were handed out.
     * @throws IllegalStateException if a message handler calls it.
     */
    int poll(MessageHandler handler, int limit);

    /**
     * Whether all queues are read, in a group those of this member: from the end of the look-ups until a session is
     * lost.
     */
    boolean isConnected();

    /**
     * Whether the subscriber is connected, and has had the snapshot of each queue that it reads
     * {@linkplain Subscription#fromLastValues() from its last values}.
     */
    default boolean isSnapshotComplete()
    {
        return isConnected();
    }

    /**
     * Add patterns to the {@linkplain Subscription#keys watch list} of a topic. If the topic is read from its last
     * values, each added key brings its value and then its changes; other keys are not delivered again. The next poll
     * sends the change, and a later one calls {@link SubscriptionListener#onWatching} for each pattern. A handler or
     * listener may call it, and the subscriber need not be connected.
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
     * Whether the subscriber is connected, has a pattern on its list, and has had its last values if it reads any.
     */
    default boolean isWatching(final String topic, final String pattern)
    {
        return false;
    }

    /**
     * Whether the queues that this member of a group reads are certainly still its own. While they are not, because the
     * broker was not reached for the session timeout, no message of them may be consumed. Any thread.
     *
     * @return true without a group.
     */
    boolean hasLease();

    /**
     * Whether {@link #close()} was called.
     */
    boolean isClosed();

    /**
     * The last error. While connected, why a queue cannot be read: see {@link SubscriptionListener#onQueueRefused}.
     *
     * @return OK while none is known.
     */
    ErrorCode fault();

    /**
     * Why access control keeps the subscriber from a topic: it refuses the session, the group, or that topic. Polls
     * read the other topics, and try again.
     *
     * @return null if no refusal is known.
     */
    default PerigeeException refusal(final String topic)
    {
        return null;
    }

    /**
     * What {@link #fault()} is about: the queue, topic or group, and a limit with its value and setting.
     *
     * @return may be empty.
     */
    default String faultDetail()
    {
        return "";
    }

    /**
     * Why the last session was lost: first as this client saw it, then, once it is connected again, as the broker
     * explains it, such as SESSION_EXPIRED after this process was stopped for a while.
     *
     * @return OK if no session was lost yet.
     */
    ErrorCode lastSessionEnd();

    /**
     * Whether messages are {@linkplain Subscription#directRead(boolean) read directly} now, and why not.
     */
    default DirectReadState directReadState()
    {
        return DirectReadState.OFF;
    }

    /**
     * Number of messages that were read directly and handed out.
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
     * Commit in a queue of the first topic: see {@link #commit(int, int, long)}.
     *
     * @return false if there is no group, the subscriber does not read that queue, or is closed.
     */
    boolean commit(int queueId, long nextOffset);

    /**
     * Commit, for the group, all messages before an offset. A later poll sends it; after a crash in between they come
     * again. An offset past the end of the queue is refused, and a later poll throws that.
     *
     * @param nextOffset where the group goes on.
     * @return false if there is no group, the subscriber does not read that queue, or is closed.
     */
    boolean commit(int topicId, int queueId, long nextOffset);

    /**
     * Have all commits stored, without waiting for it: poll until {@link #areCommitsStored()}.
     */
    void flushCommits();

    /**
     * Whether all commits are stored, at the level that the broker promises.
     */
    boolean areCommitsStored();

    /**
     * Go on elsewhere in a queue.
     *
     * @param queueOffset of the next message to be handed out, 0 or more.
     * @return false if the subscriber does not read that queue.
     */
    default boolean seek(final int topicId, final int queueId, final long queueOffset)
    {
        return seek(topicId, queueId, new Position(queueOffset, 0, 0));
    }

    /**
     * Go on at a position that was stored outside of the broker. If a crash or a restore has taken back messages before
     * it, the queue goes on at the first message that was not read, and the listener is told.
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
     * How far the subscriber has read {@linkplain Subscription#inLogOrder() in log order}. In a handler this includes
     * the current message. Between messages it moves past the records of other topics. Allocates.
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
     * Position of the {@link #bookmark()}.
     *
     * @return -1 if there is none.
     */
    default long bookmarkPosition()
    {
        return -1;
    }

    /**
     * Bytes of the log, of all topics, that a subscriber in log order has still to read, as the broker last reported.
     *
     * @return 0 if it has caught up; -1 without log order, or while it is not connected.
     */
    default long lagBytes()
    {
        return -1;
    }

    /** Term in which a master or leader has accepted the bookmark; 0 while the subscriber does not read from one. */
    @Internal
    default long confirmedTerm()
    {
        return 0;
    }

    /**
     * Send a message back that this member has failed on, so that its group gets it again later: see
     * {@link Subscription#retries()}. {@link SubscriptionListener#onSentBack} reports that the broker has stored it.
     * Commit an offset after the message only then.
     *
     * @param position          {@code message.position()}.
     * @param delayLevel        1 for the shortest delay of the broker, 0 for one that rises with each retry, -1 to
     *                          store the message in the topic {@code %DLQ%GROUP} at once.
     * @param maxReconsumeCount after so many retries it is stored in that topic.
     * @return false if the broker cannot be asked now: try again after a later poll.
     */
    boolean sendBack(int topicId, int queueId, long position, int delayLevel, int maxReconsumeCount);

    /**
     * Make room for more messages of a queue, if the subscription {@link Subscription#returnsCredit(boolean) says} that
     * this call makes it.
     *
     * @param recordLengthBytes {@code message.length()} of a message that is done.
     */
    void returnCredit(int topicId, int queueId, int recordLengthBytes);

    /**
     * Called by a handler that passes its message to another thread, so that the stage {@code handled} of
     * {@link Admin#stageLatencies()} includes the work of that thread. Allocates for a sampled message only.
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
     * Poll, without taking messages, until all queues are read.
     *
     * @throws PerigeeException      with the reason, after the timeout or earlier if more time cannot help. Also if the
     *                               thread is interrupted, which stays so.
     * @throws IllegalStateException if the subscriber is closed.
     */
    void awaitConnected(Duration timeout);

    /**
     * Poll, without taking messages, until all commits are stored; if there is no session, also until the next one.
     *
     * @return false if a commit is not known to be stored after the timeout.
     */
    boolean awaitCommits(Duration timeout);

    /**
     * Leave the group, and keep each queue until {@link SubscriptionListener#onQueueWanted} allows its release. Close
     * the subscriber after that, or as soon as it is not connected.
     *
     * @return false if the broker is not connected, or older than version 0.4.
     */
    @Internal
    default boolean leaveGroup()
    {
        return false;
    }

    /** After {@link #leaveGroup()}: release the queues that are done, and return whether the broker has confirmed. */
    @Internal
    default boolean tryRelease()
    {
        return true;
    }

    /** Like {@link #closeNow()}, but the leases stay until their timeout, as those of a member that is cut off. */
    @Internal
    default void closeKeepingLeases()
    {
        closeNow();
    }

    /**
     * End both sessions. Commits are stored first, also if that means to wait for a broker that is starting, but no
     * longer than the close timeout of the context. Messages whose commit could not be stored come again. An interrupt
     * does not shorten this, and stays set. Idempotent.
     *
     * @throws IllegalStateException if a message handler calls it.
     */
    @Override
    void close();

    /**
     * End both sessions without waiting for commits. A thread that must not wait calls {@link #flushCommits()}, polls
     * until {@link #areCommitsStored()}, and then calls this. Idempotent.
     *
     * @throws IllegalStateException if a message handler calls it.
     */
    default void closeNow()
    {
        close();
    }
}
