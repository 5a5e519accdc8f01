package io.perigee.client;

import io.perigee.client.internal.Utf8Hash;
import org.agrona.DirectBuffer;

/**
 * The mapping from a key to a queue. {@code SelectMessageQueueByHash}, {@code perigee pub} and sends to last-value
 * topics use it, and RocketMQ's selector computes the same. A key keeps its queue as long as the number of queues does
 * not change.
 */
public final class KeyQueues
{
    private KeyQueues()
    {
    }

    /**
     * Compute the queue that a key maps to.
     *
     * @param key        usually a String.
     * @param queueCount of all brokers that accept messages, at least 1.
     * @return the index among these queues, sorted by broker name and queue id; with one broker, the queue id.
     */
    public static int indexOf(final Object key, final int queueCount)
    {
        return indexOfHash(key.hashCode(), queueCount);
    }

    /**
     * The {@linkplain #indexOf(Object, int) queue of a key} that is given as the UTF-8 bytes of a String. Allocates
     * nothing.
     */
    public static int indexOf(final DirectBuffer key, final int offset, final int length, final int queueCount)
    {
        return indexOfHash(Utf8Hash.of(key, offset, length), queueCount);
    }

    private static int indexOfHash(final int hash, final int queueCount)
    {
        if (queueCount < 1)
        {
            throw new IllegalArgumentException(
                "the queue count is " + queueCount + ", but must be at least 1: wait until the topic is known");
        }

        return Math.abs(hash % queueCount);
    }
}
