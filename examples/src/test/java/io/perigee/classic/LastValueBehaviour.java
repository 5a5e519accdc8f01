package io.perigee.classic;

import io.perigee.client.Admin;
import io.perigee.client.PerigeeClient;
import io.perigee.client.consumer.DefaultLitePullConsumer;
import io.perigee.client.consumer.DefaultMQPullConsumer;
import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.consumer.MessageSelector;
import io.perigee.client.consumer.SnapshotListener;
import io.perigee.client.consumer.listener.ConsumeConcurrentlyStatus;
import io.perigee.client.consumer.listener.ConsumeOrderlyStatus;
import io.perigee.client.consumer.listener.MessageListenerConcurrently;
import io.perigee.client.consumer.listener.MessageListenerOrderly;
import io.perigee.client.exception.MQBrokerException;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.producer.DefaultMQProducer;
import io.perigee.client.producer.SendResult;
import io.perigee.client.producer.selector.SelectMessageQueueByHash;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageQueue;
import io.perigee.remoting.protocol.heartbeat.MessageModel;
import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Last values, conflation and watch lists.
 */
interface LastValueBehaviour extends Behaviour
{
    @Test
    default void shouldConsumeLastValuesAndThenChangesOverARestart() throws Exception
    {
        final Application app = app();
        keepLastValues(app, 3);
        send(app, "a=1", "b=1", "c=1", "a=2", "c=");
        final List<String> events = new CopyOnWriteArrayList<>();
        newConsumer(app, MessageSelector.byTag("*").fromLastValues(), events).start();
        app.cluster.await("the snapshot has ended", () -> events.contains("end"));

        app.cluster.restartBroker();
        send(app, "a=3", "a=4", "b=");
        app.cluster.await("the changes have arrived", () -> events.size() >= 7);
        assertEquals(List.of("start", "b=1", "a=2", "end", "a=3", "a=4", "b="), events);
    }

    @Test
    default void shouldGetTheLastValueOfAKeyFromAnyBroker() throws Exception
    {
        final Application app = app();
        keepLastValues(app, 3);
        final DefaultLitePullConsumer consumer = app.newLitePullConsumer();
        consumer.start();
        send(app, "a=1", "b=1", "a=2", "b=");
        app.send(new Message(app.topic, "", "k", new byte[]{'3'}), app.lastQueue());

        assertEquals("k=3", text(consumer.lastValue(app.topic, "k")));
        assertEquals("a=2", text(consumer.lastValue(app.topic, "a")));
        assertNull(consumer.lastValue(app.topic, "b"));
    }

    @Test
    default void shouldSendByKeyUnlessAQueueIsNamed() throws Exception
    {
        final Application app = app();
        keepLastValues(app, 8);
        final DefaultMQProducer producer = app.newProducer();
        producer.start();
        for (int i = 0; i < 16; i++)
        {
            final Message message = new Message(app.topic, "", "order-" + i / 2, new byte[1]);
            final SendResult result = 0 == i % 2 ? producer.send(message) : producer.send(List.of(message));

            assertEquals(new SelectMessageQueueByHash().select(app.queues, message, message.getKeys()),
                result.getMessageQueue());
            final MessageQueue named = new MessageQueue(app.topic, result.getMessageQueue().getBrokerName(), 1);
            assertEquals(named, producer.send(message, named).getMessageQueue());
        }
    }

    @Test
    default void shouldConflateForASuspendedBroadcastingConsumer() throws Exception
    {
        final Application app = app();
        keepLastValues(app, 2);
        send(app, "a=0", "b=0");
        final List<String> events = new CopyOnWriteArrayList<>();
        final DefaultMQPushConsumer consumer = newConsumer(app, MessageSelector.byTag("*").conflate(), events);
        consumer.setMessageModel(MessageModel.BROADCASTING);
        consumer.start();
        app.cluster.await("the snapshot has ended", () -> events.contains("end"));
        assertEquals(List.of("start", "a=0", "b=0", "end"), events);

        consumer.suspend();
        for (int i = 1; i <= 40; i++)
        {
            send(app, "a=" + i);
        }
        consumer.resume();
        app.cluster.await("the newest value has arrived", () -> events.contains("a=40"));
        assertTrue(events.size() < 20, events::toString);
    }

