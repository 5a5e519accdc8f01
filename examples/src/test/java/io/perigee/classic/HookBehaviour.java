package io.perigee.classic;

import io.perigee.client.TraceParent;
import io.perigee.client.consumer.DefaultLitePullConsumer;
import io.perigee.client.consumer.DefaultMQPullConsumer;
import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.consumer.listener.ConsumeConcurrentlyStatus;
import io.perigee.client.consumer.listener.ConsumeOrderlyStatus;
import io.perigee.client.consumer.listener.MessageListenerConcurrently;
import io.perigee.client.consumer.listener.MessageListenerOrderly;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.hook.ConsumeMessageContext;
import io.perigee.client.hook.ConsumeMessageHook;
import io.perigee.client.hook.SendMessageContext;
import io.perigee.client.hook.SendMessageHook;
import io.perigee.client.producer.SendCallback;
import io.perigee.client.producer.SendResult;
import io.perigee.common.MixAll;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageClientIDSetter;
import io.perigee.common.message.MessageQueue;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

/**
 * Hooks around sends and listeners.
 */
interface HookBehaviour extends Behaviour
{
    @Test
    default void shouldRunSendHooksOnceAroundEachKindOfSend() throws Exception
    {
        final Application app = app();
        final List<String> events = new CopyOnWriteArrayList<>();
        final AtomicInteger selections = new AtomicInteger();
        app.producer.getDefaultMQProducerImpl().registerSendMessageHook(sendHook(
            (send) -> events.add("before " + send.getCommunicationMode() + " " + send.getMq().getQueueId()),
            (send) -> events.add("after " + (null != send.getSendResult()))));

        app.producer.send(app.newMessage(), (queues, message, arg) -> queues.get(selections.incrementAndGet()), null);
        app.producer.sendOneway(app.newMessage(), app.firstQueue());
        app.producer.send(List.of(app.newMessage(), app.newMessage()), app.firstQueue());
        app.producer.send(app.newMessage(), app.lastQueue(), new SendCallback()
        {
            @Override
            public void onSuccess(final SendResult result)
            {
                events.add("callback");
            }

            @Override
            public void onException(final Throwable failure)
            {
                events.add(failure.toString());
            }
        });

        app.cluster.await("the callback has run", () -> events.size() >= 9);
        assertEquals(List.of("before SYNC 1", "after true", "before ONEWAY 0", "after false", "before SYNC 0",
            "after true", "before ASYNC 3", "after true", "callback"), events);
        assertEquals(1, selections.get());
    }

    @Test
    default void shouldDescribeASendAndItsFailureToHooksThatThrow() throws Exception
    {
        final Application app = app();
        final List<SendMessageContext> ended = new ArrayList<>();
        final List<String> ids = new ArrayList<>();
        final Consumer<SendMessageContext> thrower = (send) ->
        {
            throw new IllegalStateException("of the test");
        };
        app.producer.registerSendMessageHook(sendHook(thrower, thrower));
        app.producer.registerSendMessageHook(
            sendHook((send) -> ids.add(MessageClientIDSetter.getUniqID(send.getMessage())), ended::add));

        final SendResult result = app.producer.send(app.newMessage());
        final MessageQueue missing = new MessageQueue(app.topic, app.firstQueue().getBrokerName(), 99);
        final Exception failure = assertThrows(Exception.class, () -> app.producer.send(app.newMessage(), missing));
        assertThrows(MQClientException.class, () -> app.producer.send(new Message(app.topic, new byte[0])));

        assertEquals(2, ended.size());
        assertEquals(result.getMsgId(), ids.get(0));
        assertSame(result, ended.get(0).getSendResult());
        assertEquals(result.getMessageQueue(), ended.get(0).getMq());
        assertEquals("producers", ended.get(0).getProducerGroup());
        assertNotNull(ended.get(0).getBrokerAddr());
        assertNull(ended.get(0).getException());
        assertSame(failure, ended.get(1).getException());
    }

