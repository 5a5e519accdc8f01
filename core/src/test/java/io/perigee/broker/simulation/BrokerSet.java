package io.perigee.broker.simulation;

import io.perigee.broker.config.BrokerContext;
import io.perigee.sim.Simulation;
import org.agrona.DirectBuffer;

import java.util.stream.IntStream;

/** Brokers without replicas, which are named b0, b1 and so on, and NameServers in one simulation. */
public final class BrokerSet extends SimulatedSet
{
    private int lastNumber;

    public BrokerSet(final Simulation simulation, final BrokerSwarm swarm, final int count)
    {
        super(simulation, swarm, 20, 20);
        IntStream.range(0, count).forEach((i) -> add());
    }

    public static String nameOf(final int number)
    {
        return "b" + (number - 1);
    }

    /** Start a further broker. */
    public SimulatedReplica add()
    {
        final int number = ++lastNumber;

        return addReplica(number, (ctx) -> settings.accept(
            ctx.set(BrokerContext.NAME, nameOf(number)).set(BrokerContext.FLUSH_MODE, swarm.flushMode())));
    }

    @Override
    void pass(final long durationNs)
    {
        simulation.runUntil(() -> false, durationNs);
    }

    @Override
    public SimulatedReplica awaitEqualLogs()
    {
        return replicas.get(0);
    }

    @Override
    void onFrame(
        final int senderId, final int receiverId, final DirectBuffer buffer, final int offset, final int length)
    {
    }
}
