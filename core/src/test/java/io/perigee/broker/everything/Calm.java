package io.perigee.broker.everything;

import io.perigee.broker.everything.check.Deadlines;
import io.perigee.broker.everything.check.Verdict;
import io.perigee.broker.everything.workload.Workload;
import io.perigee.broker.everything.world.World;
import io.perigee.protocol.ErrorCode;

import java.util.List;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

/**
 * The phase without faults, in which time is judged. Senders send in waves. A silence follows each wave, so that no
 * later message makes up for a lost wake-up.
 */
final class Calm
{
    /**
     * The limit for each trip through a broker: from a send to its answer, and from a commit to a reader. It includes
     * the links, which take up to 0.1 ms on average, and up to 0.2 ms for each step of a process. Disks take no time.
     */
    private static final long TRIP_NS = MILLISECONDS.toNanos(5);

    /** A wave waits in line at so small a ring, which doubles the limit. A real broker's ring has 4,096 events. */
    private static final int SMALLEST_RING = 4;
    private static final int WAVES = 4;
    private static final long SAMPLE_NS = MILLISECONDS.toNanos(1);
    private static final long MAX_SILENCE_NS = MILLISECONDS.toNanos(256);

    private final World world;
    private final List<Workload> workloads;
    private final Deadlines deadlines;
    private long minTripNs;
    private long tripNs;
    private boolean isSending;
    private boolean isOver;

    Calm(final World world, final List<Workload> workloads)
    {
        this.world = world;
        this.workloads = workloads.stream().filter((each) -> each.trips() > 0).toList();
        deadlines = new Deadlines(world.checker);
    }

    /** An unjudged wave, after which each client has found its topics and brokers. */
    void warmUp()
    {
        workloads.forEach(Workload::sendOnce);
    }

    void run()
    {
        if (world.takeoverNs > world.simulation.nowNs())
        {
            // The successor then reads the backlog of its new queues.
            world.pass(world.takeoverNs - world.simulation.nowNs() + MAX_SILENCE_NS);
        }
        world.note(() -> "CALM");
        world.isCalm = true;
        minTripNs = world.cluster.swarm.ringCapacity() <= SMALLEST_RING ? 2 * TRIP_NS : TRIP_NS;
        for (int i = 0; i < WAVES; i++)
        {
            world.pass(world.random.nextLong(MAX_SILENCE_NS >> 2 * world.random.nextInt(4)));
            wave(0 == i);
        }
    }

    private void wave(final boolean isFull)
    {
        workloads.forEach((each) -> each.process.subscribers().forEach((subscriber) -> world.checker.require(
            ErrorCode.OK == subscriber.fault(), Verdict.REFUSED,
            () -> each.process.name + " reports " + subscriber.fault() + " without faults")));
        world.cluster.isAlert(true);
        tripNs = minTripNs;
        isSending = true;
        isOver = false;
        sample();
        workloads.stream().filter((each) -> isFull || world.random.nextBoolean()).forEach(Workload::sendOnce);
        isSending = false;
        world.await(() -> isOver, MAX_SILENCE_NS);
        world.cluster.isAlert(false);
    }

    /** Runs as an event, so that it also judges the calls that wait. */
    private void sample()
    {
        tripNs = Math.max(tripNs, minTripNs + world.cluster.flushWaitNs());
        workloads.forEach((each) -> each.pending().forEach((debt) -> deadlines.add(debt, each.trips() * tripNs)));
        workloads.forEach((each) -> each.process.stepIfPolling());
        isOver = deadlines.endSample(world.simulation.nowNs()) && !isSending;
        if (!isOver)
        {
            world.simulation.queue().schedule(SAMPLE_NS, this::sample);
        }
    }
}
