package io.perigee.broker.delivery.queue;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.delivery.pull.DeliverySession;
import io.perigee.broker.delivery.pull.PullScheduler;
import io.perigee.broker.delivery.pull.PullSession;
import io.perigee.broker.latency.LatencyTracer;
import io.perigee.pipeline.Position;
import io.perigee.protocol.PassFrames;
import org.agrona.collections.ArrayListUtil;

import java.util.ArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;

/**
 * Decides which pulls are served by the {@link Pass} of their session. Part of delivery.
 * <ol>
 * <li>A client states what it can read: the frames of a pass, and perhaps the tail window.</li>
 * <li>Periodic reviews find the sessions with a large {@link LogShare}, and offer them the window.</li>
 * <li>A pull without a filter that is near the end of the log is handed over: to the client if that has mapped the
 * window, and otherwise to the {@link PassReader}. An offer holds that up only until the next review.</li>
 * <li>When the share is no longer large, the window is withdrawn, and the pulls continue by themselves.</li>
 * </ol>
 * A client that insists on the window needs no share, and gets filtered pulls too.
 */
public final class Passes
{
    private static final long REVIEW_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(50);
    /** A pull that keeps leaving its pass joins it only so often, because each time may repeat a part of the pass. */
    private static final long REJOIN_NS = TimeUnit.MILLISECONDS.toNanos(100);
    /** A silent pull leaves the frames of a pass, so that it ends as a long poll does. */
    private static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(1);

    private final WindowPublisher window;
    private final PassReader reader;
    private final PassMarks marks;
    private final PullScheduler scheduler;
    private final LatencyTracer tracer;
    private final Position dispatch;
    private final LongSupplier logMessages;
    private final LongUnaryOperator largeShare;
    private final ArrayList<Pass> passes = new ArrayList<>();
    /** Those with pulls. An empty one leaves in the next cycle. */
    private final ArrayList<Pass> listed = new ArrayList<>();
    private long endPosition;
    private long reviewedMessages;
    private long reviewNs;

    /** @param logMessages counts the messages that were dispatched. */
    public Passes(
        final BrokerContext ctx,
        final WindowPublisher window,
        final PassReader reader,
        final PullScheduler scheduler,
        final LongSupplier logMessages)
    {
        this.window = window;
        this.reader = reader;
        this.scheduler = scheduler;
        this.logMessages = logMessages;
        this.tracer = ctx.tracer();
        this.marks = new PassMarks(tracer);
        this.dispatch = ctx.positions().dispatch();
        this.largeShare = ctx.get(BrokerContext.LARGE_SHARE);
    }

    public void onStart(final long nowNs)
    {
        reviewNs = nowNs;
    }

    /** Show the new records to the readers of the window, and wake the passes that wait for them. */
    public int doWork(final long nowNs)
    {
        final long lastPosition = endPosition;
        endPosition = dispatch.get();
        final boolean hasGrown = endPosition != lastPosition;
        if (hasGrown && !listed.isEmpty())
        {
            sendSamples(lastPosition);
        }

        final int workCount = window.publish(endPosition);
        for (int i = listed.size() - 1; i >= 0; i--)
        {
            final Pass pass = listed.get(i);
            if (pass.isEmpty())
            {
                pass.isListed = false;
                ArrayListUtil.fastUnorderedRemove(listed, i);
            }
            else
            {
                marks.sendEnds(pass, hasGrown, nowNs);
                wakeIfBehind(pass);
            }
        }

        return workCount;
    }

    /** Called many times in a review interval, between two cycles. */
    public void onTick(final long nowNs)
    {
        reader.release();
        if (nowNs - reviewNs >= REVIEW_INTERVAL_NS)
        {
            reviewNs = nowNs;
            final long messageCount = logMessages.getAsLong() - reviewedMessages;
            reviewedMessages += messageCount;
            // A pause of the log changes nothing, so the next burst is served as the last one was.
            for (int i = 0; i < passes.size() && messageCount > 0; i++)
            {
                review(passes.get(i), messageCount);
            }
        }
    }

    /** Send the offer or the withdrawal of the window, if there was no room for it. */
    public void sendDueReply(final DeliverySession session)
    {
        if (null != session.pass)
        {
            window.sendReply(Pass.of(session));
        }
    }

    /** A client reads the frames of a pass. It has not mapped the window, or not any longer. */
    public void onPassRequest(final DeliverySession session, final boolean mapsWindow, final long nowNs)
    {
        final Pass pass = open(session, nowNs);
        pass.insistsOnWindow = false;
        // Only a client in shared memory has the right to read all topics.
        pass.window = mapsWindow && session.link().isSharedMemory() && session.isLocal() ?
            Pass.Window.WELCOME : Pass.Window.NONE;
        if (Pass.Window.WELCOME == pass.window && pass.share.isLarge())
        {
            // The client has left the window, and has had its time to answer.
            window.offer(pass, true);
            pass.isOfferDeferred = true;
        }
    }

    /** A client asks for the window, or names the epoch of the one that it has mapped. */
    public void onWindowRequest(final DeliverySession session, final long mappedEpoch, final long nowNs)
    {
        final Pass pass = open(session, nowNs);
        window.onRequest(pass, mappedEpoch);
        if (window.isReadable(pass))
        {
            reader.dismissAll(pass, "the client has mapped the window");
        }
    }

