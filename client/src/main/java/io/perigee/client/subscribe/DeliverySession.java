package io.perigee.client.subscribe;

import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.MessageHandler;
import io.perigee.client.Subscription;
import io.perigee.client.session.BrokerSession;
import io.perigee.client.session.SessionFrameHandler;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.DirectStartDecoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ErrorReplyDecoder;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.PullEndDecoder;
import io.perigee.protocol.RecordPartDecoder;
import io.perigee.protocol.RecordsDecoder;
import io.perigee.protocol.TraceDecoder;
import io.perigee.protocol.WindowReplyDecoder;
import io.perigee.transport.FrameAction;
import io.perigee.transport.Lane;
import org.agrona.DirectBuffer;
import org.agrona.LangUtil;
import org.agrona.concurrent.UnsafeBuffer;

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
    /** The most keys and properties that a record can hold: the broker may have had a higher limit than today. */
    private static final int MAX_ATTRIBUTES_LENGTH = 2 * RecordLayout.U16_MAX;

    private final ClientContext context;
    private final Subscription subscription;
    private final OffsetCommits commits;
    private final BrokerSession session;
    private final Pulls pulls;
    private final PullEndAdapter pullEnds;
    /** Null in the session with the slave itself. */
    private final SlaveDelivery slave;
    /** Null unless the subscription asks for direct read, and in the session with the slave. */
    private final DirectReader direct;
    private final RecordView view = new RecordView();
    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final RecordsDecoder recordsDecoder = new RecordsDecoder();
    private final RecordPartDecoder partDecoder = new RecordPartDecoder();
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
        final SubscriberTopics topics,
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
        this.pullEnds = new PullEndAdapter(session, pulls, subscription, false);
        this.slave = new SlaveDelivery(context, pulls, session.handshake(), () -> new DeliverySession(this));
        this.direct = subscription.directRead() ? new DirectReader(this, subscription, topics) : null;
    }

    private DeliverySession(final DeliverySession master)
    {
        this.context = master.context;
        this.subscription = master.subscription;
        this.commits = master.commits;
        this.session = new BrokerSession(context, Lane.DELIVERY, this);
        this.pulls = master.pulls;
        this.pullEnds = new PullEndAdapter(session, pulls, subscription, true);
        this.slave = null;
        this.direct = null;
    }

    void connect(final BrokerInfo broker, final long nowNs)
    {
        resumeOffset = 0;
        pulls.start(new QueueSubscription[0]);
        session.connect(broker.address(), nowNs);
        if (null != direct)
        {
            direct.begin(context.transport().mayShareClock(broker.address()));
        }
        slave.begin(broker, nowNs);
    }

    void close()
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
    int poll(final long nowNs, final MessageHandler messageHandler, final int messageLimit)
    {
        handler = messageHandler;
        limit = messageLimit;
        delivered = 0;
        final int frameLimit = Math.min(Math.max(messageLimit, MIN_FRAME_LIMIT), MAX_FRAME_LIMIT);
        if (null == direct)
        {
            session.poll(nowNs, frameLimit);
        }
        else
        {
            direct.poll(nowNs, frameLimit);
        }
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

    /** Messages that were handed out in this poll. */
    int delivered()
    {
        return delivered;
    }

    /** Whether this poll may hand out another message. */
    boolean takesMessages()
    {
        return delivered < limit && null == pollFailure && !isDropping;
    }

    DirectReader direct()
    {
        return direct;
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

        return onNextMessage(queue, buffer, offset, length) ? FrameAction.CONTINUE : FrameAction.ABORT;
    }

    /** Returns whether the message was handed out, or has another tag. */
    boolean onNextMessage(final QueueSubscription queue, final DirectBuffer buffer, final int offset, final int length)
    {
        if (!queue.topic().tags().accepts(view.wrap(buffer, offset)))
        {
            queue.position().onRead(RecordLayout.queueOffset(buffer, offset), RecordLayout.term(buffer, offset));
            queue.pull().onConsumed(length);
            return true;
        }

        return delivered < limit && null == pollFailure && deliver(queue, buffer, offset, length);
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

    int maxRecordLength()
    {
        return RecordLayout.maxRecordLength(context.get(MAX_MESSAGE_LENGTH) + MAX_ATTRIBUTES_LENGTH);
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
