package io.perigee.client.internal.subscribe.delivery;

import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.MessageHandler;
import io.perigee.client.Subscription;
import io.perigee.client.internal.session.Sessions;
import io.perigee.client.internal.subscribe.queue.GroupMembership;
import io.perigee.client.internal.subscribe.queue.OffsetCommits;
import io.perigee.client.internal.subscribe.queue.Pull;
import io.perigee.client.internal.subscribe.queue.QueueRefusals;
import io.perigee.client.internal.subscribe.queue.QueueSubscription;
import io.perigee.client.internal.subscribe.queue.SubscriberTopics;
import io.perigee.journal.record.BatchLayout;
import io.perigee.journal.record.EntryReader;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.DirectStartDecoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ErrorReplyDecoder;
import io.perigee.protocol.FilterReplyDecoder;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.PullEndDecoder;
import io.perigee.protocol.RecordPartDecoder;
import io.perigee.protocol.RecordsDecoder;
import io.perigee.protocol.SnapshotMarkDecoder;
import io.perigee.protocol.TraceDecoder;
import io.perigee.protocol.WindowReplyDecoder;
import io.perigee.transport.FrameAction;
import io.perigee.transport.Lane;
import io.perigee.transport.session.BrokerSession;
import io.perigee.transport.session.SessionFrameHandler;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.concurrent.TimeUnit;

import static io.perigee.client.ClientContext.CREDIT;
import static io.perigee.client.ClientContext.LONG_POLL;
import static io.perigee.client.ClientContext.MAX_MESSAGE_LENGTH;

/**
 * The delivery lane of a subscriber: hands out records in the transport's buffer.
 * <p>
 * A poll may end in the middle of a frame, when the caller wants no more messages. Then the frame is aborted, so that
 * the transport delivers it again, and records that were handed out already are skipped. Only the entries of an
 * excerpt are copied, each into a record of its own.
 */
public final class DeliverySession implements SessionFrameHandler
{
    private static final int MIN_FRAME_LIMIT = 16;
    private static final int MAX_FRAME_LIMIT = 1024;
    /** The most keys and properties that a record can hold: the broker may have had a higher limit than today. */
    private static final int MAX_ATTRIBUTES_LENGTH = 2 * RecordLayout.U16_MAX;

    private final ClientContext context;
    private final Subscription subscription;
    private final SubscriberTopics topics;
    private final OffsetCommits commits;
    private final BrokerSession session;
    private final HandlerInvoker invoker;
    private final Pulls pulls;
    private final PullEndAdapter pullEnds;
    private final FilterDefinitions filters;
    /** Null in the session with the slave itself. */
    private final SlaveDelivery slave;
    /** Null unless the subscription asks for direct read, and in the session with the slave. */
    private final DirectReader direct;
    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final RecordsDecoder recordsDecoder = new RecordsDecoder();
    private final RecordPartDecoder partDecoder = new RecordPartDecoder();
    private final ErrorReplyDecoder errorReplyDecoder = new ErrorReplyDecoder();
    private boolean isDropping;
    /** Polls that have found no more messages. */
    private long drainCount;
    private EntryReader entries;
    /** Of the next record in an aborted frame, and of the next entry in that record if it is an excerpt. */
    private int resumeOffset;
    private int resumeEntry;

    public DeliverySession(
        final ClientContext context,
        final Subscription subscription,
        final SubscriberTopics topics,
        final GroupMembership membership,
        final OffsetCommits commits,
        final QueueRefusals refusals)
    {
        this.context = context;
        this.subscription = subscription;
        this.topics = topics;
        this.commits = commits;
        this.session = Sessions.newSession(context, Lane.DELIVERY, this);
        this.invoker = new HandlerInvoker(subscription, commits, session.tracer());
        this.pulls = new Pulls(
            session,
            membership,
            refusals,
            context.nanoClock(),
            0 == subscription.creditBytes() ? context.get(CREDIT) : subscription.creditBytes(),
            (int)TimeUnit.NANOSECONDS.toMillis(context.get(LONG_POLL)));
        this.pullEnds = new PullEndAdapter(session, pulls, subscription, false);
        this.filters = new FilterDefinitions(session, topics.topics(), false);
        this.slave = new SlaveDelivery(context, pulls, session.handshake(), () -> new DeliverySession(this));
        this.direct = subscription.directRead() ? new DirectReader(this, subscription, topics) : null;
    }

