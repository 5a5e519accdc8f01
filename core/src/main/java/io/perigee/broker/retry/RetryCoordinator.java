package io.perigee.broker.retry;

import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.delay.DelayedMessage;
import io.perigee.broker.delay.DelayedMessageLoader;
import io.perigee.broker.delay.DelayedMessages;
import io.perigee.broker.delay.SteadyClock;
import io.perigee.broker.group.Group;
import io.perigee.broker.group.GroupCoordinator;
import io.perigee.broker.group.GroupTable;
import io.perigee.broker.request.Feature;
import io.perigee.broker.request.RequestTable;
import io.perigee.broker.session.User;
import io.perigee.broker.timer.TimerCoordinator;
import io.perigee.broker.topic.Topic;
import io.perigee.broker.topic.TopicCoordinator;
import io.perigee.broker.topic.TopicQueue;
import io.perigee.broker.topic.TopicTable;
import io.perigee.journal.log.LogAppender;
import io.perigee.journal.log.LogReader;
import io.perigee.journal.log.MessageReader;
import io.perigee.journal.record.RecordFormat;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import io.perigee.pipeline.Position;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Limit;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

import static io.perigee.broker.config.BrokerContext.MAX_DELAYED_MESSAGES;
import static io.perigee.broker.group.FailedMessages.DEAD_LETTER_TOPIC_PREFIX;
import static io.perigee.broker.group.FailedMessages.RETRY_TOPIC_PREFIX;
import static io.perigee.journal.JournalContext.MAX_PAYLOAD_LENGTH;
import static io.perigee.journal.JournalContext.SEGMENT_LENGTH;

/**
 * Takes messages back that a consumer group has failed on, and delivers them again when they are due. Each step appends
 * a copy of the whole message, so that segments with older copies can be deleted:
 * <pre>
 *    message ──sent back──► delayed message ──due──► message of %RETRY%GROUP ──sent back──► … ──► %DLQ%GROUP
 * </pre>
 * The delayed message is a timer of the {@link TimerCoordinator}. While the log cannot have timers, it is a record of
 * type DELAYED, which this class delivers. Part of the sequencer.
 */
public final class RetryCoordinator implements Feature.Timed
{
    /** Level of the first retry, counted from 1; each further retry has the next level. */
    private static final int FIRST_LEVEL = 3;
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(1);
    /** Bytes that are copied in one duty cycle; the last message may exceed them. */
    private static final int COPY_LENGTH = 256 * 1024;
    /**
     * Segments after which a message that still waits is appended again, so that the first ones can be deleted; on a
     * full disk it is one.
     */
    private static final int KEPT_SEGMENTS = 4;
    /** The same for many messages, as a multiple of their length: otherwise copies would cause further copies. */
    private static final int KEPT_COPIES = 4;
    private static final long NOT_DELAYED = -1;

    private final RecordWriter writer;
    private final LogAppender log;
    private final TopicTable topics;
    private final GroupCoordinator groups;
    private final DelayedMessages delayed;
    private final TimerCoordinator timers;
    private final TopicCoordinator topicCoordinator;
    private final DelayedMessageLoader loader;
    private final MessageReader reader;
    private final Position commit;
    private final SteadyClock steadyClock = new SteadyClock();
    private final LongSupplier skippedNs;
    private final RetryOrigin origin;
    private final int maxDelayed;
    private final int maxPayloadLength;
    private final int maxRecordPayloadLength;
    private final long segmentLength;
    /** The message that was read last. */
    private RecordView message;
    private DelayedMessage next;
    private long nextNs;
    private long steadyMs;

    public RetryCoordinator(
        final BrokerContext ctx,
        final RecordWriter writer,
        final GroupCoordinator groups,
        final DelayedMessages delayed,
        final TimerCoordinator timers,
        final TopicCoordinator topicCoordinator,
        final DelayedMessageLoader loader,
        final LogReader reader)
    {
        this.writer = writer;
        this.log = writer.appender();
        this.topics = groups.table().topics();
        this.groups = groups;
        this.delayed = delayed;
        this.timers = timers;
        this.topicCoordinator = topicCoordinator;
        this.loader = loader;
        this.reader = new MessageReader(reader);
        this.commit = ctx.positions().commit();
        this.maxDelayed = ctx.get(MAX_DELAYED_MESSAGES);
        this.skippedNs = ctx.get(BrokerContext.SKIPPED_TIME);
        this.origin = new RetryOrigin(ctx.get(BrokerContext.NAME));
        this.maxPayloadLength = ctx.maxPayloadLength();
        this.maxRecordPayloadLength = ctx.journal().get(MAX_PAYLOAD_LENGTH);
        this.segmentLength = ctx.journal().get(SEGMENT_LENGTH);
    }

