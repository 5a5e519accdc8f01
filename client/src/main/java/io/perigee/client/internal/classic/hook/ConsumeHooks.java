package io.perigee.client.internal.classic.hook;

import io.perigee.client.consumer.listener.ConsumeConcurrentlyStatus;
import io.perigee.client.consumer.listener.ConsumeOrderlyStatus;
import io.perigee.client.consumer.listener.ConsumeReturnType;
import io.perigee.client.hook.ConsumeMessageContext;
import io.perigee.client.hook.ConsumeMessageHook;
import io.perigee.common.MixAll;
import io.perigee.common.message.MessageClientIDSetter;
import io.perigee.common.message.MessageExt;
import org.agrona.concurrent.EpochClock;

import java.util.List;
import java.util.function.Supplier;

/**
 * The hooks and the message trace of a consumer. Immutable.
 */
public final class ConsumeHooks
{
    public static final ConsumeHooks NONE = new ConsumeHooks(new HookList<>(), null);

    private final HookList<ConsumeMessageHook> hooks;
    /** Null without a trace. */
    private final MessageTrace trace;

    private ConsumeHooks(final HookList<ConsumeMessageHook> hooks, final MessageTrace trace)
    {
        this.hooks = hooks;
        this.trace = trace;
    }

    public ConsumeHooks with(final ConsumeMessageHook hook)
    {
        return new ConsumeHooks(hooks.with(hook, hook.hookName()), trace);
    }

    /**
     * @param newTrace null for none.
     */
    public ConsumeHooks withTrace(final MessageTrace newTrace)
    {
        return null == newTrace ? this : new ConsumeHooks(hooks, newTrace);
    }

    /**
     * Call a listener between the hooks, and pass on its status or failure.
     *
     * @param failed    the status that null and a failure stand for.
     * @param timeoutMs from which on the call counts as too long.
     */
    public <S extends Enum<S>> S around(
        final ConsumeMessageContext context,
        final Supplier<S> listener,
        final S failed,
        final long timeoutMs,
        final EpochClock clock)
    {
        final List<MessageExt> traced =
            null != trace && trace.covers(context.getMsgList().get(0).getTopic()) ? context.getMsgList() : List.of();
        final String callId = traced.isEmpty() ? null : MessageClientIDSetter.createUniqID();
        final long startMs = clock.time();
        traced.forEach((message) -> trace.add(TraceRecord.received(context, message, callId, startMs)));
        hooks.forEach((hook) -> hook.consumeMessageBefore(context));

        S status = null;
        boolean hasReturned = false;
        try
        {
            status = listener.get();
            hasReturned = true;
            return status;
        }
        finally
        {
            final long endMs = clock.time();
            final ConsumeReturnType type =
                hasReturned ? typeOf(status, endMs - startMs >= timeoutMs) : ConsumeReturnType.EXCEPTION;
            context.setSuccess(isSuccess(status));
            context.setStatus((null == status ? failed : status).name());
            if (null != context.getProps())
            {
                context.getProps().put(MixAll.CONSUME_CONTEXT_TYPE, type.name());
            }
            traced.forEach((message) -> trace.add(
                TraceRecord.consumed(context, message, callId, type, endMs, (endMs - startMs) / traced.size())));
            hooks.forEach((hook) -> hook.consumeMessageAfter(context));
        }
    }

    private static ConsumeReturnType typeOf(final Enum<?> status, final boolean isLate)
    {
        if (null == status)
        {
            return ConsumeReturnType.RETURNNULL;
        }
        if (isLate)
        {
            return ConsumeReturnType.TIME_OUT;
        }
        return isSuccess(status) ? ConsumeReturnType.SUCCESS : ConsumeReturnType.FAILED;
    }

    private static boolean isSuccess(final Enum<?> status)
    {
        return ConsumeConcurrentlyStatus.CONSUME_SUCCESS == status || ConsumeOrderlyStatus.SUCCESS == status ||
            ConsumeOrderlyStatus.COMMIT == status;
    }
}
