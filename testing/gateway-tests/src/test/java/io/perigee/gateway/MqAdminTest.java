package io.perigee.gateway;

import io.perigee.client.ClientContext;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PerigeeException;
import io.perigee.client.Publisher;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.standby.GatewayMode;
import io.perigee.process.Await;
import org.agrona.concurrent.UnsafeBuffer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Runs the verbs of Apache's {@code mqadmin}, and reads their output. */
@Tag("system")
@Timeout(120)
class MqAdminTest
{
    private static final String CLUSTER = " -c DefaultCluster";

    private final GatewayFixture fixture = GatewayFixture.shared();
    private final String group = GatewayFixture.newName("group");

    @Test
    void shouldDescribeBrokers()
    {
        expect("clusterList", fixture.brokerAddress() + " V5_3_3 .* true");
        expect("brokerStatus -b " + fixture.brokerAddress(), "commitLogMaxOffset : [1-9]");
    }

    @Test
    void shouldCreateAlterAndDeleteTopic()
    {
        final String topic = GatewayFixture.newName("made");

        expect("updateTopic -a +message.type=TRANSACTION -t " + topic + CLUSTER, "success");
        expect("updateTopic -r 3 -w 2 -p 4 -t " + topic + CLUSTER, "success");
        expect("topicRoute -t " + topic, "\"perm\":4, \"readQueueNums\":3, .* \"writeQueueNums\":2");
        expect("topicList", topic);
        try (RawClient raw = fixture.rawBroker())
        {
            assertEquals("TRANSACTION", raw.call(Command.request(RequestCode.GET_TOPIC_CONFIG).with("topic", topic))
                .json().object("attributes").text("message.type"));
        }
        expect("deleteTopic -t " + topic + CLUSTER, "NameServer success");

        assertThrows(PerigeeException.class, () -> fixture.admin((admin) -> admin.describeTopic(topic)));
    }

    @Test
    void shouldKeepSettingsOfGroupAtTheBroker()
    {
        expect("updateSubGroup -o true -r 3 -g " + group + CLUSTER, "success");
        try (Gateway other = Gateway.launch(new GatewayContext().set(GatewayContext.PORT, 0)
            .set(GatewayContext.MODE, GatewayMode.INDEPENDENT).errorHandler(fixture.errors()::add)
            .client(new ClientContext().nameServers(fixture.nameServer()))))
        {
            expect(other, "getConsumerConfig -g " + group, "consumeMessageOrderly = true .* retryMaxTimes = 3 ");
            expect(other, "deleteSubGroup -g " + group + CLUSTER, "success");
        }

        try (RawClient raw = fixture.rawBroker())
        {
            assertEquals(16, raw.call(Command.request(RequestCode.GET_SUBSCRIPTIONGROUP_CONFIG).with("group", group))
                .json().intValue("retryMaxTimes"));
        }
    }

    @Test
    void shouldReadSettingsAsVersion03StoresThem()
    {
        expect("updateSubGroup -r 1 -g " + group + CLUSTER, "success");
        final UnsafeBuffer key = new UnsafeBuffer("group:sample".getBytes(UTF_8));
        final UnsafeBuffer value = new UnsafeBuffer(
            "{\"groupName\":\"sample\",\"retryMaxTimes\":5,\"consumeMessageOrderly\":true}".getBytes(UTF_8));
        try (Publisher publisher = fixture.client().addPublisher("PERIGEE_GATEWAY", 0))
        {
            publisher.awaitConnected(Duration.ofSeconds(30));
            publisher.offer(new OutgoingMessage().topic(publisher.topic()).queueId(0)
                .keys(key, 0, key.capacity()).body(value, 0, value.capacity()));
            publisher.awaitAnswers(Duration.ofSeconds(30));
        }

        expect("getConsumerConfig -g sample", "consumeMessageOrderly = true .* retryMaxTimes = 5 ");
    }

