package io.perigee.client.trace.hook;

import io.opentracing.Span;
import io.opentracing.Tracer;
import io.opentracing.tag.Tags;
import io.perigee.client.hook.EndTransactionContext;
import io.perigee.client.hook.EndTransactionHook;
import io.perigee.client.internal.classic.opentracing.MessageSpans;
import io.perigee.common.message.MessageType;

/** Reports a span {@code EndTransaction} for each decision about a transaction, as a child of the span of its send. */
public class EndTransactionOpenTracingHookImpl implements EndTransactionHook
{
    private final MessageSpans spans;

    /** Create a hook that reports its spans to a tracer. */
    public EndTransactionOpenTracingHookImpl(final Tracer tracer)
    {
        spans = new MessageSpans(tracer);
    }

    @Override
    public String hookName()
    {
        return "EndTransactionOpenTracingHook";
    }

    @Override
    public void endTransaction(final EndTransactionContext context)
    {
        final Span span = spans.start("EndTransaction", Tags.SPAN_KIND_PRODUCER, context.getMessage());
        MessageSpans.tag(span, MessageSpans.BROKER, context.getBrokerAddr());
        MessageSpans.tag(span, "rocketmq.transaction_id", context.getTransactionId());
        span.setTag(MessageSpans.TYPE, MessageType.Trans_msg_Commit.name())
            .setTag("rocketmq.transaction_state", context.getTransactionState().name())
            .setTag("rocketmq.is_from_transaction_check", context.isFromTransactionCheck())
            .finish();
    }
}
