package io.perigee.broker.retry;

import io.perigee.broker.append.LoadedMessage;
import io.perigee.broker.append.RecordFields;
import io.perigee.broker.append.RecordLoader;
import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.group.Group;
import io.perigee.broker.group.GroupCoordinator;
import io.perigee.broker.group.GroupTable;
import io.perigee.broker.request.Feature;
import io.perigee.broker.request.RequestTable;
import io.perigee.broker.session.User;
import io.perigee.broker.timer.TimerCoordinator;
import io.perigee.broker.topic.Topic;
import io.perigee.broker.topic.TopicCoordinator;
import io.perigee.broker.topic.TopicTable;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import io.perigee.pipeline.Position;
import io.perigee.protocol.ErrorCode;

import static io.perigee.broker.group.FailedMessageCounts.DEAD_LETTER_TOPIC_PREFIX;
import static io.perigee.broker.group.FailedMessageCounts.RETRY_TOPIC_PREFIX;
import static io.perigee.journal.JournalContext.MAX_PAYLOAD_LENGTH;

/**
 * Takes messages back that a consumer group has failed on, and delivers them again when they are due. Each step appends
 * a copy of the whole message, so that segments with older copies can be deleted:
 * <pre>
 *    message ──sent back──► delayed message ──due──► message of %RETRY%GROUP ──sent back──► … ──► %DLQ%GROUP
 * </pre>
 * The delayed message is a timer of the {@link TimerCoordinator}. Part of the sequencer.
 */
public final class RetryCoordinator implements Feature
{
    /** Level of the first retry, counted from 1; each further retry has the next level. */
    private static final int FIRST_LEVEL = 3;

    private final RecordWriter writer;
    private final TopicTable topics;
    private final GroupCoordinator groups;
    private final OldRetryTable oldRetries;
    private final TimerCoordinator timers;
    private final TopicCoordinator topicCoordinator;
    private final RecordLoader loader;
    private final LoadedMessage failed;
    private final RecordFields fields = new RecordFields();
    private final Position commit;
    private final RetryOrigin origin;
    private final int maxRecordPayloadLength;

    public RetryCoordinator(
        final BrokerContext ctx,
        final RecordWriter writer,
        final GroupCoordinator groups,
        final OldRetryTable oldRetries,
        final TimerCoordinator timers,
        final TopicCoordinator topicCoordinator,
        final RecordLoader loader)
    {
        this.writer = writer;
        this.topics = groups.table().topics();
        this.groups = groups;
        this.oldRetries = oldRetries;
        this.timers = timers;
        this.topicCoordinator = topicCoordinator;
        this.loader = loader;
        this.failed = loader.newMessage();
        this.commit = ctx.positions().commit();
        this.origin = new RetryOrigin(ctx.get(BrokerContext.NAME));
        this.maxRecordPayloadLength = ctx.journal().get(MAX_PAYLOAD_LENGTH);
    }

    @Override
    public void addRequests(final RequestTable requests)
    {
        requests.add(() -> new SendBackRequest(this));
    }

    GroupTable groupTable()
    {
        return groups.table();
    }

    RecordLoader loader()
    {
        return loader;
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
        final boolean isDone = ErrorCode.MESSAGE_NOT_FOUND == status ? prepareDeadLetter(request, group) :
            ErrorCode.OK != status || hasCopy || delay(request, group);
        failed.release();

        return isDone;
    }

    private ErrorCode status(final SendBackRequest request, final Group group)
    {
        if (null == group)
        {
            return ErrorCode.NOT_A_MEMBER;
        }
        final long position = request.position;
        if (position < 0 || position >= commit.get() || !failed.readNamed(position))
        {
            // A client does not consume a message again that is not found.
            return request.mayExist ? ErrorCode.CORRUPT : ErrorCode.MESSAGE_NOT_FOUND;
        }
        final RecordView message = failed.view();
        final boolean isOfQueue = RecordType.MESSAGE == message.type() && null != topics.byId(request.topicId) &&
            request.topicId == message.topicId() && request.queueId == message.queueId();

        return isOfQueue ? ErrorCode.OK : ErrorCode.MESSAGE_NOT_FOUND;
    }

