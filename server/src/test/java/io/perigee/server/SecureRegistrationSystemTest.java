package io.perigee.server;

import io.perigee.broker.config.BrokerContext;
import io.perigee.process.Await;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ReplicaRole;
import io.perigee.server.metrics.HttpAnswer;
import io.perigee.transport.TransportException;
import io.perigee.transport.tls.TestAuthority;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

import static io.perigee.protocol.access.Principal.Kind.BROKER;
import static io.perigee.protocol.access.Principal.Kind.USER;
import static io.perigee.server.PerigeeServerContext.HTTP_ADDRESS;
import static io.perigee.server.PerigeeServerContext.NAMESERVERS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

@Tag("system")
@Timeout(90)
class SecureRegistrationSystemTest extends SecuredFixture
{
    private final List<String> warnings = new CopyOnWriteArrayList<>();

    @Test
    void shouldRegisterWithNeighboursInEveryModeAndUnregister() throws IOException
    {
        final int port = FreePorts.find("127.0.0.1", 3);
        final List<NameServerProcess> all = List.of(servers.nameServer(port, "required"),
            servers.nameServer(port + 1, "optional"), servers.nameServer(port + 2, "off"));
        final PerigeeServer broker =
            launch("a", "optional", all.stream().map(NameServerProcess::address).collect(Collectors.joining(",")));
        Await.until(() -> 3 == secure(all.get(0)) + secure(all.get(1)) + plain(all.get(2)));
        assertEquals(0, plain(all.get(1)));
        broker.close();
        Await.until(() -> 0 == secure(all.get(0)) + secure(all.get(1)) + plain(all.get(2)));
    }

    @Test
    void shouldReportWhyANameServerCannotBeUsed() throws IOException
    {
        final NameServerProcess secured = servers.nameServer(0, "required");
        final NameServerProcess open = servers.nameServer(0, "off");
        launch("a", "required", secured.address() + "," + open.address());
        Await.until(() -> 1 == secure(secured));

        servers.revokeAtNameServers(servers.credentials(BROKER, "b1"));
        Await.until(() -> 0 == secure(secured) && warnings.toString().contains("PG-7005: NameServer"));
        Await.until(() -> servers.nameServerLog().contains("of broker b1 is revoked"));
        TestAuthority.write(servers.file(BROKER, "b1"), SecuredServers.AUTHORITY.issue(BROKER, "b1"));
        Await.until(() -> 1 == secure(secured));

        Await.until(() -> warnings.toString().contains(open.address() + " does not answer TLS"));
        assertEquals(0, plain(open));
    }

    @Test
    @Tag("long")
    void shouldServeASlaveAndRefuseASecondMasterFromTheProcessOfABroker()
    {
        final PerigeeServer master = servers.own(Servers.launch(servers.broker("a", "").set(HTTP_ADDRESS, "off")));
        final PerigeeServer slave = servers.own(Servers.launch(
            servers.broker("b", "").set(NAMESERVERS, master.nameServer()).set(BrokerContext.ROLE, ReplicaRole.SLAVE)));
        assertEquals(master.broker().logId(), slave.broker().logId());
        assertEquals(ErrorCode.BROKER_NAME_TAKEN,
            assertThrows(TransportException.class, () -> launch("c", "", master.nameServer())).code());
    }

    private PerigeeServer launch(final String data, final String mode, final String nameServers)
    {
        return servers.own(
            Servers.launch(servers.broker(data, mode).set(NAMESERVERS, nameServers).warningHandler(warnings::add)));
    }

    private double secure(final NameServerProcess nameServer) throws IOException
    {
        return HttpAnswer.get(nameServer.httpAddress(), "/metrics", servers.credentials(USER, "ops").sslContext())
            .value("perigee_nameserver_brokers");
    }

    private static double plain(final NameServerProcess nameServer) throws IOException
    {
        return HttpAnswer.get(nameServer.httpAddress(), "/metrics").value("perigee_nameserver_plain_brokers");
    }
}
