package io.perigee.server;

import io.perigee.broker.config.BrokerContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.client.Publisher;
import io.perigee.journal.JournalContext;
import io.perigee.process.Await;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.access.SecretFile;
import io.perigee.server.metrics.HttpAnswer;
import io.perigee.transport.tls.Credentials;
import io.perigee.transport.tls.TestAuthority;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;

import static io.perigee.protocol.access.Principal.Kind.ADMIN;
import static io.perigee.protocol.access.Principal.Kind.BROKER;
import static io.perigee.protocol.access.Principal.Kind.NAMESERVER;
import static io.perigee.protocol.access.Principal.Kind.USER;
import static io.perigee.server.SecuredServers.AUTHORITY;
import static io.perigee.server.SecuredServers.TIMEOUT;
import static io.perigee.server.SecuredServers.TOPIC;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Changes of the security of a Raft group under load. */
@Tag("system")
@Tag("long")
@Timeout(180)
class MigrationSystemTest extends SecuredFixture
{
    private static final List<Integer> IDS = List.of(1, 2, 3);

    private final int port = FreePorts.find("127.0.0.1", 8);
    private final String address = "127.0.0.1:" + port;
    private final Map<Integer, PerigeeServer> members = new HashMap<>();
    private NameServerProcess nameServer;

    @Test
    void shouldLoseNoMessageFromOffToRequired() throws Exception
    {
        startAll("off");
        final NumberedLoad plain = servers.own(new NumberedLoad(address, null, 0));
        restartOneByOne("optional", plain);
        servers.apply(address, SecuredServers.policy());
        plain.awaitProgress();
        assertTrue(plainSessions() > 0);

        final long plainCount = plain.finish();
        final NumberedLoad secure = servers.own(new NumberedLoad(address, servers.file(USER, "risk"), plainCount));
        Await.until(() -> 0 == plainSessions());
        restartOneByOne("required", secure);
        final long count = secure.finish();
        assertTrue(count > plainCount);
        assertTrue(servers.own(new NumberedLoad(address, servers.file(USER, "risk"), count)).finish() >= count);
        assertRefused(null, ErrorCode.CREDENTIALS_REQUIRED);
    }

    @Test
    void shouldRotateCertificatesAndAuthorityWithoutARestart() throws Exception
    {
        startAll("required");
        servers.apply(address, SecuredServers.policy());
        final NumberedLoad load = servers.own(new NumberedLoad(address, servers.file(USER, "risk"), 0));
        load.awaitProgress();
        final Credentials first = servers.credentials(BROKER, "b1");
        final String firstOfUser = servers.credentials(USER, "risk").identity().serial();
        final TestAuthority next = new TestAuthority("prod");

        reissue(AUTHORITY, next.certificate(), load);
        servers.revokeAtNameServers(first);
        reissue(next, AUTHORITY.certificate(), load);
        reissue(next, "", load);
        // This ends the sessions of members and clients, whose next ones need the new authority.
        servers.apply(address, SecuredServers.policy(first.identity().serial(), firstOfUser));
        load.awaitProgress();
        final long count = load.finish();

        assertTrue(servers.own(new NumberedLoad(address, servers.file(USER, "risk"), count)).finish() >= count);
        assertRefused(TestAuthority.write(directory.resolve("old.pem"), AUTHORITY.issue(ADMIN, "a") +
            next.certificate()), ErrorCode.CREDENTIALS_FOREIGN);
        nameServer.close();
        nameServer = servers.nameServer(port, "required");
        awaitWholeGroup();
    }

    private void reissue(final TestAuthority authority, final String alsoTrusted, final NumberedLoad load)
        throws Exception
    {
        Map.of(BROKER, "b1", NAMESERVER, "n0", USER, "risk", ADMIN, "admin").forEach(
            (kind, name) -> SecretFile.write(servers.file(kind, name), authority.issue(kind, name) + alsoTrusted));
        final String ofBroker = servers.credentials(BROKER, "b1").identity().serial();
        final String ofNameServer = servers.credentials(NAMESERVER, "n0").identity().serial();
        for (final int id : IDS)
        {
            Await.until(() -> Files.readString(directory.resolve("m" + id + "/logs/server.log")).contains(ofBroker));
        }
        Await.until(() -> servers.nameServerLog().contains(ofNameServer));
        load.awaitProgress();
    }

    /** The NameServer changes in the middle, so that it meets members of both modes in each of its own. */
    private void restartOneByOne(final String mode, final NumberedLoad load) throws Exception
    {
        load.awaitProgress();
        for (final int id : IDS)
        {
            members.get(id).close();
            start(id, mode);
            awaitWholeGroup();
            if (1 == id)
            {
                nameServer.close();
                nameServer = servers.nameServer(port, mode);
                awaitWholeGroup();
            }
            load.awaitProgress();
        }
    }

    private void startAll(final String mode) throws IOException
    {
        nameServer = servers.nameServer(port, mode);
        IDS.forEach((id) -> start(id, mode));
        awaitWholeGroup();
    }

    private void start(final int id, final String mode)
    {
        members.put(id, servers.own(PerigeeServer.launch(servers.broker("m" + id, mode)
            .set(PerigeeServerContext.NAMESERVERS, address)
            .set(PerigeeServerContext.BROKER_PORT, port + 2 * id)
            .set(JournalContext.NEW_LOG_ID, 1L)
            .set(BrokerContext.ELECTION_TIMEOUT, TimeUnit.SECONDS.toNanos(1))
            .set(BrokerContext.MEMBER_ID, id)
            .set(BrokerContext.MEMBERS, IDS.stream()
                .map((other) -> other + "=127.0.0.1:" + (port + 2 * other)).collect(Collectors.joining(","))))));
    }

    private void awaitWholeGroup() throws IOException
    {
        final long position =
            members.values().stream().mapToLong((member) -> member.broker().dispatchPosition()).max().orElseThrow();
        Await.until(() -> members.values().stream().allMatch((member) ->
            member.isReady() && 0 != member.broker().leaderId() && member.broker().dispatchPosition() >= position));
        final SSLContext tls = 200 == HttpAnswer.get(address, "/metrics").status() ?
            null : servers.credentials(ADMIN, "admin").sslContext();
        Await.until(() -> IDS.size() == HttpAnswer.get(address, "/metrics", tls).value("perigee_nameserver_brokers"));
    }

    private double plainSessions() throws IOException
    {
        double sum = 0;
        for (final PerigeeServer member : members.values())
        {
            sum += HttpAnswer.get(member.httpAddress(), "/metrics").value("perigee_plain_sessions{broker=\"b1\"}");
        }
        return sum;
    }

    private void assertRefused(final Path credentials, final ErrorCode code)
    {
        try (PerigeeClient client = PerigeeClient.connect(SecuredServers.overUdp(address, credentials));
            Publisher publisher = client.addPublisher(TOPIC, 0))
        {
            assertEquals(code, assertThrows(PerigeeException.class, () -> publisher.awaitConnected(TIMEOUT)).code());
        }
    }
}
