package io.perigee.faultlab.group;

import com.sun.management.ThreadMXBean;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.client.internal.lowlatency.relay.Relay;
import io.perigee.client.internal.lowlatency.relay.RelaySetup;
import io.perigee.faultlab.experiment.Experiment;
import io.perigee.faultlab.experiment.ExperimentCommand;
import io.perigee.faultlab.process.BrokerProcess;
import io.perigee.faultlab.process.BrokerSettings;
import io.perigee.perf.Converters;
import io.perigee.perf.process.Topology;
import io.perigee.process.RunException;
import io.perigee.process.Shutdown;
import io.perigee.process.TemporaryDirectory;
import io.perigee.transport.aeron.AeronClientContext;
import io.perigee.transport.aeron.ChannelPreference;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

import static java.util.concurrent.TimeUnit.SECONDS;

/**
 * The experiment {@code relay-speed}.
 */
@Command(
    name = "relay-speed",
    description = {
        "Write a backlog at full load, and then copy it to a second broker with a relay in this process.",
        "Prints both rates for each round after a first one, which warms up."},
    mixinStandardHelpOptions = true)
public final class RelaySpeedCommand extends ExperimentCommand
{
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int QUEUES = 4;
    /** The topic that {@code dev} creates. */
    private static final String TOPIC = "demo";

    @Option(names = "--count", paramLabel = "N", defaultValue = "10m", converter = Converters.Count.class,
        description = "messages of a round (default: ${DEFAULT-VALUE})")
    private long count;

    @Option(names = "--body-bytes", paramLabel = "N", defaultValue = "100",
        description = "length of a message (default: ${DEFAULT-VALUE})")
    private int bodyLength;

    @Option(names = "--rounds", paramLabel = "N", defaultValue = "5",
        description = "measured rounds (default: ${DEFAULT-VALUE})")
    private int rounds;

    @Option(names = "--flush", paramLabel = "MODE", defaultValue = "sync",
        description = "of both brokers (default: ${DEFAULT-VALUE})")
    private String flush;

    @Mixin
    private LinkOptions links;

    @Override
    protected long count()
    {
        return 1;
    }

    @Override
    protected Experiment prepare(final long seed)
    {
        final boolean isImpaired = links.isImpaired();
        return (run) ->
        {
            try (TemporaryDirectory directory = new TemporaryDirectory("relay");
                GroupNetwork network = isImpaired ? new GroupNetwork(directory.path(), 1, links.impairment()) : null)
            {
                final Topology far =
                    new Topology(1, 1, (id) -> null == network ? Topology.HOST : network.host(1), null);
                final BrokerSettings source = new BrokerSettings(directory.resolve("source/data"), far, Topology::dev)
                    .prefix(null == network ? List.of() : network.prefix(1));
                measure(source, network, directory);
            }
        };
    }

    /** @param network between the source and the others; null for shared memory. */
    private void measure(final BrokerSettings source, final GroupNetwork network, final TemporaryDirectory directory)
    {
        final BrokerSettings target = new BrokerSettings(directory.resolve("target/data"));
        try (BrokerProcess first = start(source);
            BrokerProcess second = start(target);
            PerigeeClient from = connect(source, null == network ? ChannelPreference.AUTO : ChannelPreference.UDP);
            PerigeeClient to = connect(target, ChannelPreference.AUTO))
        {
            final RelaySetup setup = new RelaySetup("relay", from.context(), "b0", to.context(), "b0",
                List.of(RelaySetup.Topic.parse(TOPIC)), false, SECONDS.toNanos(3));
            for (int round = 0; round <= rounds; round++)
            {
                final double written = write(from);
                final long sentBefore = null == network ? 0 : network.sentBytes(1);
                final long bytesBefore = allocatedBytes();
                final double copied = copy(setup);
                first.checkAlive();
                second.checkAlive();
                System.out.printf(Locale.ROOT, "%s: written %,.0f/s, copied %,.0f/s (%.1f MB/s of bodies), " +
                    "ratio %.2f; %,d bytes allocated with the start%n", 0 == round ? "warm-up" : "round " + round,
                    written, copied, copied * bodyLength / 1e6, copied / written, allocatedBytes() - bytesBefore);
                if (null != network)
                {
                    final double length = (double)(network.sentBytes(1) - sentBefore) / count;
                    System.out.printf(Locale.ROOT, "  the link has carried %.0f bytes for a message: %.1f MB/s%n",
                        length, copied * length / 1e6);
                }
            }
        }
    }

    private BrokerProcess start(final BrokerSettings settings)
    {
        settings.option("--flush", flush, "--http", "off")
            .property("perigee.journal.retention.length", 2 * count * (bodyLength + 64) + (1L << 30));
        final BrokerProcess broker = new BrokerProcess(
            settings, settings.directory().getParent(), List.of("-Xmx1g", "-XX:TieredStopAtLevel=4"));
        try
        {
            broker.awaitReady(TIMEOUT);
            return broker;
        }
        catch (final RuntimeException ex)
        {
            broker.close();
            throw ex;
        }
    }

    private static PerigeeClient connect(final BrokerSettings settings, final ChannelPreference channel)
    {
        return PerigeeClient.connect(new ClientContext().nameServers(settings.nameServer())
            .aeronContext(new AeronClientContext().set(AeronClientContext.CHANNEL, channel)));
    }

    /** Returns the messages per second, from the first offer to the last answer. */
    private double write(final PerigeeClient client)
    {
        final UnsafeBuffer body = new UnsafeBuffer(new byte[bodyLength]);
        try (Publisher publisher = client.addPublisher(TOPIC, 0))
        {
            publisher.awaitConnected(TIMEOUT);
            final long startNs = System.nanoTime();
            long sentCount = 0;
            while (sentCount < count)
            {
                if (publisher.offer((int)(sentCount % QUEUES), body, 0, bodyLength) > 0)
                {
                    sentCount++;
                }
                else if (0 == publisher.poll())
                {
                    check(startNs, publisher.fault());
                    Thread.yield();
                }
            }
            publisher.awaitAnswers(TIMEOUT);
            return 1e9 * count / (System.nanoTime() - startNs);
        }
    }

    /** Returns the messages per second, from the first acknowledged copy to the last. */
    private double copy(final RelaySetup setup)
    {
        final IdleStrategy idle = setup.source().idleStrategy().get();
        try (Relay relay = new Relay(setup, null))
        {
            final long openNs = System.nanoTime();
            while (0 == relay.status().copiedCount())
            {
                check(openNs, relay.status().fault());
                idle.idle(relay.poll());
            }
            final long startCount = relay.status().copiedCount();
            final long startNs = System.nanoTime();
            while (relay.status().copiedCount() < count)
            {
                check(startNs, relay.status().fault());
                idle.idle(relay.poll());
            }
            return 1e9 * (count - startCount) / (System.nanoTime() - startNs);
        }
    }

    private static void check(final long startNs, final Object fault)
    {
        Shutdown.check();
        if (System.nanoTime() - startNs > TIMEOUT.toNanos())
        {
            throw new RunException("a round takes more than " + TIMEOUT.toSeconds() + " s: " + fault);
        }
    }

    private static long allocatedBytes()
    {
        return ((ThreadMXBean)ManagementFactory.getThreadMXBean()).getCurrentThreadAllocatedBytes();
    }
}
