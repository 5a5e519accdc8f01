package io.perigee.client.consumer.listener;

import io.perigee.common.message.MessageQueue;

/**
 * The context of one call of a concurrent listener. Through it the listener can set the retry delay, and acknowledge a
 * part of its batch.
 */
public class ConsumeConcurrentlyContext
{
    private final MessageQueue messageQueue;
    private int delayLevelWhenNextConsume;
    private int ackIndex = Integer.MAX_VALUE;

    /**
     * Create the context for one call of a listener.
     *
     * @param messageQueue queue of the messages.
     */
    public ConsumeConcurrentlyContext(final MessageQueue messageQueue)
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
     * Level of the delay before failed messages are retried.
     *
     * @return the delay level. 0 means 10 s for the first retry, and longer for each further one. Levels 1 to 18 mean 1
     *         s, 5 s, 10 s, 30 s, each minute from 1 to 10 min, 20 min, 30 min, 1 h and 2 h, unless the broker is
     *         configured with other levels. -1 means no retry: the messages go to the dead-letter topic
     *         {@code %DLQ%GROUP}.
     */
    public int getDelayLevelWhenNextConsume()
    {
        return delayLevelWhenNextConsume;
    }

    public void setDelayLevelWhenNextConsume(final int delayLevelWhenNextConsume)
    {
        this.delayLevelWhenNextConsume = delayLevelWhenNextConsume;
    }

    /**
     * Index of the last message of the batch that is done, when the status is success.
     *
     * @return the index; later messages are retried.
     */
    public int getAckIndex()
    {
        return ackIndex;
    }

    public void setAckIndex(final int ackIndex)
    {
        this.ackIndex = ackIndex;
    }
}
