package io.perigee.client.internal.shared;

import io.perigee.client.ClientCounters;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The counters of a client. Rare events add to shared totals. Each publisher and subscriber writes its levels to
 * {@link Levels} of its own, so that threads share no cache line while messages flow. Thread-safe.
 */
public final class CounterTable implements ClientCounters
{
    private final AtomicLong backPressured = new AtomicLong();
    private final AtomicLong refusals = new AtomicLong();
    private final AtomicLong reconnects = new AtomicLong();
    private final AtomicReference<Levels[]> open = new AtomicReference<>(new Levels[0]);
    private volatile boolean isWatched;

    /** The levels of one publisher or subscriber, which only its thread writes. */
    public final class Levels
    {
        private final AtomicLong inFlight = new AtomicLong();
        private final AtomicLong lag = new AtomicLong();
        private final AtomicLong lagBytes = new AtomicLong();
        private final AtomicLong stale = new AtomicLong();

        public void inFlight(final long count)
        {
            inFlight.setOpaque(count);
        }

        public void lag(final long messages)
        {
            lag.setOpaque(messages);
        }

        public void lagBytes(final long bytes)
        {
            lagBytes.setOpaque(bytes);
        }

        public void isStale(final boolean isStale)
        {
            stale.setOpaque(isStale ? 1 : 0);
        }

        /** Remove them from the sums. */
        public void close()
        {
            open.updateAndGet((all) -> Stream.of(all).filter((other) -> this != other).toArray(Levels[]::new));
        }
    }

    public Levels addLevels()
    {
        final Levels levels = new Levels();
        open.updateAndGet((all) -> Stream.concat(Stream.of(all), Stream.of(levels)).toArray(Levels[]::new));
        return levels;
    }

    /** The counters for the application. Subscribers measure their lag from now on. */
    public ClientCounters watch()
    {
        isWatched = true;
        return this;
    }

    public boolean isWatched()
    {
        return isWatched;
    }

    public void onBackPressure()
    {
        backPressured.incrementAndGet();
    }

    public void onRefusals(final int count)
    {
        refusals.addAndGet(count);
    }

    public void onReconnect()
    {
        reconnects.incrementAndGet();
    }

    @Override
    public long inFlight()
    {
        return sum((levels) -> levels.inFlight);
    }

    @Override
    public long backPressured()
    {
        return backPressured.get();
    }

    @Override
    public long refusals()
    {
        return refusals.get();
    }

    @Override
    public long reconnects()
    {
        return reconnects.get();
    }

    @Override
    public long lag()
    {
        return sum((levels) -> levels.lag);
    }

    @Override
    public long lagBytes()
    {
        return sum((levels) -> levels.lagBytes);
    }

    @Override
    public long staleSubscribers()
    {
        return sum((levels) -> levels.stale);
    }

    private long sum(final Function<Levels, AtomicLong> level)
    {
        long sum = 0;
        for (final Levels levels : open.get())
        {
            sum += level.apply(levels).getOpaque();
        }
        return sum;
    }
}