    @Override
    public void addRequests(final RequestTable requests)
    {
        requests.add(() -> new SendBackRequest(this));
    }

    @Override
    public void onStart(final long nowNs)
    {
        nextNs = nowNs;
    }

    GroupTable groupTable()
    {
        return groups.table();
    }

    /** Take a message back from a member of a group. */
    boolean sendBack(final SendBackRequest request)
    {
        final Group group = groups.groupOf(request.session, request.groupId);
        final ErrorCode status = status(request, group);
        request.status = status.status();
        // A member that has lost the answer, or the next owner of the queue, sends the same message again.
        final boolean hasCopy = ErrorCode.OK == status && hasCopyOf(request.position, group);
        // Slaves may not have that copy yet.
        request.endPosition = hasCopy ? writer.appendPosition() : 0;
        final boolean isDone = ErrorCode.OK != status || hasCopy || delay(request, group);
        reader.release();

        return isDone;
    }

    private ErrorCode status(final SendBackRequest request, final Group group)
    {
        if (null == group)
        {
            return ErrorCode.NOT_A_MEMBER;
        }
        final long position = request.position;
        if (position < 0 || position >= commit.get() || !isRead(position))
        {
            return ErrorCode.MESSAGE_NOT_FOUND;
        }
        final boolean isOfQueue = RecordType.MESSAGE == message.type() && null != topics.byId(request.topicId) &&
            request.topicId == message.topicId() && request.queueId == message.queueId();

        return isOfQueue ? ErrorCode.OK : ErrorCode.MESSAGE_NOT_FOUND;
    }

    private boolean isRead(final long position)
    {
        final boolean isValid = reader.verifiedAt(position) > 0;
        if (isValid)
        {
            message = reader.message().view();
        }

        return isValid;
    }

    /** Of the message that was read last. */
    private long position()
    {
        return reader.message().position();
    }

    private boolean hasCopyOf(final long position, final Group group)
    {
        return hasCopyIn(topics.byName(RETRY_TOPIC_PREFIX + group.name()), position) ||
            hasCopyIn(topics.byName(DEAD_LETTER_TOPIC_PREFIX + group.name()), position);
    }

    private boolean hasCopyIn(final Topic topic, final long position)
    {
        return null != topic && (delayed.hasCopyOf(position, topic.id()) || timers.hasRetryOf(position, topic.id()));
    }

    private boolean delay(final SendBackRequest request, final Group group)
    {
        final int originLength = encodeOrigin(topics.byId(request.topicId).name());
        if (originLength < 0)
        {
            return request.refuseAppend(originLength);
        }

        final int admitted = timers.admit();
        if (RecordWriter.NOT_READY == admitted)
        {
            return false;
        }

        final boolean isTimer = 0 == admitted;
        final boolean isDead = request.delayLevel < 0 || message.reconsumeCount() >= request.maxReconsumeCount;
        final User user = isTimer && !isDead ? request.session.user : null;
        return timers.isWithinQuota(user, false) ? store(request, group, user, isTimer, isDead, originLength) :
            request.finish(ErrorCode.QUOTA_EXCEEDED);
    }

