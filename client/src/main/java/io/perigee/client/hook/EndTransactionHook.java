package io.perigee.client.hook;

/**
 * Runs after each answer of a producer's listener: to a local transaction, or to a check. A failure of a hook is
 * logged, and does not change the transaction. Several threads may call a hook at once.
 */
public interface EndTransactionHook
{
    /** The name by which the log reports a failure of this hook. */
    String hookName();

    /** Called by the listener's thread, before the broker gets the answer; also for {@code UNKNOW}. */
    void endTransaction(EndTransactionContext context);
}
