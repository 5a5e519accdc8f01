package io.perigee.perf.cost;

import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.platform.host.CpuTimes;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static io.perigee.perf.scenario.LoadResult.round;

/**
 * Adds up the costs of the servers and of this process over the loads of a measurement. The calling thread conducts
 * the run and wakes every millisecond, so its wake-ups are left out.
 * <p>
 * The threads are read only before the first load and on demand. Hundreds of files for each turn would keep the
 * compilers of this process busy during the next one. A side runs only for moments between its turns.
 */
public final class CostMeter
{
    static final long SELF = ProcessHandle.current().pid();
    /** The decimals of a count per message. */
    static final int DECIMALS = 6;

    private static final double NANOS_PER_MICRO = 1_000.0;

    private final Map<String, ThreadCosts> threads = new HashMap<>();
    private final LoadSettings step;
    private final List<Long> serverPids;
    /** The counters of each network namespace of a run over UDP. */
    private final List<Path> udpFiles;
    /** Null if the run has no tail to explain. */
    private final TailMeter tail;

    private Map<String, ThreadCosts> threadsBefore;
    private CpuTimes timesBefore;
    private ProcessCosts serversBefore;
    private ProcessCosts selfBefore;
    private ProcessCosts servers = ProcessCosts.NONE;
    private ProcessCosts self = ProcessCosts.NONE;
    private double stolenSeconds;
    private double throttledSeconds;
    private long udpSends;

    /** Nothing counts before {@link #begin}. */
    public CostMeter(final LoadSettings step)
    {
        this.step = step;
        serverPids = step.get(LoadKey.SERVER_PIDS);
        tail = TailMeter.applies(step) ? new TailMeter(step) : null;
        udpFiles = serverPids.isEmpty() || !"udp".equals(step.transportLabel()) ? List.of() :
            pids().collect(Collectors.toMap(CostMeter::namespace, (pid) -> pid, (first, other) -> first))
            .values().stream().map((pid) -> Path.of("/proc/" + pid, "net", "snmp")).toList();
    }

    /** The slow readings come first here and last at the end, so that the processor time does not include them. */
    public void begin()
    {
        if (null == threadsBefore)
        {
            threadsBefore = readThreads();
        }
        udpSends -= readUdpSends();
        timesBefore = CpuTimes.read();
        serversBefore = ProcessCosts.of(serverPids);
        selfBefore = ProcessCosts.of(List.of(SELF));
        if (null != tail)
        {
            tail.begin();
        }
    }

    /** Add the costs since {@link #begin}. */
    public void end()
    {
        if (null != tail)
        {
            tail.end();
        }
        self = self.plus(ProcessCosts.of(List.of(SELF)).since(selfBefore));
        servers = servers.plus(ProcessCosts.of(serverPids).since(serversBefore));
        final CpuTimes withheld = CpuTimes.read().since(timesBefore);
        stolenSeconds += withheld.stolenSeconds();
        throttledSeconds += withheld.throttledSeconds();
        udpSends += readUdpSends();
    }

    /** Read the threads, and return the processor time of the JIT compilers of all processes since the first load. */
    public long readCompilerNs()
    {
        readThreads().forEach((id, thread) -> threads.put(id, thread.since(threadsBefore.get(id))));
        return threads.values().stream().filter(ThreadCosts::isCompiler).mapToLong(ThreadCosts::cpuNs).sum();
    }

    /**
     * Add the figures that this system reports.
     *
     * @param elapsedNs of all loads.
     */
    public void addTo(final ObjectNode json, final long elapsedNs, final long messages)
    {
        final long compilerNs = readCompilerNs();
        if (!Double.isNaN(stolenSeconds))
        {
            json.put("stolenCores", round(1e9 * stolenSeconds / elapsedNs, 3));
        }
        if (!Double.isNaN(throttledSeconds))
        {
            json.put("throttledCores", round(1e9 * throttledSeconds / elapsedNs, 3));
        }
        if (servers.writtenBytes() > 0 && messages > 0)
        {
            json.put("diskReadBytesPerMessage", round((double)servers.readBytes() / messages, 2))
                .put("diskWrittenBytesPerMessage", round((double)servers.writtenBytes() / messages, 2));
        }
        json.put("compilerCores", round((double)compilerNs / elapsedNs, 3));
        // The costs of a backlog belong to no sent message.
        if (messages > 0 && 0 == step.get(LoadKey.LATE_SUBSCRIBERS))
        {
            addPerMessage(json, messages);
        }
        addServerThreads(json, elapsedNs);
        if (null != tail)
        {
            tail.addTo(json, threads.values(), servers.cpuNs() + self.cpuNs(), elapsedNs);
        }
    }

