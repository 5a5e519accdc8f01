package io.perigee.client;

import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.consumer.listener.ConsumeOrderlyStatus;
import io.perigee.client.consumer.listener.MessageListenerOrderly;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.producer.DefaultMQProducer;
import io.perigee.common.consumer.ConsumeFromWhere;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageQueue;
import io.perigee.testkit.SimulatedCluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.logging.Logger;

/**
 * A producer, an admin and push consumers of the topic "orders", which has two queues.
 */
abstract class ConsumerFixture
{
    static final Duration LIMIT = Duration.ofSeconds(60);
    static final MessageQueue FIRST = new MessageQueue("orders", "b0", 0);
    static final MessageQueue SECOND = new MessageQueue("orders", "b0", 1);

    final List<String> calls = new ArrayList<>();
    final List<String> logged = new ArrayList<>();
    final List<Runnable> shutdowns = new ArrayList<>();
    SimulatedCluster cluster;
    DefaultMQProducer producer;
    private final Logger logger = Logger.getLogger("io.perigee.client");

    @BeforeEach
    void start(final SimulatedCluster simulated) throws MQClientException
    {
        // The monitor's thread may still write lines of an earlier test.
        final Thread own = Thread.currentThread();
        logger.setFilter((record) -> own != Thread.currentThread() || !logged.add(record.getMessage()));
        cluster = simulated;
        producer = new DefaultMQProducer("producers");
        producer.setNamesrvAddr(cluster.nameServer());
        producer.start();
        producer.createTopic("", "orders", 2, null);
    }

    @AfterEach
    void stop()
    {
        shutdowns.forEach(Runnable::run);
        producer.shutdown();
        logger.setFilter(null);
    }

    void admin(final Consumer<Admin> action)
    {
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext().nameServers(cluster.nameServer()));
            Admin admin = client.admin("b0"))
        {
            action.accept(admin);
        }
    }

    void recreate(final int queueCount)
    {
        admin((admin) ->
        {
            admin.deleteTopic("orders");
            admin.createTopic("orders", queueCount);
        });
    }

    void send(final MessageQueue queue, final String... bodies) throws Exception
    {
        for (final String body : bodies)
        {
            producer.send(new Message("orders", "tag", "key", body.getBytes()), queue);
        }
    }

    /** An orderly consumer that is not started. */
    DefaultMQPushConsumer member(final String name, final Consumer<String> listener) throws MQClientException
    {
        final DefaultMQPushConsumer consumer = new DefaultMQPushConsumer("g");
        consumer.setNamesrvAddr(cluster.nameServer());
        consumer.setInstanceName(name);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe("orders", "*");
        consumer.registerMessageListener((MessageListenerOrderly)(messages, context) ->
        {
            listener.accept(new String(messages.get(0).getBody()));
            return ConsumeOrderlyStatus.SUCCESS;
        });
        shutdowns.add(consumer::shutdown);
        return consumer;
    }

    void awaitCall(final String call)
    {
        cluster.await(LIMIT, () -> calls.contains(call));
    }
}
