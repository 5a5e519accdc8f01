package io.perigee.client.internal.lowlatency.subscribe.delivery;

import io.perigee.client.Bookmark;
import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.MessageHandler;
import io.perigee.client.Subscription;
import io.perigee.client.internal.lowlatency.subscribe.queue.PullCursor;
import io.perigee.client.internal.lowlatency.subscribe.queue.SubscriberTopics;
import io.perigee.client.internal.lowlatency.subscribe.queue.TopicSelection;
import io.perigee.client.internal.lowlatency.subscribe.queue.TopicSubscription;
import io.perigee.client.internal.lowlatency.subscribe.stream.Block;
import io.perigee.client.internal.shared.TagFilter;
import io.perigee.client.internal.shared.TopicFilter;
import io.perigee.client.internal.shared.Pace;
import io.perigee.journal.record.EntryReader;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.BlockLayout;
import io.perigee.protocol.BlockPartDecoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.LogMarkDecoder;
import io.perigee.transport.FrameAction;
import org.agrona.DirectBuffer;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * The delivery lane of a subscriber in log order: one pull for all topics, which continues at the bookmark. Its records
 * arrive in {@linkplain BlockLayout blocks}, and a longer one in the frames of a pull. The last part of a block stays
 * in the transport until all messages of the block are handed out.
 */
public final class LogStream extends PullStream<PullCursor>
{
    private enum BlockState
    {
        NONE, PARTIAL, COMPLETE
    }

    private static final long MIN_RETRY_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long MAX_RETRY_NS = TimeUnit.MILLISECONDS.toNanos(250);
    /** A poll reads so many frames more than for queues, so that it can complete a block in Ethernet's datagrams. */
    private static final int FRAMES_PER_BLOCK = 64;
    /** In place of the term of a start that a search has found. */
    private static final long AT_BOUND = -1;

    private final SubscriberTopics topics;
    private final LogProgress progress;
    private final BiConsumer<ErrorCode, String> refusals;
    /** The cursor has no filter, because each topic has its own queues and tags. */
    private final PullCursor log;
    private final LogRange range;
    /** Null without pauses. */
    private final Pace.Reader pace;
    private final int creditBytes;
    private final LogMarkDecoder markDecoder = new LogMarkDecoder();
    private final BlockPartDecoder partDecoder = new BlockPartDecoder();
    private final Block block = new Block();
    private final RecordView view = new RecordView();

    /** Null if the reader needs only messages. */
    private MessageHandler limitsHandler;
    private Bookmark afterDamage;
    private long pullCount;
    private boolean isConfirmed;
    private boolean isAtEnd;
    private BlockState blockState = BlockState.NONE;
    private long lagBytes = -1;
    private long nowNs;
    private long retryNs;
    private long pauseNs = MIN_RETRY_NS;

    /** @param refusals gets the reason for the end of each pull. Another pull follows, unless the session is closed. */
    public LogStream(
        final ClientContext context,
        final Subscription subscription,
        final SubscriberTopics topics,
        final LogProgress progress,
        final LogRange range,
        final BiConsumer<ErrorCode, String> refusals)
    {
        super(context, subscription, topics.topics(), List.of(), null, false);
        this.topics = topics;
        this.progress = progress;
        this.refusals = refusals;
        this.log = new PullCursor(new TopicSelection(new TopicFilter(""), new TagFilter(List.of()), 0), 0);
        this.creditBytes = subscription.creditBytes() > 0 ?
            subscription.creditBytes() : context.get(ClientContext.CREDIT);
        this.range = range;
        this.pace = null == subscription.pace() ? null : subscription.pace().get().addReader(context.nanoClock());
    }

    @Override
    public void connect(final BrokerInfo broker, final long newNowNs)
    {
        retryNs = newNowNs;
        pauseNs = MIN_RETRY_NS;
        super.connect(broker, newNowNs);
    }

    @Override
    public void close()
    {
        endPull();
        session.close();
    }

    /** Hand out messages, and return their number. The {@link #invoker()} keeps what the handler throws. */
    public int poll(final long newNowNs, final MessageHandler handler, final int limit)
    {
        nowNs = newNowNs;
        invoker.beginPoll(handler, limit);
        session.poll(nowNs, QueueStream.frameLimit(limit) + FRAMES_PER_BLOCK);
        invoker.endPoll();
        if (isConfirmed && range.endsAt(progress))
        {
            end();
        }
        if (log.pull().isCreditDue())
        {
            requests.giveCredit(log, creditBytes, context.nanoClock());
        }
        return invoker.delivered();
    }

