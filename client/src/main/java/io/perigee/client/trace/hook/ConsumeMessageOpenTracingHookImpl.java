package io.perigee.client.trace.hook;

import io.opentracing.Tracer;
import io.opentracing.tag.Tags;
import io.perigee.client.hook.ConsumeMessageContext;
import io.perigee.client.hook.ConsumeMessageHook;
import io.perigee.client.internal.classic.opentracing.MessageSpans;
import io.perigee.common.message.MessageExt;

/** Reports a span {@code From_TOPIC} for each message of a listener's call, as a child of the span of its send. */
public class ConsumeMessageOpenTracingHookImpl implements ConsumeMessageHook
{
    private final MessageSpans spans;

    /** Create a hook that reports its spans to a tracer. */
    public ConsumeMessageOpenTracingHookImpl(final Tracer tracer)
    {
        spans = new MessageSpans(tracer);
    }

    @Override
    public String hookName()
    {
        return "ConsumeMessageOpenTracingHook";
    }

    @Override
    public void consumeMessageBefore(final ConsumeMessageContext context)
    {
        final MessageSpans.Open open = new MessageSpans.Open();
        context.setMqTraceContext(open);
        for (final MessageExt message : context.getMsgList())
        {
            open.spans().add(spans.start("From_" + message.getTopic(), Tags.SPAN_KIND_CONSUMER, message)
                .setTag("rocketmq.retry_times", message.getReconsumeTimes()));
        }
    }

    @Override
    public void consumeMessageAfter(final ConsumeMessageContext context)
    {
        if (context.getMqTraceContext() instanceof final MessageSpans.Open open)
        {
            open.finish(context.isSuccess());
        }
    }
}
