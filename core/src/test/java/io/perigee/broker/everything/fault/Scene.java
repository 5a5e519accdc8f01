package io.perigee.broker.everything.fault;

import io.perigee.broker.everything.workload.Workload;
import io.perigee.broker.everything.world.World;

import java.util.List;

/** The run, as a fault sees it. */
public interface Scene
{
    World world();

    List<Workload> workloads();

    /** Whether the seed has drawn a fault. */
    boolean has(FaultKind kind);

    /** Run an action after some further faults, and before their end. */
    void later(Runnable action);

    /** Let the workloads work, and inject a further fault. */
    void round();
}
