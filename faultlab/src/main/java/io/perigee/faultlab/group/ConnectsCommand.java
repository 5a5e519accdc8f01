package io.perigee.faultlab.group;

import io.perigee.client.Admin;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.faultlab.experiment.ExperimentRun;
import io.perigee.protocol.access.Principal.Kind;
import io.perigee.transport.aeron.AeronClientContext;
import org.agrona.concurrent.UnsafeBuffer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

/**
 * The experiment {@code connects}: a wave of new clients must not cause an election.
 */
@Command(
    name = "connects",
    description = "Connect many publishers at once to a Raft group under load. Each has its own links to all " +
    "members, with --secure also its own TLS handshakes, and must store a message. An election fails the run." +
    GroupFaultCommand.CHECKS,
    mixinStandardHelpOptions = true)
public final class ConnectsCommand extends GroupFaultCommand
{
    private static final String TOPIC = "connects";
    /** Leaves some of a broker's sessions to the load. */
    private static final int MAX_CLIENTS = 900;
    private static final int TERM_LENGTH = 128 * 1024;
    /** For the standby sessions at the followers, which a publisher opens beside its first. */
    private static final Duration STAY = Duration.ofSeconds(5);

    private final UnsafeBuffer body = new UnsafeBuffer(new byte[Long.BYTES]);

    @Option(names = "--runs", paramLabel = "N", defaultValue = "5",
        description = "number of waves (default: ${DEFAULT-VALUE})")
    private int runs;

    @Option(names = "--clients", paramLabel = "N", defaultValue = "500",
        description = "publishers of a wave (default: ${DEFAULT-VALUE})")
    private int clients;

    @Override
    protected long count()
    {
        group.require(clients >= 1 && clients <= MAX_CLIENTS, "--clients must be 1 to " + MAX_CLIENTS);
        return runs;
    }

    @Override
    public void inject(final GroupRig rig, final ExperimentRun run)
    {
        final long term = rig.leader().term();
        try (Admin admin = rig.client().admin(GroupRig.NAME))
        {
            admin.createTopic(TOPIC, 1);
        }

        final AeronClientContext aeron = new AeronClientContext().set(AeronClientContext.SEND_TERM_LENGTH, TERM_LENGTH);
        try (PerigeeClient client = PerigeeClient.connect(rig.newContext(Kind.USER, aeron).maxInFlight(1)))
        {
            final List<Sender> wave = Stream.generate(() -> new Sender(client)).limit(clients).toList();
            try
            {
                connect(wave, rig, run);
            }
            finally
            {
                wave.forEach((sender) -> sender.publisher.close());
            }
        }

        rig.awaitRecovery();
        if (term != rig.leader().term())
        {
            throw new AssertionError("the wave has caused an election: term " + rig.leader().term() + " after " + term);
        }
    }

    private void connect(final List<Sender> wave, final GroupRig rig, final ExperimentRun run)
    {
        final long startNs = System.nanoTime();
        if (!rig.await(GroupRig.TIMEOUT, () -> poll(wave)))
        {
            throw new AssertionError("clients without a stored message, by their last error: " + wave.stream()
                .filter((sender) -> !sender.isStored)
                .collect(Collectors.groupingBy((sender) -> sender.publisher.fault(), Collectors.counting())));
        }
        run.counts().add("clients connected", clients);
        run.counts().add("ms until all had stored a message", NANOSECONDS.toMillis(System.nanoTime() - startNs));
        rig.await(STAY, () -> !poll(wave));
    }

    /** Returns whether all have stored their message. */
    private static boolean poll(final List<Sender> wave)
    {
        wave.forEach(Sender::poll);
        return wave.stream().allMatch((sender) -> sender.isStored);
    }

    private final class Sender
    {
        private final Publisher publisher;
        private boolean isStored;

        Sender(final PerigeeClient client)
        {
            publisher = client.addPublisher(TOPIC, GroupRig.NAME, 0)
                .ackHandler((sequence, count, status, queueId, offset, position, length) -> isStored = 0 == status);
        }

        void poll()
        {
            publisher.poll();
            if (!isStored && 0 == publisher.inFlight())
            {
                publisher.offer(body, 0, body.capacity());
            }
        }
    }
}
