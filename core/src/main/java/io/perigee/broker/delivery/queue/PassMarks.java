package io.perigee.broker.delivery.queue;

import io.perigee.broker.delivery.pull.DeliverySession;
import io.perigee.broker.delivery.pull.PullSession;
import io.perigee.broker.latency.LatencyTracer;
import io.perigee.platform.idle.WaitPlan;
import io.perigee.protocol.DirectStartEncoder;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.PassFrames;
import io.perigee.protocol.PassFrames.Source;
import io.perigee.protocol.PassMarkEncoder;
import io.perigee.transport.Link;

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
    private static final int HEADER_LENGTH = MessageHeaderEncoder.ENCODED_LENGTH + PassMarkEncoder.BLOCK_LENGTH +
        PassMarkEncoder.EndsEncoder.HEADER_SIZE;

    private final LatencyTracer tracer;
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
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
        if (!session.tryClaim(MessageHeaderEncoder.ENCODED_LENGTH + DirectStartEncoder.BLOCK_LENGTH))
        {
            return false;
        }
        final Link link = session.link();
        startEncoder.wrapAndApplyHeader(link.claimedBuffer(), link.claimedOffset(), headerEncoder)
            .sessionId(session.id)
            .sequence(session.nextSendSequence++)
            .pullId(cursor.pull.id())
            .nextQueueOffset(cursor.nextOffset)
            .position(position)
            .isShared(isShared ? 1 : 0);
        link.commit();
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
            if (pass.session.isTraced && pass.session.tryClaim(HEADER_LENGTH))
            {
                begin(pass, tracer.position(sample), sentNs).endsCount(0);
                pass.session.link().commit();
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
        if (needsEnds && change != pass.markedChange)
        {
            confirm(pass, change);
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
        if (0 == rowCount || trySend(pass, rowCount))
        {
            pass.markIndex = (pass.markIndex + examinedCount) % cursors.size();
            pass.unmarkedCount = unmarkedCount - examinedCount;
        }
        final long intervalNs = Source.WINDOW == pass.source ? WINDOW_INTERVAL_NS : INTERVAL_NS;
        pass.nextMarkNs = 0 == rowCount && cursors.size() <= MAX_ROWS ? nowNs : nowNs + intervalNs;
        Arrays.fill(rows, 0, rowCount, null);
    }

    /** The ends of the pulls that the change has ended must come first. */
    private void confirm(final Pass pass, final long change)
    {
        if (pass.session.knowsAllEnds() && !pass.isOfProcess() && pass.session.tryClaim(HEADER_LENGTH))
        {
            pass.markedChange = change;
            begin(pass, PassFrames.NO_POSITION, 0).endsCount(0);
            pass.session.link().commit();
        }
    }

    private static boolean isBehind(final Pass pass)
    {
        return PullSession.State.LONG_POLL != pass.pull.state();
    }

    private boolean trySend(final Pass pass, final int rowCount)
    {
        if (!pass.session.tryClaim(HEADER_LENGTH + rowCount * PassMarkEncoder.EndsEncoder.sbeBlockLength()))
        {
            return false;
        }
        final PassMarkEncoder.EndsEncoder ends = begin(pass, PassFrames.NO_POSITION, 0).endsCount(rowCount);
        for (int i = 0; i < rowCount; i++)
        {
            rows[i].markedOffset = rows[i].entries().maxOffset();
            ends.next().pullId(rows[i].pull.id()).maxQueueOffset(rows[i].markedOffset);
        }
        pass.session.link().commit();
        return true;
    }

    private PassMarkEncoder begin(final Pass pass, final long samplePosition, final long sentNs)
    {
        final DeliverySession session = pass.session;
        final Link link = session.link();
        return encoder.wrapAndApplyHeader(link.claimedBuffer(), link.claimedOffset(), headerEncoder)
            .sessionId(session.id)
            .sequence(session.nextSendSequence++)
            .samplePosition(samplePosition)
            .sentNs(sentNs)
            .checkedPosition(pass.markedChange);
    }
}
