package io.perigee.broker.everything.fault;

import io.perigee.broker.everything.world.Application;
import io.perigee.broker.simulation.SimulatedReplica;

/** The operator stops a broker for longer than clients keep their routes. Meanwhile all clients may be restarted. */
final class CleanStop extends Fault
{
    CleanStop(final Scene scene)
    {
        super(scene);
    }

    @Override
    public boolean inject()
    {
        final SimulatedReplica replica = drawReplica();
        if (!replica.isReady())
        {
            return false;
        }

        replica.isHeld = true;
        replica.close();
        scene.later(() -> replica.isHeld = false);
        if (0 == random.nextInt(3))
        {
            scene.workloads().stream().filter((each) -> each.mayEnd() && null != each.process)
                .map((each) -> each.process).filter(Application::isRunning).forEach(Application::kill);
        }
        world.pass(Application.ROUTE_INTERVAL_NS);

        return true;
    }
}
