package io.perigee.classic;

import io.perigee.client.common.ClientErrorCode;
import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.consumer.listener.ConsumeOrderlyStatus;
import io.perigee.client.consumer.listener.MessageListenerOrderly;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.producer.DefaultMQProducer;
import io.perigee.client.producer.SendResult;
import io.perigee.client.producer.selector.SelectMessageQueueByHash;
import io.perigee.common.compression.CompressionType;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageExt;
import io.perigee.common.message.MessageQueue;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * What producers send, and where it is stored.
 */
interface SendBehaviour extends Behaviour
{
    @Test
    default void shouldCarryAllPartsOfAMessage() throws Exception
    {
        final Application app = app();
        app.newConsumer("TagA || TagB").start();
        final Message message = new Message(app.topic, "TagA", "k1 k2", 42, "Hello".getBytes(), true);
        message.putUserProperty("colour", "r\u0001d");

        app.producer.send(new Message(app.topic, "TagC", "not wanted".getBytes()), app.lastQueue());
        final SendResult result = app.producer.send(message, app.lastQueue());

        final MessageExt copy = app.inbox.next();
        assertEquals("Hello", Inbox.text(copy));
        assertEquals("TagA", copy.getTags());
        assertEquals("k1 k2", copy.getKeys());
        assertEquals("r\u0001d", copy.getUserProperty("colour"));
        assertEquals(42, copy.getFlag());
        assertEquals(app.lastQueue(), new MessageQueue(copy.getTopic(), copy.getBrokerName(), copy.getQueueId()));
        assertEquals(result.getMsgId(), copy.getMsgId());
        assertEquals(result.getQueueOffset(), copy.getQueueOffset());
        assertTrue(copy.toString().contains("msgId=" + result.getOffsetMsgId()), copy.toString());
        assertTrue(copy.isWaitStoreMsgOK());
        app.inbox.expect(List.of());
    }

    @Test
    default void shouldCompressAndRestoreBodies() throws Exception
    {
        final Application app = app();
        app.newConsumer("*").start();
        final byte[] body = "price=10;".repeat(1000).getBytes();

        for (final CompressionType type : CompressionType.values())
        {
            final DefaultMQProducer compressing = app.newProducer();
            compressing.setCompressMsgBodyOverHowmuch(1000);
            compressing.setCompressType(type);
            compressing.start();
            final String id = compressing.send(new Message(app.topic, body)).getOffsetMsgId();

            final MessageExt message = app.inbox.next();
            assertArrayEquals(body, message.getBody(), type.name());
            assertTrue(message.getStoreSize() < body.length / 2, type.name());
            assertArrayEquals(body, app.producer.viewMessage(id).getBody(), type.name());
        }
    }

    @Test
    default void shouldGiveAllQueuesInOneOrderFromTheFirstCall() throws Exception
    {
        final Application app = app();
        for (int i = 0; i < 3; i++)
        {
            final DefaultMQProducer fetching = app.newProducer();
            fetching.start();
            assertEquals(app.queues, fetching.fetchPublishMessageQueues(app.topic));

            final DefaultMQProducer selecting = app.newProducer();
            selecting.start();
            final List<List<MessageQueue>> offered = new CopyOnWriteArrayList<>();
            final SendResult result = selecting.send(app.newMessage(), (queues, message, argument) ->
            {
                offered.add(List.copyOf(queues));
                return queues.get(queues.size() - 1);
            }, null);
            assertEquals(List.of(app.queues), offered);
            assertEquals(app.lastQueue(), result.getMessageQueue());
        }
    }

    @Test
    default void shouldKeepEachKeyInOneQueueAndInOrder() throws Exception
    {
        final Application app = app();
        final Map<String, List<String>> consumed = new ConcurrentHashMap<>();
        final DefaultMQPushConsumer consumer = app.newConsumer("*");
        consumer.registerMessageListener((MessageListenerOrderly)(messages, context) ->
        {
            messages.forEach((message) -> consumed
                .computeIfAbsent(message.getKeys(), (key) -> new CopyOnWriteArrayList<>()).add(Inbox.text(message)));
            return ConsumeOrderlyStatus.SUCCESS;
        });
        consumer.start();

        final Map<String, List<String>> sent = new TreeMap<>();
        final Map<String, MessageQueue> queues = new TreeMap<>();
        for (int round = 0; round < 3; round++)
        {
            if (2 == round)
            {
                app.cluster.restartNameServers();
            }
            final DefaultMQProducer producer = app.newProducer();
            producer.start();
            for (int i = 0; i < 2 * app.queues.size(); i++)
            {
                final String key = "key-" + (char)('a' + i % app.queues.size());
                final Message message = app.newMessage();
                message.setKeys(key);
                final MessageQueue queue =
                    producer.send(message, new SelectMessageQueueByHash(), key).getMessageQueue();
                assertEquals(queues.computeIfAbsent(key, (first) -> queue), queue, key + " in round " + round);
                sent.computeIfAbsent(key, (first) -> new ArrayList<>()).add(Inbox.text(message));
            }
        }

        assertEquals(Set.copyOf(app.queues), Set.copyOf(queues.values()));
        app.cluster.await("all messages are consumed",
            () -> consumed.values().stream().mapToInt(List::size).sum() >= 6 * app.queues.size());
        assertEquals(sent, consumed);
    }

    @Test
    default void shouldStoreABatchInOneQueue() throws Exception
    {
        final Application app = app();
        app.send(app.lastQueue(), 1);

        final SendResult result =
            app.producer.send(List.of(app.newMessage(), app.newMessage(), app.newMessage()), app.lastQueue());

        assertEquals(1, result.getQueueOffset());
        app.cluster.await("the batch is visible", () -> 4 == app.producer.maxOffset(app.lastQueue()));
    }

    @Test
    default void shouldReportAMissingTopicUntilItIsCreated() throws Exception
    {
        final Application app = app();
        final Message message = new Message(app.topic + "-later", "x".getBytes());

        final MQClientException ex = assertThrows(MQClientException.class, () -> app.producer.send(message));
        assertEquals(ClientErrorCode.NOT_FOUND_TOPIC_EXCEPTION, ex.getResponseCode());
        assertTrue(ex.getMessage().startsWith("No route info of this topic: " + message.getTopic()), ex.getMessage());
        assertTrue(ex.getMessage().contains("Create the topic first"), ex.getMessage());

        app.producer.createTopic("", message.getTopic(), 2, null);
        final SendResult result = app.producer.send(message);
        assertEquals(0, result.getQueueOffset());
        assertEquals(app.queues(message.getTopic(), 2), app.producer.fetchPublishMessageQueues(message.getTopic()));
        for (final MessageQueue queue : app.queues(message.getTopic(), 2))
        {
            assertEquals(queue.equals(result.getMessageQueue()) ? 1 : 0, app.producer.maxOffset(queue));
        }
    }

    @Test
    default void shouldFinishPendingSendsInAnInterruptedShutdown() throws Exception
    {
        final Application app = app();
        final DefaultMQProducer producer = app.newProducer();
        producer.start();
        final List<String> sent = new ArrayList<>();
        for (final MessageQueue queue : app.queues)
        {
            final Message message = app.newMessage();
            producer.send(message, queue);
            sent.add(Inbox.text(message));
        }
        for (int i = 0; i < 200; i++)
        {
            final Message message = app.newMessage();
            producer.sendOneway(message);
            sent.add(Inbox.text(message));
        }

        Application.interrupted(producer::shutdown);

        app.newConsumer("*").start();
        app.inbox.expect(sent);
    }
}
