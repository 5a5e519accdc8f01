package io.perigee.gateway;

import io.perigee.client.Admin;
import io.perigee.client.ClientContext;
import io.perigee.client.KeyQueues;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.process.Await;
import io.perigee.process.Deadline;
import io.perigee.protocol.ErrorCode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** One-way sends with a key go to queue 0 of the second broker, with their numbers as flags. */
@Tag("system")
@Timeout(120)
class HeldSendsTest extends AwayBrokerFixture
{
    private int sentCount;

    @Test
    void shouldStoreThemInOrderWhenTheBrokerReturns()
    {
        stopSecond();
        fixture.restartGateway();
        try (RawClient raw = new RawClient(address(SECOND)))
        {
            sendOneWay(raw, 500, 1);
            assertTrue(raw.call(send()).remark().contains(REMOVE));
        }
        assertEquals(0, refusedOneWaySends());
        assertEquals(500, waitingOneWaySends());
        assertTrue(fixture.notices("one-way sends to " + topic + " wait for second").get(0).contains(REMOVE));

        startSecond();
        assertStoredInOrder(SECOND, 500);
    }

    @Test
    void shouldKeepThemWhenTheNameServerReportsTheReturnBeforeTheBrokerAnswers()
    {
        final long pauseNs = TimeUnit.SECONDS.toNanos(8);
        stopSecond();
        fixture.restartGateway(
            new ClientContext().set(ClientContext.RECONNECT_MIN, pauseNs).set(ClientContext.RECONNECT_MAX, pauseNs));
        try (RawClient raw = new RawClient(address(SECOND)))
        {
            sendOneWay(raw, 3, 1);
            Await.until(() -> 3 == waitingOneWaySends());

            startSecond();
            Await.until(() ->
            {
                sendOneWay(raw, 1, 1);
                return !fixture.notices("broker second answers again").isEmpty();
            });
            assertStoredInOrder(SECOND, sentCount);
        }
    }

    @Test
    void shouldKeepTheirOrderThroughADrain()
    {
        try (RawClient raw = new RawClient(address(SECOND)); Admin admin = fixture.client().admin(SECOND))
        {
            admin.drainBroker();
            sendOneWay(raw, 500, 1);
            Await.until(() -> 500 == waitingOneWaySends() + refusedOneWaySends());
            assertEquals(0, refusedOneWaySends());

            admin.resumeBroker();
            Await.until(() ->
            {
                sendOneWay(raw, 1, 1);
                return 0 == waitingOneWaySends();
            });
            assertStoredInOrder(SECOND, sentCount);
        }
    }

    @Test
    void shouldRefuseThemBeyondTheLimitAndMoveTheRestAfterARemoval()
    {
        stopSecond();
        try (RawClient raw = new RawClient(address(SECOND)))
        {
            sendOneWay(raw, 20, 1 << 20);
            assertTrue(raw.call(send()).remark().contains(REMOVE));
        }
        assertEquals(16, waitingOneWaySends());
        assertEquals(4, refusedOneWaySends());
        assertFalse(fixture.notices(ErrorCode.ONE_WAY_LOST.label()).isEmpty());

        try (Admin admin = fixture.client().admin("b0"))
        {
            admin.removeBroker(SECOND);
        }
        assertStoredInOrder("b0", 16);
    }

    @Test
    void shouldReportThemWhenTheGatewayStops()
    {
        stopSecond();
        try (RawClient raw = new RawClient(address(SECOND)))
        {
            sendOneWay(raw, 3, 1);
            raw.call(send());
        }
        fixture.gateway().close();

        assertEquals(1, fixture.notices("refused one-way request ").size());
        assertTrue(fixture.notices("refused one-way requests (send): 2").get(0).contains("the gateway stops"));
    }

    @Test
    void shouldNotHoldALastValueWhoseKeyBelongsToAnotherBroker()
    {
        for (final String name : List.of("b0", SECOND))
        {
            try (Admin admin = fixture.client().admin(name))
            {
                admin.keepLastValues(topic, 100, 1024);
            }
        }
        stopSecond();
        fixture.restartGateway();
        final List<String> keys = IntStream.range(0, 16).mapToObj((i) -> "key-" + i).toList();
        final long atFirst = keys.stream().filter((key) -> KeyQueues.indexOf(key, queues.size()) < 2).count();

        try (RawClient raw = new RawClient(address(SECOND)))
        {
            keys.forEach((key) -> raw.sendOneWay(send().with("i", "KEYS\1" + key).body(new byte[1])));
            Await.until(() -> atFirst == storedAtFirst() && keys.size() - atFirst == waitingOneWaySends());
        }
        assertEquals(0, refusedOneWaySends());
    }

    private void sendOneWay(final RawClient raw, final int count, final int length)
    {
        for (int i = 0; i < count; i++)
        {
            raw.sendOneWay(send().with("h", sentCount++).with("i", "KEYS\1key").body(new byte[length]));
        }
    }

    private void assertStoredInOrder(final String broker, final int count)
    {
        try (Admin admin = fixture.client().admin(broker); RawClient raw = new RawClient(address(broker)))
        {
            final long surplus = sentCount - count;
            final boolean hasEnded = Deadline.after(Duration.ofSeconds(90)).await(
                () -> count <= admin.queueOffsets(topic, 0).maxOffset() || refusedOneWaySends() > surplus);
            assertTrue(hasEnded && surplus == refusedOneWaySends(), () -> waitingOneWaySends() + " wait, " +
                refusedOneWaySends() + " are refused: " + String.join("\n", fixture.notices("")));

            final List<Integer> flags = new ArrayList<>();
            while (flags.size() < admin.queueOffsets(topic, 0).maxOffset())
            {
                RawConsumer.messages(raw.call(Command.request(RequestCode.PULL_MESSAGE).with("consumerGroup", "risk")
                    .with("topic", topic).with("queueId", 0).with("queueOffset", flags.size()).with("maxMsgNums", 32)
                    .with("sysFlag", 4))).forEach((message) -> flags.add(message.getFlag()));
            }
            assertEquals(IntStream.range(0, count).boxed().toList(), flags);
            assertEquals(0, waitingOneWaySends());
        }
    }
}
