package io.perigee.perf.cost;

import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.platform.host.CpuTimes;
import tools.jackson.databind.node.ObjectNode;

import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import static io.perigee.perf.scenario.LoadResult.round;

/**
 * Adds up the time in which something else than the messages had a core during the loads of a measurement: for the
 * servers and for the load process their compilers, pauses and background threads, and the rest of the machine. It
 * reads only before and after a load.
 */
final class TailMeter
{
    /** A thread that takes a larger part of a core carries messages. */
    private static final double MAX_BACKGROUND_CORES = 0.1;
    private static final long NANOS_PER_TICK = 10_000_000;
    /** The user and system time in a process's {@code stat}, counted from the field after its name. */
    private static final int USER_TIME_FIELD = 11;

    /** The start and the end of each load. */
    private final List<long[]> loads = new ArrayList<>();
    private final LoadSettings step;
    private final List<Long> serverPids;
    private Map<String, Long> othersBefore;
    private long beginNs;
    private double machineNs;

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
        othersBefore = readOthers();
        beginNs = System.nanoTime();
    }

    /** @param times of the machine during the load. */
    void end(final CpuTimes times)
    {
        loads.add(new long[] {beginNs, System.nanoTime()});
        machineNs += Double.isNaN(times.stolenSeconds()) ? 0 : 1e9 * times.stolenSeconds();
        readOthers().forEach((pid, cpuNs) -> machineNs += Math.max(0, cpuNs - othersBefore.getOrDefault(pid, 0L)));
    }

    /** Add the times in milliseconds for each second. */
    void addTo(final ObjectNode json, final Collection<ThreadCosts> threads, final long elapsedNs)
    {
        if (!threads.isEmpty())
        {
            final ObjectNode tail = json.putObject("tail");
            addSide(tail.putObject("servers"), serverPids, threads, elapsedNs);
            addSide(tail.putObject("load"), List.of(CostMeter.SELF), threads, elapsedNs);
            tail.put("machineMs", round(1e3 * machineNs / elapsedNs, 2));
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
                backgroundNs += isBackground(thread, elapsedNs) ? thread.cpuNs() : 0;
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

    /** The work of the VM thread counts as pauses. With sync flush, messages pass the flusher. */
    private boolean isBackground(final ThreadCosts thread, final long elapsedNs)
    {
        return thread.cpuNs() < MAX_BACKGROUND_CORES * elapsedNs && !thread.isCompiler() &&
            !"VM Thread".equals(thread.name()) &&
            !("perigee-flusher".equals(thread.name()) && "sync".equals(step.get(LoadKey.FLUSH)));
    }

    /** The processor time of each other process that is visible, which includes the threads of the kernel. */
    private Map<String, Long> readOthers()
    {
        final Map<String, Long> others = new HashMap<>();
        for (final String name : Objects.requireNonNullElse(new File("/proc").list(), new String[0]))
        {
            final long pid = Character.isDigit(name.charAt(0)) ? Long.parseLong(name) : CostMeter.SELF;
            final boolean isOther = CostMeter.SELF != pid && !serverPids.contains(pid);
            final String stat = isOther ? ProcessCosts.text(Path.of("/proc", name, "stat")) : "";
            if (!stat.isEmpty())
            {
                final String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
                others.put(name, NANOS_PER_TICK *
                    (Long.parseLong(fields[USER_TIME_FIELD]) + Long.parseLong(fields[USER_TIME_FIELD + 1])));
            }
        }
        return others;
    }
}
