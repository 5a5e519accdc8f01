package io.perigee.client.internal.shared;

import org.agrona.DirectBuffer;

/** The {@link String#hashCode()} of a text in UTF-8, without allocation. Safe for arbitrary input. */
public final class Utf8Hash
{
    private static final char REPLACEMENT = 0xFFFD;

    private Utf8Hash()
    {
    }

    public static int of(final DirectBuffer text, final int offset, final int length)
    {
        final int end = offset + length;
        int hash = 0;
        int index = offset;
        while (index < end)
        {
            final int lead = text.getByte(index++) & 0xFF;
            int missing = lead < 0xC2 || lead > 0xF4 ? 0 : lead < 0xE0 ? 1 : lead < 0xF0 ? 2 : 3;
            int code = lead < 0x80 ? lead : 0 == missing ? REPLACEMENT : lead & 0x3F >> missing;
            for (int last = lead; missing > 0 && index < end && canFollow(last, text.getByte(index)); missing--)
            {
                last = text.getByte(index++) & 0xFF;
                code = code << 6 | last & 0x3F;
            }
            hash = append(hash, missing > 0 ? REPLACEMENT : code);
        }
        return hash;
    }

    /** Excludes overlong forms, and code points past the last one. */
    private static boolean canFollow(final int previous, final byte next)
    {
        final int lowest = 0xE0 == previous ? 0xA0 : 0xF0 == previous ? 0x90 : 0x80;
        return (next & 0xFF) >= lowest && (next & 0xFF) <= (0xF4 == previous ? 0x8F : 0xBF);
    }

    /** One step of {@link String#hashCode()}. */
    private static int append(final int hash, final int codePoint)
    {
        if (Character.isBmpCodePoint(codePoint))
        {
            return 31 * hash + (Character.isSurrogate((char)codePoint) ? REPLACEMENT : codePoint);
        }
        return 31 * (31 * hash + Character.highSurrogate(codePoint)) + Character.lowSurrogate(codePoint);
    }
}
