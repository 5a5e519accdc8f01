package io.perigee.broker.metadata;

import org.agrona.ExpandableDirectByteBuffer;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Writes the rows of a snapshot in slices. Tables name their items first; the rows of an item are encoded when its turn
 * comes. All numbers are little-endian.
 * <pre>
 *   length i32 (of the whole row), type i16, version i16 (0), id i32, then the fields of the type
 * </pre>
 */
public final class RowWriter
{
    static final int TYPE_OFFSET = 4;
    static final int VERSION_OFFSET = 6;
    static final int ID_OFFSET = 8;
    static final int HEADER_LENGTH = 12;

    private final ArrayDeque<BooleanSupplier> sections = new ArrayDeque<>();
    private final ExpandableDirectByteBuffer buffer;
    private final int sliceLength;
    private int row;
    private int length;

    /**
     * @param sliceLength from which a slice takes no further item.
     */
    public RowWriter(final int sliceLength)
    {
        this.sliceLength = sliceLength;
        buffer = new ExpandableDirectByteBuffer(2 * sliceLength);
    }

    /** Start another snapshot. */
    public void begin(final Metadata metadata)
    {
        sections.clear();
        metadata.writeRows(this);
    }

    /** The next rows, valid until the next call; empty if there are no more. */
    public ByteBuffer nextSlice()
    {
        length = 0;
        while (length < sliceLength && !sections.isEmpty())
        {
            if (!sections.peekFirst().getAsBoolean())
            {
                sections.removeFirst();
            }
        }

        return buffer.byteBuffer().slice(0, length);
    }

    /** Add items after those that were added before. The encoder writes any number of rows for one of them. */
    public <T> void add(final Iterable<T> items, final Consumer<T> encoder)
    {
        final Iterator<T> iterator = items.iterator();
        sections.addLast(() ->
        {
            if (iterator.hasNext())
            {
                encoder.accept(iterator.next());
            }
            return iterator.hasNext();
        });
    }

    /** Start a row; the fields that follow belong to it. */
    public RowWriter row(final int type, final int id)
    {
        row = length;
        length += ID_OFFSET;
        buffer.putShort(row + TYPE_OFFSET, (short)type, LITTLE_ENDIAN);
        buffer.putShort(row + VERSION_OFFSET, (short)0, LITTLE_ENDIAN);

        return putInt(id);
    }

    public RowWriter putInt(final int value)
    {
        buffer.putInt(length, value, LITTLE_ENDIAN);
        return extend(Integer.BYTES);
    }

    public RowWriter putLong(final long value)
    {
        buffer.putLong(length, value, LITTLE_ENDIAN);
        return extend(Long.BYTES);
    }

    /** The last field of a row. */
    public void putBytes(final byte[] bytes)
    {
        putBytes(bytes, bytes.length);
    }

    /** The last field of a row, from the start of an array. */
    public void putBytes(final byte[] bytes, final int count)
    {
        buffer.putBytes(length, bytes, 0, count);
        extend(count);
    }

    /** The last field of a row. */
    public void putName(final String name)
    {
        putBytes(name.getBytes(StandardCharsets.UTF_8));
    }

    private RowWriter extend(final int fieldLength)
    {
        length += fieldLength;
        buffer.putInt(row, length - row, LITTLE_ENDIAN);

        return this;
    }
}
