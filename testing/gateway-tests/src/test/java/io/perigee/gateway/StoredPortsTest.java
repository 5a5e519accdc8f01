package io.perigee.gateway;

import io.perigee.broker.config.BrokerContext;
import io.perigee.client.Admin;
import io.perigee.client.BrokerInfo;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.process.Await;
import io.perigee.server.FreePorts;
import io.perigee.server.PerigeeServer;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The names of the added brokers sort before that of the first one, b0. */
@Tag("system")
@Timeout(120)
class StoredPortsTest
{
    private final int port = FreePorts.find("127.0.0.1", 16);
    private final List<PerigeeServer> added = new ArrayList<>();
    private int gatewayPort;
    private String listed = "";
    private final GatewayFixture fixture = new GatewayFixture((server) -> {}, this::configure);

    @TempDir
    private Path directory;

    @AfterEach
    void close()
    {
        CloseHelper.closeAll(() -> CloseHelper.closeAll(added), fixture);
    }

    @Test
    void shouldNeverGiveAPortToAnotherBroker()
    {
        restartWithFixedPorts();
        assertEquals(List.of(0), indexes("b0"));

        fixture.gateway().close();
        final PerigeeServer second = add("a2");
        fixture.restartGateway();
        assertEquals(List.of(0, 1), indexes("b0", "a2"));

        stop(second);
        fixture.restartGateway();
        assertEquals(List.of(0, 1), indexes("b0", "a2"));

        try (Admin admin = fixture.client().admin("b0"))
        {
            admin.removeBroker("a2");
        }
        Await.until(() -> 1 == fixture.admin(Admin::brokers).size());
        fixture.restartGateway();
        add("a1");
        assertEquals(List.of(0, 2), indexes("b0", "a1"));
        awaitRows("a1", 3);
    }

    @Test
    void shouldKeepListedPortsWithoutTheList()
    {
        add("a1");
        listed = "b0,a1";
        restartWithFixedPorts();
        assertEquals(List.of(0, 1), indexes("b0", "a1"));
        awaitRows("a1", 2);

        listed = "";
        fixture.restartGateway();
        assertEquals(List.of(0, 1), indexes("b0", "a1"));
    }

    @Test
    void shouldLeaveOutThePortsThatOnlyAnAwayBrokerMayHaveStored()
    {
        stop(add("a1"));
        restartWithFixedPorts();

        assertEquals(List.of(2, 3), indexes("a1", "b0"));
        assertEquals(1, fixture.notices("leaving out the next 2 ports").size());
    }

    private void configure(final GatewayContext gateway)
    {
        gateway.set(GatewayContext.PORT, gatewayPort).set(GatewayContext.BROKER_PORT, port + 3)
            .set(GatewayContext.BROKERS, listed);
    }

    private void restartWithFixedPorts()
    {
        gatewayPort = port;
        fixture.restartGateway();
    }

    private PerigeeServer add(final String name)
    {
        final PerigeeServer server =
            PerigeeServer.launch(fixture.secondBroker(directory.resolve(name)).set(BrokerContext.NAME, name));
        added.add(server);
        assertTrue(server.awaitReady(Duration.ofSeconds(60)));
        Await.until(() -> fixture.admin(Admin::brokers).stream().anyMatch((broker) -> name.equals(broker.name())));

        return server;
    }

    private void stop(final PerigeeServer server)
    {
        fixture.awaitSecondBroker(server);
        fixture.gateway().close();
        server.close();
        Await.until(() -> fixture.admin(Admin::brokers).stream().anyMatch(BrokerInfo::isAway));
    }

    private void awaitRows(final String broker, final int count)
    {
        try (Admin admin = fixture.client().admin(broker))
        {
            Await.until(() -> admin.listTopics().stream().anyMatch((topic) -> "PERIGEE_GATEWAY".equals(topic.name())) &&
                count == admin.queueOffsets("PERIGEE_GATEWAY", 0).maxOffset());
        }
    }

    private List<Integer> indexes(final String... brokers)
    {
        Await.until(() -> brokers.length == fixture.gateway().status().isAway().size());
        try (RawClient raw = fixture.rawNameServer())
        {
            final Command cluster = raw.call(Command.request(RequestCode.GET_BROKER_CLUSTER_INFO));
            assertEquals(ResultCode.SUCCESS, cluster.code(), cluster.remark());

            return List.of(brokers).stream()
                .map((name) -> cluster.json().object("brokerAddrTable").object(name).object("brokerAddrs").text("0"))
                .map((address) -> (Integer.parseInt(address.split(":")[1]) - port - 3) / 4).toList();
        }
    }
}
