package io.perigee.gateway.session;

import io.perigee.client.PerigeeException;
import io.perigee.gateway.remoting.Budget;
import io.perigee.protocol.ErrorCode;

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
    /** Of the readers themselves, with their filters. */
    private static final long MAX_READER_BYTES = 32L << 20;

    /** Those with messages; the first has had some for the longest time. */
    private final Set<QueueReader> readers = new LinkedHashSet<>();
    private final Budget readerBytes = new Budget(MAX_READER_BYTES);
    private long bufferedBytes;
    private long partialBytes;

    void addReader(final Object owner, final int footprintBytes)
    {
        if (!readerBytes.hasRoom(owner))
        {
            throw new PerigeeException(ErrorCode.LIMIT_REACHED,
                "this client's readers of queues and their filters have their share of " + MAX_READER_BYTES + " bytes");
        }
        readerBytes.take(owner, footprintBytes);
    }

    void removeReader(final Object owner, final int footprintBytes)
    {
        readerBytes.take(owner, -footprintBytes);
    }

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
