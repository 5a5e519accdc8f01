package io.perigee.classic;

import io.opentracing.mock.MockSpan;
import io.opentracing.mock.MockTracer;
import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.producer.LocalTransactionState;
import io.perigee.client.producer.TransactionMQProducer;
import io.perigee.client.trace.hook.ConsumeMessageOpenTracingHookImpl;
import io.perigee.client.trace.hook.EndTransactionOpenTracingHookImpl;
import io.perigee.client.trace.hook.SendMessageOpenTracingHookImpl;
import io.perigee.common.message.MessageQueue;
import org.junit.jupiter.api.Test;

import java.util.Comparator;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

/** The hooks for OpenTracing. */
interface OpenTracingBehaviour extends Behaviour
{
    @Test
    default void shouldMakeTheSpansOfCommitAndListenerChildrenOfTheSend() throws Exception
    {
        final Application app = app();
        final MockTracer tracer = new MockTracer();
        final TransactionMQProducer producer = app.newTransactionProducer();
        producer.setTransactionListener(new TransactionBehaviour.Database());
        producer.registerSendMessageHook(new SendMessageOpenTracingHookImpl(tracer));
        producer.registerEndTransactionHook(new EndTransactionOpenTracingHookImpl(tracer));
        producer.start();
        final DefaultMQPushConsumer consumer = app.newConsumer("*");
        consumer.registerConsumeMessageHook(new ConsumeMessageOpenTracingHookImpl(tracer));
        consumer.start();

        final String id =
            producer.sendMessageInTransaction(app.newMessage(), LocalTransactionState.COMMIT_MESSAGE).getMsgId();

        app.cluster.await("three spans have ended", () -> tracer.finishedSpans().size() >= 3);
        final List<MockSpan> spans =
            tracer.finishedSpans().stream().sorted(Comparator.comparing(MockSpan::operationName)).toList();
        final long sendId = spans.get(2).context().spanId();
        assertEquals(List.of("EndTransaction", "From_" + app.topic, "To_" + app.topic),
            spans.stream().map(MockSpan::operationName).toList());
        assertEquals(List.of(sendId, sendId, 0L), spans.stream().map(MockSpan::parentId).toList());
        assertEquals(List.of(id, id, id), tags(spans, "rocketmq.mgs_id"));
        assertEquals("COMMIT_MESSAGE", spans.get(0).tags().get("rocketmq.transaction_state"));
        assertEquals(List.of(true, true), tags(spans.subList(1, 3), "rocketmq.success"));
    }

    @Test
    default void shouldEndTheSpansOfBatchesAndOfSendsWithoutAResult() throws Exception
    {
        final Application app = app();
        final MockTracer tracer = new MockTracer();
        final MessageQueue missing = new MessageQueue(app.topic, app.firstQueue().getBrokerName(), 99);
        app.producer.registerSendMessageHook(new SendMessageOpenTracingHookImpl(tracer));

        app.producer.send(List.of(app.newMessage(), app.newMessage()));
        app.producer.sendOneway(app.newMessage());
        assertThrows(Exception.class, () -> app.producer.send(app.newMessage(), missing));

        assertEquals(List.of(true, true, true, false), tags(tracer.finishedSpans(), "rocketmq.success"));
    }

    private static List<Object> tags(final List<MockSpan> spans, final String name)
    {
        return spans.stream().map((span) -> span.tags().get(name)).toList();
    }
}
