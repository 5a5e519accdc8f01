package io.perigee.server.command.machine;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.FlushMode;
import io.perigee.pipeline.IdleStrategyKind;
import io.perigee.pipeline.ThreadingMode;
import io.perigee.platform.host.CpuTimes;
import io.perigee.platform.thread.CoreLayout;
import io.perigee.platform.thread.PlacementException;
import io.perigee.platform.thread.ThreadPlacement;
import io.perigee.server.BrokerPlacement;
import io.perigee.server.FileBudget;
import io.perigee.server.FlusherPlacement;
import io.perigee.server.PerigeeServerContext;
import io.perigee.server.terminal.Sizes;
import io.perigee.transport.aeron.driver.DriverDirectories;
import io.perigee.transport.aeron.driver.EmbeddedDriver;
import io.perigee.transport.aeron.segmentation.UdpOptions;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

import static io.perigee.server.PerigeeServerContext.CORES;
import static io.perigee.transport.aeron.driver.MediaDriverContext.DIRECTORY;
import static io.perigee.transport.aeron.driver.MediaDriverContext.MIN_SHARED_MEMORY;
import static io.perigee.transport.aeron.driver.MediaDriverContext.SEGMENTATION;
import static io.perigee.transport.aeron.driver.MediaDriverContext.SOCKET_BUFFER_LENGTH;

/**
 * Compares this machine with what a broker with given settings needs.
 */
public final class MachineChecks
{
    static final String SEGMENTATION_CHECK = "segmentation";
    static final int MIN_CORES = 2;
    /** With fewer cores Linux should not divide them between sessions. */
    static final int FEW_CORES = 4;
    /** Enough for a broker and ten clients. */
    static final long ENOUGH_SHARED_MEMORY = 128L * 1024 * 1024;

    /** What a broker needs beside its heap: the JVM, buffers, the tail window, and shared memory for ten clients. */
    private static final long BESIDE_HEAP_BYTES = 512L * 1024 * 1024;
    private static final Path AUTOGROUP = Path.of("/proc/sys/kernel/sched_autogroup_enabled");
    private static final double MAX_STOLEN_SHARE = 0.02;
    private static final int SHARED_SPINNERS = 2;
    private static final int DEDICATED_SPINNERS = 8;

    private final PerigeeServerContext context;

    public MachineChecks(final PerigeeServerContext context)
    {
        this.context = context;
    }

    public List<Finding> run()
    {
        final int cores = Runtime.getRuntime().availableProcessors();
        final String driverDirectory = context.get(DIRECTORY);
        final CpuTimes times = CpuTimes.read();
        final int buffer = context.get(SOCKET_BUFFER_LENGTH);
        return List.of(
            // Without the flags that buffers need, no command runs.
            Finding.ok("java", Runtime.version() + " with the flags that Perigee needs"),
            cores(cores),
            placement(),
            stolenTime(times),
            throttledTime(times),
            scheduler(cores, isAutogroupEnabled()),
            sharedMemory(DriverDirectories.usableBytes(
                driverDirectory.isEmpty() ? DriverDirectories.sharedMemory().toString() : driverDirectory)),
            memoryLimit(Long.getLong("perigee.memory.limit", -1), Long.getLong("perigee.memory.heap", 0)),
            socketBuffer("rmem_max", EmbeddedDriver.grantedBufferLength(buffer, true), buffer),
            socketBuffer("wmem_max", EmbeddedDriver.grantedBufferLength(buffer, false), buffer),
            segmentation(EmbeddedDriver.udpOptions(context.get(SEGMENTATION)).obstacle()),
            openFiles(FileBudget.ofProcess().limit()));
    }

    Finding cores(final int cores)
    {
        final int spinners = spinners();
        // Placed threads yield where they share a core.
        if (spinners >= cores && CoreLayout.isOff(context.get(CORES)))
        {
            return Finding.failed("cores", spinners + " threads would spin on " + cores + " cores",
                "set " + BrokerContext.IDLE_STRATEGY + "=yield");
        }
        return cores < MIN_CORES ?
            Finding.warning("cores", cores + " core is shared by the data path and the disk", "use at least two") :
            Finding.ok("cores", cores + ", for " + (0 == spinners ? "no" : spinners) + " spinning threads");
    }

