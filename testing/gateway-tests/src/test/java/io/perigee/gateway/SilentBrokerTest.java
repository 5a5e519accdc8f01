package io.perigee.gateway;

import io.perigee.client.Admin;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.JsonObject;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.process.Await;
import io.perigee.process.ChildProcess;
import io.perigee.process.Deadline;
import io.perigee.process.JavaCommand;
import io.perigee.server.command.PerigeeCommand;
import org.agrona.CloseHelper;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.remoting.exception.RemotingSendRequestException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A second broker is suspended. Until it continues, the gateway cannot distinguish it from a killed one. */
@Tag("system")
@Timeout(120)
class SilentBrokerTest
{
    private static final String SECOND = "second";
    private static final String OWN_TOPIC = "own";

    private final GatewayFixture fixture = new GatewayFixture((server) -> {}, (gateway) -> {});
    private final RawClient nameServer = fixture.rawNameServer();
    private final String sharedTopic = fixture.newTopic(1);
    private ChildProcess second;
    private RawClient raw;

    @BeforeEach
    void startSecondBroker(@TempDir final Path directory)
    {
        second = new ChildProcess(SECOND, JavaCommand.of(
            List.of("-XX:TieredStopAtLevel=1", "-Xmx128m", "-Dperigee.broker.warm.up=0"),
            PerigeeCommand.class.getName(),
            List.of("broker", "--nameserver", fixture.nameServer(), "--name", SECOND, "--port", "0", "--http", "off",
                "--data", directory.resolve("data").toString(), "--idle", "backoff")), directory.resolve("output"));
        second.awaitLine("ready in ", Duration.ofMinutes(1));
        try (Admin admin = fixture.client().admin(SECOND).timeout(Duration.ofSeconds(30)))
        {
            admin.createTopic(OWN_TOPIC, 1);
            admin.createTopic(sharedTopic, 1);
        }
        Await.until(() -> 2 == route(sharedTopic).size());
        raw = new RawClient(route(OWN_TOPIC).get(0).object("brokerAddrs").text("0"));
        Await.until(() -> ResultCode.SUCCESS == raw.call(send(OWN_TOPIC)).code());
        Await.until(() -> ResultCode.SUCCESS == raw.call(send(sharedTopic)).code());
    }

    @AfterEach
    void close()
    {
        CloseHelper.closeAll(() -> second.suspend(false), second, raw, nameServer, fixture);
    }

    @Test
    void shouldMoveOnlySendsThatAnotherBrokerCanTake() throws Exception
    {
        final Message message = new Message(sharedTopic, new byte[1]);
        final MessageQueue queue = new MessageQueue(sharedTopic, SECOND, 0);
        fixture.producer().send(message);
        fixture.producer().send(message);

        final int connectionCount = fixture.gateway().status().connectionCount();
        second.suspend(true);
        raw.send(send(OWN_TOPIC));
        for (int i = 0; i < 10; i++)
        {
            assertNotEquals(SECOND, fixture.producer().send(message, 3_000).getMessageQueue().getBrokerName());
        }
        for (int i = 0; i < 10; i++)
        {
            assertNotEquals(SECOND, fixture.sendAsynchronously(message).get().getMessageQueue().getBrokerName());
        }
        Await.until(() -> fixture.gateway().status().connectionCount() <= connectionCount);
        fixture.producer().sendOneway(new Message(sharedTopic, "", "one-way", new byte[1]), queue);
        // It follows on the same connection, so the one-way send has arrived.
        assertThrows(RemotingSendRequestException.class, () -> fixture.producer().send(message, queue));
        sendOneWayAcrossTheEndOfItsConnection("late");
        Await.until(() -> fixture.gateway().status().isStale().get(SECOND) &&
            !fixture.notices(SECOND + ": consumers may be missing new messages").isEmpty());
        second.suspend(false);
        Await.until(() -> !fixture.gateway().status().isStale().get(SECOND) &&
            !fixture.notices(SECOND + ": consumers read from a current replica again").isEmpty());

        assertEquals(1, raw.nextResponse().intValue("queueOffset"));
        Await.until(() -> ResultCode.SUCCESS == raw.call(send(sharedTopic)).code());
        try (Admin admin = fixture.client().admin(SECOND))
        {
            for (final String key : List.of("one-way", "late"))
            {
                assertTrue(Deadline.after(Duration.ofSeconds(20)).await(
                    () -> !admin.queryMessage(sharedTopic, key, 1, 0, Long.MAX_VALUE).messages().isEmpty()), key);
            }
        }
    }

