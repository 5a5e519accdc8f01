package io.perigee.client.internal.lowlatency.session;

import io.perigee.client.internal.shared.Namespace;
import io.perigee.protocol.GroupJoinEncoder;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.MessageQueryEncoder;
import io.perigee.protocol.OffsetCommitEncoder;
import io.perigee.protocol.OffsetQueryEncoder;
import io.perigee.protocol.SendBackEncoder;
import io.perigee.protocol.TopicDescribeEncoder;
import io.perigee.transport.session.BrokerSession;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.concurrent.TimeUnit;

import static io.perigee.journal.record.RecordTimes.US_PER_MS;

/**
 * Writes requests to a session. Each method returns the sequence of its frame, which the answer will name, or a
 * negative transport result if it was not written.
 */
public class RequestProxy
{
    /** Flag of a commit: answer when the offset is stored. */
    public static final int COMMIT_DURABLE = 1;
    /** Flag of a commit: the member waits, because unread messages are lost. */
    public static final int COMMIT_AFTER_LOSS = 2;
    /** The offset that the group has committed. */
    public static final int OFFSET_COMMITTED = 1;
    /** The first offset that is stored. */
    public static final int OFFSET_MIN = 2;
    /** The next offset to be written. */
    public static final int OFFSET_MAX = 3;
    /** The position at which the log starts. */
    public static final int LOG_START = 4;

    /** Messages with one of the producer's keys. */
    public static final int SEARCH_KEY = 1;
    /** Messages with a unique id. */
    public static final int SEARCH_UNIQUE_ID = 2;

    private static final int SEARCH_POSITION = 3;
    private static final int SEARCH_TIME = 4;
    private static final int SEARCH_BACKLOG = 5;
    private static final int SEARCH_TIME_BOUND = 10;
    private static final int SEARCH_OFFSET_BOUND = 11;
    private static final int SCRATCH_LENGTH = 2048;

    protected final UnsafeBuffer scratch = new UnsafeBuffer(new byte[SCRATCH_LENGTH]);
    protected final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    protected final Namespace namespace;

    private final TopicDescribeEncoder topicDescribeEncoder = new TopicDescribeEncoder();
    private final OffsetQueryEncoder offsetQueryEncoder = new OffsetQueryEncoder();
    private final MessageQueryEncoder messageQueryEncoder = new MessageQueryEncoder();
    private final OffsetCommitEncoder offsetCommitEncoder = new OffsetCommitEncoder();
    private final SendBackEncoder sendBackEncoder = new SendBackEncoder();
    private final BrokerSession session;

    /**
     * The method {@code wrapAndApplyHeader} of an encoder.
     *
     * @param <E> the encoder.
     */
    public interface Encoding<E>
    {
        E wrap(MutableDirectBuffer buffer, int offset, MessageHeaderEncoder header);
    }

    public RequestProxy(final BrokerSession session, final Namespace namespace)
    {
        this.session = session;
        this.namespace = namespace;
    }

    public final BrokerSession session()
    {
        return session;
    }

    public final Namespace namespace()
    {
        return namespace;
    }

    /** Begin a frame for {@link #write}. */
    public final <E> E frame(final Encoding<E> encoding)
    {
        return encoding.wrap(scratch, 0, headerEncoder);
    }

    /**
     * @param topic   name; empty to ask by id.
     * @param topicId 0 to ask by name.
     */
    public final long topicDescribe(final String topic, final int topicId)
    {
        return topicDescribe(topic, topicId, false);
    }

    /** Describe a topic, and start the {@link io.perigee.protocol.TopicWatch} of the session. */
    public final long topicWatch(final String topic)
    {
        return topicDescribe(topic, 0, true);
    }

    private long topicDescribe(final String topic, final int topicId, final boolean watches)
    {
        topicDescribeEncoder.wrapAndApplyHeader(scratch, 0, headerEncoder)
            .topicId(topicId).watchesLastValues(watches ? 1 : 0).topicName(namespace.qualify(topic));
        return write(topicDescribeEncoder.encodedLength());
    }

    /**
     * @param groupId 0 without a group.
     * @param kind    one of the constants.
     */
    public final long offsetQuery(final int topicId, final int queueId, final int groupId, final int kind)
    {
        offsetQueryEncoder
            .wrapAndApplyHeader(scratch, 0, headerEncoder)
            .topicId(topicId)
            .queueId(queueId)
            .groupId(groupId)
            .kind(kind);
        return write(offsetQueryEncoder.encodedLength());
    }

