package io.perigee.client;

import org.agrona.DirectBuffer;

/**
 * The mapping from a key to a queue. {@code SelectMessageQueueByHash}, {@code perigee pub} and sends to last-value
 * topics use it, and RocketMQ's selector computes the same. A key keeps its queue as long as the number of queues
 * stays.
 */
public final class KeyQueues
{
    private static final char REPLACEMENT = 0xFFFD;

    private KeyQueues()
    {
    }

    /**
     * The queue of a key.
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
     * As {@link #indexOf(Object, int)} for the String that some bytes give as UTF-8. Allocates nothing.
     */
    public static int indexOf(final DirectBuffer key, final int offset, final int length, final int queueCount)
    {
        final int end = offset + length;
        int hash = 0;
        int index = offset;
        while (index < end)
        {
            final int lead = key.getByte(index++) & 0xFF;
            int missing = lead < 0xC2 || lead > 0xF4 ? 0 : lead < 0xE0 ? 1 : lead < 0xF0 ? 2 : 3;
            int code = lead < 0x80 ? lead : 0 == missing ? REPLACEMENT : lead & 0x3F >> missing;
            for (int previous = lead; missing > 0 && index < end && canFollow(previous, key.getByte(index)); missing--)
            {
                previous = key.getByte(index++) & 0xFF;
                code = code << 6 | previous & 0x3F;
            }
            hash = append(hash, missing > 0 ? REPLACEMENT : code);
        }
        return indexOfHash(hash, queueCount);
    }

    private static int indexOfHash(final int hash, final int queueCount)
    {
        return Math.abs(hash % queueCount);
    }

    /** Excludes overlong forms, and code points past the last one. */
    private static boolean canFollow(final int previous, final byte next)
    {
        final int lowest = 0xE0 == previous ? 0xA0 : 0xF0 == previous ? 0x90 : 0x80;
        return (next & 0xFF) >= lowest && (next & 0xFF) <= (0xF4 == previous ? 0x8F : 0xBF);
    }

    /** One step of {@link String#hashCode()}. */
    private static int append(final int hash, final int codePoint)
    {
        if (Character.isBmpCodePoint(codePoint))
        {
            return 31 * hash + (Character.isSurrogate((char)codePoint) ? REPLACEMENT : codePoint);
        }
        return 31 * (31 * hash + Character.highSurrogate(codePoint)) + Character.lowSurrogate(codePoint);
    }
}
