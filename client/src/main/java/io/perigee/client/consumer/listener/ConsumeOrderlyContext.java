package io.perigee.client.consumer.listener;

import io.perigee.common.message.MessageQueue;

/**
 * The context of one call of an orderly listener. Through it the listener can turn off automatic commits, and set the
 * pause before a retry.
 */
public class ConsumeOrderlyContext
{
    private final MessageQueue messageQueue;
    private boolean autoCommit = true;
    private long suspendCurrentQueueTimeMillis = -1;

    /**
     * Create the context for one call of a listener.
     *
     * @param messageQueue queue of the messages.
     */
    public ConsumeOrderlyContext(final MessageQueue messageQueue)
    {
        this.messageQueue = messageQueue;
    }

    /**
     * Queue of the messages.
     */
    public MessageQueue getMessageQueue()
    {
        return messageQueue;
    }

    /**
     * Whether the messages are committed as soon as the listener returns success. Otherwise only
     * {@link ConsumeOrderlyStatus#COMMIT} commits them.
     */
    public boolean isAutoCommit()
    {
        return autoCommit;
    }

    public void setAutoCommit(final boolean autoCommit)
    {
        this.autoCommit = autoCommit;
    }

    /**
     * Pause of the queue before failed messages are retried.
     *
     * @return milliseconds, 10 to 30,000; -1 for the consumer's setting.
     */
    public long getSuspendCurrentQueueTimeMillis()
    {
        return suspendCurrentQueueTimeMillis;
    }

    public void setSuspendCurrentQueueTimeMillis(final long suspendCurrentQueueTimeMillis)
    {
        this.suspendCurrentQueueTimeMillis = suspendCurrentQueueTimeMillis;
    }
}
