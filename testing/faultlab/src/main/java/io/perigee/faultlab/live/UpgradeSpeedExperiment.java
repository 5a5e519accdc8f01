package io.perigee.faultlab.live;

import io.perigee.client.Admin;
import io.perigee.client.PerigeeClient;
import io.perigee.faultlab.experiment.Experiment;
import io.perigee.faultlab.experiment.ExperimentRun;
import io.perigee.faultlab.process.BrokerProcess;
import io.perigee.faultlab.process.BrokerSettings;
import io.perigee.journal.record.RecordView;
import io.perigee.journal.storage.FileStorageIo;
import io.perigee.journal.upgrade.OldLogWriter;
import io.perigee.process.ChildProcess;
import io.perigee.process.JavaCommand;
import io.perigee.process.RunException;
import io.perigee.process.Shell;
import io.perigee.process.TemporaryDirectory;
import io.perigee.transport.aeron.ChannelPreference;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Compares the upgrade of a long log, from the start of its process to the end, with a durable copy.
 */
final class UpgradeSpeedExperiment implements Experiment
{
    private static final int SEGMENT_LENGTH = 64 * 1024 * 1024;
    private static final int SHORT_LOG_DIVISOR = 8;
    private static final long MEMORY_TOLERANCE_MIB = 32;
    private static final long POLL_MS = 10;
    private static final Duration TIMEOUT = Duration.ofMinutes(30);
    /** Little enough that garbage does not count. */
    private static final List<String> JVM_OPTIONS =
        List.of("-Xmx32m", "-XX:MaxDirectMemorySize=32m", "-XX:+UseSerialGC", "-XX:-UsePerfData");

    private final long length;
    private final int bodyLength;
    private final double limit;

    private record Cost(long durationMs, long peakMib)
    {
    }

    UpgradeSpeedExperiment(final long length, final int bodyLength, final double limit)
    {
        this.length = length;
        this.bodyLength = bodyLength;
        this.limit = limit;
    }

    @Override
    public void run(final ExperimentRun run) throws IOException, InterruptedException
    {
        try (TemporaryDirectory directory = new TemporaryDirectory("upgrade"))
        {
            final Path data = directory.resolve("data");
            write(data, length / SHORT_LOG_DIVISOR, run);
            final Cost shortLog = upgrade(data);
            IoUtil.delete(data.toFile(), false);

            final OldLogWriter.Message[] lastMessages = write(data, length, run);
            final long copyMs = copy(data, directory.resolve("copy"));
            final Cost cost = upgrade(data);
            run.counts().add("MiB of log", length >> 20);
            run.counts().add("ms of the copy", copyMs);
            run.counts().add("ms of the upgrade", cost.durationMs);
            run.counts().add("MiB of memory at the peak", cost.peakMib);
            run.counts().add("MiB of memory at the peak, for an eighth of the log", shortLog.peakMib);
            serve(data, lastMessages, run);

            if (cost.durationMs > limit * copyMs || cost.peakMib > shortLog.peakMib + MEMORY_TOLERANCE_MIB)
            {
                throw new RunException("the upgrade took " + cost.durationMs + " ms and " + cost.peakMib + " MiB, " +
                    "the copy " + copyMs + " ms, and the short upgrade " + shortLog.peakMib + " MiB");
            }
        }
    }

    /** Returns the last message of each queue. */
    private OldLogWriter.Message[] write(final Path data, final long logLength, final ExperimentRun run)
    {
        final OldLogWriter writer = new OldLogWriter(new FileStorageIo(), data, SEGMENT_LENGTH);
        final OldLogWriter.Message[] last = new OldLogWriter.Message[OldLogWriter.QUEUE_COUNT];
        final byte[] none = {};
        final byte[] body = new byte[bodyLength];
        run.random().nextBytes(body);
        for (long i = 0; i < last.length || writer.position() < logLength; i++)
        {
            final int queueId = (int)(i % last.length);
            last[queueId] = writer.message(queueId, OldLogWriter.TIME_MS, none, none, body);
        }
        writer.stop();
        return last;
    }

    private static long copy(final Path data, final Path copy)
    {
        final long startNs = System.nanoTime();
        execute(List.of("cp", "-r", "--reflink=never", data.toString(), copy.toString()));
        execute(List.of("sync", "-f", copy.toString()));
        final long durationMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
        IoUtil.delete(copy.toFile(), false);
        execute(List.of("sync", "-f", data.toString()));
        return durationMs;
    }

    private static void execute(final List<String> command)
    {
        final Shell.Result result = Shell.execute(command, TIMEOUT);
        if (0 != result.exitCode())
        {
            throw new RunException(command + " has failed: " + result.output());
        }
    }

    private static Cost upgrade(final Path data) throws InterruptedException
    {
        final long startNs = System.nanoTime();
        try (ChildProcess upgrade = new ChildProcess("the upgrade", JavaCommand.of(JVM_OPTIONS,
            "io.perigee.server.command.PerigeeCommand", List.of("journal", "upgrade", data.toString())),
            data.resolveSibling("upgrade.out")))
        {
            long peakKib = 0;
            while (upgrade.isAlive() && System.nanoTime() - startNs < TIMEOUT.toNanos())
            {
                peakKib = Math.max(peakKib, peakKib(upgrade.pid()));
                Thread.sleep(POLL_MS);
            }
            if (0 != upgrade.awaitExit(Duration.ofSeconds(1)))
            {
                throw new RunException("the upgrade has failed" + upgrade.tail());
            }
            return new Cost(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs), peakKib >> 10);
        }
    }

    private static long peakKib(final long pid)
    {
        try
        {
            return Files.readAllLines(Path.of("/proc/" + pid + "/status")).stream()
                .filter((line) -> line.startsWith("VmHWM:"))
                .mapToLong((line) -> Long.parseLong(line.replaceAll("\\D", ""))).sum();
        }
        catch (final IOException ended)
        {
            return 0;
        }
    }

    private static void serve(final Path data, final OldLogWriter.Message[] lastMessages, final ExperimentRun run)
    {
        final BrokerSettings settings = new BrokerSettings(data)
            .property("perigee.journal.segment.length", SEGMENT_LENGTH).option("--idle", "backoff");
        try (BrokerProcess broker = new BrokerProcess(settings, data.getParent(), List.of()))
        {
            run.counts().add("ms of the next start", TimeUnit.NANOSECONDS.toMillis(broker.awaitReady(TIMEOUT)));
            try (PerigeeClient client = settings.connect(ChannelPreference.AUTO);
                Admin admin = client.admin())
            {
                for (final OldLogWriter.Message last : lastMessages)
                {
                    final RecordView stored = admin.messageAt(last.position()).record();
                    if (last.queueOffset() + 1 != admin.queueOffsets(OldLogWriter.TOPIC, last.queueId()).maxOffset() ||
                        !new UnsafeBuffer(last.body()).equals(
                            new UnsafeBuffer(stored.buffer(), stored.bodyOffset(), stored.bodyLength())))
                    {
                        throw new RunException("queue " + last.queueId() + " does not end with its last message");
                    }
                }
            }
        }
    }
}
