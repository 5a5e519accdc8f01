package io.perigee.perf.cost;

import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadSettings;
import tools.jackson.databind.node.ObjectNode;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

import static io.perigee.perf.scenario.LoadResult.round;

/**
 * Adds up the time in which something else than the messages had a core during the loads of a measurement: for the
 * servers and for the load process their compilers, pauses and background threads, and the rest of the machine. It
 * reads one file before and after each load.
 */
final class TailMeter
{
    /** A thread that takes a larger part of a core carries messages. */
    private static final double MAX_BACKGROUND_CORES = 0.1;
    private static final long NANOS_PER_TICK = 10_000_000;
    private static final Path STAT = Path.of("/proc/stat");
    /** In the first line of that file, whose label is followed by two spaces. The wait for I/O comes next. */
    private static final int IDLE_FIELD = 5;

    /** The start and the end of each load. */
    private final List<long[]> loads = new ArrayList<>();
    private final LoadSettings step;
    private final List<Long> serverPids;
    private long beginNs;
    /** Of all cores of the machine during the loads. */
    private long busyNs;

    TailMeter(final LoadSettings step)
    {
        this.step = step;
        serverPids = step.get(LoadKey.SERVER_PIDS);
    }

    /** A run has a tail to explain if it is timed at a fixed rate, and knows its servers. */
    static boolean applies(final LoadSettings step)
    {
        return step.get(LoadKey.RATE) > 0 && step.isOpenLoop() && 0 == step.get(LoadKey.BACKLOG) &&
            !step.get(LoadKey.SERVER_PIDS).isEmpty();
    }

    void begin()
    {
        busyNs -= readBusyNs();
        beginNs = System.nanoTime();
    }

    void end()
    {
        loads.add(new long[] {beginNs, System.nanoTime()});
        busyNs += readBusyNs();
    }

    /**
     * Add the times in milliseconds for each second.
     *
     * @param ownNs processor time of the servers and of this process.
     */
    void addTo(final ObjectNode json, final Collection<ThreadCosts> threads, final long ownNs, final long elapsedNs)
    {
        if (!threads.isEmpty())
        {
            final ObjectNode tail = json.putObject("tail");
            addSide(tail.putObject("servers"), serverPids, threads, elapsedNs);
            addSide(tail.putObject("load"), List.of(CostMeter.SELF), threads, elapsedNs);
            tail.put("machineMs", round(1e3 * Math.max(0, busyNs - ownNs) / elapsedNs, 2));
        }
    }

    private void addSide(
        final ObjectNode side, final List<Long> pids, final Collection<ThreadCosts> threads, final long elapsedNs)
    {
        long compilersNs = 0;
        long backgroundNs = 0;
        for (final ThreadCosts thread : threads)
        {
            if (pids.contains(thread.pid()))
            {
                compilersNs += thread.isCompiler() ? thread.cpuNs() : 0;
                backgroundNs += isBackground(thread, threads, elapsedNs) ? thread.cpuNs() : 0;
            }
        }
        side.put("threadsMs", round(1e3 * backgroundNs / elapsedNs, 2));

        final JvmEvents events = JvmEvents.read(step.get(LoadKey.RESULT_DIRECTORY), pids,
            (timeNs) -> loads.stream().anyMatch((load) -> timeNs >= load[0] && timeNs <= load[1]));
        if (null != events)
        {
            side.put("compilersMs", round(1e3 * compilersNs / elapsedNs, 2))
                .put("compilations", events.compilations())
                .put("pausesMs", round(1e3 * events.pausedNs() / elapsedNs, 2));
        }
    }

    /**
     * The busiest thread of a process and the threads of the load carry messages, also if they mostly sleep. So does
     * the flusher with sync flush. The work of the VM thread counts as pauses.
     */
    private boolean isBackground(final ThreadCosts thread, final Collection<ThreadCosts> all, final long elapsedNs)
    {
        return thread.cpuNs() < MAX_BACKGROUND_CORES * elapsedNs && !thread.isCompiler() &&
            all.stream().filter((other) -> other.pid() == thread.pid() && !other.isCompiler())
            .anyMatch((other) -> other.cpuNs() > thread.cpuNs()) &&
            !thread.name().startsWith("perf-") && !"VM Thread".equals(thread.name()) &&
            !("perigee-flusher".equals(thread.name()) && "sync".equals(step.get(LoadKey.FLUSH)));
    }

    /**
     * The time in which the cores were not idle, from any origin. Linux measures the idle time, but only samples the
     * other times. The result includes interrupts and stolen time.
     */
    private static long readBusyNs()
    {
        final String stat = ProcessCosts.text(STAT);
        final long nowNs = System.nanoTime();
        int cores = 0;
        for (int index = stat.indexOf("\ncpu"); index >= 0; index = stat.indexOf("\ncpu", index + 1))
        {
            cores++;
        }
        final String[] fields = stat.split(" ", IDLE_FIELD + 3);
        return 0 == cores ? 0 : cores * nowNs -
            NANOS_PER_TICK * (Long.parseLong(fields[IDLE_FIELD]) + Long.parseLong(fields[IDLE_FIELD + 1]));
    }
}
