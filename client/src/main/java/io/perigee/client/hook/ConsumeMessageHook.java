package io.perigee.client.hook;

/**
 * Runs around each call of a listener, in its thread. For a pull or poll with messages, both methods run before that
 * returns. A failure of a hook is logged, and does not change the outcome. Several threads may call a hook at once.
 */
public interface ConsumeMessageHook
{
    /** For the log. */
    String hookName();

    /** The listener gets these messages next. */
    void consumeMessageBefore(ConsumeMessageContext context);

    /** Called with the same context, which now has the outcome. */
    void consumeMessageAfter(ConsumeMessageContext context);
}
