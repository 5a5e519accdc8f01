package io.perigee.classic;

import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.consumer.listener.ConsumeConcurrentlyStatus;
import io.perigee.client.consumer.listener.MessageListenerConcurrently;
import io.perigee.client.exception.MQClientException;
import io.perigee.common.consumer.ConsumeFromWhere;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageQueue;
import io.perigee.remoting.protocol.heartbeat.MessageModel;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

/**
 * Where a group starts and continues, and how its members share the queues.
 */
interface GroupBehaviour extends Behaviour
{
    @Test
    default void shouldResumeAtGroupOffset() throws Exception
    {
        resumeAfter(DefaultMQPushConsumer::shutdown);
    }

    @Test
    default void shouldCommitInAnInterruptedShutdown() throws Exception
    {
        resumeAfter((consumer) -> Application.interrupted(consumer::shutdown));
    }

    @Test
    default void shouldStartAtTheEndIfTheProgramChoosesThat() throws Exception
    {
        final Application app = app();
        app.sendToEachQueue(2);

        startAtTheEnd().shutdown();
        final List<String> sent = app.sendToEachQueue(2);

        startAtTheEnd();
        app.inbox.expect(sent);
    }

    @Test
    default void shouldGetExactlyTheMessagesAfterAStartBesideNewNameServers() throws Exception
    {
        final Application app = app();
        app.sendToEachQueue(2);

        app.cluster.restartNameServers();
        startAtTheEnd();

        app.inbox.expect(app.sendToEachQueue(2));
    }

    @Test
    default void shouldContinueAfterTheRestartOfABroker() throws Exception
    {
        final Application app = app();
        final Set<String> consumed = ConcurrentHashMap.newKeySet();
        final DefaultMQPushConsumer consumer = app.newConsumer("*");
        consumer.registerMessageListener((MessageListenerConcurrently)(messages, context) ->
        {
            messages.forEach((message) -> consumed.add(Inbox.text(message)));
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        consumer.start();
        final Set<String> sent = new TreeSet<>(app.sendToEachQueue(2));

        app.cluster.restartBroker();
        sent.addAll(app.sendToEachQueue(2));

        app.cluster.await("all messages are consumed", () -> consumed.equals(sent));
        for (final MessageQueue queue : app.queues)
        {
            assertEquals(4, app.producer.maxOffset(queue), queue::toString);
        }
    }

    @Test
    default void shouldShareQueuesAmongMembers() throws Exception
    {
        final Application app = app();
        final Set<MessageQueue> ofFirst = ConcurrentHashMap.newKeySet();
        final Set<MessageQueue> ofSecond = ConcurrentHashMap.newKeySet();
        final DefaultMQPushConsumer first = startMember(ofFirst);
        app.inbox.expect(app.sendToEachQueue(2));
        assertEquals(Set.copyOf(app.queues), ofFirst);

        startMember(ofSecond);
        app.cluster.await("each member has half of the queues", () ->
        {
            ofFirst.clear();
            ofSecond.clear();
            app.inbox.expect(app.sendToEachQueue(2));
            return app.queues.size() == 2 * ofFirst.size() && app.queues.size() == 2 * ofSecond.size();
        });

        first.shutdown();
        app.inbox.expect(app.sendToEachQueue(2));
        assertEquals(Set.copyOf(app.queues), ofSecond);
    }

    @Test
    default void shouldStartAMemberWithAnotherSubscriptionWhenTheOthersHaveLeft() throws Exception
    {
        final Application app = app();
        final DefaultMQPushConsumer old = app.newConsumer("TagA");
        old.start();
        app.newConsumer("TagB").start();

        app.inbox.expect(List.of(app.send(new Message(app.topic, "TagA", "a".getBytes()), app.lastQueue())));
        old.shutdown();
        app.inbox.expect(List.of(app.send(new Message(app.topic, "TagB", "b".getBytes()), app.lastQueue())));
    }

    @Test
    default void shouldChangeTheSubscriptionWhileItRuns() throws Exception
    {
        final Application app = app();
        final String other = app.topic + "-other";
        app.producer.createTopic("", other, 1, null);
        final MessageQueue otherQueue = app.queues(other, 1).get(0);
        final DefaultMQPushConsumer first = app.newConsumer("*");
        final DefaultMQPushConsumer second = app.newConsumer("*");
        first.start();
        second.start();

        first.subscribe(other, "*");
        app.inbox.expect(app.sendToEachQueue(2));

        second.subscribe(other, "*");
        final List<String> sent = app.sendToEachQueue(2);
        sent.add(app.send(new Message(other, "other".getBytes()), otherQueue));
        app.inbox.expect(sent);

        first.unsubscribe(app.topic);
        second.unsubscribe(app.topic);
        app.inbox.expect(List.of(app.send(new Message(other, "last".getBytes()), otherQueue)));
    }

    @Test
    default void shouldBroadcastAllMessagesSinceTheOffsetsOfEachConsumer() throws Exception
    {
        final Application app = app();
        app.sendToEachQueue(1);
        final Inbox ofFirst = new Inbox(app.cluster);
        final Inbox ofSecond = new Inbox(app.cluster);
        final DefaultMQPushConsumer first = startBroadcast("first", ofFirst);
        startBroadcast("second", ofSecond);
        assertThrows(MQClientException.class, () -> startBroadcast("first", ofFirst));

        final List<String> sent = app.sendToEachQueue(2);
        ofFirst.expect(sent);
        ofSecond.expect(sent);

        first.shutdown();
        final List<String> missed = app.sendToEachQueue(1);
        startBroadcast("first", ofFirst);
        ofFirst.expect(missed);
        ofSecond.expect(missed);
    }

    private void resumeAfter(final Consumer<DefaultMQPushConsumer> shutdown) throws Exception
    {
        final Application app = app();
        final DefaultMQPushConsumer first = app.newConsumer("*");
        first.start();
        app.inbox.expect(app.sendToEachQueue(3));
        shutdown.accept(first);

        final List<String> sent = app.sendToEachQueue(3);
        app.newConsumer("*").start();
        app.inbox.expect(sent);
        app.inbox.expect(app.sendToEachQueue(1));
    }

    private DefaultMQPushConsumer startAtTheEnd() throws Exception
    {
        // A start errs on the early side, so that it skips no message. It must not reach those that were just sent.
        final long sentMs = app().cluster.nowMs();
        app().cluster.await("50 ms have passed", () -> app().cluster.nowMs() - sentMs > 50);
        final DefaultMQPushConsumer consumer = app().newConsumer("*");
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_LAST_OFFSET);
        consumer.start();

        return consumer;
    }

    private DefaultMQPushConsumer startMember(final Set<MessageQueue> queues) throws MQClientException
    {
        final Inbox inbox = app().inbox;
        final DefaultMQPushConsumer consumer = app().newConsumer("*");
        consumer.registerMessageListener((MessageListenerConcurrently)(messages, context) ->
        {
            queues.add(context.getMessageQueue());
            return inbox.consumeMessage(messages, context);
        });
        consumer.start();

        return consumer;
    }

    private DefaultMQPushConsumer startBroadcast(final String name, final Inbox inbox) throws MQClientException
    {
        final DefaultMQPushConsumer consumer = app().newConsumer("*");
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_LAST_OFFSET);
        consumer.setInstanceName(name);
        consumer.setMessageModel(MessageModel.BROADCASTING);
        consumer.registerMessageListener(inbox);
        consumer.start();

        return consumer;
    }
}