    /** @param user whose quota the copy counts for; null for none. */
    private boolean store(
        final SendBackRequest request,
        final Group group,
        final User user,
        final boolean isTimer,
        final boolean isDead,
        final int originLength)
    {
        final int retries = message.reconsumeCount();
        final String name = (isDead ? DEAD_LETTER_TOPIC_PREFIX : RETRY_TOPIC_PREFIX) + group.name();
        final boolean isNew = null == topics.byName(name);
        final int topicId = topicCoordinator.findOrCreate(request, name);
        if (TopicCoordinator.NO_ROOM == topicId)
        {
            return true;
        }
        // A topic takes no more places than it leaves free, so that one group cannot stop the others.
        if (!isTimer && topicId > 0 && delayed.count(topicId) >= maxDelayed - delayed.count())
        {
            return request.refuse(Limit.DELAYED_MESSAGES, maxDelayed);
        }

        final long level = 0 == request.delayLevel ? (long)FIRST_LEVEL + retries : request.delayLevel;
        final long delayMs = isDead ? 0 : timers.levelMs(level);
        final long dueMs = isTimer ? timers.dueAfter(delayMs) : writer.storeTimestampMs() + delayMs;
        final long end = topicId < 0 ? topicId :
            copy(isTimer ? RecordType.TIMER : RecordType.DELAYED, topicId, dueMs, retries + 1, NOT_DELAYED,
            originLength);
        if (end < 0)
        {
            return request.refuseAppend(end);
        }
        timers.charge(user, false, dueMs);
        request.endPosition = end;
        request.isTopicNew = isNew;

        return true;
    }

    /**
     * Encode as much of the origin as a copy has room for. A replica of version 0.2 ends when it copies a record that
     * is longer than its longest message, so such a record passes the version gate.
     *
     * @return its length; 0 for none; or why the gate does not open yet, as of {@link RecordWriter}.
     */
    private int encodeOrigin(final String topic)
    {
        final int length = origin.encode(message, position(), topic, topic.startsWith(RETRY_TOPIC_PREFIX));
        final int ownLength = message.propertiesLength() - message.originLength();
        final int payloadLength = message.keysLength() + ownLength + message.bodyLength();
        final int recordRoom = Math.min(RecordLayout.U16_MAX - ownLength, maxRecordPayloadLength - payloadLength);
        final int messageRoom = Math.min(recordRoom, maxPayloadLength - payloadLength);
        if (length <= messageRoom)
        {
            return length;
        }

        final int admitted = length > recordRoom ?
            RecordWriter.TOO_OLD : writer.gate().admitVersion(RecordFormat.LONG_RETRIES_VERSION);
        if (RecordWriter.TOO_OLD == admitted)
        {
            return 0 == message.originLength() && origin.topicLength() <= messageRoom ? origin.topicLength() : 0;
        }

        return admitted < 0 ? admitted : length;
    }

    @Override
    public boolean isDue(final long nowNs)
    {
        return delayed.count() > 0 && nowNs - nextNs >= 0;
    }

    @Override
    public int perform(final long nowNs)
    {
        if (!writer.hasWindow() || !isDue(nowNs))
        {
            return 0;
        }
        nextNs = nowNs + INTERVAL_NS;
        steadyMs = steadyClock.timeMs(writer.clockMs(), nowNs + skippedNs.getAsLong());
        requestDue();

        int count = 0;
        int length = 0;
        next = null == next ? loader.poll() : next;
        while (null != next && length < COPY_LENGTH && isAppended(next))
        {
            length += next.lengthBytes();
            count++;
            next = loader.poll();
        }
        reader.release();

        return count;
    }

    private void requestDue()
    {
        final long keptPosition = writer.appendPosition() - Math.max(KEPT_COPIES * delayed.lengthBytes(),
            writer.isStorageLimited() ? segmentLength : KEPT_SEGMENTS * segmentLength);
        boolean hasMore = true;
        while (hasMore && loader.hasRoom())
        {
            final DelayedMessage due = delayed.take(steadyMs, keptPosition);
            hasMore = null != due;
            if (hasMore)
            {
                loader.request(due);
            }
        }
    }

    /** Append a message to its queue, schedule it, or move it to the end of the log; false to try again later. */
    private boolean isAppended(final DelayedMessage due)
    {
        if (!delayed.contains(due))
        {
            // Its topic was deleted.
            return true;
        }
        if (!isRead(due.position()))
        {
            return drop(due) > 0;
        }
        final long dueMs = delayed.dueMs(due);
        if (DelayedMessages.UNSCHEDULED == dueMs && remainingMs() > 0)
        {
            delayed.schedule(due, steadyMs + remainingMs());
            return true;
        }
        if (dueMs > steadyMs)
        {
            return copy(RecordType.DELAYED, due.topicId(), writer.storeTimestampMs() + dueMs - steadyMs,
                message.reconsumeCount(), due.position(), 0) > 0;
        }

        final TopicQueue queue = topics.byId(due.topicId()).queue(0);
        final boolean isStored = copy(RecordType.MESSAGE, due.topicId(), queue.nextAppendOffset,
            message.reconsumeCount(), due.position(), 0) > 0;
        queue.nextAppendOffset += isStored ? 1 : 0;

        return isStored;
    }

