package io.perigee.client.internal.shared;

import org.agrona.concurrent.NanoClock;

import java.util.ArrayList;
import java.util.List;

/**
 * Lets messages pass with the spacing of their store times. The first one passes at once, and each later one is due at
 * a time that follows from the first, so that delays do not add up. A store time that goes back causes no pause.
 * <p>
 * Subscribers of one thread that share a pace are merged: a message waits until no other one can have an older message.
 */
public final class Pace
{
    private final List<Reader> readers = new ArrayList<>();
    private final double speed;
    private boolean isStarted;
    private long startNs;
    private long nowNs;
    private long lastStoreNs;
    private long storedNs;
    private long maxLateNs;

    /** @param speed 1 for the stored spacing, infinite for none. */
    public Pace(final double speed)
    {
        this.speed = speed;
    }

    /** Each reader must be added before the first message. */
    public Reader addReader(final NanoClock clock)
    {
        readers.add(new Reader(clock));
        return readers.getLast();
    }

    /** The time that the passed messages span in the log. */
    public long storedNs()
    {
        return storedNs;
    }

    /** The longest time for which a message was due before it passed. */
    public long maxLateNs()
    {
        return maxLateNs;
    }

    /** The part of one subscriber. */
    public final class Reader
    {
        private final NanoClock clock;
        /** No further message of this reader is older. */
        private long nextStoreNs = Long.MIN_VALUE;
        private boolean isWaiting;
        private long dueNs;

        private Reader(final NanoClock clock)
        {
            this.clock = clock;
        }

        /** Whether the next message of this reader may be handed out now. */
        public boolean tryPass(final long storeNs)
        {
            nextStoreNs = storeNs;
            for (int i = 0; i < readers.size(); i++)
            {
                if (readers.get(i).nextStoreNs < storeNs)
                {
                    return false;
                }
            }

            final long spanNs = isStarted ? storedNs + Math.max(0, storeNs - lastStoreNs) : 0;
            if (!Double.isInfinite(speed) && !isDue(spanNs))
            {
                return false;
            }
            isStarted = true;
            storedNs = spanNs;
            lastStoreNs = storeNs;

            return true;
        }

        public boolean isStarted()
        {
            return isStarted;
        }

        /** The first message has reached the handler. In a new JVM its way there takes longer than many a pause. */
        public void startNow()
        {
            nowNs = clock.nanoTime();
            startNs = nowNs;
        }

        /** As {@link io.perigee.client.Subscriber#dueInNs()}. */
        public long dueInNs()
        {
            return isWaiting ? Math.max(0, dueNs - (clock.nanoTime() - startNs)) : 0;
        }

        /** No further message follows. */
        public void end()
        {
            nextStoreNs = Long.MAX_VALUE;
            isWaiting = false;
        }

        private boolean isDue(final long spanNs)
        {
            // The messages of a batch record have one store time, and need one reading of the clock.
            if (!isStarted || spanNs > storedNs)
            {
                nowNs = clock.nanoTime();
            }
            startNs = isStarted ? startNs : nowNs;
            dueNs = (long)(spanNs / speed);
            isWaiting = nowNs - startNs < dueNs;
            maxLateNs = Math.max(maxLateNs, nowNs - startNs - dueNs);

            return !isWaiting;
        }
    }
}
