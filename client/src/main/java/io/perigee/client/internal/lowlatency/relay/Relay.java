package io.perigee.client.internal.lowlatency.relay;

import io.perigee.client.Bookmark;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ErrorKind;
import org.agrona.CloseHelper;

import java.util.function.Consumer;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

/**
 * An instance of a relay, which copies topics from one broker to another exactly once and in the order of the log.
 * Belongs to one thread, and never waits.
 * <ol>
 * <li>A {@link RelayStartup} reads the bookmark, a last value at the target, until no other instance advances it.
 * <li>Without a bookmark, a {@link Placement} stores the first one, and another startup follows.
 * <li>The {@link TopicReview} fits the target's topics to the next messages. It can end a tenure early.
 * <li>A {@link Tenure} reads the source from the bookmark on. It sends the copies in steps, each with the bookmark
 *     after them.
 * <li>Any failure ends the tenure, and the next startup follows after a pause. Only an operator's {@link Reset} moves
 *     the bookmark in another way.
 * </ol>
 * Invariants:
 * <ul>
 * <li>The target has the copies of all messages up to its newest bookmark, and no others: a step is stored whole, and
 *     lost whole.
 * <li>A step is stored only directly after the bookmark that it continues, and in the term in which that was read. So
 *     the target decides between instances, and a needless takeover costs refused steps only.
 * </ul>
 */
public final class Relay implements AutoCloseable
{
    private static final long MIN_PAUSE_NS = MILLISECONDS.toNanos(10);
    private static final long MAX_PAUSE_NS = SECONDS.toNanos(3);
    private static final long REVIEW_NS = MILLISECONDS.toNanos(50);
    /** A reset that has lost against a running instance was not stored, so it can be repeated. */
    private static final int RESET_ATTEMPTS = 5;

    private final RelayStatus status;
    private final RelaySetup setup;
    private final Reset reset;
    private final long instance;
    private final TopicReview topics;
    /** Null for a reset. */
    private final SourceWatch watch;
    private final WaitingLag lag;
    private Consumer<String> creationCheck = (topic) -> {};
    /** Null during a pause, and at the end. */
    private Phase phase;
    private TargetState lastState;
    private boolean sendsSingly;
    private int failureCount;
    private long pauseNs = MIN_PAUSE_NS;
    private long resumeNs;
    private long reviewNs;
    private long phaseStartNs;
    private boolean isEnded;
    private Bookmark resetBookmark;

    /** @param reset null to copy; otherwise the instance stores that bookmark, and ends. */
    public Relay(final RelaySetup setup, final Reset reset)
    {
        final long nowNs = setup.target().nanoClock().nanoTime();
        this.setup = setup;
        this.reset = reset;
        status = new RelayStatus(setup.source().epochClock().time());
        instance = null == reset ? setup.target().random().nextLong(1, Long.MAX_VALUE) : BookmarkMessage.NO_INSTANCE;
        topics = new TopicReview(setup, status, instance);
        watch = null == reset ? new SourceWatch(setup, status, nowNs) : null;
        lag = new WaitingLag(setup, status);
        resumeNs = nowNs;
        reviewNs = nowNs;
    }

    /** @param check gets each topic of the target before a set-up, and throws to make the relay wait. It may block. */
    public void creationCheck(final Consumer<String> check)
    {
        creationCheck = check;
    }

    /** Returns how much was done; 0 if nothing. */
    public int poll()
    {
        final long nowNs = setup.target().nanoClock().nanoTime();
        if (!isEnded && nowNs - reviewNs >= 0)
        {
            review(nowNs);
        }
        if (null == phase && !isEnded && nowNs - resumeNs >= 0)
        {
            phase = new RelayStartup(setup, status, reset, instance, topics, creationCheck, lastState, nowNs);
        }
        final int workCount = null == phase ? 0 : phase.poll(nowNs);
        if (null != phase && phase.isEnded())
        {
            phase.close();
            phase = next(phase, nowNs);
            phaseStartNs = nowNs;
        }
        return workCount;
    }

    /** Whether it expects nothing of the target, so that its thread may sleep until the source sends a frame. */
    public boolean isAtRest()
    {
        return null != phase && phase.isAtRest();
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
        CloseHelper.closeAll(phase, watch, lag);
        phase = null;
    }

    private void review(final long nowNs)
    {
        reviewNs = nowNs + REVIEW_NS;
        RelayFault fault = null == phase ? null : phase.fault(nowNs);
        if (null != watch)
        {
            watch.poll(nowNs);
            fault = null == fault && RelayStatus.Role.STANDBY == status.role() ? faultOfStandby() : fault;
            final boolean isReading = phase instanceof Tenure && nowNs - phaseStartNs > WaitingLag.DELAY_NS;
            final boolean isWaiting = RelayStatus.Role.WAITING == status.role() && !isReading && null != lastState;
            lag.poll(isWaiting ? lastState.bookmark() : null, nowNs);
        }
        status.onWaiting(fault);
    }

    /** An instance that takes over keeps the role of a standby until its first step is stored. */
    private RelayFault faultOfStandby()
    {
        if (phase instanceof RelayStartup standby && null != standby.state().bookmark())
        {
            final RelayFault ofSource = watch.faultOfStandby(setup, standby.state().bookmark().logId);
            if (null != ofSource || !standby.isOverdue())
            {
                return ofSource;
            }
        }
        return new RelayFault(ErrorCode.CONNECTION_SILENT, "the active instance stores no bookmarks at target " +
            setup.targetBroker(), "This instance takes over. If this lasts, check the target.", null);
    }

    /** Returns null if a startup follows, or nothing. */
    private Phase next(final Phase ended, final long nowNs)
    {
        lastState = ended instanceof RelayStartup startup ? startup.state() : lastState;
        if (null != ended.failure())
        {
            if (ended instanceof Tenure tenure)
            {
                sendsSingly = tenure.hasRefusedMessage();
                topics.onRefused(tenure.refusal());
            }
            onFailure(ended, nowNs);
        }
        else if (ended instanceof RelayStartup startup)
        {
            sendsSingly &= !topics.hasMended();
            return null == reset && null != lastState.bookmark() ?
                new Tenure(setup, status, startup, topics, instance, sendsSingly, nowNs) :
                new Placement(setup, status, startup, null == reset ? Reset.EARLIEST : reset, instance);
        }
        else if (ended instanceof Tenure tenure)
        {
            topics.onReached(tenure.reachedPosition());
        }
        else if (null != reset)
        {
            resetBookmark = ((Placement)ended).place();
            isEnded = true;
        }
        return null;
    }

    private void onFailure(final Phase failed, final long nowNs)
    {
        final RelayFault failure = failed.failure();
        pauseNs = status.hasFailed() ? Math.min(2 * pauseNs, Math.min(MAX_PAUSE_NS, setup.takeoverNs())) : MIN_PAUSE_NS;
        resumeNs = nowNs + pauseNs;
        final boolean hasLostRace = null != reset && ErrorCode.CONDITION_FAILED == failure.code();
        status.onFailure(hasLostRace ?
            failure.withFix("Stop the running instances, and repeat the reset. " + failure.fix()) : failure);
        isEnded = hasLostRace ? RESET_ATTEMPTS == ++failureCount :
            null != reset && endsReset(failure.code().kind(), failed instanceof Placement);
    }

    /** A reset that may be stored is not repeated, because a second one would skip or repeat further messages. */
    private static boolean endsReset(final ErrorKind kind, final boolean mayBeSent)
    {
        return kind.endsWait() || mayBeSent && ErrorKind.BUSY != kind && ErrorKind.OUTAGE != kind;
    }
}
