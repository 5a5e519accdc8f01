package io.perigee.client.internal.lowlatency.subscribe.delivery;

import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.Subscription;
import io.perigee.client.internal.lowlatency.session.Sessions;
import io.perigee.client.internal.lowlatency.subscribe.queue.OffsetCommits;
import io.perigee.client.internal.lowlatency.subscribe.queue.Pull;
import io.perigee.client.internal.lowlatency.subscribe.queue.PullCursor;
import io.perigee.client.internal.lowlatency.subscribe.queue.SubscriberProxy;
import io.perigee.client.internal.lowlatency.subscribe.queue.TopicSelection;
import io.perigee.client.internal.lowlatency.subscribe.queue.TopicSubscription;
import io.perigee.client.internal.shared.Namespace;
import io.perigee.journal.record.EntryReader;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import io.perigee.journal.record.SenderField;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ErrorReplyDecoder;
import io.perigee.protocol.FilterReplyDecoder;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.PullEndDecoder;
import io.perigee.protocol.RecordPartDecoder;
import io.perigee.protocol.RecordParts;
import io.perigee.protocol.RecordsDecoder;
import io.perigee.protocol.TraceDecoder;
import io.perigee.protocol.WatchReplyDecoder;
import io.perigee.transport.FrameAction;
import io.perigee.transport.Lane;
import io.perigee.transport.session.BrokerSession;
import io.perigee.transport.session.SessionFrameHandler;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.List;
import java.util.Locale;

/**
 * Reads the frames of a session on the delivery lane, and hands out its records in the transport's buffer. A subclass
 * decides which queues are pulled, and when. Belongs to one thread. A frame of records takes these steps:
 * <ol>
 * <li>Find the cursor of its pull, and confirm the position. The frame of an ended pull is dropped.</li>
 * <li>Check each record, and give its messages to the {@link HandlerInvoker}. A repeated message is skipped, and an
 * unexpected gap ends the session. A record that is longer than a frame is first assembled from its parts.</li>
 * <li>Move the position past the messages that the broker has left out, and let the subclass give credit.</li>
 * </ol>
 * A poll may end in the middle of a frame, when the caller wants no more messages. Then the frame is aborted, so that
 * the transport delivers it again, and records that were handed out already are skipped.
 *
 * @param <C> the cursor of a pull.
 */
public abstract class PullStream<C extends PullCursor> implements SessionFrameHandler
{
    static
    {
        // A reader has a subclass of UnsafeBuffer. Its first use discards compiled code that reads buffers, which
        // must not happen in the first burst of messages.
        new EntryReader();
    }

    final ClientContext context;
    final BrokerSession session;
    final SubscriberProxy requests;
    final boolean isAtSlave;
    final Definitions definitions;
    final HandlerInvoker invoker;
    final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    boolean isDropping;
    /** Polls that have found no more messages. */
    long drainCount;

    private final RecordsDecoder recordsDecoder = new RecordsDecoder();
    private final RecordPartDecoder partDecoder = new RecordPartDecoder();
    private final PullEndDecoder endDecoder = new PullEndDecoder();
    private final ErrorReplyDecoder errorReplyDecoder = new ErrorReplyDecoder();
    private EntryReader entries;
    private UnsafeBuffer longRecord = new UnsafeBuffer(new byte[0]);
    /** The last pull that has used that buffer. */
    private Pull longRecordPull;
    /** Of the next record in an aborted frame, and of the next entry in that record if it is an excerpt. */
    private int resumeOffset;
    private int resumeEntry;

    /**
     * @param listed    the topics whose lists of keys and tags each session defines at its start.
     * @param commits   may be null unless the subscription commits delivered messages.
     * @param isAtSlave whether another session, with the master, decides about refusals and moves.
     */
    @SuppressWarnings("this-escape")
    PullStream(
        final ClientContext context,
        final Subscription subscription,
        final TopicSelection[] selections,
        final List<TopicSubscription> listed,
        final OffsetCommits commits,
        final boolean isAtSlave)
    {
        this.context = context;
        this.isAtSlave = isAtSlave;
        this.session = Sessions.newSession(context, Lane.DELIVERY, this);
        this.requests = new SubscriberProxy(session, Namespace.NONE);
        this.invoker = new HandlerInvoker(subscription, commits, session.tracer());
        this.definitions = new Definitions(session, selections, listed, subscription.listener(), isAtSlave);
    }

    /** The queue of a frame, to which the following calls and messages belong; null if its pull has ended. */
    abstract C find(long pullId);

    /** Accept a part of a long record, or stop the pull and return false. */
    abstract boolean admitPart(C queue, int recordLength);

    /** All messages of a frame were handed out. */
    abstract void onProgress(C queue, int suggestedBrokerId);

    /** Called before the status is applied. After OFFSET_NOT_AVAILABLE the next pull should wait. */
    abstract void onPullEnd(C queue, ErrorCode status);

    /** A pull has ended in order, and the queue has moved past the messages that its filter has left out. */
    void onPassed(final C queue)
    {
    }

    abstract void onRefused(C queue, ErrorCode status);

