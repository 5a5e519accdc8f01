package io.perigee.client.consumer.listener;

/**
 * Result of an orderly listener.
 */
public enum ConsumeOrderlyStatus
{
    /**
     * The messages are consumed. If automatic commit is off, they stay uncommitted until the listener returns
     * {@link #COMMIT}.
     */
    SUCCESS,
    /**
     * All messages since the last commit are to be retried later. With automatic commit, those are the messages of
     * this call.
     */
    ROLLBACK,
    /**
     * All messages consumed so far are to be committed. This status is meant for listeners that turn automatic commit
     * off.
     */
    COMMIT,
    /** Retry these messages in a moment; the queue waits for them. */
    SUSPEND_CURRENT_QUEUE_A_MOMENT
}
