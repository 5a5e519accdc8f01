package io.perigee.journal.record;

import org.agrona.DirectBuffer;

/**
 * The keys field of a stored message, in place. The source may be overwritten meanwhile: the result is then undefined,
 * but lies within the buffer. One owner.
 */
public final class KeyView
{
    private DirectBuffer buffer;
    private int offset;
    private int length;

    /**
     * @param message offset of a record, or of an entry of a batch record.
     * @return this.
     */
    public KeyView wrap(final DirectBuffer source, final int message, final boolean isEntry)
    {
        if (buffer != source)
        {
            buffer = source;
        }
        if (isEntry)
        {
            wrapEntry(message);
        }
        else
        {
            offset = message + RecordLayout.headerLength(source, message);
            length = RecordLayout.keysLength(source, message);
        }
        length = length > source.capacity() - offset ? 0 : length;

        return this;
    }

    public DirectBuffer buffer()
    {
        return buffer;
    }

    public int offset()
    {
        return offset;
    }

    public int length()
    {
        return length;
    }

    private void wrapEntry(final int entry)
    {
        final byte[] base = buffer.byteArray();
        final long address = Words.address(buffer, entry, BatchLayout.SHORT_HEADER_LENGTH);
        final long head = Words.getLong(base, address);
        offset = entry + BatchLayout.headerLength(head);
        if (BatchLayout.isShort(head) || BatchLayout.entryLength(head) > buffer.capacity() - entry)
        {
            length = 0;
        }
        else
        {
            length = BatchLayout.isDelta(head) ? DeltaEntry.keysLength(DeltaEntry.read(base, address, head)) :
                BatchLayout.keysLength(BatchLayout.topicAndLengths(base, address));
        }
    }
}
