package io.perigee.server.metrics;

import io.perigee.process.Await;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Principal;
import io.perigee.server.PerigeeServer;
import io.perigee.server.SecuredFixture;
import io.perigee.server.SecuredServers;
import io.perigee.server.Servers;
import io.perigee.transport.tcp.BadCredentials;
import io.perigee.transport.tcp.TcpListener;
import io.perigee.transport.tls.Credentials;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

import static io.perigee.protocol.access.Principal.Kind.ADMIN;
import static io.perigee.protocol.access.Principal.Kind.BROKER;
import static io.perigee.protocol.access.Principal.Kind.USER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("system")
@Timeout(90)
class HttpAccessSystemTest extends SecuredFixture
{
    @Test
    void shouldGuardEveryRouteOfABroker() throws Exception
    {
        final PerigeeServer broker = servers.own(Servers.launch(servers.broker("data", "")));
        final String address = broker.httpAddress();
        assertRefused(address, tls(USER, "ops"), ErrorCode.ACCESS_DENIED);
        servers.apply(broker.nameServer(), SecuredServers.policy(servers.credentials(ADMIN, "ex").identity().serial()));
        Await.until(() -> 200 == HttpAnswer.get(address, "/metrics", tls(USER, "ops")).status());

        assertStrangersRefused(address);
        assertRefused(address, tls(USER, "risk"), ErrorCode.ACCESS_DENIED);
        assertRefused(address, tls(BROKER, "b2"), ErrorCode.ACCESS_DENIED);
        assertEquals(200, HttpAnswer.get(address, "/metrics", tls(BROKER, "b1")).status());
        final HttpAnswer metrics = HttpAnswer.get(address, "/metrics", tls(ADMIN, "admin"));
        assertEquals(1, metrics.value("perigee_policy_version{broker=\"b1\"}"));
        assertEquals(servers.credentials(BROKER, "b1").identity().expiryMs() / 1000,
            metrics.value("perigee_credentials_expiry_time_seconds"));
        assertTrue(metrics.value("perigee_connections_refused_total") >= 10);

        final Path audit = directory.resolve("data/logs/audit.log");
        Await.until(() -> Stream.of("change principal=\"admin admin\"", "refusal principal=\"user risk\"", "PG-7002",
            "PG-7003", "PG-7004", "PG-7005").allMatch(Files.readString(audit)::contains));
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(audit)));
    }

    @Test
    void shouldGuardEveryRouteOfANameServer() throws Exception
    {
        final String address = servers.nameServer(0, "").httpAddress();
        final SSLContext resumed = tls(ADMIN, "ex");
        assertEquals(200, HttpAnswer.get(address, "/metrics", resumed).status());
        servers.revokeAtNameServers(servers.credentials(ADMIN, "ex"));
        assertRefused(address, resumed, ErrorCode.CREDENTIALS_REVOKED);
        assertStrangersRefused(address);
    }

    @Test
    void shouldServeOnlyTheAddressOfTheEndpointOnASharedListener() throws IOException
    {
        final TcpListener listener = new TcpListener(new InetSocketAddress("127.0.0.1", 0), null);
        servers.own(HttpEndpoint.start(listener, new InetSocketAddress("127.0.0.2", 0), null, null));
        assertThrows(IOException.class, () -> HttpAnswer.get("127.0.0.1:" + listener.port(), "/health"));
    }

    private void assertStrangersRefused(final String address) throws Exception
    {
        assertRefused(address, null, ErrorCode.CREDENTIALS_REQUIRED);
        assertRefused(address, BadCredentials.none(SecuredServers.AUTHORITY), ErrorCode.CREDENTIALS_REQUIRED);
        assertRefused(address, tls(ADMIN, "ex"), ErrorCode.CREDENTIALS_REVOKED);
        for (final Credentials bad : List.of(BadCredentials.foreign(SecuredServers.AUTHORITY, ADMIN, "admin"),
            BadCredentials.expired(SecuredServers.AUTHORITY, ADMIN, "admin")))
        {
            for (final HttpRoute route : HttpRoute.values())
            {
                assertThrows(IOException.class, () -> HttpAnswer.get(address, route.path, bad.sslContext()));
            }
        }
    }

    private static void assertRefused(final String address, final SSLContext tls, final ErrorCode code)
        throws IOException
    {
        for (final HttpRoute route : HttpRoute.values())
        {
            final HttpAnswer answer = HttpAnswer.get(address, route.path, tls);
            assertEquals(HttpRoute.HEALTH == route ? 200 : 403, answer.status());
            assertTrue(answer.text().matches("(ok|" + code.label() + ".*)\n"), answer.text());
        }
    }

    private SSLContext tls(final Principal.Kind kind, final String name)
    {
        return servers.credentials(kind, name).sslContext();
    }
}