    /** @param memberId 0 to be the only member. */
    public final long groupJoin(
        final String group,
        final long memberId,
        final long subscriptionHash,
        final long tagsHash,
        final int commitKind,
        final String subscription)
    {
        return write(new GroupJoinEncoder().wrapAndApplyHeader(scratch, 0, headerEncoder).memberId(memberId)
            .subscriptionHash(subscriptionHash).tagsHash(tagsHash).commitKind(commitKind)
            .groupName(namespace.qualify(group)).subscription(subscription).encodedLength());
    }

    public final long offsetCommit(
        final int topicId,
        final int queueId,
        final int groupId,
        final long generation,
        final long queueOffset,
        final long logId,
        final int resetEpoch,
        final int flags)
    {
        return write(offsetCommitEncoder.wrapAndApplyHeader(scratch, 0, headerEncoder)
            .topicId(topicId).queueId(queueId).groupId(groupId).generation(generation).queueOffset(queueOffset)
            .logId(logId).resetEpoch(resetEpoch).durable(0 == (flags & COMMIT_DURABLE) ? 0 : 1)
            .afterLoss(0 == (flags & COMMIT_AFTER_LOSS) ? 0 : 1).encodedLength());
    }

    /** @param delayLevel 0 for the next one, negative for a dead letter. */
    public final long sendBack(
        final int topicId,
        final int queueId,
        final int groupId,
        final long position,
        final int delayLevel,
        final int maxReconsumeCount)
    {
        return write(sendBackEncoder.wrapAndApplyHeader(scratch, 0, headerEncoder)
            .topicId(topicId).queueId(queueId).groupId(groupId).position(position).delayLevel(delayLevel)
            .maxReconsumeCount(maxReconsumeCount).encodedLength());
    }

    /** Find the first message of a queue that was stored at a time or later. */
    public final long offsetByTime(final int topicId, final int queueId, final long timestampMs)
    {
        return offsetByTime(topicId, queueId, timestampMs, 0);
    }

    /** The same for a time that is so many microseconds later. */
    public final long offsetByTime(final int topicId, final int queueId, final long timestampMs, final int laterUs)
    {
        return search(SEARCH_TIME, topicId, queueId, "", timestampMs, 0, laterUs, 1);
    }

    /** Find the {@link Bound} at a store time, in a queue or in {@link Bound#ALL_QUEUES}. */
    public final long boundAtTime(final int topicId, final int queueId, final long timeNs)
    {
        final long timeUs = Math.ceilDiv(timeNs, TimeUnit.MICROSECONDS.toNanos(1));
        return search(SEARCH_TIME_BOUND, topicId, queueId, "", timeUs / US_PER_MS, 0, timeUs % US_PER_MS, 1);
    }

    /** The same at an offset, or at {@link Bound#LATEST}. */
    public final long boundAtOffset(final int topicId, final int queueId, final long queueOffset)
    {
        return search(SEARCH_OFFSET_BOUND, topicId, queueId, "", 0, 0, queueOffset, 1);
    }

    /** Look up the message at a position of the log. */
    public final long messageAt(final long position)
    {
        return search(SEARCH_POSITION, 0, 0, "", 0, 0, position, 1);
    }

    /** Measure the messages of a queue from an offset on. */
    public final long backlog(final int topicId, final int queueId, final long queueOffset)
    {
        return search(SEARCH_BACKLOG, topicId, queueId, "", 0, 0, queueOffset, 1);
    }

    /**
     * @param kind             one of the constants; the others are 0 or empty where they do not matter for it.
     * @param beginTimestampMs stored at this time or later.
     * @param endTimestampMs   stored at this time or earlier.
     */
    public final long search(
        final int kind,
        final int topicId,
        final int queueId,
        final String key,
        final long beginTimestampMs,
        final long endTimestampMs,
        final long position,
        final int maxCount)
    {
        messageQueryEncoder
            .wrapAndApplyHeader(scratch, 0, headerEncoder)
            .beginTimestampMs(beginTimestampMs)
            .endTimestampMs(endTimestampMs)
            .position(position)
            .kind(kind)
            .topicId(topicId)
            .queueId(queueId)
            .maxCount(maxCount)
            .key(key);
        return write(messageQueryEncoder.encodedLength());
    }

    /** Write the frame in the scratch buffer, which has its header and fields, but neither session nor sequence. */
    public final long write(final int encodedLength)
    {
        return session.send(scratch, MessageHeaderEncoder.ENCODED_LENGTH + encodedLength);
    }
}