    @Test
    default void shouldCarryATraceParentFromHookToHookThroughRetries() throws Exception
    {
        final Application app = app();
        final String parent = new TraceParent().set(1, 2, 3, TraceParent.SAMPLED).toString();
        app.producer.registerSendMessageHook(
            sendHook((send) -> send.getMessage().putUserProperty(TraceParent.PROPERTY, parent), (send) -> {}));
        final List<String> events = new CopyOnWriteArrayList<>();
        final DefaultMQPushConsumer consumer = app.newConsumer("*");
        consumer.registerConsumeMessageHook(consumeHook(events));
        consumer.registerMessageListener((MessageListenerConcurrently)(messages, context) ->
            switch (messages.get(0).getReconsumeTimes())
            {
                case 0 -> throw new IllegalStateException("of the test");
                case 1 -> null;
                case 2 -> ConsumeConcurrentlyStatus.RECONSUME_LATER;
                default -> ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
            });
        consumer.start();
        app.producer.send(app.newMessage());

        app.cluster.await("four calls have ended", () -> events.size() >= 4);
        assertEquals(Stream.of("false RECONSUME_LATER EXCEPTION", "false RECONSUME_LATER RETURNNULL",
            "false RECONSUME_LATER FAILED", "true CONSUME_SUCCESS SUCCESS").map((end) -> parent + " " + end).toList(),
            events);
    }

    @Test
    default void shouldRunAHookThatIsRegisteredWithARunningOrderlyConsumer() throws Exception
    {
        final Application app = app();
        final List<String> events = new CopyOnWriteArrayList<>();
        final DefaultMQPushConsumer consumer = app.newConsumer("*");
        consumer.registerMessageListener((MessageListenerOrderly)(messages, context) -> ConsumeOrderlyStatus.SUCCESS);
        consumer.start();
        consumer.getDefaultMQPushConsumerImpl().registerConsumeMessageHook(consumeHook(events));
        app.producer.send(app.newMessage());

        app.cluster.await("the call has ended", () -> !events.isEmpty());
        assertEquals(List.of("null true SUCCESS SUCCESS"), events);
    }

    @Test
    default void shouldRunHooksForPullsAndPollsWithMessages() throws Exception
    {
        final Application app = app();
        final List<String> events = new ArrayList<>();
        app.send(app.firstQueue(), 1);
        final DefaultMQPullConsumer puller = app.newPullConsumer();
        puller.getDefaultMQPullConsumerImpl().registerConsumeMessageHook(consumeHook(events));
        puller.start();
        puller.pull(app.firstQueue(), "*", 0, 1);
        puller.pull(app.firstQueue(), "*", 1, 1);
        final DefaultLitePullConsumer poller = app.newLitePullConsumer();
        poller.setConsumerGroup(app.group + "-lite");
        poller.registerConsumeMessageHook(consumeHook(events));
        poller.subscribe(app.topic);
        poller.start();
        poller.poll(Application.TIMEOUT_MS);
        poller.poll(0);

        assertEquals(List.of("null true CONSUME_SUCCESS SUCCESS", "null true CONSUME_SUCCESS SUCCESS"), events);
    }

    static SendMessageHook sendHook(
        final Consumer<SendMessageContext> before, final Consumer<SendMessageContext> after)
    {
        return new SendMessageHook()
        {
            @Override
            public String hookName()
            {
                return "test";
            }

            @Override
            public void sendMessageBefore(final SendMessageContext context)
            {
                before.accept(context);
            }

            @Override
            public void sendMessageAfter(final SendMessageContext context)
            {
                after.accept(context);
            }
        };
    }

    /** Adds the traceparent, which the first call has kept, and the outcome. */
    private static ConsumeMessageHook consumeHook(final List<String> events)
    {
        return new ConsumeMessageHook()
        {
            @Override
            public String hookName()
            {
                return "test";
            }

            @Override
            public void consumeMessageBefore(final ConsumeMessageContext context)
            {
                context.setMqTraceContext(context.getMsgList().get(0).getProperty(TraceParent.PROPERTY));
            }

            @Override
            public void consumeMessageAfter(final ConsumeMessageContext context)
            {
                events.add(context.getMqTraceContext() + " " + context.isSuccess() + " " + context.getStatus() + " " +
                    context.getProps().get(MixAll.CONSUME_CONTEXT_TYPE));
            }
        };
    }
}
