package io.perigee.perf;

import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.Spread;
import io.perigee.perf.scenario.UseCase;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

import java.util.Locale;
import java.util.concurrent.Callable;

import static io.perigee.perf.FeatureOptions.verdict;

/**
 * The command {@code perf last-value}: the time of a snapshot, and the staleness of a slow subscriber that conflates.
 */
@Command(
    name = "last-value",
    mixinStandardHelpOptions = true,
    hidden = true,
    description = {
        "Measure snapshots of last values, and how stale the values of a slow subscriber with conflation get.",
        "A new broker in async flush is reached over shared memory. The exit code is 1 above a bound."})
final class LastValueCommand implements Callable<Integer>
{
    private static final double MAX_SNAPSHOT_MS = 100;
    private static final double MAX_STALE_MS = 200;
    /** A publisher that falls further behind its rate has not made the load. */
    private static final double MIN_RATE_SHARE = 0.99;
    private static final int MIN_SIZE_BYTES = 2 * Long.BYTES;
    private static final int MAX_SIZE_BYTES = 32 * 1024;
    private static final int MAX_KEYS = 10_000_000;

    @Spec
    private CommandSpec spec;

    @Option(
        names = "--snapshot-keys", paramLabel = "N", defaultValue = "100k", converter = Converters.Count.class,
        description = "keys of the snapshot (default: ${DEFAULT-VALUE})")
    private long snapshotKeys;

    @Option(
        names = "--keys", paramLabel = "N", defaultValue = "100", converter = Converters.Count.class,
        description = "keys of the conflated topic (default: ${DEFAULT-VALUE})")
    private long keys;

    @Option(
        names = "--rate", paramLabel = "N", defaultValue = "1m", converter = Converters.Count.class,
        description = "values that are published a second (default: ${DEFAULT-VALUE})")
    private long rate;

    @Option(
        names = "--take", paramLabel = "N", defaultValue = "1k", converter = Converters.Count.class,
        description = "values that the subscriber takes a second (default: ${DEFAULT-VALUE})")
    private long takeRate;

    @Option(
        names = "--size", paramLabel = "BYTES", defaultValue = "64", converter = Converters.Bytes.class,
        description = "length of a body (default: ${DEFAULT-VALUE})")
    private long sizeBytes;

    @Mixin
    private FeatureOptions options;

    @Override
    public Integer call()
    {
        if (Math.min(Math.min(snapshotKeys, keys), Math.min(rate, takeRate)) < 1 ||
            Math.max(snapshotKeys, keys) > MAX_KEYS || sizeBytes < MIN_SIZE_BYTES || sizeBytes > MAX_SIZE_BYTES)
        {
            throw new ParameterException(spec.commandLine(), "rates must be at least 1, numbers of keys 1 to " +
                MAX_KEYS + ", and --size " + MIN_SIZE_BYTES + " to " + MAX_SIZE_BYTES);
        }

        return report(options.measure(UseCase.LAST_VALUES, 1,
            (load) -> load.with(LoadKey.SIZE_BYTES, (int)sizeBytes).with(LoadKey.MESSAGES, snapshotKeys)
            .with(LoadKey.RATE, rate).with(LoadKey.CONFLATED_KEYS, (int)keys).with(LoadKey.TAKE_RATE, takeRate))
            .passed().get(0).json());
    }

    private int report(final JsonNode result)
    {
        final double[] timesMs = result.path("snapshotMs").valueStream().mapToDouble(JsonNode::asDouble).toArray();
        final Spread snapshot = Spread.of(timesMs);
        final double staleMs = result.path("maxStaleMs").asDouble();
        final double sentRate = result.path("sentPerSecond").asDouble();
        final boolean isFast = snapshot.median() <= MAX_SNAPSHOT_MS;
        final boolean isFresh = staleMs <= MAX_STALE_MS && sentRate >= MIN_RATE_SHARE * rate;
        System.out.printf(Locale.ROOT,
            "last-value  %d B  4 queues  ipc  flush async%n" +
            "snapshot of %,d keys  %.1f ms  (median of %d; first %.1f, min..max %.1f..%.1f; bound %.0f)  %s%n" +
            "conflation of %,d keys  %,.0f/s published, %,.0f/s taken, %.2f B/message allocated by the client%n" +
            "longest delay of the publisher, which the ages include  %.1f ms%n" +
            "oldest value when it was taken  %.1f ms%n" +
            "oldest value when it was replaced  %.1f ms  (bound %.0f)  %s%n",
            sizeBytes, snapshotKeys, snapshot.median(), timesMs.length, timesMs[0], snapshot.min(), snapshot.max(),
            MAX_SNAPSHOT_MS, verdict(isFast), keys, sentRate, result.path("takenPerSecond").asDouble(),
            result.path("allocatedBytesPerMessage").asDouble(), result.path("maxSendDelayMs").asDouble(),
            result.path("maxAgeMs").asDouble(), staleMs, MAX_STALE_MS, verdict(isFresh));
        return isFast && isFresh ? 0 : 1;
    }
}
