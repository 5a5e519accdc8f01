package io.perigee.perf.scenario;

/**
 * A choice that a run has or has not.
 */
public enum LoadFlag
{
    /** Messages differ in queue, length, key and tag, and the publisher is idempotent. */
    MIXED,
    /** Subscribers read the broker's log directly. */
    DIRECT,
    /** The Archive's subscribers read the stream that it records, instead of replays. */
    LIVE,
    /** The threads that carry messages have the hot cores, in both processes. */
    PLACED,
    /** The measurement is the first load after the servers are ready. */
    COLD,
    /** The warm-up is a light load. */
    BURST,
    /** The warm-up is at full load, and a tenth of it at the rate follows. */
    FULL_WARMUP,
    /** The load only fills the log, and the throughput is that of a mirror which copies it, in bytes. */
    MIRRORED,
    /** One thread runs each member of Aeron Cluster, which then survives no election. */
    MERGED,
    /** The classic API runs callbacks and listeners on its polling thread. */
    POLLING,
    /** Apache's client keeps its default headers, timeouts, retries, threads and batch sizes. */
    CLIENT_DEFAULTS,
    /** The idle subscribers share their links, as the classic consumers of a process do. */
    SHARED_LINKS,
    /** The servers require TLS, and the load is a user under a policy. */
    SECURE,
    /** The low-latency publishers repeat sends whose outcome is unknown. */
    IDEMPOTENT,
    /** Each producer waits for the acknowledgement of a message before it sends the next one. */
    SYNCHRONOUS,
    /** A run that only misses its rate has not failed. */
    LATE_COUNTS,
    /** The client chooses its transport. */
    ANY_CARRIER,
    /** The result also has what the page of a report shows: acknowledgements, stages, and figures over time. */
    DETAILED,
    /** The run does not wait for the broker to publish its allocations, and reports none. */
    WITHOUT_ALLOCATION
}