    @Test
    @Tag("long")
    void shouldMoveSendsOnceAnotherBrokerHasTheirTopic()
    {
        second.suspend(true);
        raw.send(send(OWN_TOPIC));
        raw.send(send(sharedTopic));
        assertEquals(ResultCode.GO_AWAY, raw.nextResponse().code());
        try (Admin admin = fixture.client().admin("b0"))
        {
            admin.forceCreateTopic(OWN_TOPIC, 1);
        }

        assertEquals(ResultCode.GO_AWAY, raw.nextResponse().code());
        assertFalse(fixture.gateway().status().isAway().get(SECOND), "the send has waited for the whole outage");
    }

    @Test
    @Tag("long")
    void shouldKeepBrokerInRoutesAndRefuseItsRequestsUntilItReturns()
    {
        second.suspend(true);
        Await.until(() -> fixture.gateway().status().isAway().get(SECOND));

        assertEquals(2, route(sharedTopic).size());
        assertEquals(2, route("%RETRY%risk").size());
        final Command cluster = nameServer.call(Command.request(RequestCode.GET_BROKER_CLUSTER_INFO));
        assertTrue(new String(cluster.body(), UTF_8).contains(SECOND));
        assertTrue(raw.call(send(OWN_TOPIC)).remark().contains("perigee cluster remove second"));

        second.suspend(false);
        Await.until(() -> ResultCode.SUCCESS == raw.call(send(OWN_TOPIC)).code());
    }

    @Test
    @Tag("long")
    void shouldNotReportEmptyQueueToPopBeforeTheBrokerHasAnswered()
    {
        final Command pop = Command.request(RequestCode.POP_MESSAGE).with("consumerGroup", "risk")
            .with("topic", sharedTopic).with("queueId", 0).with("maxMsgNums", 1).with("invisibleTime", 60_000);
        try (RawClient first = fixture.rawBroker())
        {
            second.suspend(true);
            raw.send(pop);
            assertEquals(ResultCode.POLLING_TIMEOUT, first.call(pop.with("pollTime", 300)).code());
            second.suspend(false);
        }

        assertEquals(ResultCode.SUCCESS, raw.nextResponse().code());
    }

    @Test
    void shouldKeepOneWaySendForABrokerThatANewGatewayStillAwaits()
    {
        second.suspend(true);
        fixture.restartGateway();
        try (RawClient first = new RawClient(fixture.brokerAddress("b0"));
            Admin admin = fixture.client().admin(SECOND).timeout(Duration.ofSeconds(30)))
        {
            first.sendOneWay(send(OWN_TOPIC).with("n", SECOND).with("i", "KEYS\1key"));
            assertEquals(ResultCode.SUCCESS, first.call(send(sharedTopic)).code());
            assertEquals(List.of(), fixture.notices("refused one-way request"));

            second.suspend(false);
            Await.until(() -> 2 == admin.queueOffsets(OWN_TOPIC, 0).maxOffset());
        }
    }

    @Test
    void shouldRefuseSendsWhileTheGatewayStops() throws Exception
    {
        // With a key, the one-way send stays at the suspended broker, and the stop waits for it.
        final Message message = new Message(sharedTopic, "", "key", new byte[1]);
        final MessageQueue queue = new MessageQueue(sharedTopic, SECOND, 0);
        fixture.producer().send(message, queue);
        second.suspend(true);
        fixture.producer().sendOneway(message, queue);
        assertThrows(RemotingSendRequestException.class, () -> fixture.producer().send(message, queue));

        final Thread closer = new Thread(fixture.gateway()::close);
        closer.start();
        Await.until(() -> Thread.State.WAITING == closer.getState());

        assertEquals(ResultCode.SERVICE_NOT_AVAILABLE, raw.call(send(OWN_TOPIC)).code());
        second.suspend(false);
        closer.join();
    }

    /** The connection in use is idle for longer than the one that its client has left. */
    private void sendOneWayAcrossTheEndOfItsConnection(final String key)
    {
        final String address = route(OWN_TOPIC).get(0).object("brokerAddrs").text("0");
        final Command unserved = Command.request(0);
        try (RawClient left = new RawClient(address); RawClient used = new RawClient(address))
        {
            assertEquals(ResultCode.GO_AWAY, left.call(send(sharedTopic)).code());
            assertEquals(ResultCode.GO_AWAY, used.call(send(sharedTopic)).code());
            left.call(unserved);

            assertNull(left.nextResponse());
            left.sendOneWay(send(sharedTopic).with("i", "KEYS\1" + key));
            assertNotNull(used.call(unserved), "the connection in use was closed");
        }
    }

    private List<JsonObject> route(final String topic)
    {
        return nameServer.call(Command.request(RequestCode.GET_ROUTEINFO_BY_TOPIC).with("topic", topic))
            .json().objects("brokerDatas");
    }

    private static Command send(final String topic)
    {
        return Command.request(RequestCode.SEND_MESSAGE_V2).with("b", topic).with("e", 0);
    }
}
