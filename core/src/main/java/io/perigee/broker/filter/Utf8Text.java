package io.perigee.broker.filter;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * A name or constant of a filter, to be compared with the bytes of messages. A short one is compared as one word.
 */
final class Utf8Text
{
    private static final VarHandle WORD = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private final byte[] bytes;
    private final int length;
    private final long word;
    private final long mask;

    Utf8Text(final String text)
    {
        bytes = text.getBytes(StandardCharsets.UTF_8);
        length = bytes.length;
        word = (long)WORD.get(Arrays.copyOf(bytes, Long.BYTES), 0);
        mask = length < Long.BYTES ? (1L << Byte.SIZE * length) - 1 : -1L;
    }

    boolean isAt(final byte[] source, final int offset, final int sourceLength)
    {
        if (length != sourceLength)
        {
            return false;
        }
        return length <= Long.BYTES && offset <= source.length - Long.BYTES ?
            word == ((long)WORD.get(source, offset) & mask) :
            Arrays.equals(bytes, 0, length, source, offset, offset + length);
    }
}
