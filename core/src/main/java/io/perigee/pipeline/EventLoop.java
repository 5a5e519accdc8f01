package io.perigee.pipeline;

import io.perigee.transport.Sockets;
import io.perigee.transport.idle.Lull;
import org.agrona.CloseHelper;
import org.agrona.concurrent.IdleStrategy;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;

/**
 * Lets the thread of all hot duties serve the sockets, too: it receives, works, sends, and sleeps until the next
 * datagram. Without peers on the network it leaves the sockets to the transport. Belongs to that thread.
 */
public final class EventLoop
{
    /** Timers of the duties are late by up to the short wait, or by the long one after a silence. */
    static final long SHORT_WAIT_MS = 2;
    static final long LONG_WAIT_MS = 4;
    /** While a delayed message is due soon. Polling would be more exact, but only with a core to spare. */
    static final long TIMER_WAIT_MS = 1;
    static final long LONG_WAIT_SILENCE_NS = TimeUnit.MILLISECONDS.toNanos(8);
    /** While the log grows by this length in each interval, the thread polls, which costs less than its wake-ups. */
    static final int BUSY_LENGTH = 8 * 1024;
    static final long BUSY_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(8);

    /** Delayed messages wake the thread only once in a millisecond: it is not busy if they are this part of the log. */
    private static final int TIMER_SHARE_DIVISOR = 4;

    /**
     * The delayed messages of the duties.
     *
     * @param isDueWithin    whether one is due within so many milliseconds.
     * @param deliveredBytes grows with each one that enters its queue, also on a follower.
     */
    public record Timers(LongPredicate isDueWithin, LongSupplier deliveredBytes)
    {
    }

    private final Sockets sockets;
    private final LongSupplier position;
    private final long silenceNs;
    private boolean isServing;
    private boolean isSilent;
    private long lastPosition;
    private long lastMessageNs;
    private long cycleNs;

    /**
     * @param position        of the log, which moves with each message.
     * @param leavesInSilence whether the thread sleeps on the doorbell during a silence, and needs the transport to
     *                        ring it.
     */
    public EventLoop(final Sockets sockets, final LongSupplier position, final boolean leavesInSilence)
    {
        this.sockets = sockets;
        this.position = position;
        this.silenceNs = leavesInSilence ? DoorbellIdleStrategy.DOORBELL_SILENCE_NS : Long.MAX_VALUE;
        this.lastPosition = position.getAsLong();
        this.isSilent = leavesInSilence;
    }

    /** The first duty of a cycle. */
    public Duty receiver()
    {
        return new Receiver();
    }

    /** The last duty of a cycle, and one after each duty whose frames are urgent. */
    public Duty sender()
    {
        return new Sender();
    }

    /**
     * A strategy that sleeps on the sockets where it can.
     *
     * @param polling idles the thread at all other times; closed with the result.
     * @param mayWait whether the duties poll only the links of this transport.
     * @param lull    which ends when the thread serves the sockets.
     * @param onWake  runs after each sleep on the sockets.
     */
    public IdleStrategy waiting(
        final IdleStrategy polling,
        final BooleanSupplier mayWait,
        final Timers timers,
        final Lull lull,
        final Runnable onWake)
    {
        return new Waiting(polling, mayWait, timers, lull, onWake);
    }

    private boolean isWanted(final long nowNs)
    {
        if (Long.MAX_VALUE != silenceNs)
        {
            final long newPosition = position.getAsLong();
            if (newPosition != lastPosition)
            {
                lastPosition = newPosition;
                lastMessageNs = nowNs;
                isSilent = false;
            }
            isSilent |= nowNs - lastMessageNs >= silenceNs;
        }

        return !isSilent;
    }

    private void leave()
    {
        if (isServing)
        {
            isServing = false;
            sockets.leave();
        }
    }

    private final class Receiver implements Duty
    {
        @Override
        public int perform(final long nowNs)
        {
            if (!sockets.hasPeers() || !isWanted(nowNs))
            {
                leave();
                return 0;
            }

            isServing = true;
            cycleNs = nowNs;
            return sockets.receive();
        }

        @Override
        public void onClose()
        {
            leave();
        }

        @Override
        public String roleName()
        {
            return "receiver";
        }
    }

    private final class Sender implements Duty
    {
        @Override
        public int perform(final long nowNs)
        {
            return isServing ? sockets.send() : 0;
        }

        @Override
        public String roleName()
        {
            return "sender";
        }
    }

    private final class Waiting implements IdleStrategy, AutoCloseable
    {
        private final IdleStrategy polling;
        private final BooleanSupplier mayWait;
        private final Timers timers;
        private final Lull lull;
        private final Runnable onWake;
        private long lastWorkNs;
        private long intervalNs;
        private long intervalPosition = position.getAsLong();
        private long intervalDeliveredBytes;
        private boolean isBusy;

        Waiting(
            final IdleStrategy polling,
            final BooleanSupplier mayWait,
            final Timers timers,
            final Lull lull,
            final Runnable onWake)
        {
            this.polling = polling;
            this.mayWait = mayWait;
            this.timers = timers;
            this.lull = lull;
            this.onWake = onWake;
        }

        @Override
        public void idle(final int workCount)
        {
            if (!isServing || !sockets.isWaitable() || !mayWait.getAsBoolean())
            {
                polling.idle(workCount);
                return;
            }

            lull.end();
            polling.reset();
            if (workCount > 0)
            {
                lastWorkNs = cycleNs;
            }
            else if (!isBusy() && sockets.tryAwait(waitMs()))
            {
                onWake.run();
            }
            else
            {
                polling.idle(0);
            }
        }

        @Override
        public void idle()
        {
            idle(0);
        }

        @Override
        public void reset()
        {
            polling.reset();
        }

        @Override
        public String alias()
        {
            return polling.alias();
        }

        @Override
        public void close()
        {
            if (polling instanceof AutoCloseable closeable)
            {
                CloseHelper.close(closeable);
            }
        }

        private long waitMs()
        {
            return timers.isDueWithin.test(LONG_WAIT_MS) ? TIMER_WAIT_MS :
                cycleNs - lastWorkNs < LONG_WAIT_SILENCE_NS ? SHORT_WAIT_MS : LONG_WAIT_MS;
        }

        private boolean isBusy()
        {
            // The clock's origin may lie after the first cycle.
            final long intervals = Math.abs(cycleNs - intervalNs) / BUSY_INTERVAL_NS;
            if (intervals > 0)
            {
                final long newPosition = position.getAsLong();
                final long deliveredBytes = timers.deliveredBytes.getAsLong();
                final long length = newPosition - intervalPosition;
                isBusy = length / intervals >= BUSY_LENGTH &&
                    deliveredBytes - intervalDeliveredBytes < length / TIMER_SHARE_DIVISOR;
                intervalDeliveredBytes = deliveredBytes;
                intervalPosition = newPosition;
                intervalNs = cycleNs;
            }

            return isBusy;
        }
    }
}
