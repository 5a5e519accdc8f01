package io.perigee.transport.aeron.path;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.function.LongConsumer;

/**
 * A router in virtual time: a queue that drops at its end, a rate, a delay, an MTU and random faults. The way back has
 * only the delay, the random loss and the late packets.
 */
final class VirtualLink
{
    static final long MS = 1_000_000;
    /** Of Ethernet, IP and UDP. */
    static final int HEADERS_LENGTH = 42;
    private static final long TICK_NS = 250_000;

    long bytesPerSecond;
    long roundTripNs;
    int queueLength;
    int datagramLength = 1472;
    double lossShare;
    double reorderedShare;
    /** Of a reordered packet. */
    long lateNs = 3 * MS;
    double doubledShare;
    long nowNs = Long.MAX_VALUE / 2;
    long offeredCount;
    long droppedCount;

    private final SplittableRandom random;
    private final PriorityQueue<Event> events =
        new PriorityQueue<>(Comparator.comparingLong(Event::dueNs).thenComparingLong(Event::number));
    private final List<LongConsumer> hosts = new ArrayList<>();
    private long eventCount;
    private long freeNs;

    VirtualLink(final int megabits, final int roundTripMs, final int queueKib, final long seed)
    {
        bytesPerSecond = megabits * 125_000L;
        roundTripNs = roundTripMs * MS + TICK_NS;
        queueLength = queueKib * 1024;
        random = new SplittableRandom(seed);
    }

    void addHost(final LongConsumer onTick)
    {
        hosts.add(onTick);
    }

    /** Returns whether the datagram will arrive. */
    boolean send(final int length, final Runnable onArrival)
    {
        offeredCount++;
        if (length > datagramLength || random.nextDouble() < lossShare)
        {
            return false;
        }
        if (queueNs() * bytesPerSecond / 1_000_000_000 + length > queueLength)
        {
            droppedCount++;
            return false;
        }

        freeNs = nowNs + queueNs() + (length + HEADERS_LENGTH) * 1_000_000_000L / bytesPerSecond;
        at(freeNs + delayNs(), onArrival);
        if (random.nextDouble() < doubledShare)
        {
            at(freeNs + roundTripNs / 2 + MS, onArrival);
        }
        return true;
    }

    void sendBack(final Runnable onArrival)
    {
        if (random.nextDouble() >= lossShare)
        {
            at(nowNs + delayNs(), onArrival);
        }
    }

    void at(final long dueNs, final Runnable action)
    {
        events.add(new Event(dueNs, eventCount++, action));
    }

    long queueNs()
    {
        return Math.max(0, freeNs - nowNs);
    }

    double droppedShare()
    {
        return (double)droppedCount / offeredCount;
    }

    void run(final int milliseconds)
    {
        for (long tick = 0; tick < milliseconds * MS / TICK_NS; tick++)
        {
            final long endNs = nowNs + TICK_NS;
            while (!events.isEmpty() && events.peek().dueNs() <= endNs)
            {
                final Event event = events.poll();
                nowNs = Math.max(nowNs, event.dueNs());
                event.action().run();
            }
            nowNs = endNs;
            hosts.forEach((host) -> host.accept(nowNs));
        }
    }

    private long delayNs()
    {
        return roundTripNs / 2 + (random.nextDouble() < reorderedShare ? lateNs : 0);
    }

    private record Event(long dueNs, long number, Runnable action)
    {
    }
}
