package io.perigee.perf.compare;

import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.MedianInterval;

/**
 * The number that a row takes from a run.
 */
public enum Figure
{
    THROUGHPUT("million messages/s", "/throughput", 1e6),
    P50("p50, us", "/latencyUs/p50", 1),
    P99("p99, us", "/latencyUs/p99", 1),
    P999("p99.9, us", "/latencyUs/p999", 1),
    THOUSANDS("thousand messages/s", "/throughput", 1e3),
    RATE("messages/s", "/achievedRate", 1),
    FULL_RATE("messages/s", "/throughput", 1),
    CATCH_UP("messages/s of a late subscription", "/catchUpRate", 1),
    P90("p90, us", "/latencyUs/p90", 1),
    P9999("p99.99, us", "/latencyUs/p9999", 1),
    MAX("max, us", "/latencyUs/max", 1),
    ACK_P50("acknowledgement p50, us", "/ackLatencyUs/p50", 1),
    ACK_P99("acknowledgement p99, us", "/ackLatencyUs/p99", 1),
    FIRST_READER_P50("first reader's latency p50, us", "/firstReaderLatencyUs/p50", 1),
    FIRST_READER_P99("first reader's latency p99, us", "/firstReaderLatencyUs/p99", 1),
    LAST_READER_P50("last reader's latency p50, us", "/lastReaderLatencyUs/p50", 1),
    LAST_READER_P99("last reader's latency p99, us", "/lastReaderLatencyUs/p99", 1),
    SLAVE_LAG_P50("lag of the slaves p50, us", "/slaveLagUs/p50", 1),
    SLAVE_LAG_P99("lag of the slaves p99, us", "/slaveLagUs/p99", 1),
    LOAD_CPU("CPU time of the clients per message, us", "/loadCpuUs", 1),
    LOG_BYTES("log bytes per message", "/logBytesPerMessage", 1),
    SERVER_WAKE_UPS("wake-ups of the servers per 1,000 messages", "/serverWakeUpsPerMessage", 1e-3),
    LOAD_WAKE_UPS("wake-ups of the clients per 1,000 messages", "/loadWakeUpsPerMessage", 1e-3),
    SERVER_CALLS("system calls of the servers per 1,000 messages", "/serverSystemCallsPerMessage", 1e-3),
    LOAD_CALLS("system calls of the clients per 1,000 messages", "/loadSystemCallsPerMessage", 1e-3),
    UDP_SENDS("UDP sends per 1,000 messages", "/udpSendsPerMessage", 1e-3),
    BACKGROUND_RUNS("runs/s of the servers' background threads", "/backgroundRunsPerSecond", 1),
    BACKGROUND_CORES("cores of the servers' background threads", "/backgroundCores", 1),
    SERVER_COMPILATIONS("C2 compilations of the servers", "/tail/servers/compilations", 1),
    SERVER_COMPILERS("tail: compilers of the servers, ms/s", "/tail/servers/compilersMs", 1),
    SERVER_PAUSES("tail: collections of the servers, ms/s", "/tail/servers/pausesMs", 1),
    SERVER_THREADS("tail: other threads of the servers, ms/s", "/tail/servers/threadsMs", 1),
    LOAD_COMPILERS("tail: compilers of the clients, ms/s", "/tail/load/compilersMs", 1),
    LOAD_PAUSES("tail: collections of the clients, ms/s", "/tail/load/pausesMs", 1),
    LOAD_THREADS("tail: other threads of the clients, ms/s", "/tail/load/threadsMs", 1),
    MACHINE("tail: rest of the machine, ms/s", "/tail/machineMs", 1),
    /** Of a sweep. */
    HIGHEST_RATE("thousand messages/s", "/highestRate", 1e3),
    /** Of a mirror. */
    MEGABYTES("MB/s", "/throughput", 1e6),
    /** At a rate. */
    CORES("cores of the servers", "/serverCpuUs", 1e6),
    IDLE_CPU("% of a core", "/idleCpuPercent", 1),
    SERVER_CPU("CPU time of the broker per message, us", "/serverCpuUs", 1),
    /** A delivery is one message at one subscription. */
    DELIVERY_CPU("CPU time of the broker per delivery, ns", "/serverCpuNsPerDelivery", 1),
    FORCES("fsyncs per message", "/forcesPerMessage", 1),
    UNWANTED("unwanted messages", "/unwanted", 1),
    ROUND_TRIPS("p50, in round trips of a request", "/roundTrips", 1),
    PATTERN_BYTES("heap per pattern, bytes", "/heapBytesPerPattern", 1),
    HEAP_GROWTH("heap, times that of a tenth", "/heapGrowth", 1),
    /** By the threads that carry messages, in both processes. */
    ALLOCATED("allocated bytes per message", "/allocatedBytesPerMessage/", 1),
    /** The only message of a run. */
    FIRST_MESSAGE("us", "/latencyUs/max", 1);

    private final String title;
    private final String pointer;
    private final double unit;

    Figure(final String title, final String pointer, final double unit)
    {
        this.title = title;
        this.pointer = pointer;
        this.unit = unit;
    }

    public String title()
    {
        return title;
    }

    /** The title for a reader: results keep the title itself. */
    public String label()
    {
        if (pointer.startsWith("/latencyUs/"))
        {
            return (FIRST_MESSAGE == this ? "latency, " : "latency ") + title;
        }
        return title.replaceFirst("^acknowledgement", "acknowledgement latency");
    }

    boolean isPercentile()
    {
        return P50 == this || P99 == this || P999 == this;
    }

    boolean isOfFullLoad()
    {
        return THROUGHPUT.pointer.equals(pointer);
    }

    /** Which side is ahead, if the interval of the ratio of the first to the second shows it. */
    public String verdict(final MedianInterval ratio, final String first, final String second)
    {
        // Two sides that keep the same rate differ in its last digit.
        final double tolerance = RATE == this ? LoadResult.RATE_TOLERANCE : 0;
        if (!ratio.hasInterval() || ratio.low() <= 1 + tolerance && 1 - tolerance <= ratio.high())
        {
            return ratio.hasInterval() ? "no clear difference" : "too few runs";
        }
        final boolean isHigherBetter = isOfFullLoad() || HIGHEST_RATE == this || RATE == this || CATCH_UP == this;
        return (isHigherBetter == ratio.low() > 1 ? first : second) + " is ahead";
    }

    /** NaN if the run has not measured it. */
    public double of(final LoadResult result)
    {
        if (ALLOCATED == this)
        {
            // A run that ends at the acknowledgement has no subscriber.
            return result.number(pointer + "broker") + result.number(pointer + "publisher") +
                result.json().at(pointer + "subscriber").asDouble(0);
        }
        return result.number(pointer) * (CORES == this ? RATE.of(result) : 1) / unit;
    }
}
