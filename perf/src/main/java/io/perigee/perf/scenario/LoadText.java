package io.perigee.perf.scenario;

/**
 * A setting of a run that only workload files have. It is empty by default.
 */
public enum LoadText
{
    /** The lengths of the bodies, as {@link Sizes} reads them. */
    SIZES,
    PAYLOAD_FILE,
    /** The part of this host in a run with several hosts: publisher or subscriber; empty on the first host. */
    ROLE,
    /** The topic at which the hosts of a run meet. */
    MEETING_TOPIC,
    /** The start of the names of the run's topics and groups, if the hosts have agreed on one. */
    TOPIC,
    /** Further flags of the measured JVMs, one in each line. */
    JVM_FLAGS
}