    /** The pulls of the session were dropped. */
    public void remove(final DeliverySession session)
    {
        final Pass pass = Pass.of(session);
        if (null != pass)
        {
            pass.pull.transition(PullSession.State.ENDED, "its session is over");
            ArrayListUtil.fastUnorderedRemove(passes, pass);
            session.pass = null;
        }
    }

    /** Count the growth of a queue that a session reads by a pull of its own. */
    void count(final QueueCursor cursor)
    {
        final Pass pass = Pass.of(cursor.pull.session());
        if (null != pass && cursor.wantsAll)
        {
            pass.share.count(cursor);
        }
    }

    /**
     * Hand a pull over to the pass of its session. A pull first sends a record itself, so that a client which returns
     * it at once makes progress.
     *
     * @return whether the pass serves it from now on.
     */
    boolean tryHandOver(final QueueCursor cursor, final long nowNs)
    {
        final PullSession pull = cursor.pull;
        final Pass pass = Pass.of(pull.session());
        final PassCursors cursors = null == pass ? null : destination(pass, cursor, nowNs);
        if (null == cursors || 0 == pull.sentBytes || 0 != pull.partOffset ||
            null != cursors.find(cursor.queue.topicId(), cursor.queue.queueId()))
        {
            return false;
        }

        final boolean isInFrames = pass.inFrames == cursors;
        final long position = window.nextRecordPosition(cursor, nowNs);
        // A pull that is behind the frames of the pass catches up by itself, so that the other pulls do not wait.
        if (WindowPublisher.NO_POSITION == position ||
            isInFrames && !cursors.isEmpty() && position < pass.sentOffset() ||
            !window.trySendStart(cursor, isInFrames ? PassFrames.NO_POSITION : position))
        {
            return false;
        }

        join(pass, cursors, cursor, position);
        cursor.joinedNs = nowNs;
        return true;
    }

    /** Called a few times in a second for a pull in the frames of a pass. */
    void checkSilence(final QueueCursor cursor, final long nowNs)
    {
        if (isSilent(cursor, nowNs))
        {
            reader.dismiss(cursor, "the pass has had no message for it");
        }
    }

    private static boolean isSilent(final QueueCursor cursor, final long nowNs)
    {
        return nowNs - cursor.pull.lastActivityNs >= SILENCE_NS;
    }

    /** Null if the pull stays by itself. */
    private PassCursors destination(final Pass pass, final QueueCursor cursor, final long nowNs)
    {
        final boolean isDue = pass.share.isLarge() && cursor.wantsAll &&
            (QueueCursor.NEVER == cursor.joinedNs || nowNs - cursor.joinedNs >= REJOIN_NS);
        if (!pass.takesFrames())
        {
            return (isDue || pass.insistsOnWindow) && window.isReadable(pass) ? pass.inWindow : null;
        }

        // A single pull is one pass already.
        return isDue && pass.session.pulls.size() > 1 && !isSilent(cursor, nowNs) ? pass.inFrames : null;
    }

    private void join(final Pass pass, final PassCursors cursors, final QueueCursor cursor, final long position)
    {
        if (pass.inFrames == cursors && cursors.isEmpty())
        {
            pass.recordPosition = position;
            pass.distance = 0;
            pass.pull.nextSample = cursor.pull.nextSample;
            // The pulls of a session have one user, and so one rate.
            pass.pull.access = cursor.pull.access;
        }
        cursors.add(cursor);
        cursor.pull.transition(pass.inFrames == cursors ? PullSession.State.IN_PASS : PullSession.State.DIRECT,
            "the pass of the session has the next messages");
        pass.unmarkedCount = Integer.MAX_VALUE;
        if (!pass.isListed)
        {
            pass.isListed = true;
            listed.add(pass);
        }
        wakeIfBehind(pass);
    }

    private Pass open(final DeliverySession session, final long nowNs)
    {
        if (null == session.pass)
        {
            session.pass = new Pass(session, reader, nowNs);
            passes.add(Pass.of(session));
        }
        return Pass.of(session);
    }

    private void wakeIfBehind(final Pass pass)
    {
        if (!pass.inFrames.isEmpty() && PullSession.State.LONG_POLL == pass.pull.state() &&
            pass.recordPosition < dispatch.get())
        {
            scheduler.wake(pass.pull, "the log has grown");
        }
    }

    private void sendSamples(final long startPosition)
    {
        long sample = tracer.find(0, LatencyTracer.ANY_TOPIC, 0, startPosition, endPosition);
        while (LatencyTracer.NONE != sample)
        {
            for (int i = 0; i < listed.size(); i++)
            {
                marks.sendSample(listed.get(i), sample);
            }
            sample = tracer.find(sample + 1, LatencyTracer.ANY_TOPIC, 0, startPosition, endPosition);
        }
    }

    private void review(final Pass pass, final long logMessageCount)
    {
        pass.isOfferDeferred = Pass.Window.OFFERED == pass.window;
        count(pass, pass.inWindow);
        count(pass, pass.inFrames);
        if (!pass.share.review(largeShare.applyAsLong(logMessageCount)))
        {
            return;
        }

        if (!pass.share.isLarge())
        {
            reader.dismissAll(pass, "the session takes a small share of the log");
        }
        if (Pass.Window.NONE != pass.window && !pass.insistsOnWindow)
        {
            window.offer(pass, pass.share.isLarge());
        }
    }

    private static void count(final Pass pass, final PassCursors cursors)
    {
        for (int i = 0; i < cursors.size(); i++)
        {
            pass.share.count(cursors.get(i));
        }
    }
}
