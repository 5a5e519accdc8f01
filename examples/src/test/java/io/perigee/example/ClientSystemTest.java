package io.perigee.example;

import io.perigee.client.common.ClientErrorCode;
import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.consumer.listener.ConsumeConcurrentlyStatus;
import io.perigee.client.consumer.listener.MessageListenerConcurrently;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.producer.DefaultMQProducer;
import io.perigee.common.consumer.ConsumeFromWhere;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageExt;
import io.perigee.remoting.protocol.ResponseCode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * The clients with RocketMQ's names at their limits, and without their server. The package {@code io.perigee.classic}
 * has the behaviour that depends on the topology.
 */
@Tag("system")
@Timeout(60)
class ClientSystemTest
{
    private static final String TOPIC = "TopicTest";

    @TempDir
    private Path directory;
    private final BlockingQueue<MessageExt> received = new LinkedBlockingQueue<>();
    private final List<DefaultMQPushConsumer> consumers = new ArrayList<>();
    private ServerFixture server;
    private DefaultMQProducer producer;

    @AfterEach
    void after()
    {
        consumers.forEach(DefaultMQPushConsumer::shutdown);
        if (null != producer)
        {
            producer.shutdown();
        }
        if (null != server)
        {
            server.close();
        }
    }

    @Test
    void shouldCarryTheLongestMessageAndNameTheLimit() throws Exception
    {
        launch();
        consumer("group-a", "*").start();
        final byte[] longBody = new byte[4 * 1024 * 1024];
        for (int i = 0; i < longBody.length; i++)
        {
            longBody[i] = (byte)(i * 31);
        }
        producer.send(new Message(TOPIC, longBody));
        assertArrayEquals(longBody, next().getBody());

        final MQClientException ex = assertThrows(MQClientException.class, () ->
            producer.send(new Message(TOPIC, new byte[4 * 1024 * 1024 + 1])));
        assertEquals(ResponseCode.MESSAGE_ILLEGAL, ex.getResponseCode());
        assertTrue(ex.getMessage().contains("the limit is 4194304 (maxMessageSize)"), ex.getMessage());
    }

    @Test
    void shouldRetryFailedMessages() throws Exception
    {
        launch();
        final AtomicInteger calls = new AtomicInteger();
        final DefaultMQPushConsumer consumer = consumer("group-a", "*");
        consumer.registerMessageListener((MessageListenerConcurrently)(msgs, context) ->
        {
            context.setDelayLevelWhenNextConsume(1);
            if (0 == calls.getAndIncrement())
            {
                return ConsumeConcurrentlyStatus.RECONSUME_LATER;
            }
            received.addAll(msgs);
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        consumer.start();
        producer.send(new Message(TOPIC, body("x")));

        assertEquals(1, next().getReconsumeTimes());
    }

    @Test
    void shouldConsumeMoreThanTheCacheHolds() throws Exception
    {
        launch();
        final DefaultMQPushConsumer consumer = consumer("group-a", "*");
        consumer.setPullThresholdForQueue(64);
        consumer.setConsumeMessageBatchMaxSize(8);
        consumer.start();
        for (int i = 0; i < 50_000; i++)
        {
            producer.sendOneway(new Message(TOPIC, body("m" + i)));
        }

        assertEquals(50_000, next(50_000).size());
        producer.sendOneway(new Message(TOPIC, body("last")));
        assertEquals("last", text(next()));
    }

    @Test
    void shouldReportMissingNameServer() throws Exception
    {
        final DefaultMQPushConsumer consumer = new DefaultMQPushConsumer("group-a");
        consumer.setNamesrvAddr("127.0.0.1:1");
        consumer.subscribe(TOPIC, "*");
        consumer.registerMessageListener((MessageListenerConcurrently)(msgs, context) ->
            ConsumeConcurrentlyStatus.CONSUME_SUCCESS);
        consumer.start();
        final MQClientException ex =
            assertThrows(MQClientException.class, () -> consumer.fetchSubscribeMessageQueues(TOPIC));
        consumer.shutdown();
        assertEquals(ClientErrorCode.NO_NAME_SERVER_EXCEPTION, ex.getResponseCode());
        assertTrue(ex.getMessage().contains("127.0.0.1:1"), ex.getMessage());

        producer = new DefaultMQProducer("producer");
        producer.setNamesrvAddr("127.0.0.1:1");
        producer.start();
        assertEquals(ClientErrorCode.NO_NAME_SERVER_EXCEPTION, assertThrows(MQClientException.class, () ->
            producer.send(new Message(TOPIC, body("x")))).getResponseCode());
    }

    @Test
    void shouldSurviveRestartOfTheServer() throws Exception
    {
        launch();
        final DefaultMQPushConsumer consumer = consumer("group-a", "*");
        consumer.start();
        send(0, 10);
        assertEquals(bodies(0, 10), next(10));
        final int port = Integer.parseInt(server.nameServer().substring(server.nameServer().indexOf(':') + 1));
        server.close();
        server = new ServerFixture(directory, port);
        send(10, 20);
        assertEquals(bodies(10, 20), next(10));
    }

    private void launch() throws MQClientException
    {
        server = new ServerFixture(directory, 0);
        producer = new DefaultMQProducer("producer");
        producer.setNamesrvAddr(server.nameServer());
        producer.setMqClientApiTimeout((int)ServerFixture.TIMEOUT.toMillis());
        producer.setSendMsgTimeout((int)ServerFixture.TIMEOUT.toMillis());
        producer.start();
        producer.createTopic("", TOPIC, 4, null);
    }

    private DefaultMQPushConsumer consumer(final String group, final String expression) throws MQClientException
    {
        final DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(group);
        consumers.add(consumer);
        consumer.setNamesrvAddr(server.nameServer());
        consumer.setMqClientApiTimeout((int)ServerFixture.TIMEOUT.toMillis());
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(TOPIC, expression);
        final Consumer<List<MessageExt>> sink = received::addAll;
        consumer.registerMessageListener((MessageListenerConcurrently)(msgs, context) ->
        {
            sink.accept(msgs);
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        return consumer;
    }

    private void send(final int from, final int to) throws Exception
    {
        for (int i = from; i < to; i++)
        {
            producer.send(new Message(TOPIC, body("m" + i)), producer.getSendMsgTimeout());
        }
    }

    private static TreeSet<String> bodies(final int from, final int to)
    {
        final TreeSet<String> bodies = new TreeSet<>();
        for (int i = from; i < to; i++)
        {
            bodies.add("m" + i);
        }
        return bodies;
    }

    private TreeSet<String> next(final int count) throws InterruptedException
    {
        final TreeSet<String> bodies = new TreeSet<>();
        for (int i = 0; i < count; i++)
        {
            bodies.add(text(next()));
        }
        return bodies;
    }

    private MessageExt next() throws InterruptedException
    {
        final MessageExt message = received.poll(20, TimeUnit.SECONDS);
        assertNotNull(message);
        return message;
    }

    private static String text(final MessageExt message)
    {
        return new String(message.getBody(), StandardCharsets.UTF_8);
    }

    private static byte[] body(final String text)
    {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
