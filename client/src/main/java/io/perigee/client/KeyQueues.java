package io.perigee.client;

import io.perigee.client.internal.shared.Utf8Hash;
import org.agrona.DirectBuffer;

/**
 * Maps a message key to a queue by hashing it, with the same result as RocketMQ's hash selector. It is used by
 * {@code SelectMessageQueueByHash}, by the command {@code perigee pub}, and for sends to topics that keep the last
 * message of each key. A key maps to the same queue as long as the number of queues does not change.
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
     * @param queueCount the total number of the topic's queues at all brokers that accept messages, at least 1.
     * @return the index of the key's queue in the list of the topic's writable queues, sorted by broker name and queue
     *         id. With one broker, this is the queue id.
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
