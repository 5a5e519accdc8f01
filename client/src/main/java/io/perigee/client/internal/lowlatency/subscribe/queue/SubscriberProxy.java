package io.perigee.client.internal.lowlatency.subscribe.queue;

import io.perigee.client.Bookmark;
import io.perigee.client.internal.lowlatency.session.RequestProxy;
import io.perigee.client.internal.shared.Namespace;
import io.perigee.client.internal.shared.start.StartPoint;
import io.perigee.protocol.CreditEncoder;
import io.perigee.protocol.DirectReportEncoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.GapReportEncoder;
import io.perigee.protocol.GroupPollEncoder;
import io.perigee.protocol.GroupStartAction;
import io.perigee.protocol.GroupStartEncoder;
import io.perigee.protocol.LeaseRequestEncoder;
import io.perigee.protocol.PassFrames.Source;
import io.perigee.protocol.PassFrames.Window;
import io.perigee.protocol.PassRequestEncoder;
import io.perigee.protocol.PullEncoder;
import io.perigee.protocol.PullLogEncoder;
import io.perigee.protocol.PullStopEncoder;
import io.perigee.transport.session.BrokerSession;
import org.agrona.collections.LongArrayQueue;
import org.agrona.concurrent.NanoClock;

/**
 * Writes the requests of a subscriber to one of its two sessions.
 */
public final class SubscriberProxy extends RequestProxy
{
    public static final int ACQUIRE = 0;
    public static final int RELEASE = 1;
    public static final int OFFER = 2;
    public static final int LEAVE = 3;
    public static final int SET_TIMEOUT = 4;
    /** In place of the credit of a report: the pull stays in the pass. */
    public static final long READS_ON = -1;

    private final GroupPollEncoder groupPollEncoder = new GroupPollEncoder();
    private final GroupStartEncoder groupStartEncoder = new GroupStartEncoder();
    private final LeaseRequestEncoder leaseRequestEncoder = new LeaseRequestEncoder();
    private final PullEncoder pullEncoder = new PullEncoder();
    private final CreditEncoder creditEncoder = new CreditEncoder();
    private final PullStopEncoder pullStopEncoder = new PullStopEncoder();
    private final PassRequestEncoder passRequestEncoder = new PassRequestEncoder();
    private final DirectReportEncoder directReportEncoder = new DirectReportEncoder();
    private final LongArrayQueue unsentStops = new LongArrayQueue();

    public SubscriberProxy(final BrokerSession session, final Namespace namespace)
    {
        super(session, namespace);
    }

    public long groupPoll(final GroupMembership membership)
    {
        groupPollEncoder.wrapAndApplyHeader(scratch, 0, headerEncoder)
            .generation(membership.generation())
            .groupId(membership.groupId());
        return write(groupPollEncoder.encodedLength());
    }

    /** Read or store the start of a group. */
    long groupStart(
        final int action,
        final int groupId,
        final int topicId,
        final int startId,
        final long startMs,
        final int replacedId)
    {
        groupStart(action, groupId, topicId, replacedId).argument(startMs).queueId(0).startId(startId);
        return write(groupStartEncoder.encodedLength());
    }

    /** Read the broker's clock, and what it has stored about a group in a topic. */
    public long readStart(final int groupId, final int topicId)
    {
        return groupStart(GroupStartAction.READ, groupId, topicId, StartPoint.NONE, 0, StartPoint.NONE);
    }

    /** Move a group back in a queue, as long as the broker has the start that is replaced. */
    long moveBack(final int groupId, final int topicId, final int queueId, final long queueOffset, final int replacedId)
    {
        groupStart(GroupStartAction.MOVE_BACK, groupId, topicId, replacedId)
            .argument(queueOffset).queueId(queueId).startId(StartPoint.NONE);
        return write(groupStartEncoder.encodedLength());
    }