    /** Without the setting it is no fault that threads cannot be placed. */
    Finding placement()
    {
        final boolean isOff = CoreLayout.isOff(context.get(CORES));
        try
        {
            final CoreLayout layout = ThreadPlacement.layout(isOff ? CoreLayout.AUTO : context.get(CORES));
            if (isOff)
            {
                return Finding.ok("placement", "off; --cores auto would put " + BrokerPlacement.text(layout));
            }
            if (BrokerPlacement.mustYield(context, layout))
            {
                return Finding.warning(
                    "placement", BrokerPlacement.yieldText(layout), BrokerPlacement.spinFix(context));
            }

            final FlusherPlacement flusher = FlusherPlacement.of(context, layout);
            final String text = "the flusher on " + flusher.cores().text() + ", " + BrokerPlacement.text(layout);
            return flusher.flaw().isEmpty() ? Finding.ok("placement", text) :
                Finding.warning("placement", text + "; " + flusher.flaw(), flusher.fix());
        }
        catch (final PlacementException ex)
        {
            if (CoreLayout.isAuto(context.get(CORES)))
            {
                return Finding.warning("placement", ex.getMessage(), "set " + CORES + " to off");
            }

            return isOff ? Finding.ok("placement", "off; " + ex.getMessage()) :
                Finding.failed("placement", ex.getMessage(), "change " + CORES + ", or set it to off");
        }
    }

    static Finding stolenTime(final CpuTimes times)
    {
        if (Double.isNaN(times.stolenShare()))
        {
            return Finding.ok("stolen", "this system does not report stolen CPU time");
        }

        final String text = String.format(Locale.ROOT,
            "a hypervisor has taken %.1f %% of the wanted CPU time since the boot", 100 * times.stolenShare());
        return times.stolenShare() > MAX_STOLEN_SHARE ?
            Finding.warning("stolen", text, "for a short tail, use a machine with dedicated cores") :
            Finding.ok("stolen", text);
    }

    static Finding throttledTime(final CpuTimes times)
    {
        if (Double.isNaN(times.quotaCores()))
        {
            return Finding.ok("throttled", "no CPU quota was found");
        }

        final boolean isThrottled = times.throttledSeconds() > 0;
        final String text = times.quotaText() + (isThrottled ?
            String.format(Locale.ROOT, " has paused this cgroup for %.3f s", times.throttledSeconds()) : " applies");
        return isThrottled || times.isQuotaTight() ?
            Finding.warning("throttled", text, "raise the quota, or replace it by a cpuset (--cpuset-cpus)") :
            Finding.ok("throttled", text);
    }

    static Finding scheduler(final int cores, final boolean isAutogroupEnabled)
    {
        return cores < FEW_CORES && isAutogroupEnabled ?
            Finding.warning("scheduler",
                "Linux divides " + (1 == cores ? "the one core" : cores + " cores") + " between sessions first",
                "sysctl -w kernel.sched_autogroup_enabled=0, or start broker and clients in one session") :
            Finding.ok("scheduler", "sessions do not compete for few cores");
    }

    Finding sharedMemory(final long usableBytes)
    {
        final String text = Sizes.text(usableBytes) + " of shared memory are free";
        final String fix = "free or enlarge /dev/shm (containers: --shm-size)";
        final long minBytes = context.get(MIN_SHARED_MEMORY);
        if (usableBytes < minBytes)
        {
            return Finding.failed("memory", text + ", and a broker needs " + Sizes.text(minBytes), fix);
        }
        return usableBytes < ENOUGH_SHARED_MEMORY ?
            Finding.warning("memory", text + ", which is enough for a few clients", fix) : Finding.ok("memory", text);
    }

