package io.perigee.broker.request;

import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.append.UncommittedMetadata;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.ReplicaState;
import io.perigee.broker.delay.DelayedMessageLoader;
import io.perigee.broker.delay.DelayedMessages;
import io.perigee.broker.group.GroupTable;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.record.RecordType;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ReplicaAction;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.charset.StandardCharsets;

import static io.perigee.broker.config.BrokerContext.INCARNATION;
import static io.perigee.broker.config.BrokerContext.NAME;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Answers requests about topics and groups, and appends a record for every change, which takes effect when it is
 * committed. Part of the sequencer.
 */
public final class MetadataCoordinator
{
    private static final int SCRATCH_LENGTH = 4096;

    private final BrokerContext ctx;
    private final RecordWriter writer;
    private final UnsafeBuffer scratch = new UnsafeBuffer(new byte[SCRATCH_LENGTH]);
    private final OffsetCoordinator offsets;
    private final GroupCoordinator groups;
    private final GroupStartCoordinator starts;
    private final GroupReporter reporter;
    private final TopicCoordinator topics;
    private final RetryCoordinator retries;
    private boolean hasTermBegun;
    /** Null without a Raft group. */
    private MemberCoordinator raftMembers;
    private long cycleNs;

    public MetadataCoordinator(
        final BrokerContext ctx,
        final RecordWriter writer,
        final GroupTable table,
        final DelayedMessages delayed,
        final UncommittedMetadata uncommitted,
        final CommitLog commitLog,
        final DelayedMessageLoader loader)
    {
        this.ctx = ctx;
        this.writer = writer;
        final GroupMembers members = new GroupMembers();
        this.offsets = new OffsetCoordinator(ctx, writer, table, members, commitLog.logId());
        this.groups = new GroupCoordinator(ctx, writer, table, uncommitted, members, offsets);
        this.starts = new GroupStartCoordinator(ctx, writer, table, members, offsets);
        this.reporter = new GroupReporter(table, delayed, members, writer);
        this.topics = new TopicCoordinator(ctx, writer, table, uncommitted);
        this.retries =
            new RetryCoordinator(ctx, writer, table, delayed, members, topics, loader, commitLog.newReader());
    }

    /** The part that answers requests about offsets. */
    OffsetCoordinator offsets()
    {
        return offsets;
    }

    /** The part that delivers messages again. */
    RetryCoordinator retries()
    {
        return retries;
    }

    void beginCycle(final long nowNs)
    {
        cycleNs = nowNs;
        groups.beginCycle(nowNs);
    }

    void members(final MemberCoordinator coordinator)
    {
        raftMembers = coordinator;
    }

    /** Answer a request that changes nothing; false if only the leader can. */
    boolean answerAsFollower(final BrokerEvent event, final long nowNs)
    {
        final boolean isServed = switch (event.kind)
        {
            case TOPIC_DESCRIBE, GROUP_DESCRIBE, OFFSET_QUERY, MESSAGE_QUERY, LATENCY_QUERY -> true;
            case REPLICA, MEMBER -> ReplicaAction.QUERY == event.action;
            case GROUP_START -> !event.isDurable;
            case BROKER_ALTER -> event.permission < 0;
            default -> false;
        };
        beginCycle(nowNs);

        // The topic may exist in records that this member has not applied yet.
        return isServed && answer(event) && ErrorCode.TOPIC_NOT_FOUND.status() != event.status;
    }