    /** The message at an offset is damaged. The queue has not moved, and the filter has left out the earlier ones. */
    abstract void onDamaged(C queue, long offset, long position, String file);

    /** The position of the queue, which is unchanged, is not in the broker's log. */
    abstract void onMoved(C queue, long toOffset, ErrorCode status);

    public void connect(final BrokerInfo broker, final long nowNs)
    {
        resumeOffset = 0;
        resumeEntry = 0;
        requests.trySendStops();
        definitions.begin(nowNs);
        session.connect(broker.address(), broker.name(), nowNs);
    }

    public void close()
    {
        session.close();
    }

    /** Make the message that the handler has now the last one of this poll. */
    public void stopPoll()
    {
        invoker.stopPoll();
    }

    public HandlerInvoker invoker()
    {
        return invoker;
    }

    public BrokerSession session()
    {
        return session;
    }

    /** Whether the session is open, and the broker has accepted its filters. */
    public boolean isReady()
    {
        return session.isOpen() && definitions.areAnswered();
    }

    /** The broker may have had a higher limit than today, so keys and properties count with all that a record holds. */
    final int maxRecordLength()
    {
        return RecordLayout.maxRecordLength(
            SenderField.MAX_LENGTH + context.get(ClientContext.MAX_MESSAGE_LENGTH) + 2 * RecordLayout.U16_MAX);
    }

    /** Shared by frames and direct read. It is created for the first batch record. */
    EntryReader entries()
    {
        entries = null == entries ? new EntryReader() : entries;
        return entries;
    }

