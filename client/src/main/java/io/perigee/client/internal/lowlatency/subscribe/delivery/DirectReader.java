package io.perigee.client.internal.lowlatency.subscribe.delivery;

import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.DirectReadState;
import io.perigee.client.Subscription;
import io.perigee.client.internal.lowlatency.subscribe.delivery.PassRecords.Result;
import io.perigee.client.internal.lowlatency.subscribe.queue.QueueSubscription;
import io.perigee.client.internal.lowlatency.subscribe.queue.SubscriberTopics;
import io.perigee.client.internal.lowlatency.subscribe.stream.Block;
import io.perigee.client.internal.lowlatency.subscribe.stream.CommonReader;
import io.perigee.journal.record.BatchLayout;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.platform.invariant.Transitions;
import io.perigee.protocol.BlockLayout;
import io.perigee.protocol.BlockPartDecoder;
import io.perigee.protocol.DirectStartDecoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.PassFrames;
import io.perigee.protocol.PassFrames.Source;
import io.perigee.protocol.PassMarkDecoder;
import io.perigee.protocol.SharedOfferDecoder;
import io.perigee.protocol.WindowReplyDecoder;
import io.perigee.transport.FrameAction;
import io.perigee.transport.session.BrokerSession;
import org.agrona.DirectBuffer;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

import static io.perigee.protocol.PassFrames.Source.OWN_STREAM;
import static io.perigee.protocol.PassFrames.Source.PROCESS_STREAM;
import static io.perigee.protocol.PassFrames.Source.SHARED_STREAM;
import static io.perigee.protocol.PassFrames.Source.WINDOW;

/**
 * Reads the pulls that the broker has handed over to a <i>pass</i>, which walks the log once for all of them. The pass
 * has one {@link Source} at a time, and the broker learns each change.
 * <pre>
 * from        to              when
 * OWN_STREAM  WINDOW          the window is mapped, and the position lies in its newer half
 * OWN_STREAM  SHARED_STREAM   the broker has offered it, and the {@link CommonReader} finds the position
 * OWN_STREAM  PROCESS_STREAM  the same without an offer
 * any         OWN_STREAM      the next record is lost, a named message is overdue, or the broker ends the stream
 * </pre>
 * The first three changes go by position, and the pulls notice nothing. The last one returns all pulls, and the broker
 * hands them over again, so it never has to trust a position of a client.
 * <p>
 * The window and the shared stream wait for no reader. So a subscriber that <i>polls rarely</i> does not join them.
 * A session with a slave is for a backlog, and has only its own stream.
 */
public final class DirectReader
{
    /** A subscriber polls rarely after a pause of this length, until it has polled more often for as long. */
    private static final long RARE_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long MAX_RARE_NS = TimeUnit.SECONDS.toNanos(1);
    /** A pull without a message for so long is returned. In the window that is sooner, as no frame brings one. */
    private static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(4);
    /** Longest wait for an overdue message in a session, whose link may be slow. */
    private static final long SESSION_STALL_NS = TimeUnit.SECONDS.toNanos(3);
    /** Of one poll. */
    private static final int MAX_BLOCKS = 4096;
    private static final int[] NO_TOPICS = {};
    private static final Transitions<Source> TRANSITIONS =
        new Transitions<Source>().from(OWN_STREAM, WINDOW, PROCESS_STREAM, SHARED_STREAM).fromAny(OWN_STREAM);

    static
    {
        // Loading a class allocates tens of kilobytes, which must not happen in the poll that starts a pass.
        Objects.requireNonNull(List.of(BatchLayout.class, BlockLayout.class, Block.class, RecordType.class,
            Result.DONE, CommonReader.Next.END));
    }

    final DirectPulls pulls;
    private final QueueStream delivery;
    private final BrokerSession session;
    private final SubscriberTopics topics;
    private final DirectWindow window;
    private final CommonReader common;
    private final PassRecords records;
    private final WindowPass windowPass;
    private final BlockPass blocks;
    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final WindowReplyDecoder replyDecoder = new WindowReplyDecoder();
    private final DirectStartDecoder startDecoder = new DirectStartDecoder();
    private final PassMarkDecoder markDecoder = new PassMarkDecoder();
    private final BlockPartDecoder partDecoder = new BlockPartDecoder();

