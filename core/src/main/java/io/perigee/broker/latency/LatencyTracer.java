package io.perigee.broker.latency;

import org.agrona.concurrent.NanoClock;

import java.util.Arrays;

/**
 * Follows sampled messages through the broker by their log positions. The samples lie in a ring in the order of the
 * log, and each agent has a count of its own in it:
 * <pre>
 *   ... | dispatchedCount ... | committedCount ... | appendedCount        durableCount is anywhere before the last
 * </pre>
 * No agent waits for another one: an agent that is a whole ring late omits the oldest samples. The clock is read for
 * samples only. Each method names the one agent that calls it.
 */
public final class LatencyTracer
{
    /** Result of {@link #find} without a sample. */
    public static final long NONE = -1;
    /** Lets {@link #find} accept the samples of all queues. */
    public static final int ANY_TOPIC = -1;

    static final int CAPACITY = 4096;

    /** Samples that are not read any more, because the sequencer is about to overwrite them. */
    private static final int MARGIN = 64;

    private final NanoClock clock;
    private final Sample[] samples = new Sample[CAPACITY];
    private final StageHistogram[] histograms = new StageHistogram[Stage.values().length];
    /** Earlier samples belong to ended terms. */
    private volatile long termStart;
    private volatile long appendedCount;
    private volatile long durableCount;
    private volatile long dispatchedCount;
    private volatile long committedCount;

    public LatencyTracer(final NanoClock clock)
    {
        this.clock = clock;
        Arrays.setAll(samples, (i) -> new Sample());
        Arrays.setAll(histograms, (i) -> new StageHistogram());
    }

    /** Any thread. */
    public StageHistogram histogram(final Stage stage)
    {
        return histograms[stage.ordinal()];
    }

    /** Ingress has read the time of a producer on this host. A container can still have another clock. */
    public void onReceived(final long sentNs)
    {
        final long latencyNs = clock.nanoTime() - sentNs;
        if (latencyNs >= 0 && latencyNs < StageHistogram.MAX_NS)
        {
            add(Stage.RECEIVED, latencyNs);
        }
    }

    /** The sequencer has appended a sampled message or batch, and has not published the position yet. */
    public void onAppended(
        final long receivedNs, final int topicId, final int queueId, final long position, final long endPosition)
    {
        final Sample sample = sample(appendedCount);
        sample.topicId = topicId;
        sample.queueId = queueId;
        sample.position = position;
        sample.endPosition = endPosition;
        sample.receivedNs = receivedNs;
        sample.appendedNs = clock.nanoTime();
        add(Stage.APPENDED, sample.appendedNs - receivedNs);
        appendedCount++;
    }

    /** The sequencer has ended a term: the positions of its samples may be used again. */
    public void onTermEnd()
    {
        termStart = appendedCount;
    }

    /** The flusher is about to publish a position. */
    public void onDurable(final long position)
    {
        for (long i = first(durableCount); i < appendedCount && sample(i).endPosition <= position; i++)
        {
            final Sample sample = sample(i);
            sample.durableNs = clock.nanoTime();
            add(Stage.DURABLE, sample.durableNs - sample.appendedNs);
            durableCount = i + 1;
        }
    }

    /** The sequencer is about to publish a position. */
    public void onCommitted(final long position)
    {
        for (long i = first(committedCount); i < appendedCount && sample(i).endPosition <= position; i++)
        {
            final Sample sample = sample(i);
            final long startNs = i < durableCount ? sample.durableNs : sample.appendedNs;
            sample.committedNs = clock.nanoTime();
            add(Stage.COMMITTED, sample.committedNs - startNs);
            committedCount = i + 1;
        }
    }

    /** The dispatcher has passed a position. */
    public void onDispatched(final long position)
    {
        for (long i = first(dispatchedCount); i < committedCount && sample(i).position < position; i++)
        {
            final Sample sample = sample(i);
            sample.dispatchedNs = clock.nanoTime();
            add(Stage.DISPATCHED, sample.dispatchedNs - sample.committedNs);
            dispatchedCount = i + 1;
        }
    }

    /** Number of the next sample to be dispatched. Delivery. */
    public long dispatchedCount()
    {
        return dispatchedCount;
    }

    /**
     * Find the first sample of a queue in a range of the log. Delivery.
     *
     * @param from number of the first sample to consider.
     * @return its number, or {@link #NONE}.
     */
    public long find(
        final long from, final int topicId, final int queueId, final long startPosition, final long endPosition)
    {
        // On a thread of its own, delivery can read a message before the dispatcher has ended its cycle.
        final long end = committedCount;
        if (from >= end || sample(end - 1).position < startPosition)
        {
            return NONE;
        }

        long low = first(from);
        long high = end;
        while (low < high)
        {
            final long middle = low + high >>> 1;
            if (sample(middle).position < startPosition)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }
        for (; low < end && sample(low).position < endPosition; low++)
        {
            if (ANY_TOPIC == topicId || topicId == sample(low).topicId && queueId == sample(low).queueId)
            {
                return low;
            }
        }

        return NONE;
    }

    /** Log position of a sample that was found. Delivery. */
    public long position(final long number)
    {
        return sample(number).position;
    }

    public int topicId(final long number)
    {
        return sample(number).topicId;
    }

    public int queueId(final long number)
    {
        return sample(number).queueId;
    }

    /**
     * Delivery writes a sample that was found.
     *
     * @return the time.
     */
    public long onSent(final long number)
    {
        final long nowNs = clock.nanoTime();
        add(Stage.SENT, number < dispatchedCount ? nowNs - sample(number).dispatchedNs : 0);
        add(Stage.BROKER, nowNs - sample(number).receivedNs);

        return nowNs;
    }

    /**
     * Delivery has read the times of a consumer. Its clock is that of the broker if they fit between the two times of
     * the broker.
     */
    public void onHandled(final long sentNs, final long receivedNs, final long handledNs)
    {
        final long roundTripNs = clock.nanoTime() - sentNs;
        final long handlingNs = handledNs - receivedNs;
        if (handlingNs >= 0 && handlingNs <= roundTripNs)
        {
            final long bothWaysNs = roundTripNs - handlingNs;
            final long oneWayNs = receivedNs - sentNs;
            add(Stage.DELIVERED, oneWayNs >= 0 && oneWayNs <= bothWaysNs ? oneWayNs : bothWaysNs / 2);
            add(Stage.HANDLED, handlingNs);
        }
    }

    private long first(final long count)
    {
        return Math.max(Math.max(count, termStart), appendedCount - (CAPACITY - MARGIN));
    }

    private Sample sample(final long number)
    {
        return samples[(int)number & CAPACITY - 1];
    }

    private void add(final Stage stage, final long latencyNs)
    {
        histogram(stage).add(latencyNs);
    }

    /** Each time is written by the agent of its stage, before that agent's count. */
    private static final class Sample
    {
        int topicId;
        int queueId;
        long position;
        long endPosition;
        long receivedNs;
        long appendedNs;
        long durableNs;
        long committedNs;
        long dispatchedNs;
    }
}
