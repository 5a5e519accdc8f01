package io.perigee.perf.load;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The costs of some processes so far; 0 where the system does not report one.
 *
 * @param cpuNs        of all threads, also while they spin or yield.
 * @param readBytes    from the disk, without those found in the page cache.
 * @param writtenBytes to the disk, with those that wait for their write-back.
 */
record ProcessCosts(long cpuNs, long readBytes, long writtenBytes)
{
    static ProcessCosts of(final List<Long> pids)
    {
        final List<String> lines = pids.stream().flatMap((pid) -> text(Path.of("/proc/" + pid, "io")).lines()).toList();
        return new ProcessCosts(
            pids.stream().flatMap((pid) -> ProcessHandle.of(pid).stream())
                .flatMap((process) -> process.info().totalCpuDuration().stream()).mapToLong(Duration::toNanos).sum(),
            sum(lines, "read_bytes: "), sum(lines, "write_bytes: "));
    }

    /** The processor time of the JIT compilers' threads. */
    static long compilerNs(final List<Long> pids)
    {
        return pids.stream().map((pid) -> new File("/proc/" + pid, "task").listFiles()).filter(Objects::nonNull)
            .flatMap(Stream::of).map(File::toPath).filter((task) -> text(task.resolve("comm")).contains(" Compiler"))
            .map((task) -> text(task.resolve("schedstat")).split(" ")[0])
            .filter((timeNs) -> !timeNs.isEmpty()).mapToLong(Long::parseLong).sum();
    }

    ProcessCosts since(final ProcessCosts earlier)
    {
        return new ProcessCosts(
            cpuNs - earlier.cpuNs, readBytes - earlier.readBytes, writtenBytes - earlier.writtenBytes);
    }

    private static long sum(final List<String> lines, final String label)
    {
        return lines.stream().filter((line) -> line.startsWith(label))
            .mapToLong((line) -> Long.parseLong(line.substring(label.length()))).sum();
    }

    private static String text(final Path file)
    {
        try
        {
            return Files.readString(file, StandardCharsets.ISO_8859_1);
        }
        catch (final IOException ignored)
        {
            return "";
        }
    }
}
