package io.perigee.client.subscribe;

import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.MessageHandler;
import io.perigee.client.Subscription;
import io.perigee.client.session.BrokerSession;
import io.perigee.client.session.SessionFrameHandler;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ErrorReplyDecoder;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.PullEndDecoder;
import io.perigee.protocol.RecordPartDecoder;
import io.perigee.protocol.RecordsDecoder;
import io.perigee.protocol.TraceDecoder;
import io.perigee.transport.FrameAction;
import io.perigee.transport.Lane;
import org.agrona.DirectBuffer;
import org.agrona.LangUtil;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.Locale;
import java.util.concurrent.TimeUnit;

import static io.perigee.client.ClientContext.CREDIT;
import static io.perigee.client.ClientContext.LONG_POLL;
import static io.perigee.client.ClientContext.MAX_MESSAGE_LENGTH;

/**
 * The delivery lane of a subscriber: hands out records in the transport's buffer.
 * <p>
 * A poll may end in the middle of a frame, when the caller wants no more messages. Then the frame is aborted, so that
 * the transport delivers it again, and records that were handed out already are skipped; nothing is copied.
 */
final class DeliverySession implements SessionFrameHandler
{
    private static final int MIN_FRAME_LIMIT = 16;
    private static final int MAX_FRAME_LIMIT = 1024;
    /** A retry carries its origin beyond the limit of attributes. */
    private static final int ORIGIN_LENGTH = 512;

    private final ClientContext context;
    private final Subscription subscription;
    private final OffsetCommits commits;
    private final BrokerSession session;
    private final Pulls pulls;
    /** Null in the session with the slave itself. */
    private final SlaveDelivery slave;
    private final RecordView view = new RecordView();
    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final RecordsDecoder recordsDecoder = new RecordsDecoder();
    private final RecordPartDecoder partDecoder = new RecordPartDecoder();
    private final PullEndDecoder endDecoder = new PullEndDecoder();
    private final ErrorReplyDecoder errorReplyDecoder = new ErrorReplyDecoder();
    private boolean isDropping;
    private MessageHandler handler;
    private int limit;
    private int delivered;
    private int resumeOffset;
    private Throwable pollFailure;

    DeliverySession(
        final ClientContext context,
        final Subscription subscription,
        final GroupMembership membership,
        final OffsetCommits commits,
        final QueueRefusals refusals)
    {
        this.context = context;
        this.subscription = subscription;
        this.commits = commits;
        this.session = new BrokerSession(context, Lane.DELIVERY, this);
        this.pulls = new Pulls(
            session,
            membership,
            refusals,
            0 == subscription.creditBytes() ? context.get(CREDIT) : subscription.creditBytes(),
            (int)TimeUnit.NANOSECONDS.toMillis(context.get(LONG_POLL)));
        this.slave = new SlaveDelivery(context, pulls, session.handshake(), () -> new DeliverySession(this));
    }

    private DeliverySession(final DeliverySession master)
    {
        this.context = master.context;
        this.subscription = master.subscription;
        this.commits = master.commits;
        this.session = new BrokerSession(context, Lane.DELIVERY, this);
        this.pulls = master.pulls;
        this.slave = null;
    }

    void connect(final BrokerInfo broker, final long nowNs)
    {
        resumeOffset = 0;
        pulls.start(new QueueSubscription[0]);
        session.connect(broker.address(), nowNs);
        slave.begin(broker, nowNs);
    }

    void close()
    {
        session.close();
        slave.close();
    }

    /**
     * Hand out messages, and send pulls and credits.
     *
     * @return number of messages.
     */
    int poll(final long nowNs, final MessageHandler messageHandler, final int messageLimit)
    {
        handler = messageHandler;
        limit = messageLimit;
        delivered = 0;
        session.poll(nowNs, Math.min(Math.max(messageLimit, MIN_FRAME_LIMIT), MAX_FRAME_LIMIT));
        pulls.poll(nowNs);
        session.tracer().poll();
        handler = null;

        final boolean isSlavePolled = null != slave && null == pollFailure && session.isOpen() && !isDropping;
        return delivered + (isSlavePolled ? slave.poll(nowNs, messageHandler, messageLimit - delivered) : 0);
    }

    /** Throw what the handler threw in the last poll. */
    void rethrowFailure()
    {
        if (null != pollFailure)
        {
            final Throwable failure = pollFailure;
            pollFailure = null;
            LangUtil.rethrowUnchecked(failure);
        }
    }

    /** Hand out no more messages, but read frames: they confirm positions, so that held commits can be sent. */
    void dropMessages()
    {
        isDropping = true;
    }

    Pulls pulls()
    {
        return pulls;
    }

    BrokerSession session()
    {
        return session;
    }

