package io.perigee.gateway.stats;

import java.util.ArrayDeque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/** Counts requests with their messages and bytes, in total and in sliding windows. */
final class Meter
{
    static final int TICK_SECONDS = 10;

    private final Map<Window, ArrayDeque<Counts>> samples = new EnumMap<>(Window.class);
    private long tickCount;
    private long requests;
    private long messages;
    private long bytes;

    /** A window moves in steps, as RocketMQ's do. */
    enum Window
    {
        TEN_SECONDS(1, 1), MINUTE(1, 6), TEN_MINUTES(6, 10), HOUR(60, 6), DAY(360, 24);

        private final int ticksPerStep;
        private final int stepCount;

        Window(final int ticksPerStep, final int stepCount)
        {
            this.ticksPerStep = ticksPerStep;
            this.stepCount = stepCount;
        }
    }

    record Counts(long ticks, long requests, long messages, long bytes)
    {
        double perSecond(final ToLongFunction<Counts> figure)
        {
            return figure.applyAsLong(this) / (double)(ticks * TICK_SECONDS);
        }
    }

    Meter()
    {
        for (final Window window : Window.values())
        {
            samples.put(window, new ArrayDeque<>(List.of(new Counts(0, 0, 0, 0))));
        }
    }

    void add(final int messageCount, final int lengthBytes)
    {
        requests++;
        messages += messageCount;
        bytes += lengthBytes;
    }

    void tick()
    {
        final Counts sample = total();
        tickCount++;
        samples.forEach((window, ofWindow) ->
        {
            if (0 == tickCount % window.ticksPerStep)
            {
                ofWindow.add(sample);
            }
            if (ofWindow.size() > window.stepCount + 1)
            {
                ofWindow.remove();
            }
        });
    }

    /** Includes the current tick. */
    Counts total()
    {
        return new Counts(tickCount + 1, requests, messages, bytes);
    }

    /** The total while the meter is younger than the window. */
    Counts in(final Window window)
    {
        final ArrayDeque<Counts> ofWindow = samples.get(window);
        final Counts first = ofWindow.getFirst();
        final Counts last = ofWindow.size() > window.stepCount ? ofWindow.getLast() : total();

        return new Counts(last.ticks - first.ticks, last.requests - first.requests, last.messages - first.messages,
            last.bytes - first.bytes);
    }
}
