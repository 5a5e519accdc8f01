package io.perigee.gateway;

import io.perigee.client.Admin;
import io.perigee.client.ClientContext;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.gateway.session.GroupSession;
import io.perigee.process.Await;
import io.perigee.protocol.access.SystemTopics;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

import static org.junit.jupiter.api.Assertions.assertEquals;

@Tag("system")
@Timeout(60)
class StandbyTest
{
    @Test
    void shouldRouteToActiveGatewayUntilItIsGone()
    {
        try (GatewayFixture fixture = new GatewayFixture((server) -> {}, (gateway) -> {}))
        {
            final String broker = fixture.brokerName();
            final String active = fixture.brokerAddress();
            Await.until(() -> fixture.admin(Admin::listGroups).stream()
                .anyMatch((group) -> group.members().contains(active)));

            final List<String> notices = new CopyOnWriteArrayList<>();
            final GatewayContext context = new GatewayContext().set(GatewayContext.PORT, 0)
                .errorHandler(fixture.errors()::add)
                .client(new ClientContext().nameServers(fixture.nameServer())).noticeHandler(notices::add);
            try (Gateway standby = Gateway.launch(context))
            {
                Await.until(() -> active.equals(route(standby, broker)));
                final String own = notices.get(0).replace("serving broker " + broker + " at ", "");
                assertEquals(ResultCode.SERVICE_NOT_AVAILABLE, heartbeat(own));

                fixture.gateway().close();

                Await.until(() -> own.equals(route(standby, broker)));
                assertEquals(ResultCode.SUCCESS, heartbeat(own));
            }
        }
    }

    @Test
    void shouldEndPullsButStoreOneWaySendsAfterLosingTheElection()
    {
        try (GatewayFixture fixture = new GatewayFixture((server) -> {}, (gateway) -> {});
            RawConsumer consumer = new RawConsumer(fixture);
            Admin admin = fixture.client().admin())
        {
            final GroupSession rival = new GroupSession(
                fixture.client().auxiliary().context().clientId("rival"), fixture.brokerName(), () -> {});
            consumer.join("CONSUME_PASSIVELY");
            consumer.raw.send(consumer.pull(0).with("sysFlag", 6).with("suspendTimeoutMillis", 30_000));
            Await.until(() -> admin.listGroups().stream().anyMatch((it) -> SystemTopics.GATEWAY.equals(it.name())));
            while (!tryJoin(rival))
            {
                // A reset ends the session of the elected gateway.
                admin.resetOffsets(SystemTopics.GATEWAY, consumer.topic, 0);
            }
            Await.until(() ->
            {
                rival.poll(System.nanoTime());
                return fixture.gateway().status().consumers().isEmpty();
            });

            consumer.raw.sendOneWay(Command.request(RequestCode.SEND_MESSAGE).with("topic", consumer.topic)
                .with("producerGroup", "producers").with("queueId", 0).with("sysFlag", 0).with("flag", 0)
                .with("bornTimestamp", 1).body(new byte[7]));

            assertEquals(ResultCode.SERVICE_NOT_AVAILABLE, consumer.raw.nextResponse().code());
            assertEquals(7, fixture.readNatively(consumer.topic, 1).get(0).getBody().length);
            rival.close();
        }
    }

    private static boolean tryJoin(final GroupSession session)
    {
        final CompletableFuture<?> joined = session.join(SystemTopics.GATEWAY);
        Await.until(() ->
        {
            session.poll(System.nanoTime());
            return joined.isDone();
        });
        return !joined.isCompletedExceptionally();
    }

    private static String route(final Gateway gateway, final String broker)
    {
        try (RawClient raw = new RawClient(gateway.address()))
        {
            return raw.call(Command.request(RequestCode.GET_BROKER_CLUSTER_INFO)).json()
                .object("brokerAddrTable").object(broker).object("brokerAddrs").text("0");
        }
    }

    private static int heartbeat(final String address)
    {
        try (RawClient raw = new RawClient(address))
        {
            return raw.call(Command.request(RequestCode.HEART_BEAT).json(Map.of("clientID", "one"))).code();
        }
    }
}
