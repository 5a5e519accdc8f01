package io.perigee.broker.delivery.queue;

import io.perigee.broker.delivery.pull.DeliverySession;
import io.perigee.broker.delivery.pull.PullSession;
import io.perigee.broker.latency.LatencyTracer;
import io.perigee.platform.idle.WaitPlan;
import io.perigee.protocol.DirectStartEncoder;
import io.perigee.protocol.PassFrames;
import io.perigee.protocol.PassFrames.Source;
import io.perigee.protocol.PassMarkEncoder;
import io.perigee.protocol.PassMarkEncoder.EndsEncoder;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * Sends what a client learns from the frames of single pulls and not from the records of a {@link Pass}: where a pull
 * joins, the ends of its queues, that its pulls may read on after a change, and the messages whose latency is sampled.
 * A reader of the window gets a mark after each growth of its queues, at once or at the end of a short interval, so a
 * client that sleeps until a frame arrives is woken. Part of delivery.
 */
final class PassMarks
{
    /** Least time between two marks for a reader of a stream. They cost the broker a datagram for each reader. */
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(50);
    /** The same for a reader of the window. It polls for two such times after a message, and then needs a mark. */
    private static final long WINDOW_INTERVAL_NS = WaitPlan.POLL_NS / 2;
    /** Fits the shortest frame. */
    private static final int MAX_ROWS = 48;

    private final LatencyTracer tracer;
    private final PassMarkEncoder encoder = new PassMarkEncoder();
    private final DirectStartEncoder startEncoder = new DirectStartEncoder();
    private final QueueCursor[] rows = new QueueCursor[MAX_ROWS];

    PassMarks(final LatencyTracer tracer)
    {
        this.tracer = tracer;
    }

    /** Tell the client that a pull is handed over; false if there is no room. */
    boolean trySendStart(final QueueCursor cursor, final long position, final boolean isShared)
    {
        final DeliverySession session = cursor.pull.session();
        if (!session.tryClaim(startEncoder, 0))
        {
            return false;
        }
        startEncoder.pullId(cursor.pull.id())
            .nextQueueOffset(cursor.nextOffset)
            .position(position)
            .isShared(isShared ? 1 : 0);
        session.commit();
        return true;
    }

    /** Name a sample before a source shows its message. It is omitted without room, or if it costs too much. */
    void sendSample(final Pass pass, final long sample, final long nowNs)
    {
        final boolean isCheap = Source.WINDOW == pass.source || Source.OWN_STREAM == pass.source && !isBehind(pass);
        final boolean isDue = isCheap || nowNs - pass.nextSampleNs >= 0 && (pass.pull.hasCaughtUp || !isBehind(pass));
        if (isDue && pass.cursors.hasQueue(tracer.topicId(sample), tracer.queueId(sample)))
        {
            pass.nextSampleNs = nowNs + INTERVAL_NS;
            final long sentNs = tracer.onSent(sample);
            if (pass.session.isTraced)
            {
                trySend(pass, pass.markedChange, tracer.position(sample), sentNs, 0);
            }
        }
    }

    /**
     * Send the ends that have moved, if that is due. A client needs them on its own stream only while that is behind.
     *
     * @param change the end of the newest record that may end pulls, for which those of the pass were checked.
     */
    void sendEnds(final Pass pass, final boolean hasLogGrown, final long change, final long nowNs)
    {
        final boolean needsEnds = Source.OWN_STREAM != pass.source || isBehind(pass);
        // The ends of the pulls that the change has ended must come first.
        if (needsEnds && change != pass.markedChange && pass.session.knowsAllEnds() && !pass.isOfProcess())
        {
            trySend(pass, change, PassFrames.NO_POSITION, 0, 0);
        }
        pass.unmarkedCount = hasLogGrown ? Integer.MAX_VALUE : pass.unmarkedCount;
        if (0 != pass.unmarkedCount && nowNs - pass.nextMarkNs >= 0 && needsEnds && !pass.cursors.isEmpty())
        {
            sendRows(pass, nowNs);
        }
    }

    private void sendRows(final Pass pass, final long nowNs)
    {
        final PassCursors cursors = pass.cursors;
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
        if (0 == rowCount || trySend(pass, pass.markedChange, PassFrames.NO_POSITION, 0, rowCount))
        {
            pass.markIndex = (pass.markIndex + examinedCount) % cursors.size();
            pass.unmarkedCount = unmarkedCount - examinedCount;
        }
        final long intervalNs = Source.WINDOW == pass.source ? WINDOW_INTERVAL_NS : INTERVAL_NS;
        pass.nextMarkNs = 0 == rowCount && cursors.size() <= MAX_ROWS ? nowNs : nowNs + intervalNs;
        Arrays.fill(rows, 0, rowCount, null);
    }

    private static boolean isBehind(final Pass pass)
    {
        return PullSession.State.LONG_POLL != pass.pull.state();
    }

    private boolean trySend(
        final Pass pass, final long change, final long samplePosition, final long sentNs, final int rowCount)
    {
        if (!pass.session.tryClaim(encoder, EndsEncoder.HEADER_SIZE + rowCount * EndsEncoder.sbeBlockLength()))
        {
            return false;
        }
        pass.markedChange = change;
        final EndsEncoder ends =
            encoder.samplePosition(samplePosition).sentNs(sentNs).checkedPosition(change).endsCount(rowCount);
        for (int i = 0; i < rowCount; i++)
        {
            rows[i].markedOffset = rows[i].entries().maxOffset();
            ends.next().pullId(rows[i].pull.id()).maxQueueOffset(rows[i].markedOffset);
        }
        pass.session.commit();
        return true;
    }
}
