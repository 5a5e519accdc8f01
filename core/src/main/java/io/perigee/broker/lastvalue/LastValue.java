package io.perigee.broker.lastvalue;

import io.perigee.journal.record.RecordLayout;
import org.agrona.DirectBuffer;

/**
 * A slot of a topic: the last message of a key, which is its value or the marker of its deletion. Slots and their
 * arrays are reused.
 */
public final class LastValue
{
    static final int NO_QUEUE = -1;

    private static final byte[] EMPTY = {};

    final int slot;
    /** Starts with the message as it is delivered. */
    byte[] record = EMPTY;
    int length;
    int keyHash;
    int tagHash;
    int queueId = NO_QUEUE;
    long queueOffset;
    boolean isMarker;
    /** Index in the {@link QueueValues} of its queue. */
    int index;
    /** The next slot of the same hash bucket, or the next free one. */
    LastValue next;
    LastValue olderMarker;
    LastValue newerMarker;

    LastValue(final int slot)
    {
        this.slot = slot;
    }

    /** Number of the slot in its topic. A key stays in its slot until its marker is dropped. */
    public int slot()
    {
        return slot;
    }

    /** Starts with the record, and is valid until the table changes. */
    public byte[] record()
    {
        return record;
    }

    public int length()
    {
        return length;
    }

    /** Let a buffer hold just the key, until the table changes. */
    public void wrapKey(final DirectBuffer key)
    {
        key.wrap(record);
        key.wrap(record, RecordLayout.headerLength(key, 0), RecordLayout.keysLength(key, 0));
    }

    public int tagHash()
    {
        return tagHash;
    }

    /** Negative for a free slot. */
    public int queueId()
    {
        return queueId;
    }

    public long queueOffset()
    {
        return queueOffset;
    }

    public boolean isMarker()
    {
        return isMarker;
    }
}
