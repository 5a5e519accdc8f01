package io.perigee.protocol.watch;

import org.agrona.DirectBuffer;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * An exact key such as {@code fx.EURUSD}, or a prefix that ends at a dot, such as {@code eq.XNAS.>}. A lone {@code >}
 * matches every message. The key of a message is its whole keys field, and is compared byte for byte. Immutable.
 */
public class KeyPattern
{
    /** The longest pattern, in UTF-8 bytes. */
    public static final int MAX_LENGTH_BYTES = 255;

    static final byte SEPARATOR = '.';

    private static final char WILDCARD = '>';
    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());

    private final byte[] stem;
    private final boolean isPrefix;

    /** For a subclass that adds the state of its table. */
    protected KeyPattern(final KeyPattern pattern)
    {
        stem = pattern.stem;
        isPrefix = pattern.isPrefix;
    }

    private KeyPattern(final byte[] stem, final boolean isPrefix)
    {
        this.stem = stem;
        this.isPrefix = isPrefix;
    }

    /** Why a text is not a pattern, as a sentence that quotes it; null if it is one. */
    public static String defect(final String text)
    {
        if (null == text || text.isEmpty())
        {
            return "the pattern is empty";
        }
        final byte[] bytes = text.getBytes(UTF_8);
        if (bytes.length > MAX_LENGTH_BYTES)
        {
            return "the pattern '" + text.substring(0, text.offsetByCodePoints(0, 32)) + "...' has " + bytes.length +
                " bytes, and the limit is " + MAX_LENGTH_BYTES;
        }
        final int wildcard = text.indexOf(WILDCARD);
        if (wildcard >= 0 && wildcard < text.length() - 1 || wildcard > 0 && SEPARATOR != text.charAt(wildcard - 1))
        {
            return "the pattern '" + text + "' may have '>' only at its end, after a dot";
        }
        if (text.indexOf('*') >= 0)
        {
            return "the pattern '" + text + "' has '*', but the only wildcard is '>'";
        }

        return text.equals(new String(bytes, UTF_8)) ? null : "the pattern '" + text + "' is not valid Unicode";
    }

    /** @throws IllegalArgumentException if the text has a {@link #defect}. */
    public static KeyPattern parse(final String text)
    {
        final String defect = defect(text);
        if (null != defect)
        {
            throw new IllegalArgumentException(defect);
        }
        final boolean isPrefix = WILDCARD == text.charAt(text.length() - 1);

        return new KeyPattern(text.substring(0, text.length() - (isPrefix ? 1 : 0)).getBytes(UTF_8), isPrefix);
    }

    /** Matches exactly these bytes, whatever they are. The array must not change. */
    public static KeyPattern exactly(final byte[] key)
    {
        return new KeyPattern(key, false);
    }

    public final boolean isPrefix()
    {
        return isPrefix;
    }

    /** The key, or the prefix with its last dot. The array must not be changed. */
    public final byte[] stem()
    {
        return stem;
    }

    /** Length of the text in UTF-8. */
    public final int lengthBytes()
    {
        return stem.length + (isPrefix ? 1 : 0);
    }

    /** Whether this pattern matches every key that another one matches. */
    public final boolean covers(final KeyPattern other)
    {
        return isPrefix ?
            stem.length <= other.stem.length && Arrays.equals(stem, 0, stem.length, other.stem, 0, stem.length) :
            equals(other);
    }

    @Override
    public final boolean equals(final Object other)
    {
        return other instanceof KeyPattern pattern && isPrefix == pattern.isPrefix && Arrays.equals(stem, pattern.stem);
    }

    @Override
    public final int hashCode()
    {
        return Arrays.hashCode(stem);
    }

    /** The text that {@link #parse} takes. */
    @Override
    public final String toString()
    {
        return new String(stem, UTF_8) + (isPrefix ? ">" : "");
    }

    final boolean hasStem(final DirectBuffer buffer, final int offset, final int length)
    {
        boolean isEqual = length == stem.length;
        int i = 0;
        for (; isEqual && i <= length - Long.BYTES; i += Long.BYTES)
        {
            isEqual = (long)WORDS.get(stem, i) == buffer.getLong(offset + i);
        }
        for (; isEqual && i < length; i++)
        {
            isEqual = stem[i] == buffer.getByte(offset + i);
        }

        return isEqual;
    }
}
