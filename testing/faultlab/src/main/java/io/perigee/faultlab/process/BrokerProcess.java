package io.perigee.faultlab.process;

import io.perigee.process.ChildProcess;
import io.perigee.process.RunException;
import io.perigee.process.Shell;
import io.perigee.transport.aeron.AeronCounters;
import org.agrona.IoUtil;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * A broker in its own JVM, started by the command that users run.
 */
public final class BrokerProcess extends ChildProcess
{
    private static final String READY = "ready in ";
    private static final String JVM_ERROR = "jvm-error.log";
    private static final File DRIVERS = new File("/dev/shm/perigee-" + System.getProperty("user.name"));

    private final Path workDirectory;
    private final long startNs = System.nanoTime();

    /**
     * Start a broker; it is not ready yet.
     *
     * @param settings      of the broker.
     * @param workDirectory for what it prints, in a file for each start.
     * @param jvmOptions    for this start.
     */
    public BrokerProcess(final BrokerSettings settings, final Path workDirectory, final List<String> jvmOptions)
    {
        super("the broker",
            Shell.inOwnSession(settings.command(workDirectory.resolve(JVM_ERROR), jvmOptions)),
            newOutput(workDirectory));
        this.workDirectory = workDirectory;
    }

    public boolean isReady()
    {
        return hasLine(READY);
    }

    /**
     * Wait until the broker is ready.
     *
     * @param timeout after which it has failed.
     * @return nanoseconds from the start of the process.
     */
    public long awaitReady(final Duration timeout)
    {
        awaitLine(READY, timeout);
        return System.nanoTime() - startNs;
    }

    @Override
    public void checkAlive()
    {
        checkNoFault();
        super.checkAlive();
    }

    /** Fail if the JVM has died of a signal, or has read a mapping past the end of its file. */
    public void checkNoFault()
    {
        if (Files.exists(workDirectory.resolve(JVM_ERROR)) ||
            hasPrinted("SIGBUS") || hasPrinted("unsafe memory access"))
        {
            throw new RunException("the JVM of the broker had a memory fault" + tail());
        }
    }

    public boolean hasPrinted(final String text)
    {
        return lines().stream().anyMatch((line) -> line.contains(text));
    }

    /** Resources that the broker holds now. */
    public BrokerFootprint footprint()
    {
        return BrokerFootprint.of(pid(), driverDirectories());
    }

    /** Sum of the counters whose labels start with one of these texts. */
    public long counters(final List<String> labels)
    {
        final long[] sum = {0};
        for (final File directory : driverDirectories())
        {
            AeronCounters.forEach(directory.getPath(), (typeId, label, value) ->
                sum[0] += labels.stream().anyMatch(label::startsWith) ? value : 0);
        }

        return sum[0];
    }

    /**
     * The longest cycle of the housekeeping. Clients do not affect it, so a long cycle means that the machine was busy.
     */
    public long longestPauseNs()
    {
        return counters(List.of("max cycle time ns: housekeeping"));
    }

    /** Kill the process if it runs, and remove the files of its media driver. */
    @Override
    public void close()
    {
        kill();
        for (final File directory : driverDirectories())
        {
            IoUtil.delete(directory, true);
            IoUtil.delete(new File(directory.getPath() + ".lock"), true);
        }
    }

    private static Path newOutput(final Path directory)
    {
        IoUtil.ensureDirectoryExists(directory.toFile(), "work directory");
        IoUtil.delete(directory.resolve(JVM_ERROR).toFile(), true);
        int number = 1;
        while (Files.exists(directory.resolve("broker-" + number + ".out")))
        {
            number++;
        }

        return directory.resolve("broker-" + number + ".out");
    }

    private File[] driverDirectories()
    {
        final File[] found = DRIVERS.listFiles(
            (file) -> file.getName().startsWith(pid() + "-") && file.isDirectory());

        return null == found ? new File[0] : found;
    }
}
