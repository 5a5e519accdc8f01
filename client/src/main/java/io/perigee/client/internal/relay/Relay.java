package io.perigee.client.internal.relay;

import io.perigee.client.Bookmark;
import org.agrona.CloseHelper;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

/**
 * An instance of a relay, which copies topics from one broker to another exactly once and in the order of the log.
 * Belongs to one thread, and never waits.
 * <ol>
 * <li>A {@link Startup} reads the bookmark, which is a last value at the target, until no other instance advances it.
 * <li>A {@link Tenure} reads the source from that bookmark on. It sends the copies in steps, each with the bookmark
 *     after them.
 * <li>Any failure ends the tenure, and the next startup follows after a pause. Only an operator's {@link Reset} moves
 *     the bookmark in another way.
 * </ol>
 * Invariants:
 * <ul>
 * <li>The target has the copies of all messages up to its newest bookmark, and no others: a step is stored whole, and
 *     lost whole.
 * <li>A step is stored only directly after the bookmark that it continues, and in the term in which that was read. So
 *     the target decides between instances, and a wrong suspicion costs refused steps only.
 * </ul>
 */
public final class Relay implements AutoCloseable
{
    private static final long MIN_PAUSE_NS = MILLISECONDS.toNanos(10);
    private static final long MAX_PAUSE_NS = SECONDS.toNanos(3);
    private static final long REVIEW_NS = MILLISECONDS.toNanos(50);

    private final RelayStatus status = new RelayStatus();
    private final RelaySetup setup;
    private final Reset reset;
    private final long instance;
    private final SourceWatch watch;
    /** At most one of the two exists. */
    private Startup startup;
    private Tenure tenure;
    private TargetState lastState;
    private boolean isSuspicious;
    private long pauseNs = MIN_PAUSE_NS;
    private long resumeNs;
    private long reviewNs;
    private boolean isEnded;
    private Bookmark resetBookmark;

    /** @param reset null to copy; otherwise the instance makes one attempt to store that bookmark, and ends. */
    public Relay(final RelaySetup setup, final Reset reset)
    {
        final long nowNs = setup.target().nanoClock().nanoTime();
        this.setup = setup;
        this.reset = reset;
        instance = setup.target().random().nextLong(1, Long.MAX_VALUE);
        watch = null == reset ? new SourceWatch(setup, status, nowNs) : null;
        resumeNs = nowNs;
        reviewNs = nowNs;
    }

    /** Returns how much was done; 0 if nothing. */
    public int poll()
    {
        final long nowNs = setup.target().nanoClock().nanoTime();
        if (!isEnded && nowNs - reviewNs >= 0)
        {
            review(nowNs);
        }
        if (null != tenure)
        {
            return pollTenure(nowNs);
        }
        if (null == startup && !isEnded && nowNs - resumeNs >= 0)
        {
            startup = new Startup(setup, status, reset, instance, lastState, nowNs);
        }
        return null == startup ? 0 : pollStartup(nowNs);
    }

    public RelayStatus status()
    {
        return status;
    }

    /** Whether it is closed, or its reset has ended. A reset that has failed leaves a fault in the status. */
    public boolean isEnded()
    {
        return isEnded;
    }

    /** The bookmark that a reset has stored; null until then. */
    public Bookmark resetBookmark()
    {
        return resetBookmark;
    }

    /** Steps in flight may still be stored. The next instance finds that out. */
    @Override
    public void close()
    {
        isEnded = true;
        CloseHelper.closeAll(startup, tenure, watch);
        startup = null;
        tenure = null;
    }

    private void review(final long nowNs)
    {
        reviewNs = nowNs + REVIEW_NS;
        if (null != watch)
        {
            watch.poll(nowNs);
        }
        if (null != tenure || null != startup)
        {
            status.onWaiting(null != tenure ? tenure.fault(nowNs) : startup.fault());
        }
    }

    private int pollStartup(final long nowNs)
    {
        final Startup polled = startup;
        final int workCount = polled.poll(nowNs);
        if (polled.isDone() || null != polled.failure())
        {
            polled.close();
            startup = null;
            lastState = polled.state();
            if (polled.isDone())
            {
                tenure = new Tenure(setup, status, polled, reset, instance, isSuspicious, nowNs);
            }
            else
            {
                onFailure(polled.failure(), nowNs);
            }
        }
        return workCount;
    }

    private int pollTenure(final long nowNs)
    {
        final Tenure polled = tenure;
        final int workCount = polled.poll(nowNs);
        if (polled.isEnded())
        {
            final RelayFault failure = polled.failure();
            polled.close();
            tenure = null;
            isSuspicious = polled.hasRefusedMessage();
            if (null == failure)
            {
                resetBookmark = polled.bookmark();
                isEnded = true;
            }
            else
            {
                onFailure(failure, nowNs);
            }
        }
        return workCount;
    }

    /** A reset is not repeated: one that was stored after all would skip or repeat further messages. */
    private void onFailure(final RelayFault failure, final long nowNs)
    {
        pauseNs = status.hasFailed() ? Math.min(2 * pauseNs, Math.min(MAX_PAUSE_NS, setup.takeoverNs())) : MIN_PAUSE_NS;
        resumeNs = nowNs + pauseNs;
        status.onFailure(failure);
        isEnded = null != reset;
    }
}
