package io.perigee.example;

import io.perigee.client.consumer.DefaultLitePullConsumer;
import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.consumer.listener.ConsumeConcurrentlyStatus;
import io.perigee.client.consumer.listener.MessageListenerConcurrently;
import io.perigee.client.consumer.rebalance.AllocateMessageQueueAveragely;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.producer.DefaultMQProducer;
import io.perigee.common.consumer.ConsumeFromWhere;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageExt;
import io.perigee.common.message.MessageQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Start, shutdown and callbacks of the classic consumers, with their real threads.
 */
@Tag("system")
@Timeout(30)
class ConsumerLifeSystemTest
{
    private static ServerFixture server;
    private static DefaultMQProducer producer;

    private final BlockingQueue<MessageExt> received = new LinkedBlockingQueue<>();
    private final List<Runnable> shutdowns = new ArrayList<>();
    /** Of both the topic and the group. */
    private String name;
    private List<MessageQueue> queues;

    @BeforeAll
    static void launch(@TempDir final Path directory) throws Exception
    {
        server = new ServerFixture(directory, 0);
        producer = new DefaultMQProducer("producer");
        producer.setNamesrvAddr(server.nameServer());
        producer.setMqClientApiTimeout((int)ServerFixture.TIMEOUT.toMillis());
        producer.setSendMsgTimeout((int)ServerFixture.TIMEOUT.toMillis());
        producer.start();
    }

    @AfterAll
    static void close()
    {
        producer.shutdown();
        server.close();
    }

    @BeforeEach
    void before(final TestInfo test) throws Exception
    {
        name = test.getTestMethod().orElseThrow().getName();
        producer.createTopic("", name, 2, null);
        queues = producer.fetchPublishMessageQueues(name);
    }

    @AfterEach
    void after()
    {
        shutdowns.forEach(Runnable::run);
    }

    @Test
    void shouldSubscribeAfterTheStart() throws Exception
    {
        send("old");
        final long sentMs = System.currentTimeMillis();
        final DefaultMQPushConsumer consumer = push(new DefaultMQPushConsumer(name));
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_LAST_OFFSET);
        consumer.start();
        // The start is found by store time, to within a round trip.
        while (System.currentTimeMillis() - sentMs < 500)
        {
            producer.maxOffset(queues.get(0));
        }
        consumer.subscribe(name, "*");
        send("new");

        assertEquals("new", new String(received.take().getBody()));
    }

    @Test
    void shouldStartAndCommitOnAnInterruptedThread() throws Exception
    {
        final DefaultMQPushConsumer consumer = push(new DefaultMQPushConsumer(name));
        consumer.subscribe(name, "*");
        Thread.currentThread().interrupt();
        consumer.start();
        assertTrue(Thread.interrupted());
        send("a");
        received.take();
        Thread.currentThread().interrupt();
        consumer.shutdown();

        assertTrue(Thread.interrupted());
        assertEquals(1, committed());
    }

    @Test
    void shouldCommitWhenAListenerShutsDown() throws Exception
    {
        final CompletableFuture<Boolean> isShutDown = new CompletableFuture<>();
        final DefaultMQPushConsumer consumer = push(new DefaultMQPushConsumer(name));
        consumer.setConsumeThreadMin(1);
        consumer.subscribe(name, "*");
        consumer.registerMessageListener((MessageListenerConcurrently)(messages, context) ->
        {
            if (1 == messages.get(0).getQueueOffset())
            {
                consumer.shutdown();
                isShutDown.complete(true);
            }
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        consumer.start();
        send("a");
        send("b");

        assertTrue(isShutDown.get());
        assertEquals(1, committed());
    }

    @Test
    void shouldSendAMessageAndItsRetryBack() throws Exception
    {
        final DefaultMQPushConsumer consumer = push(new DefaultMQPushConsumer(name));
        consumer.subscribe(name, "*");
        consumer.start();
        send("a");
        consumer.sendMessageBack(received.take(), 1);
        final MessageExt retry = received.take();
        assertEquals(1, retry.getReconsumeTimes());
        consumer.sendMessageBack(retry, -1, retry.getBrokerName());
        retry.setQueueId(7);

        assertThrows(MQClientException.class, () -> consumer.sendMessageBack(retry, 1));
        while (0 == producer.maxOffset(new MessageQueue("%DLQ%" + name, retry.getBrokerName(), 0)))
        {
            Thread.yield();
        }
    }

    @Test
    void shouldReportTheQueuesThatAStrategyOfTheApplicationSelects() throws Exception
    {
        final BlockingQueue<List<Set<MessageQueue>>> changes = new LinkedBlockingQueue<>();
        final AllocateMessageQueueAveragely strategy = new AllocateMessageQueueAveragely()
        {
        };
        final DefaultMQPushConsumer first = push(new DefaultMQPushConsumer(name, null, strategy));
        first.setSubscription(Map.of(name, "*"));
        first.setMessageQueueListener((topic, all, own) -> changes.add(List.of(all, own)));
        first.start();
        assertEquals(List.of(Set.copyOf(queues), Set.copyOf(queues)), changes.take());
        final DefaultMQPushConsumer second = push(new DefaultMQPushConsumer(name, strategy));
        second.subscribe(name, "*");
        second.start();

        assertEquals(List.of(2, 1), changes.take().stream().map(Set::size).toList());
    }

    @Test
    void shouldStartWithTheQueuesThatAStrategyOfTheApplicationSelects() throws Exception
    {
        final DefaultLitePullConsumer consumer = lite();
        consumer.setAllocateMessageQueueStrategy(new AllocateMessageQueueAveragely()
        {
        });
        consumer.subscribe(name);
        consumer.start();

        assertEquals(Set.copyOf(queues), consumer.assignment());
    }

    @Test
    void shouldRefuseACommitPastTheEnd() throws Exception
    {
        final DefaultLitePullConsumer consumer = lite();
        consumer.assign(queues);
        consumer.start();
        send("a");
        assertEquals(1, consumer.poll(ServerFixture.TIMEOUT.toMillis()).size());

        assertTrue(assertThrows(IllegalArgumentException.class, () -> consumer.commit(Map.of(queues.get(0), 2L), true))
            .getMessage().contains("past the end"));
        consumer.commit(Map.of(queues.get(0), 1L, queues.get(1), -1L), true);
        assertEquals(1, consumer.committed(queues.get(0)));
    }

    private DefaultMQPushConsumer push(final DefaultMQPushConsumer consumer)
    {
        consumer.setNamesrvAddr(server.nameServer());
        consumer.setMqClientApiTimeout((int)ServerFixture.TIMEOUT.toMillis());
        consumer.registerMessageListener((MessageListenerConcurrently)(messages, context) ->
        {
            received.addAll(messages);
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        shutdowns.add(consumer::shutdown);
        return consumer;
    }

    private DefaultLitePullConsumer lite()
    {
        final DefaultLitePullConsumer consumer = new DefaultLitePullConsumer(name);
        consumer.setNamesrvAddr(server.nameServer());
        consumer.setMqClientApiTimeout((int)ServerFixture.TIMEOUT.toMillis());
        shutdowns.add(consumer::shutdown);
        return consumer;
    }

    private long committed() throws MQClientException
    {
        final DefaultLitePullConsumer consumer = lite();
        consumer.start();
        return consumer.committed(queues.get(0));
    }

    private void send(final String body) throws Exception
    {
        producer.send(new Message(name, body.getBytes()), queues.get(0));
    }
}
