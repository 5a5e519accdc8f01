package io.perigee.client.internal.lowlatency.subscribe.delivery;

import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.MessageHandler;
import io.perigee.client.Subscription;
import io.perigee.client.internal.lowlatency.subscribe.queue.GroupMembership;
import io.perigee.client.internal.lowlatency.subscribe.queue.OffsetCommits;
import io.perigee.client.internal.lowlatency.subscribe.queue.QueueGaps;
import io.perigee.client.internal.lowlatency.subscribe.queue.QueueLoss;
import io.perigee.client.internal.lowlatency.subscribe.queue.QueueRefusals;
import io.perigee.client.internal.lowlatency.subscribe.queue.QueueSubscription;
import io.perigee.client.internal.lowlatency.subscribe.queue.SubscriberTopics;
import io.perigee.client.internal.shared.Gap;
import io.perigee.client.internal.shared.HeldKeys;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.SnapshotMarkDecoder;
import io.perigee.protocol.WatchMarkDecoder;
import io.perigee.transport.FrameAction;
import org.agrona.DirectBuffer;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import static io.perigee.client.ClientContext.CREDIT;
import static io.perigee.client.ClientContext.LONG_POLL;

/**
 * The delivery lane of a subscriber: adds commits, snapshots, the pass and the slave to its {@link PullStream}.
 */
public final class QueueStream extends PullStream<QueueSubscription>
{
    private static final int MAX_FRAME_LIMIT = 1024;
    private static final int MIN_FRAME_LIMIT = 16;

    private final Subscription subscription;
    private final SubscriberTopics topics;
    private final OffsetCommits commits;
    private final Pulls pulls;
    private final QueueGaps gaps;
    private final WatchMarkDecoder watchMarkDecoder = new WatchMarkDecoder();
    /** Null in the session with the slave itself. */
    private final SlaveDelivery slave;
    private final DirectReader direct;
    /** Of the queue whose pull has ended last, before the broker has named its new end. */
    private long unreadCount;

    public QueueStream(
        final ClientContext context,
        final Subscription subscription,
        final SubscriberTopics topics,
        final GroupMembership membership,
        final OffsetCommits commits,
        final QueueRefusals refusals,
        final QueueGaps gaps)
    {
        super(context, subscription, topics.topics(), List.of(topics.topics()), commits, false);
        this.subscription = subscription;
        this.topics = topics;
        this.commits = commits;
        this.gaps = gaps;
        this.pulls = new Pulls(
            requests,
            membership,
            refusals,
            gaps,
            context.nanoClock(),
            0 == subscription.creditBytes() ? context.get(CREDIT) : subscription.creditBytes(),
            (int)TimeUnit.NANOSECONDS.toMillis(context.get(LONG_POLL)));
        this.slave = new SlaveDelivery(context, pulls, session.handshake(), () -> new QueueStream(this));
        this.direct = new DirectReader(context, this, subscription, topics);
        invoker.endHandler((queue) -> onEnd((QueueSubscription)queue));
        Stream.of(topics.topics()).filter((topic) -> null != topic.keys())
            .forEach((topic) -> topic.keys().additionHandler(pulls::onKeysAdded));
        Stream.of(topics.topics()).filter((topic) -> topic.readsLastValues() && null != subscription.heldKeys())
            .forEach((topic) -> topic.heldKeys(subscription.heldKeys().apply(topic.name())));
    }

    private QueueStream(final QueueStream master)
    {
        super(master.context, master.subscription, master.topics.topics(), List.of(), master.commits, true);
        this.subscription = master.subscription;
        this.topics = master.topics;
        this.commits = master.commits;
        this.pulls = master.pulls;
        this.gaps = master.gaps;
        this.slave = null;
        this.direct = new DirectReader(context, this, subscription, topics);
        invoker.endHandler((queue) -> onEnd((QueueSubscription)queue));
    }

    @Override
    public void connect(final BrokerInfo broker, final long nowNs)
    {
        pulls.start(new QueueSubscription[0]);
        super.connect(broker, nowNs);
        direct.begin(broker, context.transport().mayShareClock(broker.address()), nowNs);
        slave.begin(broker, nowNs);
    }

    @Override
    public void close()
    {
        direct.close();
        session.close();
        slave.close();
        definitions.endLists();
    }