    /**
     * The launcher finds both figures, because it chooses the heap.
     *
     * @param limitBytes of the cgroup; 0 without a limit, and -1 without the launcher.
     * @param heapBytes  that a broker would get; 0 for a share of the limit.
     */
    static Finding memoryLimit(final long limitBytes, final long heapBytes)
    {
        final String check = "container";
        if (limitBytes <= 0)
        {
            return Finding.ok(check,
                0 == limitBytes ? "no memory limit was found" : "only bin/perigee can check the memory limit");
        }
        final String limit = "the memory limit of " + Sizes.text(limitBytes);
        if (0 == heapBytes)
        {
            return Finding.ok(check, "a broker's heap is a share of " + limit);
        }

        final String heap = "a broker's heap of " + Sizes.text(heapBytes);
        final String fix = "raise the limit to " + Sizes.text(heapBytes + BESIDE_HEAP_BYTES);
        if (heapBytes >= limitBytes)
        {
            return Finding.failed(check, heap + " does not fit " + limit, fix + ", or lower -Xmx");
        }
        if (heapBytes + BESIDE_HEAP_BYTES > limitBytes)
        {
            return Finding.warning(check, heap + " leaves only " + Sizes.text(limitBytes - heapBytes) + " of " + limit +
                " to the JVM and shared memory", fix);
        }
        return Finding.ok(check, heap + " fits " + limit);
    }

    static Finding socketBuffer(final String limit, final int granted, final int wanted)
    {
        final String check = "net.core." + limit;
        return granted < wanted ?
            Finding.warning(check, "sockets get buffers of " + Sizes.text(granted) + " instead of " +
                Sizes.text(wanted) + ", so bursts over UDP lose datagrams", "sysctl -w " + check + "=" + wanted) :
            Finding.ok(check, "sockets get buffers of " + Sizes.text(wanted));
    }

    /** @param obstacle null for none. */
    static Finding segmentation(final UdpOptions.Obstacle obstacle)
    {
        if (null == obstacle)
        {
            return Finding.ok(SEGMENTATION_CHECK, "one system call sends or receives many datagrams");
        }

        final String text = "each datagram needs a system call, because ";
        return switch (obstacle)
        {
            case SETTING -> Finding.ok(SEGMENTATION_CHECK, text + SEGMENTATION + " is off");
            case JDK -> Finding.warning(SEGMENTATION_CHECK, text + "this JDK cannot set UDP_SEGMENT and UDP_GRO",
                "for the highest rate over UDP, use OpenJDK 25");
            case KERNEL -> Finding.warning(SEGMENTATION_CHECK, text + "this kernel lacks UDP_SEGMENT or UDP_GRO",
                "for the highest rate over UDP, use Linux 5.0 or later");
        };
    }

    Finding openFiles(final long limit)
    {
        final int sessions = context.get(BrokerContext.MAX_SESSIONS);
        final long clients = new FileBudget(limit).clients();
        final String fix = "raise ulimit -n to " + FileBudget.limitFor(sessions);
        if (limit < FileBudget.MIN_LIMIT)
        {
            return Finding.failed("files", limit + " open files, and a broker needs " + FileBudget.MIN_LIMIT, fix);
        }
        final String text = (Long.MAX_VALUE == limit ? "unlimited" : limit) +
            " open files are enough for any log and " + Math.min(clients, sessions) + " clients";
        return clients < sessions ? Finding.warning("files", text, fix) : Finding.ok("files", text);
    }

    /** Threads that use a whole core each. */
    private int spinners()
    {
        if (IdleStrategyKind.SPIN != context.get(BrokerContext.IDLE_STRATEGY))
        {
            return 0;
        }
        return (ThreadingMode.DEDICATED == context.get(BrokerContext.THREADING) ? DEDICATED_SPINNERS :
            SHARED_SPINNERS) + (FlushMode.SYNC == context.get(BrokerContext.FLUSH_MODE) ? 1 : 0);
    }

    private static boolean isAutogroupEnabled()
    {
        try
        {
            return "1".equals(Files.readString(AUTOGROUP).trim());
        }
        catch (final IOException ignore)
        {
            return false;
        }
    }
}
