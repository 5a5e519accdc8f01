package io.perigee.testkit.usage;

import io.perigee.client.Admin;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.client.Processor;
import io.perigee.client.PublishedTopic;
import io.perigee.client.Subscription;
import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.consumer.listener.ConsumeStepContext;
import io.perigee.client.consumer.listener.StepListener;
import io.perigee.client.exception.MQClientException;
import io.perigee.common.consumer.ConsumeFromWhere;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageExt;
import io.perigee.common.message.MessageQueue;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Policy;
import io.perigee.protocol.access.Quotas;
import io.perigee.protocol.access.UserRules;
import io.perigee.testkit.Node;
import io.perigee.testkit.PerigeeSimulation;
import io.perigee.testkit.SimulatedCluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Both APIs turn each order into one fill, in the test kit. */
class ExactlyOnceTest
{
    private static final int ORDERS = 60;

    private final List<String> fills = new ArrayList<>();
    private SimulatedCluster cluster;
    private Shop shop;

    @BeforeEach
    void open(final SimulatedCluster simulated) throws MQClientException
    {
        cluster = simulated;
        shop = new Shop(cluster.nameServer());
        Shop.start(shop.newConsumer("audit", "fills"), (fill) -> fills.add(Shop.text(fill)));
    }

    @AfterEach
    void close()
    {
        shop.close();
    }

    @PerigeeSimulation(topics = { "orders", "fills:2" }, brokers = 2)
    void shouldFillOnceWithAListener() throws MQClientException
    {
        final Node frozen = cluster.node(listen(ExactlyOnceTest::fill));
        final Node killed = cluster.node(listen(ExactlyOnceTest::fill));
        listen(ExactlyOnceTest::fill);

        sendUnderFaults(frozen, killed);
    }

    @PerigeeSimulation(topics = { "orders", "fills:2" }, brokers = 2, replicas = 1)
    void shouldStartAListenerAtTheFirstMessageUnlessAnotherStartIsSet() throws MQClientException
    {
        List.of("a", "b").forEach(shop::send);
        final DefaultMQPushConsumer latest = new DefaultMQPushConsumer("latest");
        latest.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_LAST_OFFSET);
        cluster.advance(Duration.ofSeconds(1));
        final List<DefaultMQPushConsumer> consumers = List.of(new DefaultMQPushConsumer("matcher"), latest);
        for (final DefaultMQPushConsumer consumer : consumers)
        {
            consumer.setNamesrvAddr(cluster.nameServer());
            consumer.subscribe(Shop.TOPIC, "*");
            consumer.registerStepListener(ExactlyOnceTest::fill);
            consumer.start();
        }
        shop.send("c");

