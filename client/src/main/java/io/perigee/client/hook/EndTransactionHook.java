package io.perigee.client.hook;

/**
 * Runs each time a producer's transaction listener has returned a decision, either from a local transaction or from a
 * check by the broker. A failure of a hook is logged, and does not change the transaction. Several threads may call a
 * hook at once.
 */
public interface EndTransactionHook
{
    /** The name by which the log reports a failure of this hook. */
    String hookName();

    /**
     * Called in the transaction listener's thread, before the decision is sent to the broker. It is also called if the
     * decision is {@code UNKNOW}.
     */
    void endTransaction(EndTransactionContext context);
}
