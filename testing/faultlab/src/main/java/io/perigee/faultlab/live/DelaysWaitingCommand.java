package io.perigee.faultlab.live;

import io.perigee.client.Admin;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.faultlab.experiment.Experiment;
import io.perigee.faultlab.experiment.ExperimentCommand;
import io.perigee.faultlab.experiment.ExperimentRun;
import io.perigee.faultlab.load.DelayedLoad;
import io.perigee.faultlab.load.LoadSetup;
import io.perigee.faultlab.process.BrokerProcess;
import io.perigee.faultlab.process.BrokerSettings;
import io.perigee.perf.Converters;
import io.perigee.process.Deadline;
import io.perigee.process.RunException;
import io.perigee.process.TemporaryDirectory;
import io.perigee.transport.aeron.ChannelPreference;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The experiment {@code delays-waiting}: the start of a broker with many delayed messages.
 */
@Command(
    name = "delays-waiting",
    description = "Store messages that are due in 1 to 39 days in a broker with a heap of 256 MiB, and kill it. " +
        "Measure each of three starts until the broker is ready, and until it has delivered a message that " +
        "became due while it was down. All other messages must still wait.",
    mixinStandardHelpOptions = true)
public final class DelaysWaitingCommand extends ExperimentCommand
{
    private static final int STARTS = 3;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final List<String> JVM_OPTIONS = List.of("-Xms256m", "-XX:TieredStopAtLevel=4");
    /** Longer than a kill takes. */
    private static final long PROBE_DELAY_MS = 500;

    @Option(names = "--messages", paramLabel = "N", defaultValue = "10m", converter = Converters.Count.class,
        description = "messages that wait (default: ${DEFAULT-VALUE})")
    private long messages;

    @Option(names = "--limit-ms", paramLabel = "N", defaultValue = "5000",
        description = "upper limit of a start, with the first delivery (default: ${DEFAULT-VALUE})")
    private long limitMs;

    @Override
    protected long count()
    {
        return 1;
    }

    @Override
    protected Experiment prepare(final long seed)
    {
        return this::run;
    }

    private void run(final ExperimentRun run)
    {
        try (TemporaryDirectory directory = new TemporaryDirectory("delays"))
        {
            final BrokerSettings settings =
                new BrokerSettings(directory.resolve("data"))
                .option("--flush", "async").option("--idle", "backoff");
            long slowestMs = 0;
            for (int start = 0; start <= STARTS; start++)
            {
                final long startMs = System.currentTimeMillis();
                try (BrokerProcess broker = new BrokerProcess(settings, directory.path(), JVM_OPTIONS))
                {
                    final long readyMs = TimeUnit.NANOSECONDS.toMillis(broker.awaitReady(TIMEOUT));
                    try (PerigeeClient client = settings.connect(ChannelPreference.AUTO))
                    {
                        if (0 == start)
                        {
                            run.counts().add("ms from start to ready, empty directory", readyMs);
                            fill(client, run);
                        }
                        else
                        {
                            final long deliveredMs = check(client, start - 1) - startMs;
                            run.counts().add("ms from start " + start + " to ready", readyMs);
                            run.counts().add("ms from start " + start + " to the first delivery", deliveredMs);
                            slowestMs = Math.max(slowestMs, Math.max(readyMs, deliveredMs));
                        }
                        DelayedLoad.send(
                            client, LoadSetup.TOPIC, 1, (number) -> System.currentTimeMillis() + PROBE_DELAY_MS);
                        broker.kill();
                    }
                }
            }
            if (slowestMs > limitMs)
            {
                throw new RunException("a start took " + slowestMs + " ms, more than " + limitMs);
            }
        }
    }

    private void fill(final PerigeeClient client, final ExperimentRun run)
    {
        final long startMs = System.currentTimeMillis();
        DelayedLoad.send(client, LoadSetup.TOPIC, messages,
            (number) -> startMs + run.random().nextLong(TimeUnit.DAYS.toMillis(1), TimeUnit.DAYS.toMillis(39)));
        run.counts().add("messages that wait", messages);
        run.counts().add("ms to store them", System.currentTimeMillis() - startMs);
    }

    /** Returns the time at which the message at an offset was delivered. */
    private long check(final PerigeeClient client, final long queueOffset)
    {
        try (Admin admin = client.admin().timeout(TIMEOUT))
        {
            if (!Deadline.after(TIMEOUT).await(
                () -> admin.queueOffsets(LoadSetup.TOPIC, 0).maxOffset() > queueOffset))
            {
                throw new RunException("the message that is due was not delivered");
            }
            final long waiting = admin.describeReplica().storage().delayedMessages();
            if (messages != waiting)
            {
                throw new RunException(messages + " messages were stored, but " + waiting + " wait");
            }
        }

        final long[] timeMs = {0};
        try (Subscriber subscriber =
            client.addSubscriber(new Subscription().topic(LoadSetup.TOPIC).queue(0).fromOffset(queueOffset)))
        {
            if (!Deadline.after(TIMEOUT).await(
                () -> subscriber.poll((message) -> timeMs[0] = message.storeTimestampMs(), 1) > 0))
            {
                throw new RunException("the message that is due cannot be read");
            }
        }
        return timeMs[0];
    }
}
