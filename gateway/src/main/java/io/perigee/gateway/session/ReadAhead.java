package io.perigee.gateway.session;

import io.perigee.client.PerigeeException;
import io.perigee.gateway.remoting.Budget;
import io.perigee.protocol.ErrorCode;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;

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
    /** While responses pile up, records of this length are read at 40 MB/s, which a network can take. */
    private static final int PACED_BYTES = 256 * 1024;
    private static final long PACE_NS_PER_BYTE = 25;

    /** Those with messages; the first has had some for the longest time. */
    private final Set<QueueReadAhead> readers = new LinkedHashSet<>();
    private final Budget readerBytes = new Budget(MAX_READER_BYTES);
    private final BooleanSupplier isCongested;
    private long pacedAtNs;
    private long paceDebtNs;
    private long bufferedBytes;
    private long partialBytes;

    /** @param isCongested whether the connections of the clients are short of memory. */
    public ReadAhead(final BooleanSupplier isCongested)
    {
        this.isCongested = isCongested;
    }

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

    void onBuffered(final QueueReadAhead reader, final long bytesBefore, final long bytesAfter)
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

    /** Returns false if the record must wait for others. */
    boolean beginLongRecord(final int lengthBytes, final long nowNs)
    {
        final boolean hasRoom = (0 == partialBytes || partialBytes + lengthBytes <= MAX_PARTIAL_BYTES) &&
            (lengthBytes < PACED_BYTES || !isCongested.getAsBoolean() || tryPace(lengthBytes, nowNs));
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

    /** Admits as much at once as lasts until the refused readers try again. */
    private boolean tryPace(final int lengthBytes, final long nowNs)
    {
        paceDebtNs = 0 == paceDebtNs ? 0 : Math.max(0, paceDebtNs - (nowNs - pacedAtNs));
        pacedAtNs = nowNs;
        final boolean isDue = paceDebtNs < QueueReadAhead.RETRY_PAUSE_NS;
        paceDebtNs += isDue ? lengthBytes * PACE_NS_PER_BYTE : 0;
        return isDue;
    }
}
