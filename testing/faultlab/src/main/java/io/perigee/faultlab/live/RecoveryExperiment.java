package io.perigee.faultlab.live;

import io.perigee.faultlab.experiment.Experiment;
import io.perigee.faultlab.experiment.ExperimentRun;
import io.perigee.faultlab.process.BrokerProcess;
import io.perigee.faultlab.process.BrokerSettings;
import io.perigee.process.RunException;
import io.perigee.process.Shell;
import io.perigee.process.TemporaryDirectory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Each run fills a log at full speed, kills the broker, and measures several starts, each ended by a kill. The settings
 * are those of a server.
 */
final class RecoveryExperiment implements Experiment
{
    private static final int STARTS = 3;
    private static final long NS_PER_MS = 1_000_000;
    private static final Duration START_TIMEOUT = Duration.ofMinutes(5);
    /** JVM options of a server in {@code scripts/perigee}. */
    private static final List<String> JVM_OPTIONS = List.of("-Xms256m", "-XX:TieredStopAtLevel=4");

    private final long length;
    private final int bodyLength;
    private final long warmLimitMs;

    /**
     * Create an experiment.
     *
     * @param length      of the log in bytes.
     * @param bodyLength  of a message in bytes.
     * @param warmLimitMs limit of a warm start.
     */
    RecoveryExperiment(final long length, final int bodyLength, final long warmLimitMs)
    {
        this.length = length;
        this.bodyLength = bodyLength;
        this.warmLimitMs = warmLimitMs;
    }

    @Override
    public void run(final ExperimentRun run) throws IOException
    {
        try (TemporaryDirectory directory = new TemporaryDirectory("recovery"))
        {
            final Path data = directory.resolve("data");
            final BrokerSettings settings = new BrokerSettings(data)
                .option("--flush", "async").option("--idle", "backoff");
            final BulkLoad load = write(settings, directory.path(), run);
            long slowestMs = 0;
            for (int i = 0; i < STARTS; i++)
            {
                slowestMs = Math.max(slowestMs, start(settings, directory.path(), load, run, "warm", i));
            }
            for (int i = 0; i < STARTS; i++)
            {
                dropFromPageCache(data);
                start(settings, directory.path(), load, run, "cold", i);
            }
            if (slowestMs > warmLimitMs)
            {
                throw new RunException("a warm start took " + slowestMs + " ms, more than " + warmLimitMs);
            }
        }
    }

    private BulkLoad write(final BrokerSettings settings, final Path work, final ExperimentRun run)
    {
        final BulkLoad load = new BulkLoad(settings, bodyLength);
        try (BrokerProcess broker = new BrokerProcess(settings, work, JVM_OPTIONS))
        {
            // Every start includes this: the JVM, the media driver, the first segments.
            run.counts().add("ms from start to ready, empty directory", broker.awaitReady(START_TIMEOUT) / NS_PER_MS);
            load.write(length, broker);
            run.counts().add("MiB written", load.logPosition() >> 20);
            run.counts().add("messages acknowledged", load.storedCount());
            return load;
        }
    }

    private static long start(
        final BrokerSettings settings,
        final Path work,
        final BulkLoad load,
        final ExperimentRun run,
        final String kind,
        final int number)
    {
        try (BrokerProcess broker = new BrokerProcess(settings, work, JVM_OPTIONS))
        {
            final long readyMs = broker.awaitReady(START_TIMEOUT) / NS_PER_MS;
            run.counts().add("ms from start to ready, " + kind + " " + (number + 1) + " of " + STARTS, readyMs);
            run.counts().add("messages reread and compared", load.check());

            return readyMs;
        }
    }

    /** Drop only these files, because other processes use the page cache, too. */
    private static void dropFromPageCache(final Path data) throws IOException
    {
        for (final Path file : files(data))
        {
            Shell.run(List.of("dd", "if=/dev/null", "of=" + file, "conv=notrunc,fdatasync", "oflag=nocache", "count=0",
                "status=none"));
            Shell.run(List.of("dd", "if=" + file, "of=/dev/null", "iflag=nocache", "count=0", "status=none"));
        }
    }

    private static List<Path> files(final Path data) throws IOException
    {
        try (Stream<Path> walk = Files.walk(data))
        {
            return walk.filter(Files::isRegularFile).collect(Collectors.toList());
        }
    }
}