    @Test
    void shouldFindMessage() throws Exception
    {
        final String topic = fixture.newTopic(1);
        final SendResult sent = send(topic, 0);

        expect("topicStatus -t " + topic, fixture.brokerName() + " 0 0 1 20\\d\\d-");
        expect("queryMsgByKey -k key -t " + topic, sent.getMsgId());

        // The verbs that show a message would write its body to /tmp.
        final DefaultMQAdminExt tool = fixture.configure(new DefaultMQAdminExt());
        tool.start();
        try
        {
            assertEquals(sent.getMsgId(), tool.viewMessage(topic, sent.getOffsetMsgId()).getMsgId());
            assertEquals("key", tool.queryMessageByUniqKey(null, topic, sent.getMsgId(), 1, 0, Long.MAX_VALUE)
                .getMessageList().get(0).getKeys());
        }
        finally
        {
            tool.shutdown();
        }
    }

    @Test
    void shouldShowResetAndDeleteGroup() throws Exception
    {
        final String topic = fixture.newTopic(2);
        send(topic, 0);
        send(topic, 0);
        send(topic, 1);

        final List<Message> received = new CopyOnWriteArrayList<>();
        final DefaultMQPushConsumer consumer = fixture.configure(new DefaultMQPushConsumer(group));
        consumer.subscribe(topic, "tag");
        consumer.registerMessageListener((MessageListenerConcurrently)(messages, context) ->
        {
            received.addAll(messages);
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        consumer.setAwaitTerminationMillisWhenShutdown(10_000);
        consumer.start();
        try
        {
            expect("consumerConnection -g " + group, "JAVA V5_3_3 .*" + topic + " tag .*CLUSTERING");
            expect("producerConnection -g CLIENT_INNER_PRODUCER -t " + topic, consumer.buildMQClientId());
            Await.until(() -> 3 == received.size());
        }
        finally
        {
            consumer.shutdown();
        }
        Await.until(() -> List.of(2L, 1L).equals(committed(topic)));

        final String reset = "resetOffsetByTime -g " + group + " -t " + topic;
        expect(reset + " -s 0 -q 0 -o 1 -b " + fixture.brokerAddress(), "offset to 1");
        expect(reset + " -s now -f false", "#offset");
        assertEquals(List.of(1L, 1L), committed(topic));
        expect(reset + " -s 1", "#offset");
        expect("consumerProgress -g " + group, "Diff Total: 3 ");

        expect("deleteSubGroup -r true -g " + group + CLUSTER, "success");
        assertEquals(List.of(-1L, -1L), committed(topic));
    }

    @Test
    void shouldFetchStatusOfConsumerWithoutPassingOnTheSignature()
    {
        final int code = RequestCode.GET_CONSUMER_RUNNING_INFO;
        try (RawClient consumer = fixture.rawBroker(); RawClient tool = fixture.rawBroker())
        {
            consumer.call(Command.request(RequestCode.HEART_BEAT)
                .json(Map.of("clientID", "one", "consumerDataSet", List.of(Map.of("groupName", group)))));
            tool.send(Command.request(code).with("consumerGroup", group).with("clientId", "one").with("Signature", 1));

            final Command query =
                Stream.generate(consumer::nextRequest).filter((one) -> code == one.code()).findFirst().orElseThrow();
            consumer.send(Command.success().answering(query).json(Map.of("jstack", "main")));

            assertNull(query.text("Signature", null));
            assertEquals("main", tool.nextResponse().json().text("jstack"));
        }
    }

    private List<Long> committed(final String topic)
    {
        return fixture.admin(
            (admin) -> List.of(admin.committedOffset(group, topic, 0), admin.committedOffset(group, topic, 1)));
    }

    private SendResult send(final String topic, final int queueId) throws Exception
    {
        return fixture.producer().send(new Message(topic, "tag", "key", new byte[1]), queue(topic, queueId));
    }

    private MessageQueue queue(final String topic, final int queueId)
    {
        return new MessageQueue(topic, fixture.brokerName(), queueId);
    }

    private void expect(final String verb, final String pattern)
    {
        expect(fixture.gateway(), verb, pattern);
    }

    private static void expect(final Gateway gateway, final String verb, final String pattern)
    {
        final String text = MqAdmin.run(List.of((verb + " -n " + gateway.address()).split(" ")));
        assertTrue(Pattern.compile(pattern).matcher(text).find(), verb + ": " + text);
    }
}
