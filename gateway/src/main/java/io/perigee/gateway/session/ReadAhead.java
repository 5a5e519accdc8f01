package io.perigee.gateway.session;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Bounds the memory of the readers of all brokers together.
 */
public final class ReadAhead
{
    private static final long MAX_BUFFERED_BYTES = 32L << 20;
    /** Of records whose parts are arriving. A single one may be longer. */
    private static final long MAX_PARTIAL_BYTES = 16L << 20;

    /** Those with messages; the first has had some for the longest time. */
    private final Set<QueueReader> readers = new LinkedHashSet<>();
    private long bufferedBytes;
    private long partialBytes;

    void onBuffered(final QueueReader reader, final int bytesBefore, final int bytesAfter)
    {
        bufferedBytes += bytesAfter - bytesBefore;
        if (0 == bytesAfter)
        {
            readers.remove(reader);
        }
        else if (0 == bytesBefore)
        {
            readers.add(reader);
        }
    }

    /** Returns false if the record must wait until others are complete. */
    boolean beginLongRecord(final int lengthBytes)
    {
        final boolean hasRoom = 0 == partialBytes || partialBytes + lengthBytes <= MAX_PARTIAL_BYTES;
        partialBytes += hasRoom ? lengthBytes : 0;
        return hasRoom;
    }

    void endLongRecord(final int lengthBytes)
    {
        partialBytes -= lengthBytes;
    }

    /** Call after the waiting clients have taken their messages. */
    void trim()
    {
        while (bufferedBytes > MAX_BUFFERED_BYTES)
        {
            readers.iterator().next().shed();
        }
    }
}
