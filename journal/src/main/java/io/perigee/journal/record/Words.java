package io.perigee.journal.record;

import org.agrona.DirectBuffer;
import org.agrona.UnsafeApi;

/**
 * Access to the fields of a header after one check of its bounds. A buffer checks each access, and makes the compiler
 * reload everything after it, which together cost more than the copy of a short message. The base is the
 * {@link DirectBuffer#byteArray()}. Little-endian hosts only.
 */
public final class Words
{
    private Words()
    {
    }

    /**
     * The address of a range. The other methods must stay within it.
     *
     * @throws IndexOutOfBoundsException if the range is not in the buffer.
     */
    public static long address(final DirectBuffer buffer, final int offset, final int length)
    {
        buffer.boundsCheck(offset, length);
        return buffer.addressOffset() + offset;
    }

    static byte getByte(final byte[] base, final long address)
    {
        return null == base ? UnsafeApi.getByte(address) : UnsafeApi.getByte(base, address);
    }

    static short getShort(final byte[] base, final long address)
    {
        return null == base ? UnsafeApi.getShort(address) : UnsafeApi.getShort(base, address);
    }

    public static int getInt(final byte[] base, final long address)
    {
        return null == base ? UnsafeApi.getInt(address) : UnsafeApi.getInt(base, address);
    }

    public static long getLong(final byte[] base, final long address)
    {
        return null == base ? UnsafeApi.getLong(address) : UnsafeApi.getLong(base, address);
    }

    public static void putLong(final byte[] base, final long address, final long value)
    {
        if (null == base)
        {
            UnsafeApi.putLong(address, value);
        }
        else
        {
            UnsafeApi.putLong(base, address, value);
        }
    }

    public static void copy(
        final byte[] fromBase, final long from, final byte[] toBase, final long to, final int length)
    {
        UnsafeApi.copyMemory(fromBase, from, toBase, to, length);
    }

    /** Faster than {@link #copy} for a few words. The ranges must not overlap. */
    static void copyFew(final byte[] fromBase, final long from, final byte[] toBase, final long to, final int length)
    {
        if (length < Long.BYTES)
        {
            for (int i = 0; i < length; i++)
            {
                UnsafeApi.putByte(toBase, to + i, UnsafeApi.getByte(fromBase, from + i));
            }
            return;
        }

        final long last = length - Long.BYTES;
        for (long i = 0; i < last; i += Long.BYTES)
        {
            putLong(toBase, to + i, getLong(fromBase, from + i));
        }
        putLong(toBase, to + last, getLong(fromBase, from + last));
    }

    /** Two neighbouring fields of four bytes as one word. */
    public static long pair(final int first, final int second)
    {
        return first & RecordLayout.U32_MASK | (long)second << Integer.SIZE;
    }
}