    /** Of the delayed message that was read last: the time until it is due by the wall clock, at most its delay. */
    private long remainingMs()
    {
        final long timeMs = message.queueOffset();
        // Version 0.2 counts the delay from its clock, also while its store times stand still far ahead of that.
        final long delayMs = timeMs < message.storeTimestampMs() ?
            timers.levelMs(Long.MAX_VALUE) : timeMs - message.storeTimestampMs();

        return Math.min(timeMs - writer.clockMs(), delayMs);
    }

    /**
     * Append a copy of the message that was read last.
     *
     * @param queueOffset     of the copy; the time of a delayed one.
     * @param delayedPosition of the delayed message that the copy replaces, or {@link #NOT_DELAYED}.
     * @param addedLength     of the encoded origin, which replaces that of the message; 0 to keep that.
     * @return end of the record, or why there is none, as of {@link RecordWriter}.
     */
    private long copy(
        final int type,
        final int topicId,
        final long queueOffset,
        final int reconsumeCount,
        final long delayedPosition,
        final int addedLength)
    {
        final int keptLength = message.propertiesLength() - (0 == addedLength ? 0 : message.originLength());
        final int attributesLength = message.keysLength() + keptLength;
        final int bodyLength = message.bodyLength();
        final int payloadLength = attributesLength + addedLength + bodyLength;
        final boolean isDelayed = NOT_DELAYED != delayedPosition;
        final int length = RecordLayout.maxRecordLength(payloadLength);
        final int room =
            !isDelayed ? writer.room(length, 1) : writer.hasRoomForWaiting(length) ? 0 : RecordWriter.STORAGE_FULL;
        final int record = room < 0 ? room : writer.claim(RecordLayout.EXTENSION_LENGTH + payloadLength);
        if (record < 0)
        {
            return record;
        }

        final boolean isTimer = RecordType.TIMER == type;
        log.header().type(type)
            .termAndTopic(writer.term(), topicId)
            .queueOffset(queueOffset)
            .storeTimestampAndQueue(writer.storeTimestampMs(), 0)
            .tagHashAndUserFlag(message.tagHash(), message.userFlag())
            .bornDelayAndLengths(isTimer ? timers.delayMs(queueOffset) : 0,
                message.keysLength(), keptLength + addedLength)
            .extension(isDelayed ? DelayedMessages.PRODUCER_ID : 0, isDelayed ? delayedPosition : position(),
                0 == addedLength ? message.originLength() : addedLength, reconsumeCount, message.bornTimestampMs());
        final int payload = record + RecordLayout.HEADER_LENGTH + RecordLayout.EXTENSION_LENGTH;
        final UnsafeBuffer target = log.buffer();
        target.putBytes(payload, message.buffer(), message.keysOffset(), attributesLength);
        target.putBytes(payload + attributesLength, origin.buffer(), 0, addedLength);
        if (bodyLength > 0 && !reader.copyBody(target, payload + attributesLength + addedLength))
        {
            log.abandon();
            return RecordWriter.NOT_READY;
        }

        if (isTimer)
        {
            timers.onTimer(queueOffset, log.position());
        }

        return writer.publishMetadata();
    }

    /** End the delay of a message that is damaged. */
    private long drop(final DelayedMessage damaged)
    {
        final int record = writer.claim(RecordLayout.EXTENSION_LENGTH);
        if (record < 0)
        {
            return record;
        }
        log.header().type(RecordType.DELAYED)
            .termAndTopic(writer.term(), 0)
            .queueOffset(0)
            .storeTimestampAndQueue(writer.storeTimestampMs(), 0)
            .tagHashAndUserFlag(0, 0)
            .bornDelayAndLengths(0, 0, 0)
            .extension(DelayedMessages.PRODUCER_ID, damaged.position(), 0, 0, writer.storeTimestampMs());

        return writer.publishMetadata();
    }
}
