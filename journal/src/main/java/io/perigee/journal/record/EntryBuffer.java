package io.perigee.journal.record;

import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;

/**
 * The buffer of a message that is an entry. Its offsets are those of the expanded record. At first it lies over the
 * entry, so that the body is read in place. It moves to the reader's copy when more is needed, and before it reveals
 * its memory: an address stays valid for offsets that the caller gets later.
 */
final class EntryBuffer extends UnsafeBuffer
{
    private final EntryReader reader;

    EntryBuffer(final EntryReader reader, final UnsafeBuffer copy)
    {
        super(copy);
        this.reader = reader;
    }

    @Override
    public long addressOffset()
    {
        reader.reveal();
        return addressOffset;
    }

    @Override
    public byte[] byteArray()
    {
        reader.reveal();
        return byteArray;
    }

    @Override
    public ByteBuffer byteBuffer()
    {
        reader.reveal();
        return super.byteBuffer();
    }

    void moveTo(final byte[] base, final long address, final int length)
    {
        // The store of a reference has a barrier of the garbage collector.
        if (base != byteArray)
        {
            byteArray = base;
        }
        addressOffset = address;
        capacity = length;
    }
}
