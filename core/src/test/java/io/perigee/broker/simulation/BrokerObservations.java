package io.perigee.broker.simulation;

import io.perigee.broker.state.BrokerCounters;
import io.perigee.sim.Trace;
import io.perigee.sim.TraceKind;
import io.perigee.sim.server.SimulatedCounters;

/**
 * Records events of the broker in the trace, derived from its counters.
 */
final class BrokerObservations
{
    static final int HOUSEKEEPING = 6;
    private static final int INGRESS = 0;
    private static final int SEQUENCER = 1;
    private static final int DELIVERY = 3;
    private static final int PREFETCHER = 7;

    private final Trace trace;
    private final int actorId;
    private final SimulatedCounters counters;
    private final int segmentLength;
    private long segment;
    private long backPressureSeen;
    private long wokenSeen;
    private long ringFullSeen;
    private long slabFullSeen;
    private long checkpointSeen;
    private long appendSeen;
    private long marksSeen;
    private long removalsSeen;
    private long prefetchedSeen;

    BrokerObservations(
        final Trace trace, final int actorId, final SimulatedCounters counters, final int segmentLength)
    {
        this.trace = trace;
        this.actorId = actorId;
        this.counters = counters;
        this.segmentLength = segmentLength;
    }

    /** The broker was launched. */
    void begin()
    {
        segment = counters.get(BrokerCounters.TYPE_APPEND) / segmentLength;
        checkpointSeen = counters.get(BrokerCounters.TYPE_CHECKPOINT);
        final long snapshot = counters.get(BrokerCounters.TYPE_SNAPSHOT);
        if (snapshot > 0)
        {
            trace.record(TraceKind.STARTED_FROM_SNAPSHOT, actorId, snapshot);
        }
    }

    /** Record what the last step of an agent has made visible. */
    void onStep(final int agent)
    {
        switch (agent)
        {
            case INGRESS:
                backPressureSeen = observe(
                    BrokerCounters.TYPE_INGRESS_BACK_PRESSURE, backPressureSeen, TraceKind.INGRESS_BACK_PRESSURE);
                ringFullSeen = observe(BrokerCounters.TYPE_RING_FULL, ringFullSeen, TraceKind.RING_FULL);
                slabFullSeen = observe(BrokerCounters.TYPE_SLAB_FULL, slabFullSeen, TraceKind.SLAB_FULL);
                break;

            case SEQUENCER:
                final long appendPosition = counters.get(BrokerCounters.TYPE_APPEND);
                if (appendPosition < appendSeen)
                {
                    trace.record(TraceKind.RECORDS_CUT, actorId, appendPosition);
                }
                appendSeen = appendPosition;
                final long nowSegment = appendPosition / segmentLength;
                if (nowSegment > segment)
                {
                    segment = nowSegment;
                    trace.record(TraceKind.SEGMENT_ROLLED, actorId, segment * segmentLength);
                }

                break;

            case HOUSEKEEPING:
                final long position = counters.get(BrokerCounters.TYPE_CHECKPOINT);
                if (position > checkpointSeen)
                {
                    checkpointSeen = position;
                    trace.record(TraceKind.CHECKPOINT_MADE, actorId, position);
                }

                removalsSeen =
                    observe(BrokerCounters.TYPE_SEGMENTS_REMOVED, removalsSeen, TraceKind.SEGMENT_REMOVED);
                marksSeen = observe(BrokerCounters.TYPE_DURABLE_MARKS, marksSeen, TraceKind.DURABLE_MARK_WRITTEN);
                break;

            case DELIVERY:
                wokenSeen = observe(BrokerCounters.TYPE_LONG_POLLS_WOKEN, wokenSeen, TraceKind.LONG_POLL_WOKEN);
                break;

            case PREFETCHER:
                prefetchedSeen = observe(
                    BrokerCounters.TYPE_PREFETCHED_BYTES, prefetchedSeen, TraceKind.READER_PREFETCHED);
                break;

            default:
                break;
        }
    }

    private long observe(final int counterType, final long seen, final TraceKind kind)
    {
        final long count = counters.get(counterType);
        if (count > seen)
        {
            trace.record(kind, actorId, count);
        }

        return count;
    }
}