    /** The client stores the dead letter of a message that has left the log, and needs the topic for that. */
    private boolean prepareDeadLetter(final SendBackRequest request, final Group group)
    {
        if (request.delayLevel >= 0 || request.position < 0 || request.position >= commit.get() ||
            null == topics.byId(request.topicId))
        {
            return true;
        }

        final String name = DEAD_LETTER_TOPIC_PREFIX + group.name();
        request.status = ErrorCode.OK.status();
        request.isTopicNew = null == topics.byName(name);
        final int topicId = topicCoordinator.findOrCreate(request, name);
        request.endPosition = writer.appendPosition();
        return topicId < 0 ? request.refuseAppend(topicId) :
            TopicCoordinator.NO_ROOM == topicId || request.finish(ErrorCode.MESSAGE_NOT_FOUND);
    }

    private boolean hasCopyOf(final long position, final Group group)
    {
        return hasCopyIn(topics.byName(RETRY_TOPIC_PREFIX + group.name()), position) ||
            hasCopyIn(topics.byName(DEAD_LETTER_TOPIC_PREFIX + group.name()), position);
    }

    private boolean hasCopyIn(final Topic topic, final long position)
    {
        return null != topic &&
            (oldRetries.hasCopyOf(position, topic.id()) || timers.hasRetryOf(position, topic.id()));
    }

    private boolean delay(final SendBackRequest request, final Group group)
    {
        final int admitted = timers.admit();
        if (admitted < 0)
        {
            return request.refuseAppend(admitted);
        }

        final int originLength = encodeOrigin(failed.view(), request.position, topics.byId(request.topicId).name());
        final boolean isDead = request.delayLevel < 0 || failed.view().reconsumeCount() >= request.maxReconsumeCount;
        final User user = isDead ? null : request.session.user;
        origin.retry(fields, failed.view(), request.position, originLength);
        if (!isDead && !writer.waiting().hasRoom(user, fields.recordLength()))
        {
            return request.finish(request.session.refuseWaiting(request.kind.action(), request.topicName()));
        }

        return timers.isWithinQuota(user, false) ? store(request, group, user, isDead) :
            request.finish(ErrorCode.QUOTA_EXCEEDED);
    }

    /** @param user whose quota the copy counts for; null for none. */
    private boolean store(final SendBackRequest request, final Group group, final User user, final boolean isDead)
    {
        final String name = (isDead ? DEAD_LETTER_TOPIC_PREFIX : RETRY_TOPIC_PREFIX) + group.name();
        final boolean isNew = null == topics.byName(name);
        final int topicId = topicCoordinator.findOrCreate(request, name);
        if (topicId <= 0)
        {
            return TopicCoordinator.NO_ROOM == topicId || request.refuseAppend(topicId);
        }

        final long level =
            0 == request.delayLevel ? (long)FIRST_LEVEL + failed.view().reconsumeCount() : request.delayLevel;
        final long delayMs = isDead ? 0 : timers.levelMs(level);
        final int room = writer.room(fields.inQueue(topicId, 0, 0).recordLength(), 1);
        final long end = room < 0 ? room : timers.appendCopy(failed, fields, delayMs, user);
        if (end < 0)
        {
            return request.refuseAppend(end);
        }
        request.endPosition = end;
        request.isTopicNew = isNew;

        return true;
    }

    /** Encode as much of the origin as a copy has room for, and return that length. */
    private int encodeOrigin(final RecordView message, final long position, final String topic)
    {
        final int length = origin.encode(message, position, topic, topic.startsWith(RETRY_TOPIC_PREFIX));
        final int ownLength = message.propertiesLength() - message.originLength();
        final int payloadLength = message.senderLength() + message.keysLength() + ownLength + message.bodyLength();
        final int room = Math.min(RecordLayout.U16_MAX - ownLength, maxRecordPayloadLength - payloadLength);
        if (length <= room)
        {
            return length;
        }

        return 0 == message.originLength() && origin.topicLength() <= room ? origin.topicLength() : 0;
    }
}
