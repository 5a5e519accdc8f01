package io.perigee.perf.load;

import io.perigee.perf.scenario.LatencyRecorder;
import io.perigee.perf.scenario.LatencySummary;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadSettings;
import tools.jackson.databind.node.ObjectNode;

import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * The latencies of the first and of the last subscription that get a message. Any thread records, without allocating.
 * <p>
 * Each message has a slot in a ring, which counts its arrivals modulo the number of subscriptions. Two messages mix
 * their counts only if one subscription is a whole ring ahead of another.
 */
final class ReaderLatencies
{
    private static final int SLOTS = 1 << 20;

    private final LatencyRecorder first = new LatencyRecorder();
    private final LatencyRecorder last = new LatencyRecorder();
    private final AtomicIntegerArray arrivals = new AtomicIntegerArray(SLOTS);
    private final int readers;
    private final int producers;

    ReaderLatencies(final int readers, final int producers)
    {
        this.readers = readers;
        this.producers = producers;
    }

    /** Null unless the run has a rate, and this process times several live subscriptions. */
    static ReaderLatencies of(final LoadSettings settings)
    {
        final int readers = settings.subscriptions() - settings.get(LoadKey.LATE_SUBSCRIBERS);
        return readers > 1 && settings.isOpenLoop() && !settings.hasSeveralHosts() ?
            new ReaderLatencies(readers, settings.get(LoadKey.PRODUCERS)) : null;
    }

    /** Count the arrival of a message at one subscription. */
    void record(final long sequence, final long latencyNs)
    {
        final int slot = (int)(Traffic.number(sequence) * producers + Traffic.producer(sequence)) & SLOTS - 1;
        final int earlier = Math.floorMod(arrivals.getAndIncrement(slot), readers);
        if (0 == earlier)
        {
            first.record(latencyNs);
        }
        else if (readers - 1 == earlier)
        {
            last.record(latencyNs);
        }
    }

    /** Discard the warm-up. Called by the conductor while nothing is recorded. */
    void restart()
    {
        first.restart();
        last.restart();
    }

    /** Called by the conductor when the measured messages have arrived. */
    void addTo(final ObjectNode json)
    {
        first.takeInterval();
        if (last.takeInterval().getTotalCount() > 0)
        {
            json.set("firstReaderLatencyUs", LatencySummary.of(first.total()).toJson());
            json.set("lastReaderLatencyUs", LatencySummary.of(last.total()).toJson());
        }
    }
}