    /**
     * Hand out messages, and send pulls and credits.
     *
     * @return number of messages.
     */
    public int poll(final long nowNs, final MessageHandler messageHandler, final int messageLimit)
    {
        invoker.beginPoll(messageHandler, messageLimit);
        final int frameLimit = frameLimit(messageLimit);
        direct.poll(nowNs, frameLimit);
        definitions.report();
        if (definitions.poll(nowNs))
        {
            direct.pulls.giveBackChanged();
        }
        if (definitions.areAnswered())
        {
            pulls.poll(nowNs);
        }
        session.tracer().poll();
        invoker.endPoll();

        final int delivered = invoker.delivered();
        final int room = invoker.isStopped() ? 0 : messageLimit - delivered;
        drainCount += room > 0 && delivered < frameLimit ? 1 : 0;
        final boolean isSlavePolled = null != slave && !invoker.hasFailed() && isReady() && !isDropping;
        return delivered + (isSlavePolled ? slave.poll(nowNs, messageHandler, room) : 0);
    }

    @Override
    public void stopPoll()
    {
        invoker.stopPoll();
        slave.stopPoll();
    }

    /** Hand out no more messages, but read frames: they confirm positions, so that held commits can be sent. */
    public void dropMessages()
    {
        isDropping = true;
    }

    /** Whether this poll may hand out another message. */
    boolean takesMessages()
    {
        return !invoker.isAtLimit() && !invoker.hasFailed() && !isDropping;
    }

    public DirectReader direct()
    {
        return direct;
    }

    public Pulls pulls()
    {
        return pulls;
    }

    /** Whether the session is open and each queue has a pull. */
    public boolean isPulling()
    {
        return pulls.areAllPulled() && session.isOpen();
    }

    @Override
    QueueSubscription find(final long pullId)
    {
        return pulls.find(pullId);
    }