    private void addPerMessage(final ObjectNode json, final double messages)
    {
        if (servers.cpuNs() > 0)
        {
            json.put("serverCpuUs", round(servers.cpuNs() / NANOS_PER_MICRO / messages, 3));
            // With watch lists, a subscription gets only a part of the messages.
            if (step.get(LoadKey.SUBSCRIBERS) > 1 && step.subscriptions() > 0 && 0 == step.get(LoadKey.WATCHED_KEYS))
            {
                json.put("serverCpuNsPerDelivery", round(servers.cpuNs() / messages / step.subscriptions(), 1));
            }
        }
        if (threads(false).findAny().isPresent())
        {
            json.put("serverWakeUpsPerMessage", round(wakeUps(false) / messages, DECIMALS));
        }
        // The costs of other hosts are unknown.
        if (self.cpuNs() > 0 && !step.hasSeveralHosts())
        {
            json.put("loadCpuUs", round(self.cpuNs() / NANOS_PER_MICRO / messages, 3));
        }
        if (threads(true).findAny().isPresent() && !step.hasSeveralHosts())
        {
            json.put("loadWakeUpsPerMessage", round(wakeUps(true) / messages, DECIMALS));
        }
        if (udpSends > 0)
        {
            json.put("udpSendsPerMessage", round(udpSends / messages, DECIMALS));
        }
    }

    /** The background threads of a server are all but its busiest one. */
    private void addServerThreads(final ObjectNode json, final long elapsedNs)
    {
        final double seconds = elapsedNs / 1e9;
        final List<ThreadCosts> running = threads(false).filter((thread) -> thread.runs() > 0).toList();
        serverPids.stream()
            .flatMap((pid) -> running.stream().filter((thread) -> pid == thread.pid())
                .sorted(Comparator.comparingLong(ThreadCosts::cpuNs).reversed()).skip(1))
            .reduce(ThreadCosts::plus).ifPresent((background) -> json
            .put("backgroundRunsPerSecond", round(background.runs() / seconds, 1))
            .put("backgroundCores", round((double)background.cpuNs() / elapsedNs, 3)));
        running.stream().collect(Collectors.toMap(ThreadCosts::name, (it) -> it, ThreadCosts::plus, TreeMap::new))
            .forEach((name, thread) -> json.withObject("/serverThreads").putObject(name)
            .put("runsPerSecond", round(thread.runs() / seconds, 1))
            .put("wakeUpsPerSecond", round(thread.wakeUps() / seconds, 1))
            .put("cores", round((double)thread.cpuNs() / elapsedNs, 3)));
    }

    private long wakeUps(final boolean isOfLoad)
    {
        return threads(isOfLoad).mapToLong(ThreadCosts::wakeUps).sum();
    }

    private Stream<ThreadCosts> threads(final boolean isOfLoad)
    {
        return threads.values().stream().filter((thread) -> isOfLoad == (SELF == thread.pid()));
    }

    private Stream<Long> pids()
    {
        return Stream.concat(serverPids.stream(), Stream.of(SELF));
    }

    private Map<String, ThreadCosts> readThreads()
    {
        final Map<String, ThreadCosts> all = new HashMap<>();
        pids().map(ThreadCosts::of).forEach(all::putAll);
        all.remove(ThreadCosts.currentId());
        return all;
    }

    /** The counter rises once for each call, also if the kernel cuts the bytes of that call into many datagrams. */
    private long readUdpSends()
    {
        long sends = 0;
        for (final Path file : udpFiles)
        {
            // A line of names, and one of their values.
            final List<List<String>> lines = ProcessCosts.text(file).lines().filter((line) -> line.startsWith("Udp: "))
                .map((line) -> List.of(line.split(" "))).toList();
            final int column = 2 == lines.size() ? lines.get(0).indexOf("OutDatagrams") : -1;
            sends += column < 0 ? 0 : Long.parseLong(lines.get(1).get(column));
        }
        return sends;
    }

    private static String namespace(final long pid)
    {
        try
        {
            return Files.readSymbolicLink(Path.of("/proc/" + pid, "ns", "net")).toString();
        }
        catch (final IOException ignored)
        {
            return "";
        }
    }
}
