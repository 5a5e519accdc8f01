package io.perigee.broker.everything.fault;

import io.perigee.broker.everything.check.Risk;
import io.perigee.broker.everything.check.Verdict;
import io.perigee.broker.simulation.SimulatedReplica;
import io.perigee.client.Admin;

import java.util.HashSet;
import java.util.Set;

import static java.util.concurrent.TimeUnit.SECONDS;

/** A further broker, which no program names alone, stops and never returns. After more faults it is removed. */
final class BrokerRemoved extends Fault
{
    private final SimulatedReplica doomed;
    private final String name;
    private boolean isGone;

    BrokerRemoved(final Scene scene)
    {
        super(scene);
        doomed = cluster.addBroker();
        name = cluster.nameOf(doomed);
    }

    @Override
    public boolean inject()
    {
        if (isGone || !doomed.isReady())
        {
            return false;
        }

        isGone = true;
        doomed.isHeld = true;
        if (random.nextBoolean())
        {
            doomed.close();
        }
        doomed.die(false, 0);
        doomed.actor().stop();
        cluster.removeBroker(doomed);
        scene.later(() -> scene.later(() -> world.operator.attempt(world.any(cluster.brokers), this::remove)));

        return true;
    }

    /** A killed broker is away only after the timeout of the NameServers. */
    @Override
    public void afterOthers()
    {
        final long endNs = world.simulation.nowNs() + SECONDS.toNanos(10);
        while (isGone && isListed())
        {
            world.checker.require(world.simulation.nowNs() < endNs, Verdict.STUCK, () -> name + " is never removed");
            world.operator.attempt(world.any(cluster.brokers), this::remove);
            world.pass(MAX_DURATION_NS / 2);
        }
    }

    private boolean isListed()
    {
        final Set<String> listed = new HashSet<>();
        world.operator.insist(cluster.brokers.get(0),
            (admin) -> admin.brokers().forEach((it) -> listed.add(it.name())));

        return listed.contains(name);
    }

    private void remove(final Admin admin)
    {
        world.checker.risks.add(Risk.BROKERS);
        admin.removeBroker(name);
    }
}