    @Override
    FrameAction onOtherFrame(final int templateId, final DirectBuffer buffer, final int offset)
    {
        if (WatchMarkDecoder.TEMPLATE_ID == templateId)
        {
            return onWatchMark(watchMarkDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder));
        }
        if (SnapshotMarkDecoder.TEMPLATE_ID == templateId)
        {
            return onSnapshotMark(new SnapshotMarkDecoder().wrapAndApplyHeader(buffer, offset, headerDecoder));
        }
        return isDropping ? FrameAction.CONTINUE : direct.onFrame(templateId, buffer, offset);
    }

    private FrameAction onWatchMark(final WatchMarkDecoder mark)
    {
        final QueueSubscription queue = pulls.find(mark.pullId());
        if (null == queue || isDropping)
        {
            return FrameAction.CONTINUE;
        }
        if (!queue.keys().isWatchList())
        {
            return refuseFrame(WatchMarkDecoder.TEMPLATE_ID);
        }

        queue.onWatchMark(mark);
        definitions.report();
        return FrameAction.CONTINUE;
    }

    private FrameAction onSnapshotMark(final SnapshotMarkDecoder mark)
    {
        final QueueSubscription queue = pulls.find(mark.pullId());
        if (null == queue || isDropping)
        {
            return FrameAction.CONTINUE;
        }
        final HeldKeys held = queue.topic().heldKeys();
        if (null != held && 1 == mark.isEnd() && !tryDeleteUnconfirmed(queue, held, mark.queueOffset()))
        {
            return FrameAction.ABORT;
        }
        if (!queue.onSnapshotMark(1 == mark.isEnd(), mark.queueOffset()))
        {
            return refuseFrame(SnapshotMarkDecoder.TEMPLATE_ID);
        }

        if (0 == mark.isEnd())
        {
            if (null != held)
            {
                held.onSnapshotStart(queue.queueId(), queue.topic().queueCount());
            }
            subscription.listener().onSnapshotStart(queue.topic().name(), queue.queueId());
            return FrameAction.CONTINUE;
        }
        if (subscription.commitsDelivered())
        {
            commits.commit(queue, mark.queueOffset());
        }
        subscription.listener().onSnapshotEnd(queue.topic().name(), queue.queueId(), mark.queueOffset());
        if (queue.isAtEnd())
        {
            pulls.end(queue);
        }
        // So that the caller of the poll can see the state at the end of the snapshot.
        direct.onLastFrame();
        return FrameAction.BREAK;
    }

    /** Returns false if the poll takes no more messages, or the handler has moved the queue. */
    private boolean tryDeleteUnconfirmed(final QueueSubscription queue, final HeldKeys held, final long endOffset)
    {
        final long pullId = queue.pull().id();
        RecordView tombstone;
        while (null != (tombstone = held.nextTombstone(
            queue.topic().topicId(), queue.queueId(), Math.max(0, endOffset - 1), context.epochClock().time())))
        {
            if (!invoker.onTombstone(queue, tombstone) || queue.pull().id() != pullId)
            {
                return false;
            }
        }
        return true;
    }

    static int frameLimit(final int messageLimit)
    {
        return Math.min(Math.max(messageLimit, MIN_FRAME_LIMIT), MAX_FRAME_LIMIT);
    }

    @Override
    void onProgress(final QueueSubscription queue, final int suggestedBrokerId)
    {
        onPassed(queue);
        if (queue.isAtEnd())
        {
            pulls.end(queue);
            return;
        }
        if (queue.keys().onProgress(queue.position().nextOffset(), queue.maxOffset()))
        {
            pulls.interrupt(queue);
        }
        pulls.giveCredit(queue);
        // Only this session has the lists.
        pulls.onSuggestion(queue, queue.topic().needsList() ? 0 : suggestedBrokerId);
    }

    /** The session goes on, because the next one would meet the same message. The caller raises the limit or seeks. */
    @Override
    boolean admitPart(final QueueSubscription queue, final int recordLength)
    {
        if (recordLength <= maxRecordLength())
        {
            return true;
        }
        if (queue.keys().selectAtBroker())
        {
            // The key of the record may not be watched.
            pulls.interrupt(queue);
            return false;
        }
        pulls.stop(queue);
        pulls.onPullEnd(queue, ErrorCode.MESSAGE_TOO_LARGE);
        pulls.refusals().block(queue, ErrorCode.MESSAGE_TOO_LARGE, "message " + queue.position().nextOffset() +
            " of queue " + queue.queueId() + " of '" + queue.topic().name() + "' is a record of " + recordLength +
            " bytes; raise " + ClientContext.MAX_MESSAGE_LENGTH + ", or seek past it");
        return false;
    }

    @Override
    void onPullEnd(final QueueSubscription queue, final ErrorCode status)
    {
        unreadCount = queue.unreadCount();
        pulls.onPullEnd(queue, status);
    }

    /** Otherwise the group would later wait at messages that it does not want, once retention has removed them. */
    @Override
    void onPassed(final QueueSubscription queue)
    {
        if (subscription.commitsDelivered() && queue.topic().hasGaps() && !queue.topic().readsLastValues() &&
            !isDropping)
        {
            commits.commit(queue, queue.position().nextOffset());
        }
    }

    @Override
    void onRefused(final QueueSubscription queue, final ErrorCode status)
    {
        pulls.onRefused(queue, status);
    }

    @Override
    void onDamaged(final QueueSubscription queue, final long offset, final long position, final String file)
    {
        if (offset >= queue.endOffset())
        {
            queue.onConfirmed();
            onEnd(queue);
            return;
        }
        if (gaps.skips(queue, Gap.DAMAGE))
        {
            queue.onMoved(offset + 1);
            pulls.onSkipped(queue, 1);
            subscription.listener().onMessageDamaged(queue.topic().name(), queue.queueId(), offset, position, file);
            return;
        }

        queue.onBlockedAt(offset);
        onPassed(queue);
        gaps.waitAtDamage(queue, position, file);
    }

    @Override
    void onMoved(final QueueSubscription queue, final long toOffset, final ErrorCode status)
    {
        if (ErrorCode.OFFSET_TOO_SMALL == status)
        {
            onRemoved(queue, toOffset);
            return;
        }

        // The group may have committed offsets in this log.
        move(queue, ErrorCode.LOG_CHANGED == status ? Math.max(queue.groupOffset(), toOffset) : toOffset, status);
        if (null == queue.loss())
        {
            queue.loss(QueueLoss.of(Gap.LOSS, unreadCount));
        }
    }

    /** The filter has left out the remaining messages of the period. */
    private void onEnd(final QueueSubscription queue)
    {
        queue.onReadTo(queue.endOffset());
        onPassed(queue);
        pulls.end(queue);
    }

    private void onRemoved(final QueueSubscription queue, final long firstOffset)
    {
        final long reachedOffset = queue.position().reachedOffset();
        if (Math.min(firstOffset, queue.endOffset()) <= reachedOffset && !queue.readsLastValues())
        {
            // The filter had left out all removed messages.
            queue.onConfirmed();
            queue.onReadTo(firstOffset);
        }
        else if (queue.isAtStart() || gaps.skips(queue, Gap.RETENTION))
        {
            pulls.onSkipped(queue, queue.isAtStart() ? 0 : firstOffset - reachedOffset);
            move(queue, firstOffset, ErrorCode.OFFSET_TOO_SMALL);
        }
        else
        {
            queue.onBlockedAt(reachedOffset);
            gaps.waitAtGap(queue, firstOffset);
        }
    }

    private void move(final QueueSubscription queue, final long toOffset, final ErrorCode status)
    {
        final long fromOffset = queue.position().nextOffset();
        queue.onMoved(toOffset);
        subscription.listener().onOffsetMoved(queue.topic().name(), queue.queueId(), fromOffset, toOffset, status);
    }
}
