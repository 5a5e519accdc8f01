package io.perigee.broker.everything.fault;

import io.perigee.broker.simulation.RaftSet;

/** A broker, one of its agents, or a client stands still. */
final class Pause extends Fault
{
    Pause(final Scene scene)
    {
        super(scene);
    }

    @Override
    public boolean inject()
    {
        switch (random.nextInt(3))
        {
            case 0 -> drawReplica().actor().pause(drawDurationNs());
            case 1 -> drawReplica().stall(random.nextBoolean() ? RaftSet.FLUSHER : random.nextInt(10),
                drawDurationNs());
            default -> drawClient((each) -> true).ifPresent((client) -> client.actor.pause(drawDurationNs()));
        }
        return true;
    }
}