    /** Send a pull unless one is open, or the last one has just ended. All topics must be described. */
    public void pull()
    {
        if (0 == log.pull().id() && nowNs - retryNs >= 0 && !isAtEnd)
        {
            log.onMoved(0);
            log.pull().start(++pullCount, creditBytes, true);
            final long position = progress.isKnown() ? progress.position() : range.firstPosition();
            final long term = progress.isKnown() || position < 0 ? progress.term() : AT_BOUND;
            if (requests.pullLog(log.pull(), topics.topics(), progress.logId(), term, position, range.end()) <= 0)
            {
                endPull();
            }
        }
    }

    /** Whether the broker has accepted the bookmark of the open pull. */
    public boolean isConfirmed()
    {
        return isConfirmed;
    }

    /** Report the bookmark to the broker, if there is room. */
    public void reportProgress()
    {
        if (isConfirmed)
        {
            requests.reportProgress(log.pull().id(), progress.position());
        }
    }

    public boolean isAtEnd()
    {
        return isAtEnd;
    }

    public long dueInNs()
    {
        return null == pace ? 0 : pace.dueInNs();
    }

    public long lagBytes()
    {
        return isAtEnd ? 0 : lagBytes;
    }

    public Bookmark afterDamage()
    {
        return afterDamage;
    }

    public void limitsHandler(final MessageHandler handler)
    {
        limitsHandler = handler;
    }

    @Override
    PullCursor find(final long pullId)
    {
        return pullId == log.pull().id() ? log : null;
    }

    @Override
    FrameAction onOtherFrame(final int templateId, final DirectBuffer buffer, final int offset)
    {
        return switch (templateId)
        {
            case BlockPartDecoder.TEMPLATE_ID -> onBlockPart(buffer, offset);
            case LogMarkDecoder.TEMPLATE_ID -> onMark(buffer, offset);
            default -> refuseFrame(templateId);
        };
    }

    /** A session has one pull at a time, and its blocks follow the mark that confirms it. */
    private FrameAction onBlockPart(final DirectBuffer buffer, final int offset)
    {
        partDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder);
        if (!isConfirmed)
        {
            return FrameAction.CONTINUE;
        }
        if (BlockState.PARTIAL == blockState && 0 == partDecoder.blockOffset())
        {
            // The block before this one was not valid, and its messages must not be skipped.
            return refuseFrame(BlockPartDecoder.TEMPLATE_ID);
        }
        if (BlockState.COMPLETE != blockState && !block.add(partDecoder))
        {
            blockState = BlockState.PARTIAL;
            return FrameAction.CONTINUE;
        }

        final DirectBuffer records = block.buffer();
        final int length = BlockLayout.length(records);
        final FrameAction refusal =
            readRecords(log, records, BlockLayout.HEADER_LENGTH, length - BlockLayout.HEADER_LENGTH);
        blockState = isConfirmed && FrameAction.ABORT == refusal ? BlockState.COMPLETE : BlockState.NONE;
        if (FrameAction.CONTINUE != refusal || !isConfirmed)
        {
            return refusal;
        }