        assertFills(List.of("a", "b", "c", "c"));
        consumers.forEach(DefaultMQPushConsumer::shutdown);
    }

    @PerigeeSimulation(topics = { "orders", "fills:2" })
    void shouldFillOnceWithAProcessor()
    {
        try (PerigeeClient frozen = process(); PerigeeClient killed = process())
        {
            sendUnderFaults(cluster.node(frozen), cluster.node(killed));
        }
    }

    @PerigeeSimulation(topics = { "orders:1", "fills:1" }, replicas = 1)
    void shouldDropTheOutputsOfADeadLetter() throws MQClientException
    {
        listen((orders, step) ->
        {
            fill(orders, step);
            final Message delayed = new Message("fills", new byte[1]);
            delayed.setDelayTimeMs(1);
            assertThrows(MQClientException.class, () -> step.send(delayed));
            if ("bad".equals(Shop.text(orders.get(0))))
            {
                step.send(new Message("fills", new byte[1]), new MessageQueue("fills", "elsewhere", 0));
            }
        });
        List.of("a", "bad", "b").forEach(shop::send);

        assertFills(List.of("a", "b"));
    }

    @PerigeeSimulation(topics = { "orders:1", "fills:1" }, replicas = 1)
    void shouldWaitForAMissingOutputTopic() throws MQClientException
    {
        listen((orders, step) ->
        {
            fill(orders, step);
            step.send(new Message("notes", new byte[1]));
        });
        List.of("a", "b").forEach(shop::send);
        assertFills(List.of());

        try (PerigeeClient client = PerigeeClient.connect(new ClientContext()); Admin admin = client.admin())
        {
            assertEquals(0, admin.committedOffset("matcher", "orders", 0));
            admin.createTopic("notes", 1);
        }
        assertFills(List.of("a", "b"));
    }

    @PerigeeSimulation(topics = { "orders:1", "fills:1" }, replicas = 1)
    void shouldNameAnOutputWithoutTheRight()
    {
        final UserRules rules =
            new UserRules(List.of("orders", "fills"), List.of(), List.of("matcher"), List.of(), false, Quotas.NONE);
        cluster.applyPolicy(new Policy(Map.of("risk", rules), Quotas.NONE, Set.of()));
        shop.send("a");
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext().credentials(Path.of("risk.pem"))))
        {
            final IntSupplier duty = duty(client);
            final PerigeeException refusal = assertThrows(PerigeeException.class, () -> IntStream.range(0, 1_000)
                .forEach((i) -> cluster.advance(Duration.ofMillis(10 + duty.getAsInt()))));

            assertEquals(ErrorCode.ACCESS_DENIED, refusal.code());
            assertTrue(refusal.getMessage().contains("fills"), refusal.getMessage());
        }
        assertFills(List.of());
    }

    @PerigeeSimulation(topics = { "orders:4", "fills:1", "notes:1" })
    void shouldStopOnlyTheQueueOfARefusedOutputUntilTheListenerSkipsIt() throws Exception
    {
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext()); Admin admin = client.admin())
        {
            admin.keepLastValues("notes", 10, 256);
        }
        final List<String> orders = List.of("keyless", "endless", "a", "b", "c", "d", "e", "f");
        final Map<String, ErrorCode> refusals = new HashMap<>();
        final AtomicBoolean skips = new AtomicBoolean();
        for (int i = 0; i < orders.size(); i++)
        {
            shop.producer.send(Shop.order(orders.get(i)), new MessageQueue(Shop.TOPIC, "b0", i % 4));
        }
        listen((inputs, step) ->
        {
            final String order = Shop.text(inputs.get(0));
            if (null != step.getRefusal())
            {
                refusals.put(order, step.getRefusal().code());
                if (skips.get())
                {
                    return;
                }
            }
            fill(inputs, step);
            if ("keyless".equals(order))
            {
                step.send(new Message("notes", new byte[1]));
            }
            while ("endless".equals(order))
            {
                step.send(new Message("fills", new byte[100_000]));
            }
        });

        assertFills(List.of("a", "b", "e", "f"));
        assertEquals(Map.of("keyless", ErrorCode.KEY_MISSING, "endless", ErrorCode.OUTPUTS_TOO_LARGE), refusals);

        skips.set(true);
        assertFills(orders.subList(2, orders.size()));
    }

    private static void fill(final List<MessageExt> orders, final ConsumeStepContext step) throws MQClientException
    {
        step.send(new Message("fills", orders.get(0).getBody()));
    }

    private DefaultMQPushConsumer listen(final StepListener listener) throws MQClientException
    {
        final DefaultMQPushConsumer consumer = shop.newConsumer("matcher", Shop.TOPIC);
        consumer.setMaxReconsumeTimes(1);
        consumer.registerStepListener(listener);
        consumer.start();
        return consumer;
    }

    private PerigeeClient process()
    {
        final PerigeeClient client = PerigeeClient.connect(new ClientContext());
        cluster.poll(client, duty(client));
        return client;
    }

    private static IntSupplier duty(final PerigeeClient client)
    {
        final Processor processor = client.addProcessor(new Subscription().topic(Shop.TOPIC).group("matcher"));
        final PublishedTopic output = processor.addTopic("fills");
        return () -> processor.poll(
            (order, step) -> step.send(output, 0, order.buffer(), order.bodyOffset(), order.bodyLength()), 8);
    }

    private void sendUnderFaults(final Node frozen, final Node killed)
    {
        final List<String> orders = IntStream.range(0, ORDERS).mapToObj((i) -> "o" + (100 + i)).toList();
        orders.subList(0, 10).forEach(shop::send);
        cluster.await(() -> fills.size() >= 10);
        orders.subList(10, 20).forEach(shop::send);
        cluster.pause(frozen);
        orders.subList(20, 30).forEach(shop::send);
        cluster.await(() -> fills.size() >= 30);
        cluster.resume(frozen);
        orders.subList(30, 40).forEach(shop::send);
        cluster.kill(cluster.leader());
        orders.subList(40, 50).forEach(shop::send);
        cluster.kill(killed);
        orders.subList(50, ORDERS).forEach(shop::send);

        assertFills(orders);
    }

    private void assertFills(final List<String> expected)
    {
        cluster.await(() -> fills.size() >= expected.size());
        cluster.advance(Duration.ofSeconds(7));
        assertEquals(expected, fills.stream().sorted().toList());
    }
}
