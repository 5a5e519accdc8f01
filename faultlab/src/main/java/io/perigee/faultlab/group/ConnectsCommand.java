package io.perigee.faultlab.group;

import io.perigee.client.Admin;
import io.perigee.client.AdminRequest;
import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.faultlab.experiment.ExperimentRun;
import io.perigee.faultlab.load.LoadSetup;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Principal.Kind;
import io.perigee.transport.Lane;
import io.perigee.transport.aeron.AeronClientContext;
import io.perigee.transport.aeron.AeronServerContext;
import org.agrona.CloseHelper;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The experiment {@code connects}: a wave of new clients must not cause an election.
 */
@Command(
    name = "connects",
    description = "Connect many clients at once to the leader of a Raft group under load. Each has its own link, " +
    "with --secure also its own TLS handshake, and must get the answer to a request. An election fails the run." +
    GroupFaultCommand.CHECKS,
    mixinStandardHelpOptions = true)
public final class ConnectsCommand extends GroupFaultCommand
{
    /** Leaves some of a broker's sessions to the load. */
    private static final int MAX_CLIENTS = 900;
    /** A cycle of a media driver visits all its streams, so one driver for all clients would be the bottleneck. */
    private static final int CLIENTS_OF_A_DRIVER = 100;
    /** With the default, 500 links would take 6 GiB of this host's shared memory. */
    private static final int TERM_LENGTH = 128 * 1024;
    /** The clients share a thread, and the cores of the members, so they get more time than a single one. */
    private static final long CONNECT_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(15);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @Option(names = "--runs", paramLabel = "N", defaultValue = "5",
        description = "number of waves (default: ${DEFAULT-VALUE})")
    private int runs;

    @Option(names = "--clients", paramLabel = "N", defaultValue = "500",
        description = "clients of a wave (default: ${DEFAULT-VALUE})")
    private int clients;

    @Override
    protected long count()
    {
        group.require(clients >= 1 && clients <= MAX_CLIENTS, "--clients must be 1 to " + MAX_CLIENTS);
        return runs;
    }

    @Override
    public List<String> jvmOptions()
    {
        // The heap of a real server: to grow a smaller one takes full collections.
        return List.of("-Xms256m", "-D" + AeronServerContext.ACK_TERM_LENGTH + "=" + TERM_LENGTH);
    }

    @Override
    public void inject(final GroupRig rig, final ExperimentRun run)
    {
        final long term = rig.leader().term();
        final List<PerigeeClient> drivers = new ArrayList<>();
        final List<Admin> wave = new ArrayList<>();
        try (Admin admin = rig.client().admin())
        {
            final BrokerInfo leader = admin.replicas("").stream()
                .filter((member) -> rig.leader().memberId() == member.memberId()).findAny().orElseThrow();
            for (int i = 0; i < clients; i++)
            {
                if (0 == i % CLIENTS_OF_A_DRIVER)
                {
                    drivers.add(newDriver(rig, leader));
                }
                wave.add(drivers.get(drivers.size() - 1).admin(leader));
            }
            connect(wave, rig, run);
        }
        finally
        {
            CloseHelper.closeAll(wave);
            CloseHelper.closeAll(drivers);
        }

        rig.awaitRecovery();
        if (term != rig.leader().term())
        {
            throw new AssertionError("the wave has caused an election: term " + rig.leader().term() + " after " + term);
        }
    }

    private static PerigeeClient newDriver(final GroupRig rig, final BrokerInfo leader)
    {
        final AeronClientContext aeron = new AeronClientContext()
            .set(AeronClientContext.SEND_TERM_LENGTH, TERM_LENGTH)
            .set(AeronClientContext.CONNECT_TIMEOUT, CONNECT_TIMEOUT_NS);
        final PerigeeClient client = PerigeeClient.connect(
            rig.newContext(Kind.USER, aeron).set(ClientContext.CONNECT_TIMEOUT, CONNECT_TIMEOUT_NS));
        // The first link launches the driver, which would spread the wave over seconds.
        client.context().transport().connect(leader.address(), Lane.REQUEST).close();
        return client;
    }

    private void connect(final List<Admin> wave, final GroupRig rig, final ExperimentRun run)
    {
        final long startNs = System.nanoTime();
        final List<AdminRequest> requests = wave.stream().map((admin) -> admin.requestTopic(LoadSetup.TOPIC)).toList();
        rig.await(TIMEOUT, () ->
        {
            wave.forEach(Admin::poll);
            return requests.stream().allMatch(AdminRequest::isDone);
        });

        final long served = requests.stream().filter((one) -> one.isDone() && ErrorCode.OK == one.status()).count();
        run.counts().add("clients served", served);
        run.counts().add("ms in waves", TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs));
        if (served < clients)
        {
            throw new AssertionError("only " + served + " of " + clients + " clients were served");
        }
    }
}
