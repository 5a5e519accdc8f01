package io.perigee.perf.gate;

import io.perigee.perf.process.ShellSession;
import io.perigee.perf.scenario.IntervalLog;
import io.perigee.perf.scenario.LatencySummary;
import io.perigee.testkit.process.RunException;
import io.perigee.testkit.process.TemporaryDirectory;
import org.HdrHistogram.Histogram;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A shell command that writes its latencies in nanoseconds to an interval log of HdrHistogram.
 *
 * @param command  for {@code sh -c}.
 * @param launcher words before the shell.
 * @param timeout  of one run.
 */
record CommandLoad(String command, List<String> launcher, Duration timeout) implements Load
{
    private static final String LOG_VARIABLE = "PERIGEE_GATE_HLOG";
    private static final String DELAY_VARIABLE = "PERIGEE_GATE_DELAY_NS";
    private static final double MILLIS_PER_SECOND = 1_000.0;

    @Override
    public Sample run(final Path directory, final long delayNs)
    {
        try (TemporaryDirectory temporary = new TemporaryDirectory("gate"))
        {
            final Path log = temporary.resolve("latency.hlog").toAbsolutePath();
            final List<String> prefix = new ArrayList<>(launcher);
            prefix.addAll(List.of("env", LOG_VARIABLE + "=" + log, DELAY_VARIABLE + "=" + delayNs));
            final long cpuUs = ShellSession.run("the scenario's command", prefix, command, directory, timeout);

            final Histogram total = read(log);
            final LatencySummary latency = LatencySummary.of(total);
            final double count = total.getTotalCount();
            final long spanMs = total.getEndTimeStamp() - total.getStartTimeStamp();
            return new Sample()
                .with(Metric.P50, latency.micros("p50"))
                .with(Metric.P99, latency.micros("p99"))
                .with(Metric.THROUGHPUT, count * MILLIS_PER_SECOND / spanMs)
                .with(Metric.CPU, cpuUs / count);
        }
    }

    private static Histogram read(final Path log)
    {
        if (!Files.isRegularFile(log))
        {
            throw new RunException("the scenario's command did not write the file $" + LOG_VARIABLE);
        }
        Histogram total = null;
        Throwable cause = null;
        try
        {
            total = IntervalLog.readTotal(log);
        }
        catch (final RuntimeException | OutOfMemoryError failure)
        {
            // The reader allocates as much as a damaged header demands.
            cause = failure;
        }
        if (null == total || 0 == total.getTotalCount())
        {
            throw new RunException("$" + LOG_VARIABLE + " is not an interval log of HdrHistogram with whole " +
                "nanoseconds of up to 10 minutes, or is empty", cause);
        }
        return total;
    }
}