    @Test
    default void shouldPollLastValuesAndRefuseOneKeyTooMany() throws Exception
    {
        final Application app = app();
        keepLastValues(app, 1);
        send(app, "a=1", "a=2");
        assertTrue(assertThrows(MQBrokerException.class, () -> send(app, "b=1")).getMessage().contains("PG-1046"));

        final MessageSelector selector = MessageSelector.byTag("*").fromLastValues();
        final DefaultLitePullConsumer consumer = app.newLitePullConsumer();
        consumer.subscribe(app.topic, selector);
        consumer.start();
        final List<String> values = new ArrayList<>();
        app.cluster.await("a value has arrived",
            () -> values.addAll(consumer.poll(10).stream().map(LastValueBehaviour::text).toList()));
        assertEquals(List.of("a=2"), values);

        final DefaultMQPullConsumer puller = app.newPullConsumer();
        puller.start();
        assertThrows(MQClientException.class, () -> puller.pull(app.firstQueue(), selector, 0, 1));
    }

    @Test
    default void shouldChangeAWatchListAtAllBrokers() throws Exception
    {
        final Application app = app();
        keepLastValues(app, 8);
        send(app, "a=1", "b=1");
        app.send(new Message(app.topic, "", "x.\u682a y", new byte[]{'1'}), app.lastQueue());
        final List<String> events = new CopyOnWriteArrayList<>();
        final DefaultMQPushConsumer consumer = newConsumer(app, MessageSelector.byKeys("a").conflate(), events);
        assertThrows(MQClientException.class, () -> consumer.watch(app.topic, "b"));
        consumer.setMessageModel(MessageModel.BROADCASTING);
        consumer.setWatchListener((topic, pattern) -> events.add("+" + pattern));
        consumer.start();
        app.cluster.await("the snapshot has ended", () -> events.contains("end"));

        assertThrows(MQClientException.class, () -> consumer.watch(app.topic, "b", "x>"));
        consumer.watch(app.topic, "x.>");
        consumer.unwatch(app.topic, "a");
        app.cluster.await("the prefix is watched", () -> events.contains("+x.>"));
        send(app, "a=2", "b=2", "x.z=1");
        app.cluster.await("the change has arrived", () -> events.contains("x.z=1"));
        assertEquals(List.of("start", "a=1", "end", "x.\u682a y=1", "+x.>", "x.z=1"), events);
    }

    @Test
    default void shouldPollNoCachedMessageOfARemovedKey() throws Exception
    {
        final Application app = app();
        keepLastValues(app, 8);
        send(app, "a=1", "b=1", "c=1", "\u682a d=1", "m=1");
        final DefaultLitePullConsumer consumer = app.newLitePullConsumer();
        consumer.setMessageModel(MessageModel.BROADCASTING);
        consumer.setPullBatchSize(1);
        consumer.subscribe(app.topic, MessageSelector.byKeys("a", "b", "c").fromLastValues());
        consumer.watch(app.topic, "\u682a d");
        consumer.start();
        app.cluster.await("a value has arrived", () -> !consumer.poll(10).isEmpty());

        consumer.unwatch(app.topic, "b", "c");
        send(app, "b=");
        consumer.watch(app.topic, "b", "m");
        final List<String> values = new ArrayList<>();
        app.cluster.await("the added value has arrived", () ->
            values.addAll(consumer.poll(10).stream().map(LastValueBehaviour::text).toList()) && values.contains("m=1"));
        values.remove("b=");
        assertEquals(List.of("\u682a d=1", "m=1"), values);
    }

    @Test
    default void shouldConsumeTheKeysThatAnOrderlyListenerAddsInOrder() throws Exception
    {
        final List<String> orders = sendAnnouncedOrders(app());
        assertEquals(orders, consumeAnnouncedOrders(app(), true, orders.size()));
    }

    @Test
    default void shouldConsumeTheKeysThatAConcurrentListenerAddsOnce() throws Exception
    {
        final List<String> orders = sendAnnouncedOrders(app());
        assertEquals(sorted(orders), sorted(consumeAnnouncedOrders(app(), false, orders.size())));
    }

    @Test
    default void shouldPollTheKeysThatAreAddedForTheLastPollOnce() throws Exception
    {
        final Application app = app();
        final List<String> orders = sendAnnouncedOrders(app);
        final DefaultLitePullConsumer consumer = app.newLitePullConsumer();
        consumer.setMessageModel(MessageModel.BROADCASTING);
        consumer.setPullBatchSize(3);
        consumer.subscribe(app.topic, MessageSelector.byKeys("new"));
        consumer.start();

        final List<String> events = new ArrayList<>();
        app.cluster.await("all orders are filled", () ->
        {
            for (final Message message : consumer.poll(10))
            {
                events.add(text(message));
                assertDoesNotThrow(() -> consumer.watch(app.topic, Inbox.text(message)));
            }
            return events.size() >= orders.size();
        });

        assertEquals(sorted(orders), sorted(events));
    }

