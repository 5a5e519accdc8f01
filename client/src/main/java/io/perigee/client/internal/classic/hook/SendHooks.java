package io.perigee.client.internal.classic.hook;

import io.perigee.client.hook.EndTransactionContext;
import io.perigee.client.hook.EndTransactionHook;
import io.perigee.client.hook.SendMessageContext;
import io.perigee.client.hook.SendMessageHook;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageBatch;
import org.agrona.concurrent.EpochClock;

import java.util.List;

/**
 * The hooks and the message trace of a producer. Immutable.
 */
public final class SendHooks
{
    public static final SendHooks NONE = new SendHooks(new HookList<>(), new HookList<>(), null);

    private final HookList<SendMessageHook> hooks;
    private final HookList<EndTransactionHook> endHooks;
    /** Null without a trace. It is no hook, because hooks share their one field in the context. */
    private final MessageTrace trace;

    private SendHooks(
        final HookList<SendMessageHook> hooks, final HookList<EndTransactionHook> endHooks, final MessageTrace trace)
    {
        this.hooks = hooks;
        this.endHooks = endHooks;
        this.trace = trace;
    }

    public SendHooks with(final SendMessageHook hook)
    {
        return new SendHooks(hooks.with(hook, hook.hookName()), endHooks, trace);
    }

    public SendHooks with(final EndTransactionHook hook)
    {
        return new SendHooks(hooks, endHooks.with(hook, hook.hookName()), trace);
    }

    /**
     * @param newTrace null for none.
     */
    public SendHooks withTrace(final MessageTrace newTrace)
    {
        return null == newTrace ? this : new SendHooks(hooks, endHooks, newTrace);
    }

    /** The messages of a batch, or the one message. */
    public static List<Message> messagesOf(final Message message)
    {
        return message instanceof final MessageBatch batch ? batch.messages() : List.of(message);
    }

    /**
     * Run the hooks before a send.
     *
     * @return to be run when the context has the outcome.
     */
    public Runnable before(final SendMessageContext context, final EpochClock clock)
    {
        final Message message = context.getMessage();
        hooks.forEach((hook) -> hook.sendMessageBefore(context));
        final Runnable after = () -> hooks.forEach((hook) -> hook.sendMessageAfter(context));
        if (null == trace || null == message.getTopic() || !trace.covers(message.getTopic()))
        {
            return after;
        }

        final long startMs = clock.time();
        // The caller of an asynchronous send may reuse its message before the outcome.
        final List<TraceRecord.Sent> sent = messagesOf(message).stream().map(TraceRecord.Sent::new).toList();
        trace.onOpenSends(1);
        return () ->
        {
            final long costMs = clock.time() - startMs;
            final boolean hasOutcome = null != context.getSendResult() || null != context.getException();
            for (int i = 0; hasOutcome && i < sent.size(); i++)
            {
                trace.add(TraceRecord.sent(context, sent.get(i), 0 == i, startMs, costMs));
            }
            trace.onOpenSends(-1);
            after.run();
        };
    }

    public void onTransactionEnd(final EndTransactionContext context, final EpochClock clock)
    {
        if (null != trace && trace.covers(context.getMessage().getTopic()))
        {
            trace.add(TraceRecord.ended(context, clock.time()));
        }
        endHooks.forEach((hook) -> hook.endTransaction(context));
    }
}
