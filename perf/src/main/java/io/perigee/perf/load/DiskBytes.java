package io.perigee.perf.load;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The disk traffic of processes; 0 where the system does not report it.
 *
 * @param read    bytes, without those found in the page cache.
 * @param written bytes, with those that wait for their write-back.
 */
record DiskBytes(long read, long written)
{
    static DiskBytes of(final List<Long> pids)
    {
        final List<String> lines = pids.stream().flatMap((pid) -> lines(pid).stream()).toList();
        return new DiskBytes(sum(lines, "read_bytes: "), sum(lines, "write_bytes: "));
    }

    DiskBytes since(final DiskBytes earlier)
    {
        return new DiskBytes(read - earlier.read, written - earlier.written);
    }

    private static long sum(final List<String> lines, final String label)
    {
        return lines.stream().filter((line) -> line.startsWith(label))
            .mapToLong((line) -> Long.parseLong(line.substring(label.length()))).sum();
    }

    private static List<String> lines(final long pid)
    {
        try
        {
            return Files.readAllLines(Path.of("/proc", Long.toString(pid), "io"));
        }
        catch (final IOException ignored)
        {
            return List.of();
        }
    }
}
