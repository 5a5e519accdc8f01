package io.perigee.client.internal.lowlatency.subscribe.delivery;

import io.perigee.client.ClientContext;
import io.perigee.client.DirectReadState;
import io.perigee.client.Subscription;
import io.perigee.client.internal.lowlatency.subscribe.queue.GroupMembership;
import io.perigee.client.internal.lowlatency.subscribe.queue.QueueSubscription;
import io.perigee.client.internal.lowlatency.subscribe.queue.SubscriberTopics;
import io.perigee.journal.record.BatchLayout;
import io.perigee.journal.record.LeaseRows;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.protocol.DirectStartDecoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.PassFrames;
import io.perigee.protocol.PassMarkDecoder;
import io.perigee.protocol.RecordPartDecoder;
import io.perigee.protocol.WindowReplyDecoder;
import io.perigee.transport.FrameAction;
import io.perigee.transport.session.BrokerSession;
import org.agrona.DirectBuffer;
import org.agrona.collections.ArrayListUtil;

import java.util.List;
import java.util.Objects;

/**
 * Reads the pulls that the broker has handed over to a <i>pass</i>, which walks the log once for all of them.
 * <ol>
 * <li>The {@link DirectWindow} tells the broker what this subscriber can read, and maps the tail window if it gets it.
 * <li>The broker hands a pull over with a DirectStart: to the {@link WindowPass} with a position in the log, or else to
 * the {@link FramePass}.
 * <li>Both give their records to the same code, {@link PassRecords}.
 * <li>PassMark frames bring the ends of the queues and the samples of latency, and wake a thread that sleeps.
 * </ol>
 */
public final class DirectReader
{
    static
    {
        // Loading a class allocates tens of kilobytes, which must not happen in the poll that starts a pass.
        Objects.requireNonNull(List.of(BatchLayout.class, LeaseRows.class, RecordType.class, ArrayListUtil.class));
    }

    private final QueueStream delivery;
    private final BrokerSession session;
    private final SubscriberTopics topics;
    private final DirectWindow window;
    private final DirectPulls pulls;
    private final WindowPass windowPass;
    private final FramePass framePass;
    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final WindowReplyDecoder replyDecoder = new WindowReplyDecoder();
    private final DirectStartDecoder startDecoder = new DirectStartDecoder();
    private final PassMarkDecoder markDecoder = new PassMarkDecoder();
    /** Whether frames have used up the last poll. */
    private boolean isStarved;
    /** Of the last poll of the session. */
    private int markCount;
    private long nowNs;

    DirectReader(
        final ClientContext context,
        final QueueStream delivery,
        final Subscription subscription,
        final SubscriberTopics topics,
        final GroupMembership membership)
    {
        this.delivery = delivery;
        this.session = delivery.session();
        this.topics = topics;
        this.pulls = delivery.pulls().direct();
        this.window = new DirectWindow(context, session, subscription);
        this.windowPass = new WindowPass(delivery, topics, membership, window, context.nanoClock());
        this.framePass = new FramePass(delivery, topics);
    }

    public DirectReadState state()
    {
        if (DirectReadState.READY != window.state())
        {
            return window.state();
        }
        for (final QueueSubscription queue : topics.queues())
        {
            final boolean isSent = 0 != queue.pull().id() && !queue.pull().direct().isReading();
            if (isSent && queue.position().nextOffset() < queue.maxOffset())
            {
                return DirectReadState.BEHIND;
            }
        }

        return pulls.isReading() ? DirectReadState.ACTIVE : DirectReadState.READY;
    }

    /** Messages that were handed out from the window. */
    public long messageCount()
    {
        return windowPass.messageCount();
    }

    /** A session starts. */
    void begin(final boolean isSameHost, final long startNs)
    {
        window.begin(isSameHost, startNs);
    }

    static boolean takes(final int templateId)
    {
        return PassMarkDecoder.TEMPLATE_ID == templateId || DirectStartDecoder.TEMPLATE_ID == templateId ||
            WindowReplyDecoder.TEMPLATE_ID == templateId;
    }

    /** Handle a frame that it {@link #takes}. */
    void onFrame(final int templateId, final DirectBuffer buffer, final int offset)
    {
        if (PassMarkDecoder.TEMPLATE_ID == templateId)
        {
            onMark(markDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder));
        }
        else if (DirectStartDecoder.TEMPLATE_ID == templateId)
        {
            onStart(startDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder));
        }
        else
        {
            // The broker could send the unread messages only for the next poll.
            windowPass.read();
            windowPass.stop();
            window.onReply(replyDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder));
        }
    }

    /** Hand out the messages in a frame of the pass. */
    FrameAction onRecords(final DirectBuffer buffer, final int begin, final int length)
    {
        return framePass.onRecords(buffer, begin, length);
    }

    FrameAction onPart(final RecordPartDecoder part, final int begin)
    {
        return framePass.onPart(part, begin);
    }

    /** Poll the session, hand out messages from the window as far as the poll allows, and send what is due. */
    void poll(final long newNowNs, final int frameLimit)
    {
        nowNs = newNowNs;
        window.onPoll(nowNs);
        if (isStarved)
        {
            windowPass.read();
        }
        pollFrames(frameLimit);
        // A queue that catches up by frames and the window take turns.
        isStarved = !isStarved && delivery.invoker().delivered() > 0 && !delivery.takesMessages();
        windowPass.read();
        if (session.isOpen())
        {
            window.poll();
            pulls.poll(nowNs);
        }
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
        windowPass.stop();
        framePass.close();
        window.close();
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

    private void onStart(final DirectStartDecoder start)
    {
        final QueueSubscription queue = delivery.pulls().find(start.pullId());
        final long position = start.position();
        final boolean isInFrames = PassFrames.NO_POSITION == position;
        if (!isInFrames && (position < 0 || 0 != position % RecordLayout.ALIGNMENT))
        {
            session.end(ErrorCode.FRAME_INVALID, "the broker sent a DirectStart that is not valid");
        }
        else if (null != queue)
        {
            queue.position().skipTo(start.nextQueueOffset());
            if (isInFrames)
            {
                framePass.add(queue);
            }
            else
            {
                windowPass.add(queue, position, nowNs);
            }
        }
    }

    private void onMark(final PassMarkDecoder mark)
    {
        markCount++;
        if (PassFrames.NO_POSITION != mark.samplePosition())
        {
            windowPass.onSample(mark.samplePosition(), mark.sentNs());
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
}
