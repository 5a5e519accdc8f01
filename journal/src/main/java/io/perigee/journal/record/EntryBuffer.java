package io.perigee.journal.record;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * The buffer of a message that is an entry. Each method of {@link DirectBuffer} reads it as the expanded record. It
 * lies over one part of that record in the entry, or over the reader's copy, and moves when a read leaves that range.
 * The only memory that it reveals is that of the copy.
 */
final class EntryBuffer extends UnsafeBuffer
{
    private final EntryReader reader;
    private final UnsafeBuffer copy;
    /** The memory under this buffer has the record from this index up to the field {@code capacity}. */
    private int firstIndex;

    EntryBuffer(final EntryReader reader, final UnsafeBuffer copy)
    {
        super(copy);
        this.reader = reader;
        this.copy = copy;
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
        return copy.byteArray();
    }

    @Override
    public ByteBuffer byteBuffer()
    {
        reader.reveal();
        return copy.byteBuffer();
    }

    @Override
    public int capacity()
    {
        return copy.capacity();
    }

    @Override
    public void checkLimit(final int limit)
    {
        copy.checkLimit(limit);
    }

    @Override
    public void boundsCheck(final int index, final int length)
    {
        copy.boundsCheck(index, length);
    }

    @Override
    public int compareTo(final DirectBuffer other)
    {
        show(0, capacity());
        return super.compareTo(other);
    }

    @Override
    public byte getByte(final int index)
    {
        final long address = address(index, Byte.BYTES);
        return Words.getByte(byteArray, address);
    }

    @Override
    public char getChar(final int index)
    {
        return (char)getShort(index);
    }

    @Override
    public char getChar(final int index, final ByteOrder order)
    {
        return (char)getShort(index, order);
    }

    @Override
    public short getShort(final int index)
    {
        final long address = address(index, Short.BYTES);
        return Words.getShort(byteArray, address);
    }

    @Override
    public short getShort(final int index, final ByteOrder order)
    {
        return ByteOrder.nativeOrder() == order ? getShort(index) : Short.reverseBytes(getShort(index));
    }

    @Override
    public int getInt(final int index)
    {
        final long address = address(index, Integer.BYTES);
        return Words.getInt(byteArray, address);
    }

    @Override
    public int getInt(final int index, final ByteOrder order)
    {
        return ByteOrder.nativeOrder() == order ? getInt(index) : Integer.reverseBytes(getInt(index));
    }

    @Override
    public long getLong(final int index)
    {
        final long address = address(index, Long.BYTES);
        return Words.getLong(byteArray, address);
    }

    @Override
    public long getLong(final int index, final ByteOrder order)
    {
        return ByteOrder.nativeOrder() == order ? getLong(index) : Long.reverseBytes(getLong(index));
    }

    @Override
    public float getFloat(final int index)
    {
        return Float.intBitsToFloat(getInt(index));
    }

    @Override
    public float getFloat(final int index, final ByteOrder order)
    {
        return Float.intBitsToFloat(getInt(index, order));
    }

    @Override
    public double getDouble(final int index)
    {
        return Double.longBitsToDouble(getLong(index));
    }

    @Override
    public double getDouble(final int index, final ByteOrder order)
    {
        return Double.longBitsToDouble(getLong(index, order));
    }

    @Override
    public void getBytes(final int index, final byte[] target)
    {
        super.getBytes(show(index, target.length), target);
    }

    @Override
    public void getBytes(final int index, final byte[] target, final int targetOffset, final int length)
    {
        super.getBytes(show(index, length), target, targetOffset, length);
    }

    @Override
    public void getBytes(final int index, final ByteBuffer target, final int targetOffset, final int length)
    {
        super.getBytes(show(index, length), target, targetOffset, length);
    }

    @Override
    public String getStringAscii(final int index)
    {
        return super.getStringAscii(show(index, Integer.BYTES + getInt(index)));
    }

    @Override
    public String getStringAscii(final int index, final ByteOrder order)
    {
        return super.getStringAscii(show(index, Integer.BYTES + getInt(index, order)), order);
    }

    @Override
    public String getStringAscii(final int index, final int length)
    {
        return super.getStringAscii(show(index, Integer.BYTES + length), length);
    }

    @Override
    public String getStringWithoutLengthAscii(final int index, final int length)
    {
        return super.getStringWithoutLengthAscii(show(index, length), length);
    }

    @Override
    public int getStringAscii(final int index, final Appendable target)
    {
        return super.getStringAscii(show(index, Integer.BYTES + getInt(index)), target);
    }

    @Override
    public int getStringAscii(final int index, final Appendable target, final ByteOrder order)
    {
        return super.getStringAscii(show(index, Integer.BYTES + getInt(index, order)), target, order);
    }

    @Override
    public int getStringAscii(final int index, final int length, final Appendable target)
    {
        return super.getStringAscii(show(index, Integer.BYTES + length), length, target);
    }

    @Override
    public int getStringWithoutLengthAscii(final int index, final int length, final Appendable target)
    {
        return super.getStringWithoutLengthAscii(show(index, length), length, target);
    }

    @Override
    public String getStringUtf8(final int index)
    {
        return super.getStringUtf8(show(index, Integer.BYTES + getInt(index)));
    }

    @Override
    public String getStringUtf8(final int index, final ByteOrder order)
    {
        return super.getStringUtf8(show(index, Integer.BYTES + getInt(index, order)), order);
    }

    @Override
    public String getStringUtf8(final int index, final int length)
    {
        return super.getStringUtf8(show(index, Integer.BYTES + length), length);
    }

    @Override
    public String getStringWithoutLengthUtf8(final int index, final int length)
    {
        return super.getStringWithoutLengthUtf8(show(index, length), length);
    }

    @Override
    public int parseIntAscii(final int index, final int length)
    {
        return super.parseIntAscii(show(index, length), length);
    }

    @Override
    public long parseLongAscii(final int index, final int length)
    {
        return super.parseLongAscii(show(index, length), length);
    }

    @Override
    public int parseNaturalIntAscii(final int index, final int length)
    {
        return super.parseNaturalIntAscii(show(index, length), length);
    }

    @Override
    public long parseNaturalLongAscii(final int index, final int length)
    {
        return super.parseNaturalLongAscii(show(index, length), length);
    }

    /** @param address of index 0, which need not be readable. */
    void moveTo(final byte[] base, final long address, final int first, final int end)
    {
        // The store of a reference has a barrier of the garbage collector.
        if (base != byteArray)
        {
            byteArray = base;
        }
        addressOffset = address;
        firstIndex = first;
        capacity = end;
    }

    /** The same within the same memory, and for the same range. */
    void slideTo(final long address)
    {
        addressOffset = address;
    }

    /** The address of a number. The superclass would check its bounds again, and is slower than {@link Words}. */
    private long address(final int index, final int length)
    {
        if (!isShown(index, length))
        {
            copy.boundsCheck(index, length);
            reader.show(index, length);
        }
        return addressOffset + index;
    }

    private boolean isShown(final int index, final int length)
    {
        return index >= firstIndex && index <= capacity - length;
    }

    /** Make a range readable, and return its index. */
    private int show(final int index, final int length)
    {
        if (!isShown(index, length))
        {
            reader.show(index, length);
        }
        return index;
    }
}
