package io.perigee.faultlab.group;

import io.perigee.faultlab.experiment.ExperimentRun;

import java.util.List;

/**
 * The part of a {@link GroupExperiment} that differs between verbs.
 */
interface GroupFault
{
    /** Disturb a healthy group, and end the disturbance. */
    void inject(GroupRig rig, ExperimentRun run);

    /** Add processes or clients to a new group, before its first run. */
    default void onStart(final GroupRig rig)
    {
    }

    default int minNodes()
    {
        return 3;
    }

    default boolean needsNetwork()
    {
        return false;
    }

    /** Further options for the JVMs of the members. */
    default List<String> jvmOptions()
    {
        return List.of();
    }
}
