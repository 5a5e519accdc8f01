package io.perigee.client.hook;

/**
 * A hook that runs before and after each call of a message listener, in the listener's thread. In a pull consumer, both
 * methods run before a pull or poll returns its messages. If the hook throws, that is logged and does not affect
 * consumption. Several threads may call a hook at once.
 */
public interface ConsumeMessageHook
{
    /** The name by which the log reports a failure of this hook. */
    String hookName();

    /** Called before the application gets the messages of the context. */
    void consumeMessageBefore(ConsumeMessageContext context);

    /**
     * Called after the listener has run, with the same context as {@link #consumeMessageBefore}. The context then holds
     * the outcome.
     */
    void consumeMessageAfter(ConsumeMessageContext context);
}