    private GroupStartEncoder groupStart(final int action, final int groupId, final int topicId, final int replacedId)
    {
        return groupStartEncoder.wrapAndApplyHeader(scratch, 0, headerEncoder)
            .action(action)
            .groupId(groupId)
            .topicId(topicId)
            .replacedId(replacedId);
    }

    /** Acquire, release or offer a queue, or leave the group and keep it. */
    public long lease(final GroupMembership membership, final QueueSubscription queue, final int action)
    {
        leaseRequestEncoder.wrapAndApplyHeader(scratch, 0, headerEncoder)
            .orderlyMs(membership.orderlyMs())
            .generation(ACQUIRE == action ? queue.lease().lastGeneration() : queue.lease().generation())
            .topicId(queue.topic().topicId())
            .queueId(queue.queueId())
            .groupId(membership.groupId())
            .release(action);
        return write(leaseRequestEncoder.encodedLength());
    }

    public long pull(final GroupMembership membership, final QueueSubscription queue, final int longPollMs)
    {
        return pull(queue, queue.lease().isHeld() ? membership.groupId() : 0, queue.lease().generation(), longPollMs);
    }

    /** @param groupId 0 without a lease. */
    public long pull(final PullCursor queue, final int groupId, final long generation, final int longPollMs)
    {
        final long[] tagHashes = queue.selection().tagHashes();
        final PullEncoder.TagHashesEncoder hashes = pullEncoder
            .wrapAndApplyHeader(scratch, 0, headerEncoder)
            .pullId(queue.pull().id())
            .queueOffset(queue.position().nextOffset())
            .lastTerm(queue.position().lastTerm())
            .creditLimitBytes(queue.pull().creditLimitBytes())
            .topicId(queue.selection().topicId())
            .queueId(queue.queueId())
            .longPollMs(longPollMs)
            .logId(queue.position().logId())
            .positionTerm(queue.position().term())
            .generation(generation)
            .groupId(groupId)
            .filterId(queue.selection().filterId())
            .tagListId(queue.selection().tagListId())
            .isInSnapshot(0).conflates(0).snapshotOffset(0).resumeOffset(0)
            .tagHashesCount(tagHashes.length);
        for (final long hash : tagHashes)
        {
            hashes.next().tagHash(hash);
        }
        queue.onPull(pullEncoder);

        return write(pullEncoder.encodedLength());
    }

    /**
     * Pull topics in log order, after a bookmark.
     *
     * @param end null for none.
     */
    public long pullLog(
        final Pull pull,
        final TopicSubscription[] topics,
        final long logId,
        final long term,
        final long position,
        final Bookmark end)
    {
        final PullLogEncoder frame = new PullLogEncoder().wrapAndApplyHeader(scratch, 0, headerEncoder)
            .pullId(pull.id())
            .logId(logId)
            .term(term)
            .position(position)
            .creditLimitBytes(pull.creditLimitBytes())
            .endLogId(null == end ? 0 : end.logId())
            .endTerm(null == end ? 0 : end.term())
            .endPosition(null == end ? 0 : end.position());
        final PullLogEncoder.TopicsEncoder rows = frame.topicsCount(topics.length);
        for (final TopicSubscription topic : topics)
        {
            rows.next().topicId(topic.topicId());
        }
        return write(frame.encodedLength());
    }

    /** Give credit, if half of it is used up. Returns false if there was no room for that. */
    public boolean giveCredit(final PullCursor queue, final int usualBytes, final NanoClock clock)
    {
        final Pull pull = queue.pull();
        if (0 != pull.id() && pull.isCreditDue(queue.creditBytes(usualBytes)))
        {
            final long limitBytes = pull.nextCreditLimitBytes(queue.renewCredit(usualBytes, clock));
            creditEncoder.wrapAndApplyHeader(scratch, 0, headerEncoder).pullId(pull.id()).creditLimitBytes(limitBytes);
            if (write(creditEncoder.encodedLength()) <= 0)
            {
                return false;
            }
            pull.onCreditSent(limitBytes);
        }
        return true;
    }

