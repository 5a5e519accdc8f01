package io.perigee.server;

import io.perigee.broker.config.BrokerContext;
import io.perigee.client.Admin;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.journal.JournalContext;
import io.perigee.nameserver.RegistrationContext;
import io.perigee.process.Await;
import io.perigee.protocol.access.Policy;
import io.perigee.protocol.access.Principal;
import io.perigee.protocol.access.Quotas;
import io.perigee.protocol.access.UserRules;
import io.perigee.transport.aeron.AeronClientContext;
import io.perigee.transport.aeron.ChannelPreference;
import io.perigee.transport.tls.Credentials;
import io.perigee.transport.tls.CredentialsFile;
import io.perigee.transport.tls.TestAuthority;
import org.agrona.CloseHelper;
import org.agrona.concurrent.SystemEpochClock;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;

import static io.perigee.protocol.access.Principal.Kind.ADMIN;
import static io.perigee.protocol.access.Principal.Kind.BROKER;
import static io.perigee.protocol.access.Principal.Kind.NAMESERVER;
import static io.perigee.server.PerigeeServerContext.BROKER_PORT;
import static io.perigee.server.PerigeeServerContext.CREDENTIALS;
import static io.perigee.server.PerigeeServerContext.PORT;
import static io.perigee.server.PerigeeServerContext.REVOKED;
import static io.perigee.server.PerigeeServerContext.SECURITY_MODE;

/** Servers and clients of the cluster prod, with their credentials. All are closed with it. */
public final class SecuredServers implements AutoCloseable
{
    public static final TestAuthority AUTHORITY = new TestAuthority("prod");
    public static final String TOPIC = "orders";
    public static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private final StringWriter nameServerLog = new StringWriter();
    private final Path directory;

    public SecuredServers(final Path directory)
    {
        this.directory = directory;
    }

    /** The user ops monitors, and risk reads and writes the topic. */
    public static Policy policy(final String... revoked)
    {
        return new Policy(Map.of(
            "ops", new UserRules(List.of(), List.of(), List.of(), List.of(), true, Quotas.NONE),
            "risk", new UserRules(List.of(TOPIC), List.of(TOPIC), List.of("risk"), List.of(), false, Quotas.NONE)),
            Quotas.NONE, Set.of(revoked));
    }

    /** The same file for each call. */
    public Path file(final Principal.Kind kind, final String name)
    {
        final Path file = directory.resolve(name + ".pem");
        return Files.exists(file) ? file : TestAuthority.write(file, AUTHORITY.issue(kind, name));
    }

    public Credentials credentials(final Principal.Kind kind, final String name)
    {
        return new CredentialsFile(file(kind, name), SystemEpochClock.INSTANCE, (warning) -> {}).current();
    }

    /** A replica of b1 at free ports. */
    public PerigeeServerContext broker(final String data, final String mode)
    {
        return Servers.context(directory.resolve(data)).set(BROKER_PORT, 0).topic(TOPIC, 1)
            .set(JournalContext.SEGMENT_LENGTH, 16 * 1024 * 1024)
            .set(BrokerContext.NAME, "b1").set(RegistrationContext.CLUSTER, "prod")
            .set(CREDENTIALS, file(BROKER, "b1").toString()).set(SECURITY_MODE, mode);
    }

    public NameServerProcess nameServer(final int port, final String mode)
    {
        return own(NameServerProcess.launch(new PerigeeServerContext().set(PORT, port).set(SECURITY_MODE, mode)
            .set(CREDENTIALS, file(NAMESERVER, "n0").toString()).configFile(directory.resolve("n0.conf")),
            nameServerLog));
    }

    public String nameServerLog()
    {
        return nameServerLog.toString();
    }

    public void revokeAtNameServers(final Credentials credentials) throws IOException
    {
        Files.writeString(directory.resolve("n0.conf"), REVOKED + " = \"" + credentials.identity().serial() + "\"");
        Await.until(() -> nameServerLog().contains("revoked certificates: 1"));
    }

    /** @param credentials null for plain UDP. */
    public static ClientContext overUdp(final String nameServers, final Path credentials)
    {
        return new ClientContext().nameServers(nameServers).credentials(credentials)
            .aeronContext(new AeronClientContext().set(AeronClientContext.CHANNEL, ChannelPreference.UDP));
    }

    public void apply(final String nameServers, final Policy policy)
    {
        try (PerigeeClient client = PerigeeClient.connect(overUdp(nameServers, file(ADMIN, "admin")));
            Admin admin = client.admin().timeout(TIMEOUT))
        {
            admin.applyPolicy(policy);
        }
    }

    public <T extends AutoCloseable> T own(final T resource)
    {
        open.push(resource);
        return resource;
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(open);
    }
}