    private DeliverySession(final DeliverySession master)
    {
        this.context = master.context;
        this.subscription = master.subscription;
        this.topics = master.topics;
        this.commits = master.commits;
        this.session = Sessions.newSession(context, Lane.DELIVERY, this);
        this.invoker = new HandlerInvoker(subscription, commits, session.tracer());
        this.pulls = master.pulls;
        this.pullEnds = new PullEndAdapter(session, pulls, subscription, true);
        this.filters = new FilterDefinitions(session, topics.topics(), true);
        this.slave = null;
        this.direct = null;
    }

    public void connect(final BrokerInfo broker, final long nowNs)
    {
        resumeOffset = 0;
        resumeEntry = 0;
        pulls.start(new QueueSubscription[0]);
        filters.begin(nowNs);
        session.connect(broker.address(), broker.name(), nowNs);
        if (null != direct)
        {
            direct.begin(context.transport().mayShareClock(broker.address()));
        }
        slave.begin(broker, nowNs);
    }

    public void close()
    {
        if (null != direct)
        {
            direct.close();
        }
        session.close();
        slave.close();
    }

    /**
     * Hand out messages, and send pulls and credits.
     *
     * @return number of messages.
     */
    public int poll(final long nowNs, final MessageHandler messageHandler, final int messageLimit)
    {
        invoker.beginPoll(messageHandler, messageLimit);
        final int frameLimit = Math.min(Math.max(messageLimit, MIN_FRAME_LIMIT), MAX_FRAME_LIMIT);
        if (null == direct)
        {
            session.poll(nowNs, frameLimit);
        }
        else
        {
            direct.poll(nowNs, frameLimit);
        }
        if (defineFilters())
        {
            filters.retry(nowNs);
            pulls.poll(nowNs);
        }
        session.tracer().poll();
        invoker.endPoll();

        final int delivered = invoker.delivered();
        drainCount += delivered < Math.min(messageLimit, frameLimit) ? 1 : 0;
        final boolean isSlavePolled = null != slave && !invoker.hasFailed() && isReady() && !isDropping;
        return delivered + (isSlavePolled ? slave.poll(nowNs, messageHandler, messageLimit - delivered) : 0);
    }

    /** Hand out no more messages, but read frames: they confirm positions, so that held commits can be sent. */
    public void dropMessages()
    {
        isDropping = true;
    }

    public HandlerInvoker invoker()
    {
        return invoker;
    }

    /** Shared by frames and direct read. It is created for the first batch record. */
    EntryReader entries()
    {
        entries = null == entries ? new EntryReader() : entries;
        return entries;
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

    public BrokerSession session()
    {
        return session;
    }

    /** Whether the session is open, and the broker has accepted its filters. */
    public boolean isReady()
    {
        return session.isOpen() && filters.areAccepted();
    }

    /** Send the filters that are due, and return whether all are accepted. */
    boolean defineFilters()
    {
        if (filters.areAccepted())
        {
            return true;
        }
        filters.poll();
        return false;
    }

    /** Whether the session is open and each queue has a pull. */
    public boolean isPulling()
    {
        return pulls.areAllPulled() && session.isOpen();
    }

    @Override
    public FrameAction onSessionFrame(final int templateId, final DirectBuffer buffer, final int offset)
    {
        switch (templateId)
        {
            case RecordsDecoder.TEMPLATE_ID:
                recordsDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder);
                return onRecords(buffer, recordsDecoder.limit() + RecordsDecoder.recordsHeaderLength());

            case RecordPartDecoder.TEMPLATE_ID:
                partDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder);
                return onRecordPart(buffer, partDecoder.limit() + RecordPartDecoder.sliceHeaderLength());

            case PullEndDecoder.TEMPLATE_ID:
                pullEnds.onFrame(buffer, offset);
                break;

            case WindowReplyDecoder.TEMPLATE_ID, DirectStartDecoder.TEMPLATE_ID:
                if (null == direct)
                {
                    return refuseFrame(templateId);
                }
                if (!isDropping)
                {
                    direct.onFrame(templateId, buffer, offset);
                }
                break;

            case FilterReplyDecoder.TEMPLATE_ID:
                filters.onReply(buffer, offset);
                break;

            case SnapshotMarkDecoder.TEMPLATE_ID:
                return onSnapshotMark(new SnapshotMarkDecoder().wrapAndApplyHeader(buffer, offset, headerDecoder));

            case TraceDecoder.TEMPLATE_ID:
                session.tracer().onTrace(buffer, offset);
                break;

            case ErrorReplyDecoder.TEMPLATE_ID:
                errorReplyDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder);
                session.end(ErrorCode.of(errorReplyDecoder.status()), errorReplyDecoder.explanation());
                break;

