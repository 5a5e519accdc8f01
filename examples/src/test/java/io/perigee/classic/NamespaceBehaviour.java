package io.perigee.classic;

import io.perigee.client.consumer.DefaultLitePullConsumer;
import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.consumer.listener.ConsumeConcurrentlyStatus;
import io.perigee.client.consumer.listener.MessageListenerConcurrently;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.producer.DefaultMQProducer;
import io.perigee.client.producer.SendResult;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageExt;
import io.perigee.common.message.MessageQueue;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Set;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Topics and groups in namespaces.
 */
interface NamespaceBehaviour extends Behaviour
{
    @Test
    default void shouldKeepEqualNamesOfTwoNamespacesApart() throws Exception
    {
        final Application app = app();
        final Inbox redInbox = new Inbox(app.cluster);
        final Message red = app.newMessage();
        final Message plain = app.newMessage();
        final DefaultMQProducer producer = producerIn("red");
        final SendResult result = producer.send(red, app.lastQueue());
        final String plainId = app.producer.send(plain, app.lastQueue()).getOffsetMsgId();

        final DefaultMQPushConsumer consumer = app.newConsumer("*");
        consumer.setNamespaceV2("red");
        consumer.registerMessageListener(redInbox);
        consumer.start();
        app.newConsumer("*").start();

        final MessageExt received = redInbox.next();
        assertEquals(Inbox.text(red), Inbox.text(received));
        app.inbox.expect(List.of(Inbox.text(plain)));
        assertEquals(List.of(app.topic, app.topic), List.of(red.getTopic(), received.getTopic()));
        assertEquals(app.lastQueue(), result.getMessageQueue());
        assertEquals(app.queues, producer.fetchPublishMessageQueues(app.topic));
        assertEquals(Set.copyOf(app.queues), consumer.fetchSubscribeMessageQueues(app.topic));
        assertEquals(app.topic, producer.viewMessage(result.getOffsetMsgId()).getTopic());
        assertEquals(Inbox.text(red), Inbox.text(producer.viewMessage(app.topic, result.getOffsetMsgId())));
        assertThrows(MQClientException.class, () -> producer.viewMessage(plainId));
        assertEquals("red%" + app.topic, app.producer.viewMessage(result.getOffsetMsgId()).getTopic());
    }

    @Test
    default void shouldRecallWithTheHandleOfAnyProducer() throws Exception
    {
        final Application app = app();
        final DefaultMQProducer red = producerIn("red");
        final Message message = app.newMessage();
        message.setDelayTimeSec(600);
        final String handle = red.send(message).getRecallHandle();
        assertThrows(MQClientException.class, () -> app.producer.recallMessage(app.topic, handle));
        app.producer.recallMessage("red%" + app.topic, handle);

        message.setTopic("red%" + app.topic);
        red.recallMessage(app.topic, app.producer.send(message).getRecallHandle());
    }

    @Test
    default void shouldRetryAndKeepDeadLettersWithinTheNamespace() throws Exception
    {
        final Application app = app();
        producerIn("red").send(app.newMessage(), app.firstQueue());
        final DefaultMQPushConsumer consumer = app.newConsumer("*");
        consumer.setNamespaceV2("red");
        consumer.setMaxReconsumeTimes(1);
        consumer.registerMessageListener((MessageListenerConcurrently)(messages, context) ->
        {
            app.inbox.consumeMessage(messages, context);
            return ConsumeConcurrentlyStatus.RECONSUME_LATER;
        });
        consumer.start();

        assertEquals(0, app.inbox.next().getReconsumeTimes());
        final MessageExt retry = app.inbox.next();
        assertEquals(1, retry.getReconsumeTimes());
        assertEquals(app.topic, retry.getTopic());
        final MessageQueue dead = new MessageQueue("%DLQ%red%" + app.group, app.firstQueue().getBrokerName(), 0);
        app.cluster.await("the dead letter is stored", () -> 1 == app.producer.maxOffset(dead));
    }

    @Test
    default void shouldCommitForTheGroupOfTheNamespace() throws Exception
    {
        final Application app = app();
        producerIn("red").send(app.newMessage(), app.firstQueue());
        final DefaultLitePullConsumer consumer = app.newLitePullConsumer();
        consumer.setNamespace("red");
        consumer.assign(List.of(app.firstQueue()));
        consumer.start();
        assertEquals(app.topic, consumer.poll(Application.TIMEOUT_MS).get(0).getTopic());
        consumer.commit();
        consumer.shutdown();

        final DefaultLitePullConsumer outsider = app.newLitePullConsumer();
        outsider.setConsumerGroup("red%" + app.group);
        outsider.start();
        assertEquals(1, outsider.committed(new MessageQueue("red%" + app.topic, app.firstQueue().getBrokerName(), 0)));
    }

    @Test
    default void shouldKeepANamespaceWhenTheOtherSetterIsCalledToo() throws Exception
    {
        final Application app = app();
        producerIn("red");
        final String[][] settings = {{"red", ""}, {"red", "blue"}, {null, "red"}};
        for (int i = 0; i < 2 * settings.length; i++)
        {
            final DefaultMQProducer producer = app.newProducer();
            producer.setNamespace(settings[i / 2][0]);
            producer.setNamespaceV2(settings[i / 2][1]);
            if (1 == i % 2)
            {
                producer.setNamespace(settings[i / 2][0]);
            }
            producer.start();

            final String id = producer.send(app.newMessage()).getOffsetMsgId();
            assertEquals("red%" + app.topic, app.producer.viewMessage(id).getTopic());
        }
    }

    @Test
    default void shouldShareTheTopicOfTransactionsThatWereGivenUp() throws Exception
    {
        final String topic = "TRANS_CHECK_MAX_TIME_TOPIC";
        app().producer.createTopic("", topic, 1, null);

        assertEquals(
            app().producer.fetchPublishMessageQueues(topic), producerIn("red").fetchPublishMessageQueues(topic));
    }

    @Test
    default void shouldExplainAnInvalidNamespaceAndAMissingTopic() throws Exception
    {
        final Application app = app();
        final DefaultMQProducer producer = app.newProducer();
        producer.setNamespaceV2("a%b");
        final String invalid = assertThrows(MQClientException.class, producer::start).getMessage();
        assertTrue(invalid.contains("the namespace is 'a%b', but must have 1 to 100 letters"), invalid);

        producer.setNamespaceV2("blue");
        producer.start();
        final String missing =
            assertThrows(MQClientException.class, () -> producer.send(app.newMessage())).getMessage();
        assertTrue(missing.contains("blue%" + app.topic), missing);
    }

    private DefaultMQProducer producerIn(final String namespace) throws MQClientException
    {
        final DefaultMQProducer producer = app().as(Users.OWNER, app().newProducer());
        producer.setNamespaceV2(namespace);
        producer.start();
        producer.createTopic("", app().topic, Application.QUEUES_OF_A_BROKER, null);
        return producer;
    }
}