    @Test
    default void shouldMergeTheReportsThatWaitForABusyWatchListener() throws Exception
    {
        final Application app = app();
        final List<String> events = new CopyOnWriteArrayList<>();
        final DefaultMQPushConsumer consumer = newConsumer(app, MessageSelector.byKeys(), events);
        consumer.setMessageModel(MessageModel.BROADCASTING);
        consumer.setWatchListener((topic, pattern) ->
        {
            events.add(pattern);
            for (int i = 0; i < 20 && "first".equals(pattern); i++)
            {
                final String next = i < 19 ? "again" : "last";
                assertDoesNotThrow(() -> consumer.watch(topic, next));
                app.cluster.pause();
            }
        });
        consumer.start();

        consumer.watch(app.topic, "first");

        app.cluster.await("the last pattern is reported", () -> events.contains("last"));
        assertTrue(events.size() <= 4, events::toString);
    }

    /** Each message of the key "new" names the key of the next one. */
    private static List<String> sendAnnouncedOrders(final Application app) throws Exception
    {
        final List<String> orders =
            IntStream.range(0, 16).mapToObj((i) -> 0 == i % 2 ? "new=k" + i / 2 : "k" + i / 2 + "=filled").toList();
        send(app, orders.toArray(new String[0]));
        return orders;
    }

    private static List<String> consumeAnnouncedOrders(final Application app, final boolean isOrderly, final int count)
        throws Exception
    {
        final List<String> events = new CopyOnWriteArrayList<>();
        final DefaultMQPushConsumer consumer = app.newConsumer("*");
        final Consumer<Message> follow = (message) ->
        {
            assertDoesNotThrow(() -> consumer.watch(app.topic, Inbox.text(message)));
            events.add(text(message));
        };
        consumer.setMessageModel(MessageModel.BROADCASTING);
        consumer.subscribe(app.topic, MessageSelector.byKeys("new"));
        if (isOrderly)
        {
            consumer.registerMessageListener((MessageListenerOrderly)(messages, context) ->
            {
                messages.forEach(follow);
                return ConsumeOrderlyStatus.SUCCESS;
            });
        }
        else
        {
            consumer.registerMessageListener((MessageListenerConcurrently)(messages, context) ->
            {
                messages.forEach(follow);
                return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
            });
        }
        consumer.start();
        app.cluster.await("all orders are filled", () -> events.size() >= count);
        return events;
    }

    private static List<String> sorted(final List<String> texts)
    {
        return texts.stream().sorted().toList();
    }

    private static void keepLastValues(final Application app, final int maxKeys)
    {
        try (PerigeeClient client = PerigeeClient.connect(app.cluster.newContext(Users.OWNER)))
        {
            for (final String broker : app.cluster.topology().brokerNames())
            {
                try (Admin admin = client.admin(broker).timeout(Duration.ofMillis(Application.TIMEOUT_MS)))
                {
                    admin.keepLastValues(app.topic, maxKeys, 0);
                }
            }
        }
    }

    /** It reports the snapshots of the first queue. */
    private static DefaultMQPushConsumer newConsumer(
        final Application app, final MessageSelector selector, final List<String> events) throws MQClientException
    {
        final DefaultMQPushConsumer consumer = app.newConsumer("*");
        consumer.subscribe(app.topic, selector);
        consumer.registerMessageListener((MessageListenerOrderly)(messages, context) ->
        {
            messages.forEach((message) -> events.add(text(message)));
            return ConsumeOrderlyStatus.SUCCESS;
        });
        consumer.setSnapshotListener(new SnapshotListener()
        {
            @Override
            public void onSnapshotStart(final MessageQueue queue)
            {
                events.addAll(app.firstQueue().equals(queue) ? List.of("start") : List.of());
            }

            @Override
            public void onSnapshotEnd(final MessageQueue queue)
            {
                events.addAll(app.firstQueue().equals(queue) ? List.of("end") : List.of());
            }
        });
        return consumer;
    }

    /** Sends messages of the form KEY=BODY to the first queue, so last values need keys of the first broker. */
    private static void send(final Application app, final String... texts) throws Exception
    {
        for (final String text : texts)
        {
            final String[] parts = text.split("=");
            app.send(1 == parts.length ? Message.deletionOf(app.topic, "", parts[0]) :
                new Message(app.topic, "", parts[0], parts[1].getBytes(StandardCharsets.UTF_8)), app.firstQueue());
        }
    }

    private static String text(final Message message)
    {
        return message.getKeys() + "=" + Inbox.text(message);
    }
}
