package io.perigee.broker.delivery.queue;

import io.perigee.broker.delivery.pull.DeliverySession;
import io.perigee.broker.delivery.pull.PullSession;
import io.perigee.broker.latency.LatencyTracer;
import io.perigee.platform.idle.WaitPlan;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.PassFrames;
import io.perigee.protocol.PassMarkEncoder;
import io.perigee.transport.Link;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * Sends the PassMark frames, with what a client learns from the frames of single pulls and not from a {@link Pass}: the
 * ends of its queues, and the messages whose latency is sampled. A reader of the window gets a mark after each growth
 * of its queues, at once or at the end of a short interval, so a client that sleeps until a frame arrives is woken.
 * Part of delivery.
 */
final class PassMarks
{
    /** Least time between two marks with the ends of queues, for a reader of frames. */
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(1);
    /** The same for a reader of the window. It polls for two such times after a message, and then needs a mark. */
    private static final long WINDOW_INTERVAL_NS = WaitPlan.POLL_NS / 2;
    /** Fits the shortest frame. */
    private static final int MAX_ROWS = 48;
    private static final int HEADER_LENGTH =
        MessageHeaderEncoder.ENCODED_LENGTH + PassMarkEncoder.BLOCK_LENGTH + PassMarkEncoder.EndsEncoder.HEADER_SIZE;

    private final LatencyTracer tracer;
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final PassMarkEncoder encoder = new PassMarkEncoder();
    private final QueueCursor[] rows = new QueueCursor[MAX_ROWS];

    PassMarks(final LatencyTracer tracer)
    {
        this.tracer = tracer;
    }

    /** Name a sample to a reader of the window, before that shows the message. Without room the sample is omitted. */
    void sendSample(final Pass pass, final long sample)
    {
        if (null != pass.inWindow.find(tracer.topicId(sample), tracer.queueId(sample)))
        {
            final long sentNs = tracer.onSent(sample);
            if (pass.session.isTraced && pass.session.tryClaim(HEADER_LENGTH))
            {
                begin(pass.session, tracer.position(sample), sentNs).endsCount(0);
                pass.session.link().commit();
            }
        }
    }

    /** Send the ends that have moved, if that is due. A pass in frames needs them only while it is behind. */
    void sendEnds(final Pass pass, final boolean hasLogGrown, final long nowNs)
    {
        final boolean isBehind = PullSession.State.READY == pass.pull.state();
        final PassCursors cursors = isBehind && pass.inWindow.isEmpty() ? pass.inFrames : pass.inWindow;
        pass.unmarkedCount = hasLogGrown ? Integer.MAX_VALUE : pass.unmarkedCount;
        if (0 == pass.unmarkedCount || nowNs - pass.nextMarkNs < 0 || cursors.isEmpty())
        {
            return;
        }

        final int unmarkedCount = Math.min(pass.unmarkedCount, cursors.size());
        int examinedCount = 0;
        int rowCount = 0;
        for (; examinedCount < unmarkedCount && rowCount < MAX_ROWS; examinedCount++)
        {
            final QueueCursor cursor = cursors.get((pass.markIndex + examinedCount) % cursors.size());
            if (cursor.entries().maxOffset() > Math.max(cursor.markedOffset, cursor.nextOffset))
            {
                rows[rowCount++] = cursor;
            }
        }

        if (0 == rowCount || trySend(pass.session, rowCount))
        {
            pass.markIndex = (pass.markIndex + examinedCount) % cursors.size();
            pass.unmarkedCount = unmarkedCount - examinedCount;
        }
        pass.nextMarkNs = 0 == rowCount && cursors.size() <= MAX_ROWS ? nowNs : nowNs + intervalNs(pass);
        Arrays.fill(rows, 0, rowCount, null);
    }

    private static long intervalNs(final Pass pass)
    {
        return pass.inWindow.isEmpty() ? INTERVAL_NS : WINDOW_INTERVAL_NS;
    }

    private boolean trySend(final DeliverySession session, final int rowCount)
    {
        if (!session.tryClaim(HEADER_LENGTH + rowCount * PassMarkEncoder.EndsEncoder.sbeBlockLength()))
        {
            return false;
        }

        final PassMarkEncoder.EndsEncoder ends = begin(session, PassFrames.NO_POSITION, 0).endsCount(rowCount);
        for (int i = 0; i < rowCount; i++)
        {
            rows[i].markedOffset = rows[i].entries().maxOffset();
            ends.next().pullId(rows[i].pull.id()).maxQueueOffset(rows[i].markedOffset);
        }
        session.link().commit();
        return true;
    }

    private PassMarkEncoder begin(final DeliverySession session, final long samplePosition, final long sentNs)
    {
        final Link link = session.link();
        return encoder.wrapAndApplyHeader(link.claimedBuffer(), link.claimedOffset(), headerEncoder)
            .sessionId(session.id)
            .sequence(session.nextSendSequence++)
            .samplePosition(samplePosition)
            .sentNs(sentNs);
    }
}
