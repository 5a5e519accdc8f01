package io.perigee.perf.cost;

import io.perigee.process.Shell;
import tools.jackson.databind.node.ObjectNode;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static io.perigee.perf.scenario.LoadResult.round;

/**
 * Counts system calls with Linux's {@code perf}, because {@code /proc} counts only some reads and writes. Threads poll
 * with {@code sched_yield}, which is left out. Tracepoints slow every call, so this needs a load of its own.
 */
public final class SystemCalls
{
    private static final String ALL = "raw_syscalls:sys_enter";
    private static final String YIELDS = "syscalls:sys_enter_sched_yield";
    private static final String STARTED = "counting";
    /** The name of a thread and its id, the count, its unit and the event. */
    private static final Pattern LINE = Pattern.compile(".*-(\\d+),(\\d{1,18}),,(" + ALL + "|" + YIELDS + "),.*");

    private SystemCalls()
    {
    }

    /**
     * Add the calls for a message of the servers and of this process. Without the program or its rights, it neither
     * runs the load nor adds a figure.
     *
     * @param load returns the number of its messages.
     */
    public static void count(final List<Long> serverPids, final LongSupplier load, final ObjectNode json)
    {
        final String pids = Stream.concat(serverPids.stream(), Stream.of(CostMeter.SELF)).map(String::valueOf)
            .collect(Collectors.joining(","));
        // It counts until the input of the shell ends, which is at the latest the end of this process.
        final ProcessBuilder command = new ProcessBuilder(Shell.path("perf"), "stat", "-x", ",", "--per-thread",
            "-e", ALL, "-e", YIELDS, "-p", pids, "--", "sh", "-c", "echo " + STARTED + "; read -r line; true");
        command.redirectErrorStream(true).environment().put("LC_ALL", "C");
        final Set<String> loadThreads = ThreadCosts.of(CostMeter.SELF).keySet();
        try
        {
            final Process perf = command.start();
            try (BufferedReader output = perf.inputReader(StandardCharsets.ISO_8859_1))
            {
                final long messages = whileCounting(output, perf.getOutputStream(), load);
                final Map<String, Long> calls = parse(output.lines());
                calls.remove(ThreadCosts.currentId());
                if (messages > 0 && !calls.isEmpty())
                {
                    final double all = calls.values().stream().mapToLong(Long::longValue).sum();
                    final double own = loadThreads.stream().mapToLong((id) -> calls.getOrDefault(id, 0L)).sum();
                    json.put("serverSystemCallsPerMessage", round((all - own) / messages, CostMeter.DECIMALS))
                        .put("loadSystemCallsPerMessage", round(own / messages, CostMeter.DECIMALS));
                }
            }
        }
        catch (final IOException ignored)
        {
            // The program is not installed.
        }
    }

    /** The calls other than yields, by the id of the thread. */
    static Map<String, Long> parse(final Stream<String> lines)
    {
        final Map<String, Long> calls = new HashMap<>();
        lines.map(LINE::matcher).filter(Matcher::matches).forEach((line) -> calls.merge(
            line.group(1), Long.parseLong(line.group(2)) * (ALL.equals(line.group(3)) ? 1 : -1), Long::sum));
        // The two counters of a thread do not start and stop at the same instant.
        calls.replaceAll((id, count) -> Math.max(0, count));
        return calls;
    }

    private static long whileCounting(final BufferedReader output, final OutputStream input, final LongSupplier load)
        throws IOException
    {
        try (input)
        {
            return output.lines().anyMatch(STARTED::equals) ? load.getAsLong() : 0;
        }
    }
}