    /** Whether the session is open and each queue has a pull. */
    boolean isPulling()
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
                endDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder);
                onPullEnd();
                break;

            case TraceDecoder.TEMPLATE_ID:
                session.tracer().onTrace(buffer, offset);
                break;

            case ErrorReplyDecoder.TEMPLATE_ID:
                errorReplyDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder);
                session.end(ErrorCode.of(errorReplyDecoder.status()), errorReplyDecoder.explanation());
                break;

            default:
                session.end(ErrorCode.FRAME_INVALID, "unexpected frame of template " + templateId);
                break;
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
            return FrameAction.CONTINUE;
        }

        queue.onConfirmed();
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
        return delivered >= limit ? FrameAction.BREAK : FrameAction.CONTINUE;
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
        final long queueOffset = RecordLayout.queueOffset(buffer, offset);
        if (queueOffset < queue.position().nextOffset())
        {
            queue.pull().onConsumed(length);
            return FrameAction.CONTINUE;
        }
        if (queueOffset != queue.position().nextOffset() && 0 == queue.topic().tagHashes().length)
        {
            session.end(ErrorCode.SEQUENCE_GAP, "the broker left messages out");
            return FrameAction.BREAK;
        }

        if (!queue.topic().tags().accepts(view.wrap(buffer, offset)))
        {
            queue.position().onRead(queueOffset, RecordLayout.term(buffer, offset));
            queue.pull().onConsumed(length);
            return FrameAction.CONTINUE;
        }

        return delivered < limit && deliver(queue, buffer, offset, length) ? FrameAction.CONTINUE : FrameAction.ABORT;
    }

    private FrameAction onRecordPart(final DirectBuffer buffer, final int begin)
    {
        final long pullId = partDecoder.pullId();
        final QueueSubscription queue = pulls.find(pullId);
        if (null == queue)
        {
            return FrameAction.CONTINUE;
        }

        queue.onConfirmed();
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

        return delivered >= limit ? FrameAction.BREAK : FrameAction.CONTINUE;
    }

    private int maxRecordLength()
    {
        return RecordLayout.maxRecordLength(
            context.get(MAX_MESSAGE_LENGTH) + session.handshake().maxAttributesLengthBytes() + ORIGIN_LENGTH);
    }

    private void onReadTo(final QueueSubscription queue, final long nextQueueOffset, final long maxQueueOffset)
    {
        queue.position().skipTo(nextQueueOffset);
        queue.maxOffset(maxQueueOffset);
        pulls.giveCredit(queue);
    }

    /** Returns whether the handler has taken the message, which the view shows. */
    private boolean deliver(
        final QueueSubscription queue, final DirectBuffer buffer, final int offset, final int length)
    {
        final long pullId = queue.pull().id();
        final long queueOffset = RecordLayout.queueOffset(buffer, offset);
        try
        {
            handler.onMessage(view);
        }
        catch (final Throwable failure)
        {
            pollFailure = failure;
            return false;
        }

        delivered++;
        session.tracer().onHandled(view.position());
        if (subscription.returnsCredit())
        {
            queue.pull().onKept(length);
        }
        if (subscription.commitsDelivered())
        {
            commits.commit(queue, queueOffset + 1);
        }
        if (queue.pull().id() == pullId)
        {
            queue.position().onRead(queueOffset, RecordLayout.term(buffer, offset));
            if (!subscription.returnsCredit())
            {
                queue.pull().onConsumed(length);
            }
        }

        return true;
    }

    private void onPullEnd()
    {
        final QueueSubscription queue = pulls.find(endDecoder.pullId());
        if (null == queue)
        {
            return;
        }

        final ErrorCode status = ErrorCode.of(endDecoder.status());
        final long fromOffset = queue.position().nextOffset();
        final long toOffset = endDecoder.nextQueueOffset();
        pulls.onPullEnd(queue, status);
        final boolean isAtSlave = null == slave;
        if (isAtSlave && ErrorCode.LONG_POLL_EXPIRED != status || ErrorCode.OFFSET_NOT_AVAILABLE == status)
        {
            // The next pull starts at the same offset.
            return;
        }

        if (isRefusal(status))
        {
            pulls.onRefused(queue, status);
            return;
        }

        queue.minOffset(endDecoder.minQueueOffset());
        queue.maxOffset(endDecoder.maxQueueOffset());
        switch (status)
        {
            case OK, LONG_POLL_EXPIRED, PULL_STOPPED:
                queue.onConfirmed();
                queue.position().skipTo(toOffset);
                break;

            case CORRUPT:
                queue.onMissed(1);
                queue.onMoved(toOffset);
                subscription.listener().onMessageDamaged(
                    queue.topic().name(), queue.queueId(), toOffset - 1, endDecoder.damagedPosition(),
                    String.format(Locale.ROOT, "commitlog/%020d", endDecoder.damagedFile()));
                break;

            case OFFSET_TOO_SMALL, OFFSET_TOO_LARGE, OFFSET_MOVED, LOG_CHANGED:
                queue.onMissed(ErrorCode.OFFSET_TOO_SMALL == status ? toOffset - fromOffset : 0);
                // The group may have committed offsets in this log.
                queue.onMoved(ErrorCode.LOG_CHANGED == status ? Math.max(queue.groupOffset(), toOffset) : toOffset);
                subscription.listener().onOffsetMoved(
                    queue.topic().name(), queue.queueId(), fromOffset, queue.position().nextOffset(), status);
                break;

            default:
                session.end(status, queue.toString());
                break;
        }
    }

    private static boolean isRefusal(final ErrorCode status)
    {
        return switch (status)
        {
            case OK, LONG_POLL_EXPIRED, PULL_STOPPED, CORRUPT -> false;
            case OFFSET_TOO_SMALL, OFFSET_TOO_LARGE, OFFSET_MOVED, LOG_CHANGED -> false;
            // Only the next session can get the lease again.
            case QUEUE_TAKEN -> false;
            default -> true;
        };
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

    private FrameAction refuseRecord()
    {
        session.end(ErrorCode.FRAME_INVALID, "the broker sent a record that is not valid");
        return FrameAction.BREAK;
    }
}
