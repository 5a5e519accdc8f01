package io.perigee.classic;

import io.perigee.client.common.MQAdminMethods;
import io.perigee.client.consumer.DefaultMQPullConsumer;
import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.consumer.listener.ConsumeConcurrentlyStatus;
import io.perigee.client.consumer.listener.MessageListenerConcurrently;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.producer.DefaultMQProducer;
import io.perigee.client.producer.LocalTransactionState;
import io.perigee.client.producer.SendResult;
import io.perigee.client.producer.SendStatus;
import io.perigee.client.producer.TransactionListener;
import io.perigee.client.producer.TransactionMQProducer;
import io.perigee.common.consumer.ConsumeFromWhere;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageExt;
import io.perigee.common.message.MessageQueue;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Quotas;
import io.perigee.protocol.access.UserRules;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

import java.nio.charset.StandardCharsets;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * Refusals of a policy, and the recovery from them. For secured clusters only.
 */
interface AccessBehaviour extends Behaviour
{
    @Test
    default void shouldRefuseAUserUntilThePolicyHasIt() throws Exception
    {
        final Application app = app();
        app.cluster.applyPolicy(Users.policy(null));
        final DefaultMQProducer producer = guest(app.newProducer());
        producer.start();

        expectDenial(Users.GUEST, () -> producer.send(app.newMessage()));
        expectDenial(Users.GUEST, () -> producer.send(new Message("missing", new byte[1])));
        expectDenial(Users.GUEST, () -> producer.maxOffset(app.firstQueue()));
        expectDenial(Users.GUEST, guest(app.newConsumer("*"))::start);

        grant("", app.topic, "");
        app.cluster.await("a send succeeds", () -> null != producer.send(app.newMessage()));

        app.cluster.applyPolicy(Users.policy(null));
        expectDenial("", () -> app.sendUntilRefused(producer));
    }

    @Test
    default void shouldRefuseSendsToOneTopicOnly() throws Exception
    {
        final Application app = app();
        final String hidden = createTopic("-hidden");
        final String readable = createTopic("-readable");
        grant(readable, app.topic, "");
        final DefaultMQProducer producer = guest(app.newProducer());
        producer.start();

        for (final String topic : List.of(hidden, readable))
        {
            final Message message = new Message(topic, new byte[1]);
            final MessageQueue queue = app.queues(topic, 1).get(0);
            expectDenial("'write' for " + topic, () -> producer.send(message));
            expectDenial("'write' for " + topic, () -> producer.send(message, queue));
            expectDenial("'write' for " + topic, () -> producer.send(List.of(message, message)));
            assertEquals(SendStatus.SEND_OK, producer.send(app.newMessage()).getSendStatus());
            assertEquals(0, app.producer.maxOffset(queue));
        }
        expectDenial("missing", () -> producer.send(new Message("missing", new byte[1])));

        grant("", "test*", "");
        app.cluster.await("a send succeeds", () -> null != producer.send(new Message(hidden, new byte[1])));
    }

    @Test
    default void shouldNameTheRightThatAFeatureNeeds() throws Exception
    {
        final Application app = app();
        grant("", app.topic, "");
        final TransactionMQProducer producer = guest(app.newTransactionProducer());
        producer.setTransactionListener(new NoTransaction());
        producer.setEnableTrace(true);
        try (Warnings warnings = new Warnings())
        {
            producer.start();
            final SendResult sent = producer.send(app.newMessage());

            expectDenial("'groups' for " + app.group, () -> producer.sendMessageInTransaction(app.newMessage(), null));
            expectDenial("'read' for %REPLY%", () -> producer.request(app.newMessage(), Application.TIMEOUT_MS));
            expectDenial("'read' for " + app.topic, () -> producer.queryMessage(app.topic, "k", 1, 0, Long.MAX_VALUE));
            expectDenial("'read' for " + app.topic, () -> producer.viewMessage(app.topic, sent.getOffsetMsgId()));
            expectDenial("'manage' for other", () -> producer.createTopic("", "other", 1, null));
            app.cluster.await("the trace warns", () -> 1 == warnings.count("'write' for RMQ_SYS_TRACE_TOPIC"));
        }
    }

    @Test
    default void shouldRefuseAConsumerThatCanReadNothing() throws Exception
    {
        final Application app = app();
        for (final String writable : List.of("", app.topic))
        {
            grant("", writable, app.group);
            expectDenial("'read' for " + app.topic, guest(app.newConsumer("*"))::start);
        }

        grant(app.topic, "", "");
        expectDenial("'groups' for " + app.group, guest(app.newConsumer("*"))::start);
        final DefaultMQPullConsumer puller = guest(app.newPullConsumer());
        puller.start();
        expectDenial("'groups' for " + app.group, () -> puller.pullBlockIfNotFound(app.firstQueue(), "*", 0, 1));
    }

