package io.perigee.client.trace.hook;

import io.opentracing.Span;
import io.opentracing.Tracer;
import io.opentracing.tag.Tags;
import io.perigee.client.hook.SendMessageContext;
import io.perigee.client.hook.SendMessageHook;
import io.perigee.client.internal.classic.hook.SendHooks;
import io.perigee.client.internal.classic.opentracing.MessageSpans;
import io.perigee.client.producer.SendResult;
import io.perigee.client.producer.SendStatus;
import io.perigee.common.message.Message;

/**
 * Reports a tracing span named {@code To_TOPIC} for each message that is sent, and adds the span's context to the
 * message's properties.
 */
public class SendMessageOpenTracingHookImpl implements SendMessageHook
{
    private final MessageSpans spans;

    /** Create a hook that reports its spans to a tracer. */
    public SendMessageOpenTracingHookImpl(final Tracer tracer)
    {
        spans = new MessageSpans(tracer);
    }

    @Override
    public String hookName()
    {
        return "SendMessageOpenTracingHook";
    }

    @Override
    public void sendMessageBefore(final SendMessageContext context)
    {
        final MessageSpans.Open open = new MessageSpans.Open();
        context.setMqTraceContext(open);
        for (final Message message : SendHooks.messagesOf(context.getMessage()))
        {
            final Span span = spans.start("To_" + message.getTopic(), Tags.SPAN_KIND_PRODUCER, message);
            open.spans().add(span.setTag(MessageSpans.TYPE, context.getMsgType().name()));
            spans.inject(span, message);
        }
    }

    @Override
    public void sendMessageAfter(final SendMessageContext context)
    {
        if (context.getMqTraceContext() instanceof final MessageSpans.Open open)
        {
            final SendResult result = context.getSendResult();
            open.spans().forEach((span) -> MessageSpans.tag(span, MessageSpans.BROKER, context.getBrokerAddr()));
            open.finish(null == result ? null == context.getException() : SendStatus.SEND_OK == result.getSendStatus());
        }
    }
}
