package io.perigee.broker.simulation;

import io.perigee.broker.TestIdentities;
import io.perigee.broker.config.BrokerContext;
import io.perigee.client.Admin;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PerigeeException;
import io.perigee.client.Publisher;
import io.perigee.journal.inspect.InspectionListener;
import io.perigee.journal.inspect.JournalBackup;
import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.protocol.AckLevel;
import io.perigee.protocol.Delay;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Obstacle;
import io.perigee.protocol.access.Identity;
import io.perigee.protocol.access.Policy;
import io.perigee.protocol.access.Principal;
import io.perigee.protocol.access.Quotas;
import io.perigee.protocol.access.SecurityMode;
import io.perigee.sim.server.SimulatedServer;
import io.perigee.transport.FrameAction;
import io.perigee.transport.Lane;
import io.perigee.transport.session.BrokerSession;
import io.perigee.transport.session.SessionOptions;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import static io.perigee.broker.TestIdentities.ADMIN;
import static io.perigee.broker.TestIdentities.ANN;
import static io.perigee.broker.TestIdentities.BROKER;
import static io.perigee.broker.TestIdentities.policy;
import static io.perigee.protocol.ErrorCode.CREDENTIALS_REVOKED;
import static io.perigee.protocol.ErrorCode.OK;
import static io.perigee.protocol.ErrorCode.QUOTA_EXCEEDED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class AccessReplicaTest
{
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final String CLIENT = "10.0.3.1";
    private static final Policy OPEN = policy("read:* write:*", new Quotas(Quotas.UNSET, Quotas.UNSET, 1));
    private static final Policy WITHOUT_ANN = policy("read:* write:*", Quotas.NONE, ANN.serial());

    @Nested
    class Slave extends ReplicationFixture
    {
        @Test
        void shouldGetPolicyFromSnapshotAndFollowChanges()
        {
            shortenRetention();
            secure(set);
            apply(set, OPEN);
            send(2_000);
            final SimulatedReplica slave = addSlave();
            assertTrue(slave.notices.toString().contains("copying"));
            assertEquals(OPEN, slave.broker().policy().decode());

            assertRevocationReaches(set, slave);
        }

        @ParameterizedTest
        @ValueSource(booleans = {false, true})
        void shouldAdmitNoUserAfterARestoreUntilThePolicyIsApplied(final boolean isFirstStartOpen)
        {
            secure(set);
            apply(set, OPEN);
            final SimulatedStorageIo source = master.storage.copy();
            final Path backup = Path.of("/sim/backup");
            new JournalBackup(source, SimulatedServer.DIRECTORY, backup, InspectionListener.NONE).run();
            apply(set, WITHOUT_ANN);
            master.die(false, 0);
            master.storage = source.copyDirectory(backup, SimulatedServer.DIRECTORY);
            if (isFirstStartOpen)
            {
                set.settings = set.settings.andThen((ctx) -> ctx.securityMode(SecurityMode.OFF));
                set.await(master::isReady, "the master does not start");
                master.die(false, 0);
                secure(set);
            }

            for (int start = 0; start < 2; start++)
            {
                set.await(master::isReady, "the master does not start");
                assertEquals(ErrorCode.ACCESS_DENIED, connect(set, ANN, master, Lane.DELIVERY).endCode());
                assertEquals(List.of(Obstacle.NO_USERS), master.context().obstacles());
                master.die(false, 0);
            }

            apply(set, OPEN);
            master.die(false, 0);
            set.await(master::isReady, "the master does not start");
            assertTrue(connect(set, ANN, master, Lane.DELIVERY).isOpen());
            assertEquals(List.of(), master.context().obstacles());
        }

        @Test
        void shouldStopFeedingRevokedSlaveUntilItHasNewCredentials()
        {
            secure(set);
            final SimulatedReplica slave = addSlave();
            apply(set, policy("", Quotas.NONE, "b2"));
            set.pass(SECOND_NS);
            final long position = slave.endPosition();
            send(20);

            assertEquals(position, slave.endPosition());
            assertTrue(slave.notices.toString().contains(CREDENTIALS_REVOKED.label()), slave.toString());
            set.network.identify(slave.address(), BROKER);
            set.awaitEqualLogs();
        }

        @ParameterizedTest
        @ValueSource(booleans = {false, true})
        void shouldNotFollowMasterThatIsRevokedOrHasAnotherName(final boolean isRevoked)
        {
            secure(set);
            apply(set, policy("", Quotas.NONE, "dead"));
            final SimulatedReplica slave = addSlave();
            final long position = slave.endPosition();
            set.network.identify(
                master.address(), TestIdentities.of(Principal.Kind.BROKER, isRevoked ? "b0" : "b7",
                isRevoked ? "dead" : "7"));
            master.close();
            set.pass(3 * SECOND_NS);

            assertTrue(master.endPosition() > position);
            assertEquals(position, slave.endPosition());
            assertTrue(slave.notices.toString().contains(isRevoked ? "revokes its" : "broker b7"), slave.toString());
        }
    }

    @Nested
    class Group extends RaftFixture
    {
        @Test
        void shouldKeepPolicyAndQuotaAtFailover()
        {
            startSecured();
            assertEquals(OK, sendDelayed(set));
            kill(leader);
            send(20);

            assertEquals(QUOTA_EXCEEDED, sendDelayed(set));
            assertRevocationReaches(set, first.isLeader() ? second : first);
        }

        @Test
        void shouldRestartWithoutLeaderWithTheLastPolicy()
        {
            startSecured();
            apply(set, WITHOUT_ANN);
            set.awaitEqualLogs();
            set.members.forEach(this::kill);
            first.isHeld = false;
            set.await(first::isReady, "the member does not start");

            assertEquals(CREDENTIALS_REVOKED, connect(set, ANN, first, Lane.DELIVERY).endCode());
        }

        @Test
        void shouldDropPolicyThatIsCutOff()
        {
            startSecured();
            try (Admin admin = set.client().admin().timeout(Duration.ofMillis(80)))
            {
                admin.accessStatus();
                set.isolate(leader, 3 * SECOND_NS);
                assertThrows(PerigeeException.class, () -> admin.applyPolicy(WITHOUT_ANN));
            }
            assertEquals(OPEN, leader.broker().policy().decode());
            leader.die(false, 0);
            set.await(leader::isReady, "the member does not start");
            assertEquals(WITHOUT_ANN, leader.broker().policy().decode());

            set.pass(3 * SECOND_NS);
            settle();
            set.members.forEach((member) -> assertEquals(OPEN, member.broker().policy().decode()));
        }

        @Test
        void shouldExcludeRevokedMember()
        {
            startSecured();
            apply(set, policy("", Quotas.NONE, "b" + first.number));
            set.pass(SECOND_NS);
            final long position = first.endPosition();
            send(20);

            assertEquals(position, first.endPosition());
            set.network.identify(first.address(), BROKER);
            settle();
        }

        private void startSecured()
        {
            create(3, AckLevel.DURABLE);
            secure(set);
            settle();
            apply(set, OPEN);
        }
    }

    /** Replica N gets the serial number bN, and no token. */
    private static void secure(final SimulatedSet set)
    {
        set.settings = set.settings.andThen((ctx) ->
            ctx.securityMode(SecurityMode.REQUIRED).identity(() -> BROKER).set(BrokerContext.ADMIN_TOKEN, ""));
        IntStream.rangeClosed(1, 3).forEach((number) -> set.network.identify(
            SimulatedServer.address(number), TestIdentities.of(Principal.Kind.BROKER, "b0", "b" + number)));
        set.network.identify("10.0.1.1", ADMIN);
    }

    private static void apply(final SimulatedSet set, final Policy policy)
    {
        set.network.identify(CLIENT, ADMIN);
        set.await(() -> set.replicas.stream().anyMatch(SimulatedReplica::isReady), "no broker starts");
        try (Admin admin = set.client().admin().timeout(TIMEOUT))
        {
            assertEquals(policy.digest(), admin.applyPolicy(policy).policyDigest());
            assertEquals(policy, admin.policy());
            admin.createTopic("later", 1);
        }
    }

    private static void assertRevocationReaches(final SimulatedSet set, final SimulatedReplica replica)
    {
        final BrokerSession session = connect(set, ANN, replica, Lane.DELIVERY);
        assertTrue(session.isOpen());
        apply(set, WITHOUT_ANN);
        poll(set, session);
        assertEquals(CREDENTIALS_REVOKED, session.endCode());
    }

    private static ErrorCode sendDelayed(final SimulatedSet set)
    {
        set.network.identify(CLIENT, ANN);
        final List<ErrorCode> results = new ArrayList<>();
        try (Publisher publisher = set.client().addPublisher("later", 0))
        {
            publisher.ackHandler(
                (sequence, count, status, queueId, offset, position, length) -> results.add(ErrorCode.of(status)));
            publisher.awaitConnected(TIMEOUT);
            assertTrue(publisher.offer(
                new OutgoingMessage().body(new UnsafeBuffer(new byte[8]), 0, 8).delay(Delay.AFTER, 600_000)) > 0);
            publisher.awaitAnswers(TIMEOUT);
        }

        return results.get(0);
    }

    private static BrokerSession connect(
        final SimulatedSet set, final Identity identity, final SimulatedReplica replica, final Lane lane)
    {
        set.network.identify(CLIENT, identity);
        final long timeoutNs = TIMEOUT.toNanos();
        final BrokerSession session = new BrokerSession(new SessionOptions(
            set.network.host(CLIENT, set.nameServers.get(0).actor()).clientTransport(), set.simulation::nowNs, () -> 1,
            "test", 1, timeoutNs, timeoutNs, timeoutNs / 100, false),
            lane, (templateId, buffer, offset) -> FrameAction.CONTINUE);
        session.connect(replica.context().transport().address(), "b0", set.simulation.nowNs());
        poll(set, session);
        return session;
    }

    /** For half a second. */
    private static void poll(final SimulatedSet set, final BrokerSession session)
    {
        for (int i = 0; i < 50; i++)
        {
            set.pass(TimeUnit.MILLISECONDS.toNanos(10));
            session.poll(set.simulation.nowNs(), 10);
        }
    }
}
