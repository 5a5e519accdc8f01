package io.perigee.gateway;

import io.perigee.broker.config.BrokerContext;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.process.Await;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("system")
@Timeout(60)
class RoutesTest
{
    private final GatewayFixture fixture = GatewayFixture.shared();

    @Test
    void shouldListQueuesOfTopic() throws Exception
    {
        final String topic = fixture.newTopic(2);
        final String broker = fixture.brokerName();

        assertEquals(List.of(new MessageQueue(topic, broker, 0), new MessageQueue(topic, broker, 1)),
            fixture.producer().fetchPublishMessageQueues(topic));
    }

    @Test
    void shouldCreateTheQueuesThatTheProducerAssumesAndReportRefusedOneWaySends() throws Exception
    {
        final List<String> notices = new CopyOnWriteArrayList<>();
        try (GatewayFixture creating = new GatewayFixture(
            (server) -> server.set(BrokerContext.AUTO_CREATE_QUEUES, 6), (it) -> it.noticeHandler(notices::add)))
        {
            for (final int wanted : new int[]{ 4, 8 })
            {
                final String topic = "new-" + wanted;
                creating.producer().setDefaultTopicQueueNums(wanted);
                final int lastId = creating.producer().send(new Message(topic, new byte[1]),
                    (queues, message, key) -> queues.get(queues.size() - 1), null).getMessageQueue().getQueueId();

                assertEquals(Math.min(wanted, 6), lastId + 1);
                assertEquals(lastId + 1, creating.admin((admin) -> admin.describeTopic(topic)).queueCount());
            }

            creating.producer()
                .sendOneway(new Message("new-4", new byte[1]), new MessageQueue("new-4", creating.brokerName(), 4));
            Await.until(() -> 1 == creating.gateway().status().oneWayRefusals().get("send"));
            assertTrue(notices.toString().contains("4 of new-4"), notices::toString);

            creating.server().close();
            try (RawClient raw = creating.rawNameServer())
            {
                assertNotEquals(ResultCode.SUCCESS,
                    raw.call(Command.request(RequestCode.GET_ROUTEINFO_BY_TOPIC).with("topic", "TBW102")).code(),
                    "without NameServers, the default route would replace that of an existing topic");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({ "missing,17", "TBW102,17", "RMQ_SYS_TRACE_TOPIC,0",
        "%RETRY%new,0", "DefaultCluster,0", "DefaultCluster_REPLY_TOPIC,0" })
    void shouldMakeUpOnlyRoutesThatClientsExpect(final String topic, final int result)
    {
        fixture.brokerAddress();
        try (RawClient raw = fixture.rawNameServer())
        {
            assertEquals(
                result, raw.call(Command.request(RequestCode.GET_ROUTEINFO_BY_TOPIC).with("topic", topic)).code());
        }
    }
}
