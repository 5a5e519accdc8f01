package io.perigee.perf.scenario;

/**
 * The task of a load process.
 */
public enum Workload
{
    /** Perigee or its peer, at a rate, from the intended send time to the subscriber. */
    E2E("e2e", true, true),
    /** Perigee or its peer, at a rate, from the intended send time to the acknowledgement. */
    ACK("ack", true, false),
    /** Perigee or its peer, closed loop, publisher and subscriber. */
    THROUGHPUT("throughput", false, true),
    /** Perigee, closed loop, a fixed number of messages. */
    SOAK("soak", false, true),
    /** Raw Aeron, at a rate, out and back. */
    ECHO("echo", true, true),
    /** Raw Aeron, closed loop, out and back. */
    ECHO_THROUGHPUT("echo-throughput", false, true),
    /** Append and force, in every way. */
    FORCE("force", false, false),
    /** Writes to a new file, without a force. */
    PAGE_CACHE("pageCache", false, false),
    /** A Disruptor between two threads. */
    HANDOFF("handoff", false, false),
    /** Copies within memory. */
    COPY("copy", false, false);

    private final String label;
    private final boolean isTimed;
    private final boolean isReceiving;

    Workload(final String label, final boolean isTimed, final boolean isReceiving)
    {
        this.label = label;
        this.isTimed = isTimed;
        this.isReceiving = isReceiving;
    }

    public String label()
    {
        return label;
    }

    /** Whether latencies are recorded, and not only counts. */
    public boolean isTimed()
    {
        return isTimed;
    }

    /** Whether a subscriber takes part. */
    public boolean isReceiving()
    {
        return isReceiving;
    }

    /** Whether latency ends at the acknowledgement and not at the subscriber. */
    public boolean isTimedByAcks()
    {
        return ACK == this;
    }

    /** Whether raw Aeron takes the load, without a broker. */
    public boolean isEcho()
    {
        return ECHO == this || ECHO_THROUGHPUT == this;
    }
}