    /** End a pull at the broker, as soon as there is room. */
    public void stop(final long pullId)
    {
        unsentStops.addLong(pullId);
        trySendStops();
    }

    /** Returns whether no stop is left to send. Those of a session that has ended are dropped. */
    public boolean trySendStops()
    {
        while (!unsentStops.isEmpty() && (!session().isOpen() || write(pullStopEncoder
            .wrapAndApplyHeader(scratch, 0, headerEncoder).pullId(unsentStops.peekLong()).encodedLength()) > 0))
        {
            unsentStops.pollLong();
        }
        return unsentStops.isEmpty();
    }

    /** @param topicIds empty unless the session is the stream of a process. */
    public long passRequest(
        final Source source, final Window window, final boolean isGuest, final long limitBytes, final int[] topicIds)
    {
        final PassRequestEncoder.TopicsEncoder rows = passRequestEncoder.wrapAndApplyHeader(scratch, 0, headerEncoder)
            .source(source.ordinal()).window(window.ordinal()).creditLimitBytes(limitBytes).isGuest(isGuest ? 1 : 0)
            .topicsCount(topicIds.length);
        for (final int topicId : topicIds)
        {
            rows.next().topicId(topicId);
        }

        return write(passRequestEncoder.encodedLength());
    }

    /** While the subscriber reads on, the offset is only for the lag, so it leaves out the messages that are kept. */
    public boolean directReport(final QueueSubscription queue, final long creditLimitBytes)
    {
        final Pull pull = queue.pull();
        final long nextOffset = queue.position().nextOffset() - (creditLimitBytes < 0 ? pull.keptMessages() : 0);
        final boolean isSent = report(pull.id(), nextOffset, pull.direct().messageCount, creditLimitBytes);
        pull.direct().messageCount = isSent ? 0 : pull.direct().messageCount;
        return isSent;
    }

    /** Report the messages that a pass has handed out since the last report, if there are any and there is room. */
    public void reportRead(final QueueSubscription queue)
    {
        if (0 != queue.pull().direct().messageCount && queue.pull().direct().isInPass())
        {
            directReport(queue, READS_ON);
        }
    }

    /**
     * Report how far the application has handled the messages of a pull. With the pull id 0, the offset is the number
     * of messages that are left in stopped queues.
     */
    public void reportProgress(final long pullId, final long handledOffset)
    {
        report(pullId, handledOffset, 0, READS_ON);
    }

    /** Store with the offset of the group that a queue waits after a loss. */
    public long commitLoss(final GroupMembership membership, final QueueSubscription queue)
    {
        return offsetCommit(queue.topic().topicId(), queue.queueId(), membership.groupId(), queue.lease().generation(),
            QueuePosition.UNKNOWN, 0, queue.resetEpoch(), COMMIT_DURABLE | COMMIT_AFTER_LOSS);
    }

    /**
     * Report why a reader waits at the position of a queue, or with OK what it has skipped, if there is room.
     *
     * @param group as the broker knows it; empty for none.
     */
    public void reportGap(final PullCursor queue, final String group, final ErrorCode reason, final long skippedCount)
    {
        write(new GapReportEncoder().wrapAndApplyHeader(scratch, 0, headerEncoder)
            .queueOffset(queue.position().nextOffset())
            .skippedCount(skippedCount)
            .topicId(queue.selection().topicId())
            .queueId(queue.queueId())
            .status(reason.status())
            .groupName(group)
            .encodedLength());
    }

    private boolean report(final long pullId, final long offset, final long count, final long creditLimitBytes)
    {
        return write(directReportEncoder.wrapAndApplyHeader(scratch, 0, headerEncoder).pullId(pullId)
            .nextQueueOffset(offset).messageCount(count).creditLimitBytes(creditLimitBytes).encodedLength()) > 0;
    }
}