    @Override
    public final FrameAction onSessionFrame(final int templateId, final DirectBuffer buffer, final int offset)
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
                onEnd(endDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder));
                break;

            case FilterReplyDecoder.TEMPLATE_ID:
                definitions.onFilterReply(buffer, offset);
                break;

            case WatchReplyDecoder.TEMPLATE_ID:
                definitions.onListReply(buffer, offset);
                break;

            case TraceDecoder.TEMPLATE_ID:
                session.tracer().onTrace(buffer, offset);
                break;

            case ErrorReplyDecoder.TEMPLATE_ID:
                errorReplyDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder);
                session.end(ErrorCode.of(errorReplyDecoder.status()), errorReplyDecoder.explanation());
                break;

            default:
                return onOtherFrame(templateId, buffer, offset);
        }

        return FrameAction.CONTINUE;
    }

    FrameAction onOtherFrame(final int templateId, final DirectBuffer buffer, final int offset)
    {
        return refuseFrame(templateId);
    }

    private FrameAction onRecords(final DirectBuffer buffer, final int begin)
    {
        final long pullId = recordsDecoder.pullId();
        final C queue = find(pullId);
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
        final FrameAction refusal = readRecords(queue, buffer, begin, total);
        if (FrameAction.CONTINUE != refusal || queue.pull().id() != pullId)
        {
            return refusal;
        }

        if (invoker.holdsPosition(queue) && recordsDecoder.nextQueueOffset() > queue.position().nextOffset())
        {
            resumeOffset = total;
            return FrameAction.ABORT;
        }
        queue.onReadTo(recordsDecoder.nextQueueOffset());
        queue.maxOffset(recordsDecoder.maxQueueOffset());
        onProgress(queue, recordsDecoder.suggestedBrokerId());
        return invoker.isAtLimit() ? FrameAction.BREAK : FrameAction.CONTINUE;
    }

    /** Hand out consecutive records. Unless this returns CONTINUE, the next call resumes where it has stopped. */
    FrameAction readRecords(final C queue, final DirectBuffer buffer, final int begin, final int total)
    {
        final long pullId = queue.pull().id();
        int position = resumeOffset;
        // If the handler moves the queue, the rest does not matter.
        while (position < total && queue.pull().id() == pullId)
        {
            final int length = RecordView.check(buffer, begin + position, total - position);
            final FrameAction refusal = RecordView.INVALID == length ?
                refuseRecord() : onRecord(queue, buffer, begin + position, length);
            if (FrameAction.CONTINUE != refusal)
            {
                resumeOffset = position;
                return refusal;
            }
            position += length;
        }
        resumeOffset = 0;
        return FrameAction.CONTINUE;
    }

    /** Returns CONTINUE if the message was handed out now or before, or has another tag. */
    FrameAction onRecord(final C queue, final DirectBuffer buffer, final int offset, final int length)
    {
        if (RecordType.BATCH == RecordLayout.type(buffer, offset))
        {
            return onExcerpt(queue, buffer, offset, length);
        }
        if (RecordLayout.topicId(buffer, offset) != queue.selection().topicId() ||
            RecordLayout.queueId(buffer, offset) != queue.queueId())
        {
            return refuseRecord();
        }
        if (queue.keys().isInValues())
        {
            return invoker.onAddedValue(queue, buffer, offset, length) ? FrameAction.CONTINUE : FrameAction.ABORT;
        }
        final long queueOffset = RecordLayout.queueOffset(buffer, offset);
        if (!isNext(queue, queueOffset) && !queue.isLastValue(queueOffset))
        {
            return onOther(queue, queueOffset, length);
        }

        return invoker.onRecord(queue, buffer, offset) ? FrameAction.CONTINUE : FrameAction.ABORT;
    }

    FrameAction onExcerpt(final C queue, final DirectBuffer buffer, final int offset, final int length)
    {
        final EntryReader entry = entries();
        if (!entry.wrap(buffer, offset, length, RecordLayout.deliveredPosition(buffer, offset)))
        {
            return refuseRecord();
        }
        final long pullId = queue.pull().id();
        int next = Math.max(resumeEntry, entry.firstOffset());
        resumeEntry = 0;
        for (; next < length && queue.pull().id() == pullId; next = entry.endOffset())
        {
            final FrameAction refusal = entry.moveTo(next) ? onEntries(queue, entry) : refuseRecord();
            if (FrameAction.CONTINUE != refusal)
            {
                resumeEntry = entry.offset();
                return refusal;
            }
        }

        return FrameAction.CONTINUE;
    }

    FrameAction onEntries(final C queue, final EntryReader entry)
    {
        if (entry.topicId() != queue.selection().topicId() || entry.queueId() != queue.queueId())
        {
            return refuseRecord();
        }
        if (!isNext(queue, entry.queueOffset()))
        {
            return onOther(queue, entry.queueOffset(), entry.expandedLength());
        }

        return invoker.onEntries(queue, entry) ? FrameAction.CONTINUE : FrameAction.ABORT;
    }

    private static boolean isNext(final PullCursor queue, final long queueOffset)
    {
        final long nextOffset = queue.position().nextOffset();
        return queueOffset == nextOffset || queueOffset > nextOffset && queue.selection().hasGaps();
    }

    /** A message was handed out before, or follows a gap. */
    private FrameAction onOther(final C queue, final long queueOffset, final int length)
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
        final C queue = find(pullId);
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
        if (recordOffset != pull.receivedLength() || 0 == sliceLength || sliceLength > recordLength - recordOffset)
        {
            return refuseRecord();
        }
        if (!admitPart(queue, recordLength))
        {
            return FrameAction.CONTINUE;
        }

        if (0 == recordOffset)
        {
            pull.assembly(bufferFor(pull, recordLength));
        }
        final UnsafeBuffer record = pull.assembly();
        if (recordLength > record.capacity())
        {
            return refuseRecord();
        }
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
            if (!invoker.holdsPosition(queue))
            {
                queue.onReadTo(partDecoder.nextQueueOffset());
            }
            queue.maxOffset(partDecoder.maxQueueOffset());
            onProgress(queue, partDecoder.suggestedBrokerId());
        }

        return invoker.isAtLimit() ? FrameAction.BREAK : FrameAction.CONTINUE;
    }

    /** A broker sends the long records of a session one after the other, so one buffer serves all queues. */
    private UnsafeBuffer bufferFor(final Pull pull, final int recordLength)
    {
        if (recordLength <= RecordParts.MAX_INTERLEAVED_LENGTH || pull.fits(recordLength) ||
            null != longRecordPull && longRecordPull.isAssembling(longRecord))
        {
            return pull.record(recordLength);
        }

        if (longRecord.capacity() < recordLength)
        {
            longRecord = new UnsafeBuffer(new byte[recordLength + recordLength / 4]);
        }
        longRecordPull = pull;
        return longRecord;
    }

    private void onEnd(final PullEndDecoder end)
    {
        final C queue = find(end.pullId());
        if (null == queue)
        {
            return;
        }

        final ErrorCode status = ErrorCode.of(end.status());
        final long toOffset = end.nextQueueOffset();
        onPullEnd(queue, status);
        if (isAtSlave && ErrorCode.LONG_POLL_EXPIRED != status || ErrorCode.OFFSET_NOT_AVAILABLE == status)
        {
            // The next pull starts at the same offset.
            return;
        }

        switch (status)
        {
            case OK, LONG_POLL_EXPIRED, PULL_STOPPED:
                readRange(queue, end);
                queue.onConfirmed();
                queue.onReadTo(toOffset);
                onPassed(queue);
                break;

            case CORRUPT:
                readRange(queue, end);
                onDamaged(queue, toOffset - 1, end.damagedPosition(),
                    String.format(Locale.ROOT, "commitlog/%020d", end.damagedFile()));
                break;

            case OFFSET_TOO_SMALL, OFFSET_TOO_LARGE, OFFSET_MOVED, LOG_CHANGED:
                readRange(queue, end);
                onMoved(queue, toOffset, status);
                break;

            case QUEUE_TAKEN:
                // Only the next session can get the lease again.
                session.end(status, queue.toString());
                break;

            default:
                if (ErrorCode.REQUEST_INVALID == status && queue.selection().hasDeniedKeys())
                {
                    // The right is back, and the next session defines the list.
                    session.end(ErrorCode.ACCESS_DENIED, "the keys of " + queue + " were refused");
                    break;
                }
                onRefused(queue, status);
                break;
        }
    }

    private static void readRange(final PullCursor queue, final PullEndDecoder end)
    {
        queue.minOffset(end.minQueueOffset());
        queue.maxOffset(end.maxQueueOffset());
    }

    FrameAction refuseFrame(final int templateId)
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