            default:
                return refuseFrame(templateId);
        }

        return FrameAction.CONTINUE;
    }

    private FrameAction onRecords(final DirectBuffer buffer, final int begin)
    {
        final long pullId = recordsDecoder.pullId();
        final QueueSubscription queue = pulls.find(pullId);
        if (null == queue)
        {
            // The pull was stopped, perhaps by the handler of a message of this frame.
            resumeOffset = 0;
            resumeEntry = 0;
            return FrameAction.CONTINUE;
        }

        queue.onRecords(recordsDecoder.maxQueueOffset(), drainCount);
        if (isDropping)
        {
            return FrameAction.CONTINUE;
        }

        final int total = recordsDecoder.recordsLength();
        int position = resumeOffset;
        while (position < total)
        {
            final int length = RecordView.check(buffer, begin + position, total - position);
            final FrameAction refusal = RecordView.INVALID == length ?
                refuseRecord() : onRecord(queue, buffer, begin + position, length);
            if (FrameAction.CONTINUE != refusal)
            {
                resumeOffset = position;
                return refusal;
            }
            if (queue.pull().id() != pullId)
            {
                // The handler has moved the queue: the rest of the frame does not matter.
                resumeOffset = 0;
                return FrameAction.CONTINUE;
            }
            position += length;
        }

        resumeOffset = 0;
        onReadTo(queue, recordsDecoder.nextQueueOffset(), recordsDecoder.maxQueueOffset());
        pulls.onSuggestion(queue, recordsDecoder.suggestedBrokerId());
        return invoker.isAtLimit() ? FrameAction.BREAK : FrameAction.CONTINUE;
    }

    /** Returns CONTINUE if the message was handed out now or before, or has another tag. */
    private FrameAction onRecord(
        final QueueSubscription queue, final DirectBuffer buffer, final int offset, final int length)
    {
        if (RecordLayout.topicId(buffer, offset) != queue.topic().topicId() ||
            RecordLayout.queueId(buffer, offset) != queue.queueId())
        {
            return refuseRecord();
        }
        if (RecordType.BATCH == RecordLayout.type(buffer, offset))
        {
            return onExcerpt(queue, buffer, offset, length);
        }
        final long queueOffset = RecordLayout.queueOffset(buffer, offset);
        if (!isNext(queue, queueOffset) && !queue.isLastValue(queueOffset))
        {
            return onOther(queue, queueOffset, length);
        }

        return invoker.onRecord(queue, buffer, offset, length) ? FrameAction.CONTINUE : FrameAction.ABORT;
    }

    private FrameAction onExcerpt(
        final QueueSubscription queue, final DirectBuffer buffer, final int offset, final int length)
    {
        final EntryReader entry = entries();
        if (!entry.wrap(buffer, offset, length, RecordLayout.deliveredPosition(buffer, offset)))
        {
            return refuseRecord();
        }
        final long pullId = queue.pull().id();
        int next = Math.max(resumeEntry, BatchLayout.FIRST_ENTRY_OFFSET);
        resumeEntry = 0;
        for (; next < length && queue.pull().id() == pullId; next = entry.endOffset())
        {
            final FrameAction refusal =
                entry.moveTo(next) && entry.isShort() ? onEntries(queue, entry) : refuseRecord();
            if (FrameAction.CONTINUE != refusal)
            {
                resumeEntry = entry.offset();
                return refusal;
            }
        }

        return FrameAction.CONTINUE;
    }

    private FrameAction onEntries(final QueueSubscription queue, final EntryReader entry)
    {
        if (!isNext(queue, entry.queueOffset()))
        {
            return onOther(queue, entry.queueOffset(), entry.expandedLength());
        }

        return invoker.onEntries(queue, entry) ? FrameAction.CONTINUE : FrameAction.ABORT;
    }

    private static boolean isNext(final QueueSubscription queue, final long queueOffset)
    {
        final long nextOffset = queue.position().nextOffset();
        return queueOffset == nextOffset || queueOffset > nextOffset && queue.topic().hasGaps();
    }

    /** A message was handed out before, or follows a gap. */
    private FrameAction onOther(final QueueSubscription queue, final long queueOffset, final int length)
    {
        if (queueOffset < queue.position().nextOffset())
        {
            queue.pull().onConsumed(length);
            return FrameAction.CONTINUE;
        }
        session.end(ErrorCode.SEQUENCE_GAP, "the broker left messages out");
        return FrameAction.BREAK;
    }

    private FrameAction onRecordPart(final DirectBuffer buffer, final int begin)
    {
        final long pullId = partDecoder.pullId();
        final QueueSubscription queue = pulls.find(pullId);
        if (null == queue)
        {
            return FrameAction.CONTINUE;
        }

        queue.onRecords(partDecoder.maxQueueOffset(), drainCount);
        if (isDropping)
        {
            return FrameAction.CONTINUE;
        }

        final Pull pull = queue.pull();
        final int recordLength = partDecoder.recordLengthBytes();
        final int recordOffset = partDecoder.recordOffset();
        final int sliceLength = partDecoder.sliceLength();
        if (recordLength > maxRecordLength())
        {
            return refuseLength(queue, recordLength);
        }
        if (recordOffset != pull.receivedLength() || 0 == sliceLength || sliceLength > recordLength - recordOffset)
        {
            return refuseRecord();
        }

        final UnsafeBuffer record = pull.record(recordLength);
        record.putBytes(recordOffset, buffer, begin, sliceLength);
        if (recordOffset + sliceLength < recordLength)
        {
            pull.receivedLength(recordOffset + sliceLength);
            return FrameAction.CONTINUE;
        }

        final FrameAction refusal = recordLength == RecordView.check(record, 0, recordLength) ?
            onRecord(queue, record, 0, recordLength) : refuseRecord();
        if (FrameAction.CONTINUE != refusal)
        {
            return refusal;
        }
        if (pull.id() == pullId)
        {
            pull.receivedLength(0);
            onReadTo(queue, partDecoder.nextQueueOffset(), partDecoder.maxQueueOffset());
            pulls.onSuggestion(queue, partDecoder.suggestedBrokerId());
        }

        return invoker.isAtLimit() ? FrameAction.BREAK : FrameAction.CONTINUE;
    }

    private FrameAction onSnapshotMark(final SnapshotMarkDecoder mark)
    {
        final QueueSubscription queue = pulls.find(mark.pullId());
        if (null == queue || isDropping)
        {
            return FrameAction.CONTINUE;
        }
        if (!queue.onSnapshotMark(1 == mark.isEnd(), mark.queueOffset()))
        {
            return refuseFrame(SnapshotMarkDecoder.TEMPLATE_ID);
        }

        if (0 == mark.isEnd())
        {
            subscription.listener().onSnapshotStart(queue.topic().name(), queue.queueId());
            return FrameAction.CONTINUE;
        }
        if (subscription.commitsDelivered())
        {
            commits.commit(queue, mark.queueOffset());
        }
        subscription.listener().onSnapshotEnd(queue.topic().name(), queue.queueId(), mark.queueOffset());
        // So that the caller of the poll can see the state at the end of the snapshot.
        return FrameAction.BREAK;
    }

    int maxRecordLength()
    {
        return RecordLayout.maxRecordLength(context.get(MAX_MESSAGE_LENGTH) + MAX_ATTRIBUTES_LENGTH);
    }

    private void onReadTo(final QueueSubscription queue, final long nextQueueOffset, final long maxQueueOffset)
    {
        queue.onReadTo(nextQueueOffset);
        if (queue.topic().hasSql() && subscription.commitsDelivered())
        {
            commits.commit(queue, queue.position().nextOffset());
        }
        queue.maxOffset(maxQueueOffset);
        pulls.giveCredit(queue);
    }

    /** The session goes on, because the next one would meet the same message. The caller raises the limit or seeks. */
    private FrameAction refuseLength(final QueueSubscription queue, final int recordLength)
    {
        pulls.stop(queue);
        pulls.onPullEnd(queue, ErrorCode.MESSAGE_TOO_LARGE);
        pulls.refusals().block(queue, ErrorCode.MESSAGE_TOO_LARGE, "message " + queue.position().nextOffset() +
            " of queue " + queue.queueId() + " of '" + queue.topic().name() + "' is a record of " + recordLength +
            " bytes; raise " + ClientContext.MAX_MESSAGE_LENGTH + ", or seek past it");
        return FrameAction.CONTINUE;
    }

    private FrameAction refuseFrame(final int templateId)
    {
        session.end(ErrorCode.FRAME_INVALID, "unexpected frame of template " + templateId);
        return FrameAction.BREAK;
    }

    private FrameAction refuseRecord()
    {
        session.end(ErrorCode.FRAME_INVALID, "the broker sent a record that is not valid");
        return FrameAction.BREAK;
    }
}