    private Source source = OWN_STREAM;
    /** What the broker knows; null before the first request. */
    private Source namedSource;
    private PassFrames.Window namedWish;
    private long creditLimitBytes;
    private long receivedBytes;
    private long checkedPosition;
    private long windowMessageCount;
    /** Whether frames have used up the last poll. */
    private boolean isStarved;
    /** Of the last poll of the session. */
    private int markCount;
    private long nowNs;
    /** The time of frequent polls after which the subscriber no longer polls rarely. */
    private long rareNs;
    /** The last poll in which no message was overdue, or the source has moved from this position. */
    private long flowingNs;
    private long flowingPosition;

    DirectReader(
        final ClientContext context,
        final QueueStream delivery,
        final Subscription subscription,
        final SubscriberTopics topics)
    {
        this.delivery = delivery;
        this.session = delivery.session();
        this.topics = topics;
        this.pulls = new DirectPulls(delivery.requests, topics, delivery.pulls().creditBytes, delivery.isAtSlave);
        this.window = new DirectWindow(context, delivery.isAtSlave ? new Subscription() : subscription);
        this.common = new CommonReader(context, session, topics, delivery.pulls().creditBytes);
        this.records = new PassRecords(delivery, topics, pulls);
        this.windowPass = new WindowPass(delivery, records, pulls, context.nanoClock());
        this.blocks = new BlockPass(records);
    }

    public DirectReadState state()
    {
        if (DirectReadState.READY != window.state())
        {
            return window.state();
        }
        if (WINDOW != source && !window.isAskedFor())
        {
            return DirectReadState.NOT_OFFERED;
        }
        for (final QueueSubscription queue : topics.queues())
        {
            final boolean isSent = 0 != queue.pull().id() && (WINDOW != source || !pulls.reads(queue));
            if (isSent && queue.position().nextOffset() < queue.maxOffset())
            {
                return DirectReadState.BEHIND;
            }
        }
        return WINDOW == source && pulls.isReading() ? DirectReadState.ACTIVE : DirectReadState.READY;
    }

    /** Messages that were handed out from the window. */
    public long messageCount()
    {
        return windowMessageCount;
    }

    /** A session starts. */
    void begin(final BrokerInfo broker, final boolean isSameHost, final long startNs)
    {
        window.begin(isSameHost);
        common.begin(broker, startNs);
        nowNs = startNs;
    }

