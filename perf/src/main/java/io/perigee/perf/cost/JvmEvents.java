package io.perigee.perf.cost;

import java.nio.file.Path;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The compilations and pauses of some JVMs, from the logs that {@link #flag} has them write.
 *
 * @param compilations methods that the optimizing compiler has started on.
 * @param pausedNs     for which all threads of a JVM were stopped, as for a collection.
 */
public record JvmEvents(long compilations, long pausedNs)
{
    /** The time is that of {@link System#nanoTime()}, which Linux counts equally in all processes. */
    private static final Pattern TIME = Pattern.compile("\\[(\\d{1,18})ns *]");
    /** Level 4, a method, and the length of its code. Lines that discard code go on after that. */
    private static final Pattern COMPILATION = Pattern.compile(" 4 +\\S+::\\S+ (@ \\d+ )?\\(\\d+ bytes\\)\\s*$");
    private static final Pattern PAUSE = Pattern.compile("Safepoint \".*Total: (\\d{1,18}) ns");

    /** The flag with which a JVM writes its log into a directory. */
    public static String flag(final Path directory)
    {
        return "-Xlog:jit+compilation=debug,safepoint:file=\"" + file(directory, "%p") + "\":timenanos:filecount=0";
    }

    /** Read the events at the measured times. Null if none of the processes has a log. */
    static JvmEvents read(final Path directory, final List<Long> pids, final LongPredicate isMeasured)
    {
        final List<String> logs = pids.stream().map((pid) -> ProcessCosts.text(file(directory, pid.toString())))
            .filter((text) -> !text.isEmpty()).toList();
        return logs.isEmpty() ? null : parse(String.join("\n", logs), isMeasured);
    }

    static JvmEvents parse(final String log, final LongPredicate isMeasured)
    {
        long compilations = 0;
        long pausedNs = 0;
        for (final String line : log.split("\n"))
        {
            final Matcher time = TIME.matcher(line);
            if (time.lookingAt() && isMeasured.test(Long.parseLong(time.group(1))))
            {
                final Matcher pause = PAUSE.matcher(line);
                compilations += COMPILATION.matcher(line).find() ? 1 : 0;
                pausedNs += pause.find() ? Long.parseLong(pause.group(1)) : 0;
            }
        }
        return new JvmEvents(compilations, pausedNs);
    }

    private static Path file(final Path directory, final String pid)
    {
        return directory.resolve("jvm-" + pid + ".log");
    }
}
