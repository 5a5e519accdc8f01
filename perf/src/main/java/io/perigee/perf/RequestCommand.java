package io.perigee.perf;

import io.perigee.client.Requester;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.Spread;
import io.perigee.perf.scenario.UseCase;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.util.Locale;
import java.util.concurrent.Callable;

import static io.perigee.perf.FeatureOptions.verdict;

/**
 * The command {@code perf request}: the round trip of a request, as a multiple of its way to the responder.
 */
@Command(
    name = "request",
    mixinStandardHelpOptions = true,
    hidden = true,
    description = {
        "Measure the round trip of requests over shared memory, open loop, beside their one-way latency.",
        "Each run has a new broker in async flush. The exit code is 1 above the bound."})
final class RequestCommand implements Callable<Integer>
{
    private static final double MAX_RATIO = 2.5;
    private static final int MAX_SIZE_BYTES = 1024 * 1024;

    @Spec
    private CommandSpec spec;

    @Option(
        names = "--rate", paramLabel = "N", defaultValue = "10k", converter = Converters.Count.class,
        description = "requests a second (default: ${DEFAULT-VALUE})")
    private long rate;

    @Option(
        names = "--size", paramLabel = "BYTES", defaultValue = "100", converter = Converters.Bytes.class,
        description = "length of the body of a request and of a reply (default: ${DEFAULT-VALUE})")
    private long sizeBytes;

    @Mixin
    private FeatureOptions options;

    @Option(names = "--runs", paramLabel = "N", defaultValue = "5",
        description = "number of runs (default: ${DEFAULT-VALUE})")
    private int runs;

    @Override
    public Integer call()
    {
        if (runs < 1 || rate < 1 || sizeBytes < Long.BYTES || sizeBytes > MAX_SIZE_BYTES)
        {
            throw new ParameterException(spec.commandLine(),
                "--runs and --rate must be at least 1, and --size " + Long.BYTES + " to " + MAX_SIZE_BYTES);
        }

        final int bodyLength = (int)Math.max(sizeBytes, LoadSettings.MIN_SIZE_BYTES);
        final RunSeries series = options.measure(UseCase.REQUESTS, runs,
            (load) -> load.with(LoadKey.RATE, rate).with(LoadKey.SIZE_BYTES, bodyLength)
            .with(LoadKey.WINDOW, Requester.MAX_PENDING).with(LoadKey.DETAILED, true).with(LoadKey.LATE_COUNTS, true));

        FeatureOptions.printLatencies(
            String.format(Locale.ROOT, "request  %,d/s x %d B  ipc  flush async", rate, bodyLength),
            series, "oneWay", "roundTrip");
        final Spread ratio = series.spread((result) -> result.number("/roundTrip/p50") / result.number("/oneWay/p50"));
        final boolean isGood = ratio.median() <= MAX_RATIO;
        System.out.printf(Locale.ROOT,
            "allocated by requester and responder  %.2f B/request%n" +
            "ratio of p50  %.2f  (min..max %.2f..%.2f; bound %.1f)  %s%n",
            series.spread("/allocatedBytesPerRequest").median(),
            ratio.median(), ratio.min(), ratio.max(), MAX_RATIO, verdict(isGood));
        return isGood ? 0 : 1;
    }
}