    /** Handle a frame of the pass, and refuse any other. */
    FrameAction onFrame(final int templateId, final DirectBuffer buffer, final int offset)
    {
        switch (templateId)
        {
            case BlockPartDecoder.TEMPLATE_ID ->
            {
                return onPart(partDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder));
            }
            case PassMarkDecoder.TEMPLATE_ID -> onMark(markDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder));
            case DirectStartDecoder.TEMPLATE_ID ->
                onStart(startDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder));
            case WindowReplyDecoder.TEMPLATE_ID ->
                window.onReply(replyDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder));
            case SharedOfferDecoder.TEMPLATE_ID ->
            {
                if (PROCESS_STREAM == source || SHARED_STREAM == source)
                {
                    returnPulls();
                }
                common.onOffer(new SharedOfferDecoder().wrapAndApplyHeader(buffer, offset, headerDecoder));
            }
            default ->
            {
                return delivery.refuseFrame(templateId);
            }
        }
        return FrameAction.CONTINUE;
    }

    /** Poll the session, hand out messages from another source as far as the poll allows, and send what is due. */
    void poll(final long newNowNs, final int frameLimit)
    {
        final long pauseNs = newNowNs - nowNs;
        rareNs = Math.max(rareNs - pauseNs, pauseNs < RARE_PAUSE_NS ? 0 : Math.min(pauseNs, MAX_RARE_NS));
        nowNs = newNowNs;
        records.nowNs = newNowNs;
        if (isStarved)
        {
            read();
        }
        pollFrames(frameLimit);
        // A queue that catches up by frames and the other sources take turns.
        isStarved = !isStarved && delivery.invoker().delivered() > 0 && !delivery.takesMessages();
        if (!session.isOpen())
        {
            return;
        }

        window.poll();
        if (!common.keepAlive(nowNs))
        {
            returnPulls();
        }
        if (OWN_STREAM == source)
        {
            chooseSource();
        }
        read();
        checkStall();
        sendRequest();
        pulls.poll(nowNs, WINDOW == source ? DirectPulls.REPORT_INTERVAL_NS : SILENCE_NS, blocks.isInBlock());
    }

    /** The current frame must be the last one of this poll. */
    void onLastFrame()
    {
        markCount = 0;
    }

    /** The session ends. */
    void close()
    {
        pulls.close();
        transition(OWN_STREAM, 0);
        common.close();
        window.close();
        namedSource = null;
        creditLimitBytes = 0;
        receivedBytes = 0;
        checkedPosition = 0;
    }

    /** Marks pile up between rare polls, and must not hold up the frames behind them. So they do not count. */
    private void pollFrames(final int frameLimit)
    {
        int room = frameLimit;
        int frameCount;
        do
        {
            markCount = 0;
            frameCount = session.poll(nowNs, room);
            room -= frameCount - markCount;
        }
        while (frameCount > 1 && markCount > 0 && room > 0 &&
            (delivery.takesMessages() || 0 == delivery.invoker().delivered()));
    }

    private boolean mayJoin(final Source next)
    {
        return !delivery.isAtSlave && (rareNs <= 0 || PROCESS_STREAM == next || window.isAskedFor());
    }

    private void chooseSource()
    {
        if (!pulls.isReading())
        {
            return;
        }
        final long position = blocks.position();
        if (null != window.reader() && mayJoin(WINDOW) && window.reader().isNearEnd(position))
        {
            transition(WINDOW, position);
        }
        else if (mayJoin(common.source()) && common.tryJoin(position, nowNs))
        {
            transition(common.source(), position);
            for (final QueueSubscription queue : topics.queues())
            {
                if (!common.carries(queue))
                {
                    pulls.giveBack(queue);
                }
            }
        }
    }

    private void transition(final Source next, final long position)
    {
        if (OWN_STREAM != source || OWN_STREAM != next)
        {
            blocks.discardParts();
        }
        source = TRANSITIONS.check(source, next);
        blocks.seek(position);
        if (WINDOW == next)
        {
            window.reader().seek(position);
        }
    }

    private void returnPulls()
    {
        pulls.giveBackAll();
        common.leave(nowNs);
        window.checkEpoch();
        transition(OWN_STREAM, 0);
    }

    /** Read any source but the own stream, whose blocks are read as they arrive. */
    private void read()
    {
        if (OWN_STREAM == source || 0 == pulls.size() || !session.isOpen() || !delivery.takesMessages())
        {
            return;
        }
        final long countBefore = records.messageCount;
        final boolean isInWindow = WINDOW == source;
        if (!(isInWindow ? windowPass.read(window.reader(), checkedPosition, rareNs > 0) : readCommon()))
        {
            returnPulls();
        }
        windowMessageCount += isInWindow ? records.messageCount - countBefore : 0;
    }

    /** Returns false if the next block is lost. */
    private boolean readCommon()
    {
        Result result = Result.DONE;
        for (int i = 0; i < MAX_BLOCKS && Result.DONE == result && delivery.takesMessages(); i++)
        {
            if (!blocks.isInBlock())
            {
                final CommonReader.Next next = common.next(blocks.position(), blocks.block(), nowNs);
                if (CommonReader.Next.BLOCK != next)
                {
                    return CommonReader.Next.END == next;
                }
                blocks.begin();
            }
            result = blocks.read(checkedPosition);
        }
        return Result.LOST != result;
    }

    /** The last part of a block stays in the link until the block is read, and so holds up the later frames. */
    private FrameAction onPart(final BlockPartDecoder part)
    {
        final int length = part.sliceLength();
        if (0 == length)
        {
            // The broker could send the unread messages only for the next poll.
            read();
            returnPulls();
            return FrameAction.CONTINUE;
        }

        if (OWN_STREAM == source && !blocks.isInBlock() && blocks.block().add(part))
        {
            blocks.begin();
            if (mayJoin(common.source()))
            {
                common.onOwnBlock(BlockLayout.lagBytes(blocks.block().buffer()), nowNs);
            }
        }
        final Result result = OWN_STREAM == source && blocks.isInBlock() ? blocks.read(Long.MAX_VALUE) : null;
        if (Result.PAUSED == result)
        {
            return FrameAction.ABORT;
        }
        if (Result.LOST == result)
        {
            returnPulls();
        }
        receivedBytes += length;
        markCount += null == result ? 1 : 0;
        return delivery.invoker().isAtLimit() && null != result ? FrameAction.BREAK : FrameAction.CONTINUE;
    }

    private void onStart(final DirectStartDecoder start)
    {
        final QueueSubscription queue = delivery.pulls().find(start.pullId());
        final long position = start.position();
        if (position < 0 || 0 != position % RecordLayout.ALIGNMENT)
        {
            session.end(ErrorCode.FRAME_INVALID, "the broker sent a DirectStart that is not valid");
            return;
        }
        if (null == queue)
        {
            return;
        }

        final boolean isFirst = !pulls.isReading();
        queue.position().skipTo(Math.min(start.nextQueueOffset(), queue.endOffset()));
        queue.pull().direct().isShared = 1 == start.isShared();
        records.forgetTopic();
        pulls.add(queue, nowNs);
        final boolean isCarried = OWN_STREAM == source || WINDOW == source || common.carries(queue);
        final boolean isAhead = !isFirst && position >= position() + records.distance && !isInBlock(position);
        if (!isCarried || !isAhead && !trySeek(position))
        {
            pulls.giveBack(queue);
            if (isFirst)
            {
                returnPulls();
            }
        }
    }

    /** Returns false if the source does not have the position. */
    private boolean trySeek(final long position)
    {
        if (WINDOW == source)
        {
            window.reader().seek(position);
        }
        else if (OWN_STREAM != source && !common.trySeek(position))
        {
            return false;
        }
        blocks.seek(position);
        return true;
    }

    /** Whether the block that is being read may have passed the message at a position. */
    private boolean isInBlock(final long position)
    {
        return blocks.isInBlock() && position < BlockLayout.endPosition(blocks.block().buffer());
    }

    private long position()
    {
        return WINDOW == source ? window.reader().position() : blocks.position();
    }

    private void onMark(final PassMarkDecoder mark)
    {
        markCount++;
        checkedPosition = mark.checkedPosition();
        if (mark.samplePosition() >= position() + records.distance)
        {
            records.onSample(mark.samplePosition(), mark.sentNs());
        }
        final PassMarkDecoder.EndsDecoder ends = mark.ends();
        while (ends.hasNext())
        {
            final QueueSubscription queue = delivery.pulls().find(ends.next().pullId());
            if (null != queue)
            {
                queue.maxOffset(Math.max(queue.maxOffset(), ends.maxQueueOffset()));
            }
        }
    }

    /** The shared stream may lose its last frames, or stop. No source may keep a message back for ever. */
    private void checkStall()
    {
        if (!pulls.isOverdue() || !delivery.takesMessages() || flowingPosition != position() + records.messageCount)
        {
            flowingNs = nowNs;
            flowingPosition = pulls.isOverdue() ? position() + records.messageCount : -1;
        }
        else if (nowNs - flowingNs >= (SHARED_STREAM == source ? DirectPulls.REPORT_INTERVAL_NS : SESSION_STALL_NS))
        {
            returnPulls();
        }
    }

    /** Name the source, and give credit if half of it is used up. */
    private void sendRequest()
    {
        final long creditBytes = (long)delivery.pulls().creditBytes * Math.max(1, pulls.size());
        final boolean isDue = source != namedSource || window.wish() != namedWish ||
            creditLimitBytes - receivedBytes <= creditBytes / 2;
        if (isDue && delivery.requests.passRequest(
            source, window.wish(), delivery.isAtSlave, receivedBytes + creditBytes, NO_TOPICS) > 0)
        {
            namedSource = source;
            namedWish = window.wish();
            creditLimitBytes = Math.max(creditLimitBytes, receivedBytes + creditBytes);
        }
    }
}
