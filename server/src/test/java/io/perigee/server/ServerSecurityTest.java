package io.perigee.server;

import io.perigee.broker.config.BrokerContext;
import io.perigee.nameserver.RegistrationContext;
import io.perigee.protocol.access.Principal;
import io.perigee.protocol.access.SecurityMode;
import io.perigee.server.terminal.CommandException;
import io.perigee.transport.aeron.AeronServerContext;
import io.perigee.transport.tls.CredentialsFile;
import io.perigee.transport.tls.TestAuthority;
import org.agrona.concurrent.SystemEpochClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import static io.perigee.protocol.access.Principal.Kind.BROKER;
import static io.perigee.protocol.access.Principal.Kind.USER;
import static io.perigee.server.PerigeeServerContext.CREDENTIALS;
import static io.perigee.server.PerigeeServerContext.REVOKED;
import static io.perigee.server.PerigeeServerContext.SECURITY_MODE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** No test here binds a socket. */
class ServerSecurityTest
{
    private static final TestAuthority AUTHORITY = new TestAuthority("prod");

    private final List<String> notices = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    @TempDir
    private Path directory;

    @Test
    void shouldListenBeyondLoopbackOnlyWithCredentialsOrOnRequest()
    {
        open(new PerigeeServerContext());
        open(context(BROKER).set(AeronServerContext.BIND_HOST, "0.0.0.0"));
        assertEquals(List.of(), warnings);
        assertRefused(new PerigeeServerContext().set(AeronServerContext.BIND_HOST, "0.0.0.0"), "without credentials");
        open(new PerigeeServerContext().set(AeronServerContext.BIND_HOST, "0.0.0.0").set(SECURITY_MODE, "off"));
        assertTrue(warnings.get(0).contains("0.0.0.0 without access control"), warnings.toString());
    }

    @Test
    void shouldAdviseAnAddressForABrokerOnAllAddresses()
    {
        final PerigeeServerContext context = new PerigeeServerContext().set(AeronServerContext.BIND_HOST, "0.0.0.0");
        final String hint = assertThrows(CommandException.class, () -> open(context)).hint();
        assertTrue(hint.matches("(?s).*b0.pem (--advertise [0-9.]+)\\.\n.*--security off \\1\\."), hint);

        context.set(AeronServerContext.ADVERTISED_HOST, "10.0.0.1");
        assertTrue(assertThrows(CommandException.class, () -> open(context)).hint().endsWith("--security off."));
    }

    @Test
    void shouldTakeNamesAndModeFromTheCredentials()
    {
        final PerigeeServerContext context = context(BROKER).adoptNames();
        assertEquals("b7 prod", context.get(BrokerContext.NAME) + " " + context.get(RegistrationContext.CLUSTER));
        assertEquals(SecurityMode.REQUIRED, context.securityMode());
        assertEquals("b0", context(BROKER).set(SECURITY_MODE, "Off").adoptNames().get(BrokerContext.NAME));
    }

    @Test
    void shouldNameEachContradiction()
    {
        assertRefused(context(USER), "belongs to user b7, not to a broker");
        assertRefused(context(BROKER).adoptNames().set(BrokerContext.NAME, "b0"), "to broker b7, not to b0");
        assertRefused(context(BROKER).set(RegistrationContext.CLUSTER, "test"), "to cluster prod, not to test");
        assertRefused(context(BROKER).set(SECURITY_MODE, "on"), "off, optional or required");
        assertRefused(context(BROKER).set(REVOKED, "risk"), "hexadecimal");
        assertRefused(new PerigeeServerContext().set(SECURITY_MODE, "required"), "has no credentials");
    }

    @Test
    void shouldWarnDailyBeforeTheEndAndReportARotation()
    {
        final Path path = AUTHORITY.issue(directory, BROKER, "b0");
        final CredentialsFile file = new CredentialsFile(path, SystemEpochClock.INSTANCE, warnings::add);
        final List<Integer> counts = new ArrayList<>();
        try (CredentialsWatch watch = new CredentialsWatch(file, notices::add, warnings::add))
        {
            for (final int hoursLeft : List.of(721, 720, 700, 696, 1, -1, -2))
            {
                watch.check(file.current().identity().expiryMs() - TimeUnit.HOURS.toMillis(hoursLeft));
                counts.add(warnings.size());
            }
            TestAuthority.write(path, AUTHORITY.issue(BROKER, "b0"));
            watch.check(0);
            watch.check(0);
        }
        assertEquals(List.of(0, 1, 1, 2, 3, 4, 4), counts);
        assertEquals(1, notices.size());
        assertTrue(notices.get(0).contains(file.current().identity().serial()));
    }

    @Test
    void shouldKeepRevocationsWhenTheFileIsEmptyOrBroken() throws IOException
    {
        final Path file = directory.resolve("nameserver.conf");
        final RevokedSerials revoked =
            new RevokedSerials(new PerigeeServerContext().configFile(file), notices::add, warnings::add);
        for (final String text : List.of("\uFEFF" + REVOKED + " = [\"00:1A\", 12e4]\r\n", "", REVOKED + " = [ris"))
        {
            Files.writeString(file, text);
            revoked.refresh();
            revoked.refresh();
            assertTrue(revoked.contains("1a") && revoked.contains("12e4"), warnings.toString());
        }
        assertEquals(1, warnings.size());
    }

    @Test
    void shouldShareAListenerWhereAddressesOverlap()
    {
        final InetSocketAddress all = new InetSocketAddress(5);
        final InetSocketAddress one = new InetSocketAddress("127.0.0.1", 5);
        assertEquals(all, TcpPorts.shared(all, one));
        assertEquals(all, TcpPorts.shared(one, all));
        assertEquals(one, TcpPorts.shared(one, one));
        assertNull(TcpPorts.shared(one, new InetSocketAddress("127.0.0.2", 5)));
        assertNull(TcpPorts.shared(all, new InetSocketAddress(6)));
    }

    private PerigeeServerContext context(final Principal.Kind kind)
    {
        return new PerigeeServerContext().set(CREDENTIALS, AUTHORITY.issue(directory, kind, "b7").toString());
    }

    private void open(final PerigeeServerContext context)
    {
        new ServerSecurity(context.adoptNames(), BROKER, notices::add, warnings::add, notices::add).close();
    }

    private void assertRefused(final PerigeeServerContext context, final String part)
    {
        final String message = assertThrows(RuntimeException.class, () -> open(context)).getMessage();
        assertTrue(message.contains(part), message);
    }
}