    @Test
    default void shouldConsumeBesideAHiddenTopic() throws Exception
    {
        consumeBesideDeniedTopic("");
    }

    @Test
    default void shouldConsumeBesideATopicThatMayOnlyBeWritten() throws Exception
    {
        consumeBesideDeniedTopic("test*");
    }

    @Test
    default void shouldResumeWhenTheRightToTheGroupReturns() throws Exception
    {
        final Application app = app();
        grant(app.topic, "", app.group);
        guest(app.newConsumer("*")).start();
        try (Warnings warnings = new Warnings())
        {
            grant(app.topic, "", "");
            awaitWarnings(warnings, "'groups' for " + app.group);
        }
        final List<String> sent = app.sendToEachQueue(1);
        app.inbox.expect(List.of());

        grant(app.topic, "", app.group);
        app.inbox.expect(sent);
    }

    @Test
    default void shouldLoseNoMessageAtTheQuotaOfRetries() throws Exception
    {
        final Application app = app();
        final List<String> names = List.of("test*");
        app.cluster.applyPolicy(Users.policy(
            new UserRules(names, names, names, List.of(), false, new Quotas(Quotas.UNSET, Quotas.UNSET, 0))));
        final DefaultMQProducer producer = guest(app.newProducer());
        producer.start();
        final Message delayed = app.newMessage();
        delayed.setDelayTimeSec(60);
        app.expectRefusal(ErrorCode.QUOTA_EXCEEDED, "delayed", () -> producer.send(delayed));

        final DefaultMQPushConsumer consumer = guest(app.newConsumer("*"));
        consumer.registerMessageListener((MessageListenerConcurrently)(batch, context) ->
            0 == batch.get(0).getReconsumeTimes() ?
            ConsumeConcurrentlyStatus.RECONSUME_LATER : app.inbox.consumeMessage(batch, context));
        try (Warnings warnings = new Warnings())
        {
            consumer.start();
            app.inbox.expect(app.send(app.firstQueue(), 20));
            assertEquals(5, warnings.count(ErrorCode.QUOTA_EXCEEDED.label()), "at 1, 2, 4, 8 and 16");
        }
    }

    private void consumeBesideDeniedTopic(final String writable) throws Exception
    {
        final Application app = app();
        final String denied = createTopic("-denied");
        grant(app.topic, writable, app.group);
        final DefaultMQPushConsumer consumer = guest(app.newConsumer("*"));
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_LAST_OFFSET);
        consumer.subscribe(denied, "*");
        try (Warnings warnings = new Warnings())
        {
            consumer.start();
            awaitWarnings(warnings, "'read' for " + denied);
            final Message held = new Message(denied, "held".getBytes(StandardCharsets.UTF_8));
            app.producer.send(held);
            app.inbox.expect(app.sendToEachQueue(1));
            grant("test*", writable, app.group);
            app.inbox.expect(List.of("held"));

            grant(denied, writable, app.group);
            awaitWarnings(warnings, "'read' for " + app.topic);
            app.producer.send(held);
            app.inbox.expect(List.of("held"));
        }
    }

    private void awaitWarnings(final Warnings warnings, final String text)
    {
        final int brokers = app().cluster.topology().brokerNames().size();
        app().cluster.await("one warning for each broker: " + text, () -> brokers == warnings.count(text + "."));
    }

    private String createTopic(final String suffix) throws MQClientException
    {
        app().producer.createTopic("", app().topic + suffix, 1, null);
        return app().topic + suffix;
    }

    private void grant(final String read, final String write, final String groups)
    {
        app().cluster.applyPolicy(Users.policy(Users.rules(read, write, groups, "")));
    }

    private <T extends MQAdminMethods> T guest(final T client)
    {
        return app().as(Users.GUEST, client);
    }

    private void expectDenial(final String text, final Executable call)
    {
        app().expectRefusal(ErrorCode.ACCESS_DENIED, text, call);
    }

    /** For a producer whose half messages are refused. */
    final class NoTransaction implements TransactionListener
    {
        @Override
        public LocalTransactionState executeLocalTransaction(final Message message, final Object argument)
        {
            throw new AssertionError("the half message was stored");
        }

        @Override
        public LocalTransactionState checkLocalTransaction(final MessageExt message)
        {
            return executeLocalTransaction(message, null);
        }
    }
}