        log.pull().onConsumed(BlockLayout.HEADER_LENGTH);
        onProgress(BlockLayout.changePosition(records) - BlockLayout.endPosition(records));
        return invoker.isAtLimit() ? FrameAction.BREAK : FrameAction.CONTINUE;
    }

    private FrameAction onMark(final DirectBuffer buffer, final int offset)
    {
        markDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder);
        if (markDecoder.pullId() != log.pull().id())
        {
            return FrameAction.CONTINUE;
        }
        progress.onMark(markDecoder.position(), markDecoder.term());
        lagBytes = markDecoder.lagBytes();
        if (isConfirmed)
        {
            return FrameAction.CONTINUE;
        }

        isConfirmed = true;
        progress.onConfirmed(session.handshake().logId(),
            Stream.of(topics.topics()).mapToInt(TopicSubscription::topicId).max().orElseThrow());
        // The listener gets the connection before the handler gets a message.
        return FrameAction.BREAK;
    }

    @Override
    FrameAction onRecord(final PullCursor queue, final DirectBuffer buffer, final int offset, final int length)
    {
        final FrameAction action = RecordType.isBatch(RecordLayout.type(buffer, offset)) ?
            onExcerpt(queue, buffer, offset, length) : onSingle(buffer, offset, length);
        if (FrameAction.CONTINUE == action)
        {
            log.pull().onConsumed(length);
        }
        return action;
    }

    @Override
    FrameAction onEntries(final PullCursor queue, final EntryReader entry)
    {
        final RecordView message = entry.expand();
        do
        {
            if (!onMessage(message, entry.position(), entry.term(), entry.expandedLength()))
            {
                return FrameAction.ABORT;
            }
        }
        while (entry.expandNext());

        return FrameAction.CONTINUE;
    }

    @Override
    void onProgress(final PullCursor queue, final int suggestedBrokerId)
    {
        onProgress(log.maxOffset() - log.position().nextOffset());
    }

    @Override
    boolean admitPart(final PullCursor queue, final int recordLength)
    {
        if (recordLength <= maxRecordLength())
        {
            return true;
        }

        endPull();
        refusals.accept(ErrorCode.MESSAGE_TOO_LARGE,
            "the next record has " + recordLength + " bytes; raise " + ClientContext.MAX_MESSAGE_LENGTH);
        return false;
    }

    @Override
    void onPullEnd(final PullCursor queue, final ErrorCode status)
    {
        endPull();
        if (ErrorCode.OK == status && null != range.end())
        {
            end();
        }
        retryNs = nowNs + pauseNs;
        pauseNs = Math.min(2 * pauseNs, MAX_RETRY_NS);
        if (ErrorCode.OFFSET_NOT_AVAILABLE == status)
        {
            onRefused(queue, status);
        }
    }

    @Override
    void onRefused(final PullCursor queue, final ErrorCode status)
    {
        refusals.accept(status, ErrorCode.PERIOD_INCOMPLETE == status ? "its log has lost the end " + range.end() : "");
    }

    @Override
    void onDamaged(final PullCursor queue, final long offset, final long position, final String file)
    {
        // The end of the pull has the position of the bookmark as its next offset, and the term as its first one.
        afterDamage = offset < 0 || queue.minOffset() < 0 ? null :
            new Bookmark(session.handshake().logId(), queue.minOffset(), offset + 1, progress.lastTopicId());
        refusals.accept(ErrorCode.LOG_DAMAGED, "position " + position + " in " + file +
            (null == afterDamage ? "" : "; the bookmark after the damage is " + afterDamage));
    }

    @Override
    void onMoved(final PullCursor queue, final long toOffset, final ErrorCode status)
    {
        if (ErrorCode.OFFSET_TOO_SMALL == status)
        {
            onRefused(queue, ErrorCode.BOOKMARK_EXPIRED);
        }
        else if (ErrorCode.LOG_CHANGED == status)
        {
            onRefused(queue, ErrorCode.BOOKMARK_OF_OTHER_LOG);
        }
        // The log may have lost only records that were passed. The next pull finds that out.
        else if (!progress.dropMark())
        {
            onRefused(queue, ErrorCode.BOOKMARK_LOST);
        }
    }

    private void onProgress(final long newLagBytes)
    {
        pauseNs = MIN_RETRY_NS;
        lagBytes = Math.max(0, newLagBytes);
        requests.giveCredit(log, creditBytes, context.nanoClock());
    }

    private FrameAction onSingle(final DirectBuffer buffer, final int offset, final int length)
    {
        view.wrap(buffer, offset);
        final boolean isDone = RecordType.LAST_VALUES == view.type() ?
            onLimits(length) : onMessage(view, view.position(), view.term(), length);
        return isDone ? FrameAction.CONTINUE : FrameAction.ABORT;
    }

    /** Returns false if the message must come again. During the handler's call the bookmark includes it. */
    private boolean onMessage(final RecordView message, final long position, final long term, final int length)
    {
        if (range.isLost(term))
        {
            onRefused(log, ErrorCode.PERIOD_INCOMPLETE);
            return false;
        }
        if (range.endsBefore(message, position))
        {
            end();
            return false;
        }
        if (range.selects(message))
        {
            final long lastPosition = progress.readPosition;
            final long lastTerm = progress.readTerm;
            progress.readPosition = position;
            progress.readTerm = term;
            if (!isDue(message) || !invoker.invoke(message))
            {
                progress.readPosition = lastPosition;
                progress.readTerm = lastTerm;
                lagBytes = Math.max(lagBytes, length);
                return false;
            }
        }
        else
        {
            progress.onMark(position, term);
        }
        return true;
    }

    /** Returns false if the record must come again, because the poll may hand out no more. */
    private boolean onLimits(final int length)
    {
        if (null != limitsHandler)
        {
            if (invoker.isAtLimit())
            {
                lagBytes = Math.max(lagBytes, length);
                return false;
            }
            limitsHandler.onMessage(view);
        }
        progress.onMark(view.position(), view.term());
        return true;
    }

    /** A poll that takes no messages must not start the pace. */
    private boolean isDue(final RecordView message)
    {
        if (null == pace)
        {
            return true;
        }

        final boolean isFirst = !pace.isStarted();
        final boolean isDue = !invoker.isAtLimit() && pace.tryPass(message.storeTimestampNs());
        if (isDue && isFirst)
        {
            invoker.precede(pace::startNow);
        }

        return isDue;
    }

    private void end()
    {
        if (0 != log.pull().id())
        {
            requests.stop(log.pull().id());
        }
        endPull();
        isAtEnd = true;
        if (null != pace)
        {
            pace.end();
        }
    }

    private void endPull()
    {
        log.pull().end();
        isConfirmed = false;
        blockState = BlockState.NONE;
        lagBytes = -1;
    }
}
