package io.perigee.gateway;

import io.perigee.client.Admin;
import io.perigee.client.KeyQueues;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.process.Await;
import io.perigee.protocol.Permission;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.List;
import java.util.Map;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

@Tag("system")
@Timeout(120)
class AwayBrokerTest extends AwayBrokerFixture
{
    @Test
    void shouldKeepTheQueuesOfKeysUntilTheBrokerIsRemoved() throws Exception
    {
        stopSecond();
        assertKeysStayAndOtherSendsMove(REMOVE);
        fixture.restartGateway();
        assertKeysStayAndOtherSendsMove(REMOVE);
        assertFalse(fixture.notices(REMOVE).isEmpty());

        try (Admin admin = fixture.client().admin("b0"))
        {
            admin.removeBroker(SECOND);
        }

        Await.until(() -> 2 == fixture.producer().fetchPublishMessageQueues(topic).size());
        Await.until(() -> Map.of("b0", false).equals(fixture.gateway().status().isAway()));
    }

    @Test
    void shouldKeepTheQueuesOfKeysWhileTheBrokerIsDrained() throws Exception
    {
        try (Admin admin = fixture.client().admin(SECOND))
        {
            admin.drainBroker();
            Await.until(() -> admin.brokers(topic).stream().anyMatch((it) -> !Permission.isWritable(it.permission())));
        }

        assertKeysStayAndOtherSendsMove("cluster resume");
    }

    @Test
    void shouldKeepTheBrokerOfALastValue() throws Exception
    {
        for (final String name : List.of("b0", SECOND))
        {
            try (Admin admin = fixture.client().admin(name))
            {
                admin.keepLastValues(topic, 10, 1024);
            }
        }
        stopSecond();
        fixture.restartGateway();

        for (int i = 0; i < 8; i++)
        {
            final Message value = new Message(topic, "", "key-" + i, new byte[1]);
            final MessageQueue queue = queues.get(KeyQueues.indexOf(value.getKeys(), queues.size()));
            if (SECOND.equals(queue.getBrokerName()))
            {
                assertNamesSecond(() -> fixture.producer().send(value, queues.get(0)));
            }
            else
            {
                assertEquals(queue, fixture.producer().send(value).getMessageQueue());
            }
        }
    }

    @Test
    void shouldAnswerForTheMembersAtTheAwayBroker()
    {
        stopSecond();
        fixture.restartGateway();
        try (RawClient first = new RawClient(address("b0")); RawClient away = new RawClient(address(SECOND)))
        {
            assertEquals(ResultCode.SUCCESS, first.call(Command.request(RequestCode.HEART_BEAT).json(
                Map.of("clientID", "one", "consumerDataSet", List.of(Map.of("groupName", "risk"))))).code());

            final Command members =
                away.call(Command.request(RequestCode.GET_CONSUMER_LIST_BY_GROUP).with("consumerGroup", "risk"));

            assertEquals("{\"consumerIdList\":[\"one\"]}", new String(members.body(), UTF_8));
            // An old client takes an error for a new group, and would wait for a timeout in each queue.
            final byte[] query = RawClient.frame(Command.request(RequestCode.QUERY_CONSUMER_OFFSET)
                .with("consumerGroup", "risk").with("topic", topic).with("queueId", 0));
            away.write(new String(query, ISO_8859_1).replace(":" + Command.VERSION, ":400").getBytes(ISO_8859_1));
            assertNull(away.nextResponse());
        }
    }

    @Test
    void shouldStoreASendAtTheBrokerThatItNamesAfterPortsHaveChanged() throws Exception
    {
        try (RawClient raw = new RawClient(address("b0")))
        {
            assertEquals(ResultCode.SUCCESS, raw.call(send().with("n", SECOND)).code());
        }

        try (Admin admin = fixture.client().admin(SECOND))
        {
            assertEquals(1, admin.queueOffsets(topic, 0).maxOffset());
        }
    }
}
