package io.perigee.platform.host;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Processor time that the hypervisor and a CPU quota have withheld. Times are sums over all cores. A value that this
 * system does not report is NaN.
 *
 * @param busySeconds      of the machine since its boot.
 * @param stolenSeconds    of the machine since its boot: a core had work, and the hypervisor did not run it.
 * @param quotaCores       the lowest quota of this process's cgroup and its parents; NaN without one.
 * @param throttledSeconds of those cgroups since their creation; NaN without a quota.
 */
public record CpuTimes(double busySeconds, double stolenSeconds, double quotaCores, double throttledSeconds)
{
    /** USER_HZ. */
    private static final double TICKS_PER_SECOND = 100;
    /** User, nice, system, irq and softirq. */
    private static final int[] BUSY_COLUMNS = {1, 2, 3, 6, 7};
    private static final int STEAL_COLUMN = 8;
    private static final Pattern SPACES = Pattern.compile(" +");
    private static final Pattern DIGITS = Pattern.compile("\\d+");

    public static CpuTimes read()
    {
        return read(KernelFiles.ROOT);
    }

    public static CpuTimes read(final Path root)
    {
        final List<Path> limited = cgroups(root).stream().filter((cgroup) -> quota(cgroup) > 0).toList();
        final String ticks = line(root.resolve("proc/stat"), "cpu ");
        return new CpuTimes(
            IntStream.of(BUSY_COLUMNS).mapToDouble((column) -> number(ticks, column)).sum() / TICKS_PER_SECOND,
            number(ticks, STEAL_COLUMN) / TICKS_PER_SECOND,
            limited.stream().mapToDouble(CpuTimes::quota).min().orElse(Double.NaN),
            limited.stream().mapToDouble(CpuTimes::throttled).reduce(Double::sum).orElse(Double.NaN));
    }

    /** The times after an earlier reading. */
    public CpuTimes since(final CpuTimes earlier)
    {
        return new CpuTimes(busySeconds - earlier.busySeconds, stolenSeconds - earlier.stolenSeconds, quotaCores,
            throttledSeconds - earlier.throttledSeconds);
    }

    /** The stolen part of the time in which cores had work, from 0 to 1. */
    public double stolenShare()
    {
        return stolenSeconds / (busySeconds + stolenSeconds);
    }

    /** Whether one polling thread uses up the quota. */
    public boolean isQuotaTight()
    {
        return quotaCores <= 1;
    }

    /** The quota, for sentences. */
    public String quotaText()
    {
        return String.format(Locale.ROOT, "a CPU quota of %.2f cores", quotaCores);
    }

    /** With all parents: they limit it too, and a container may have its own cgroup mounted as the root. */
    private static List<Path> cgroups(final Path root)
    {
        final List<Path> cgroups = new ArrayList<>();
        for (final String line : KernelFiles.text(root.resolve("proc/self/cgroup")).split("\n"))
        {
            final String[] fields = line.split(":", 3);
            if (3 == fields.length && (fields[1].isEmpty() || List.of(fields[1].split(",")).contains("cpu")))
            {
                final Path mount = root.resolve(fields[1].isEmpty() ? "sys/fs/cgroup" : "sys/fs/cgroup/cpu");
                // Not every locale can encode other characters in a path.
                final Path own = mount.resolve("." + fields[2].replaceAll("\\P{Print}", "_")).normalize();
                for (Path cgroup = own; cgroup.startsWith(mount); cgroup = cgroup.getParent())
                {
                    cgroups.add(cgroup);
                }
            }
        }

        return cgroups;
    }

    private static double quota(final Path cgroup)
    {
        final String max = KernelFiles.text(cgroup.resolve("cpu.max"));
        return !max.isEmpty() ? number(max, 0) / number(max, 1) :
            number(KernelFiles.text(cgroup.resolve("cpu.cfs_quota_us")), 0) /
            number(KernelFiles.text(cgroup.resolve("cpu.cfs_period_us")), 0);
    }

    /** Version 2 of cgroups counts microseconds, and version 1 nanoseconds. */
    private static double throttled(final Path cgroup)
    {
        final String line = line(cgroup.resolve("cpu.stat"), "throttled_");
        return number(line, 1) / (line.startsWith("throttled_usec") ? 1e6 : 1e9);
    }

    private static String line(final Path file, final String start)
    {
        return KernelFiles.text(file).lines().filter((line) -> line.startsWith(start)).findFirst().orElse("");
    }

    private static double number(final String line, final int column)
    {
        final String[] words = SPACES.split(line);
        return column < words.length && DIGITS.matcher(words[column]).matches() ?
            Double.parseDouble(words[column]) : Double.NaN;
    }
}