    /**
     * Answer a request.
     *
     * @param event that is not a message.
     * @return false if the log is not ready ahead: try again in the next cycle.
     */
    boolean answer(final BrokerEvent event)
    {
        if (ErrorCode.OK.status() != event.status)
        {
            // Ingress has refused it.
            return true;
        }
        final boolean isDone = switch (event.kind)
        {
            case SEND_BACK -> retries.sendBack(event);
            case OFFSET_COMMIT -> offsets.commit(event);
            case OFFSET_RESET -> offsets.reset(event);
            case OFFSET_QUERY -> offsets.query(event);
            case TOPIC_DESCRIBE, TOPIC_CREATE, TOPIC_ALTER, TOPIC_DELETE, BROKER_ALTER -> topics.answer(event);
            case GROUP_JOIN -> groups.join(event);
            case GROUP_DELETE -> groups.delete(event);
            case GROUP_DESCRIBE -> groups.describe(event);
            case GROUP_QUERY -> reporter.query(event);
            case GROUP_POLL -> groups.poll(event);
            case GROUP_START -> starts.answer(event);
            case LEASE -> groups.lease(event);
            case REPLICA -> changeReplica(event);
            case MEMBER -> answerAboutMembers(event);
            case CLOSE -> groups.leave(event);
            default -> true;
        };
        if (isDone && event.isDurable)
        {
            event.endPosition = writer.appendPosition();
        }
        if (isDone && event.endPosition > 0 &&
            (EventKind.TOPIC_ALTER == event.kind || EventKind.TOPIC_DELETE == event.kind))
        {
            groups.onTopicChange(event);
        }

        return isDone;
    }

    /**
     * Append the first records of a term: the one that names it, then the configured topics, if the disk has room.
     *
     * @param nowNs time of the cycle.
     * @return false if the log is not ready ahead: call again in the next cycle.
     */
    boolean beginTerm(final long nowNs)
    {
        if (!hasTermBegun)
        {
            groups.beginTerm(nowNs);
            final byte[] name = ctx.get(NAME).getBytes(StandardCharsets.UTF_8);
            scratch.putLong(0, ctx.get(INCARNATION), LITTLE_ENDIAN);
            scratch.putBytes(Long.BYTES, name);
            final int length = Long.BYTES + name.length;
            if (writer.appendMetadata(RecordType.TERM, 0, scratch, length) < 0)
            {
                return false;
            }
            hasTermBegun = true;
        }
        hasTermBegun = !topics.createInitialTopics();

        return !hasTermBegun;
    }

    /** A slave starts to serve groups. Their members at the master keep their queues for their timeouts. */
    void beginGroups(final long nowNs)
    {
        groups.beginTerm(nowNs);
    }

    /** The term is over. */
    void endTerm()
    {
        hasTermBegun = false;
        offsets.endTerm();
    }

    /**
     * A request's record was not appended.
     *
     * @param event  that asked for it.
     * @param result why, as of {@link RecordWriter}.
     * @return false if it must be tried again.
     */
    static boolean refuse(final BrokerEvent event, final long result)
    {
        if (RecordWriter.NOT_READY == result)
        {
            return false;
        }
        event.status =
            (RecordWriter.TOO_OLD == result ? ErrorCode.VERSION_UNSUPPORTED : ErrorCode.STORAGE_FULL).status();

        return true;
    }

    private boolean changeReplica(final BrokerEvent event)
    {
        final ReplicaState replica = ctx.replica();
        final boolean isCountValid = event.requiredSlaves >= 0 && event.requiredSlaves <= BrokerContext.MAX_SLAVES;
        if (ReplicaAction.PROMOTE == event.action)
        {
            replica.isPromoted |= replica.isMasterLost && 0 == replica.peerCount;
            event.status = (replica.isPromoted ? ErrorCode.OK : ErrorCode.MASTER_ALIVE).status();
        }
        else if (ReplicaAction.REQUIRE_SLAVES == event.action && isCountValid && 0 == replica.brokerId())
        {
            replica.requiredSlaves = event.requiredSlaves;
        }
        else if (ReplicaAction.QUERY != event.action)
        {
            event.status = (replica.isSlave() ? ErrorCode.NOT_MASTER : ErrorCode.REQUEST_INVALID).status();
        }
        return true;
    }

    private boolean answerAboutMembers(final BrokerEvent event)
    {
        if (null == raftMembers)
        {
            event.status = ErrorCode.MEMBER_CHANGE_INVALID.status();
            event.explanation = ctx.get(NAME) + " is no Raft group";
            return true;
        }
        if (ReplicaAction.TRANSFER_LEADER == event.action)
        {
            offsets.appendChanged();
        }

        return raftMembers.answer(event, cycleNs);
    }
}
