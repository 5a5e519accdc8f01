package io.perigee.broker.everything.fault;

import io.perigee.broker.simulation.SimulatedReplica;
import io.perigee.sim.SimulatedClock;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

import static java.util.concurrent.TimeUnit.DAYS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

/**
 * The wall clock of a broker is wrong by days or decades, and is corrected after further faults. It can be wrong from
 * the first start on, and each step comes during a run or before a start.
 */
final class WrongClock extends Fault
{
    private static final List<Integer> ERRORS_DAYS = List.of(-57 * 365, -30, -4, 4, 30, 72 * 365);

    private final Set<SimulatedReplica> wrong = new HashSet<>();
    private boolean isWrongAtFirst;

    WrongClock(final Scene scene)
    {
        super(scene);
        isWrongAtFirst = 0 == random.nextInt(4);
        cluster.addSettings((ctx) -> replicas.stream().filter((each) -> isWrongAtFirst && ctx == each.context())
            .findAny().ifPresent(this::setWrong));
    }

    @Override
    public boolean inject()
    {
        final SimulatedReplica replica = drawReplica();
        if (null == replica.context() || wrong.contains(replica))
        {
            return false;
        }

        mayRestart(replica);
        setWrong(replica);

        return true;
    }

    private void setWrong(final SimulatedReplica replica)
    {
        final long errorMs = DAYS.toMillis(world.any(ERRORS_DAYS));
        isWrongAtFirst = false;
        wrong.add(replica);
        step(replica, errorMs);
        scene.later(() -> scene.later(() ->
        {
            mayRestart(replica);
            step(replica, -errorMs);
            wrong.remove(replica);
        }));
    }

    private void mayRestart(final SimulatedReplica replica)
    {
        if (0 == random.nextInt(3))
        {
            return;
        }

        world.checker.risks.addAll(FaultKind.CRASH.risks());
        if (random.nextBoolean())
        {
            replica.die(false, drawDurationNs());
        }
        else
        {
            replica.close();
        }
    }

    private void step(final SimulatedReplica replica, final long stepMs)
    {
        world.note(() -> "the clock of " + replica.address() + " steps by " + MILLISECONDS.toDays(stepMs) + " days");
        ((SimulatedClock)replica.context().epochClock()).stepEpochMs(stepMs);
        world.checker.log(cluster.nameOf(replica)).onClockStep(stepMs);
    }
}
