package io.perigee.faultlab.process;

import io.perigee.broker.state.BrokerCounters;
import io.perigee.process.RunException;
import io.perigee.process.Shell;
import io.perigee.transport.aeron.AeronCounters;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Resources that a broker holds for its clients.
 *
 * @param sharedMemoryKib size of the files of its media driver.
 * @param sharedMappings  mappings of shared memory, those of deleted files included.
 * @param fileDescriptors sockets and files outside the data directory.
 * @param threads         without those of the JIT compilers.
 * @param sessions        of clients.
 */
public record BrokerFootprint(
    long sharedMemoryKib, long sharedMappings, long fileDescriptors, long threads, long sessions)
{
    private static final String SHARED_MEMORY = "/dev/shm/";

    static BrokerFootprint of(final long pid, final File[] driverDirectories)
    {
        final Path process = Path.of("/proc", Long.toString(pid));
        long sharedMemoryKib = 0;
        final long[] sessions = {0};
        for (final File directory : driverDirectories)
        {
            sharedMemoryKib += usedKib(directory);
            AeronCounters.forEach(directory.getPath(), (typeId, label, value) ->
                sessions[0] += BrokerCounters.TYPE_SESSIONS == typeId ? value : 0);
        }
        try
        {
            final long mappings;
            try (Stream<String> lines = Files.lines(process.resolve("maps")))
            {
                mappings = lines.filter((line) -> line.contains(SHARED_MEMORY)).count();
            }
            return new BrokerFootprint(
                sharedMemoryKib,
                mappings,
                count(process.resolve("fd"), BrokerFootprint::isOfClients),
                count(process.resolve("task"), BrokerFootprint::isNoCompiler),
                sessions[0]);
        }
        catch (final IOException ex)
        {
            throw new RunException("cannot inspect the broker: " + ex.getMessage(), ex);
        }
    }

    /**
     * Whether all resources were released.
     *
     * @param before  the level to compare with.
     * @param moreKib shared memory that may have been added.
     */
    public boolean isBackAt(final BrokerFootprint before, final long moreKib)
    {
        return sharedMemoryKib <= before.sharedMemoryKib + moreKib && sharedMappings <= before.sharedMappings &&
            fileDescriptors <= before.fileDescriptors && threads <= before.threads && sessions <= before.sessions;
    }

    /** Files may disappear during the call, which du reports as errors. */
    private static long usedKib(final File directory)
    {
        final String output = Shell.run(List.of("sh", "-c", "du -sk \"$0\" 2> /dev/null || true", directory.getPath()));
        return Long.parseLong(output.split("\\s")[0]);
    }

    private static long count(final Path directory, final Predicate<Path> filter) throws IOException
    {
        long count = 0;
        try (Stream<Path> entries = Files.list(directory))
        {
            for (final Path entry : entries.toList())
            {
                count += filter.test(entry) ? 1 : 0;
            }
        }
        return count;
    }

    private static boolean isOfClients(final Path descriptor)
    {
        try
        {
            final String target = Files.readSymbolicLink(descriptor).toString();
            return !target.startsWith("/") || target.startsWith(SHARED_MEMORY);
        }
        catch (final IOException closed)
        {
            return false;
        }
    }

    private static boolean isNoCompiler(final Path thread)
    {
        try
        {
            return !Files.readString(thread.resolve("comm")).matches("(?s)C[12] Compiler.*");
        }
        catch (final IOException ended)
        {
            return false;
        }
    }
}
