package io.perigee.gateway;

import io.perigee.broker.config.BrokerContext;
import io.perigee.client.Admin;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.nameserver.RegistrationContext;
import io.perigee.process.Await;
import io.perigee.protocol.access.Principal;
import io.perigee.server.FreePorts;
import io.perigee.server.NameServerProcess;
import io.perigee.server.PerigeeServer;
import io.perigee.server.PerigeeServerContext;
import io.perigee.transport.aeron.AeronClientContext;
import io.perigee.transport.aeron.AeronServerContext;
import io.perigee.transport.aeron.ChannelPreference;
import io.perigee.transport.tls.TestAuthority;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.Writer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.BiFunction;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("long")
@Timeout(120)
class SecondBrokerTest
{
    private final Command send = Command.request(RequestCode.SEND_MESSAGE_V2).with("b", "orders").with("e", 0);

    @TempDir
    Path directory;

    @Test
    void shouldServeLateBrokerOverUdpThroughItsRestart()
    {
        try (GatewayFixture fixture = overUdp())
        {
            final String firstAddress = fixture.brokerAddress();
            final int port = FreePorts.find("127.0.0.1", 2);
            PerigeeServer second = launch(fixture, port, "127.0.0.1");
            try (RawClient raw = new RawClient(awaitRoute(fixture)); RawClient first = new RawClient(firstAddress))
            {
                assertEquals(0, sendUntilAvailable(raw).intValue("queueOffset"));
                assertEquals(ResultCode.TOPIC_NOT_EXIST, first.call(send).code());
                assertEquals(ResultCode.SERVICE_NOT_AVAILABLE, first.call(Command.request(RequestCode.END_TRANSACTION)
                    .with("producerGroup", "payments").with("bname", "a-late")).code());

                second.close();
                assertEquals(ResultCode.SERVICE_NOT_AVAILABLE, raw.call(send).code());
                assertTrue(Stream.generate(() -> timeToRefuseQuery(raw)).limit(6).anyMatch((t) -> t.toSeconds() < 2));

                second = launch(fixture, port, "127.0.0.1");
                Await.until(() -> !fixture.gateway().status().isAway().get("a-late"));
                assertEquals(1, sendUntilAvailable(raw).intValue("queueOffset"));
            }
            finally
            {
                second.close();
            }
        }
    }

    @Test
    void shouldNotListTopicsWithoutRegisteredBrokerThatDoesNotAnswer()
    {
        try (GatewayFixture fixture = overUdp(); RawClient raw = fixture.rawNameServer())
        {
            Await.until(() -> 1 == fixture.gateway().status().brokerCount());
            final PerigeeServer unreachable = launch(fixture, FreePorts.find("127.0.0.1", 2), "127.0.0.2");
            try (unreachable)
            {
                awaitRoute(fixture);
                Await.until(() -> fixture.gateway().status().isAway().get("a-late"));
                final Command list = raw.call(Command.request(RequestCode.GET_ALL_TOPIC_LIST_FROM_NAMESERVER));

                assertEquals(ResultCode.SERVICE_NOT_AVAILABLE, list.code());
                assertTrue(list.remark().contains("a-late"), list.remark());
                assertEquals(1, fixture.gateway().status().brokerCount());
            }
        }
    }

    @Test
    void shouldApplyThePolicyOfTheBrokerOfAKey()
    {
        final TestAuthority authority = new TestAuthority("prod");
        final int port = FreePorts.find("127.0.0.1", 2);
        final NameServerProcess nameServer = NameServerProcess.launch(new PerigeeServerContext()
            .set(PerigeeServerContext.CREDENTIALS,
                authority.issue(directory, Principal.Kind.NAMESERVER, "n").toString())
            .set(PerigeeServerContext.PORT, port).set(PerigeeServerContext.HTTP_ADDRESS, "off"), Writer.nullWriter());
        final BiFunction<PerigeeServerContext, String, PerigeeServerContext> secure = (server, mode) -> server
            .topic("orders", 1).set(PerigeeServerContext.BROKER_PORT, 0).set(BrokerContext.NAME, mode)
            .set(PerigeeServerContext.NAMESERVERS, "127.0.0.1:" + port)
            .set(RegistrationContext.CLUSTER, "prod").set(PerigeeServerContext.SECURITY_MODE, mode)
            .set(PerigeeServerContext.CREDENTIALS, authority.issue(directory, Principal.Kind.BROKER, mode).toString());
        try (nameServer;
            GatewayFixture fixture = new GatewayFixture((server) -> secure.apply(server, "optional"), (it) -> {});
            Admin admin = fixture.client().admin("optional");
            PerigeeServer second = PerigeeServer.launch(
                secure.apply(fixture.secondBroker(directory.resolve("data")), "required")))
        {
            fixture.awaitSecondBroker(second);
            admin.keepLastValues("orders", 10, 1024);

            try (RawClient raw = new RawClient(awaitRoute(fixture)))
            {
                send.with("i", "KEYS\1b").body(new byte[1]);
                Await.until(() -> ResultCode.SUCCESS == raw.call(send).code());
                assertEquals(ResultCode.NO_PERMISSION, raw.call(send.with("i", "KEYS\1a")).code());
            }
        }
    }

    private static GatewayFixture overUdp()
    {
        final AeronClientContext udp = new AeronClientContext().set(AeronClientContext.CHANNEL, ChannelPreference.UDP);
        return new GatewayFixture((server) -> {}, (gateway) -> gateway.client().aeronContext(udp));
    }

    private static Duration timeToRefuseQuery(final RawClient raw)
    {
        final long startNs = System.nanoTime();
        assertEquals(ResultCode.SERVICE_NOT_AVAILABLE,
            raw.call(Command.request(RequestCode.GET_MAX_OFFSET).with("topic", "orders").with("queueId", 0)).code());
        return Duration.ofNanos(System.nanoTime() - startNs);
    }

    private Command sendUntilAvailable(final RawClient raw)
    {
        return Stream.generate(() -> raw.call(send)).limit(500)
            .filter((response) -> ResultCode.SERVICE_NOT_AVAILABLE != response.code()).findFirst().orElseThrow();
    }

    private static String awaitRoute(final GatewayFixture fixture)
    {
        try (RawClient raw = fixture.rawNameServer())
        {
            final Command query = Command.request(RequestCode.GET_ROUTEINFO_BY_TOPIC).with("topic", "orders");
            Await.until(() -> ResultCode.SUCCESS == raw.call(query).code());
            return raw.call(query).json().objects("brokerDatas").get(0).object("brokerAddrs").text("0");
        }
    }

    private PerigeeServer launch(final GatewayFixture fixture, final int port, final String advertisedHost)
    {
        final PerigeeServer server = PerigeeServer.launch(fixture.secondBroker(directory)
            .set(PerigeeServerContext.BROKER_PORT, port)
            .set(AeronServerContext.ADVERTISED_HOST, advertisedHost)
            .set(BrokerContext.NAME, "a-late")
            .topic("orders", 1));
        assertTrue(server.awaitReady(Duration.ofSeconds(60)));
        return server;
    }
}
