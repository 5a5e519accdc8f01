package io.perigee.protocol.watch;

import org.agrona.DirectBuffer;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * An exact key such as {@code fx.EURUSD}, or a prefix that ends at a dot, such as {@code eq.XNAS.>}. A lone {@code >}
 * matches every message. A {@code *} stands for one part that is not empty, as in {@code fx.*.USD}, or for the rest of
 * the last part, as in {@code fx.EUR*}. The key of a message is its whole keys field, and is compared byte for byte.
 * Immutable.
 */
public class KeyPattern
{
    /** The longest pattern, in UTF-8 bytes. */
    public static final int MAX_LENGTH_BYTES = 255;

    /** The most parts of a pattern with {@code *}, without a last {@code >}. This bounds the work for a key. */
    public static final int MAX_STAR_PARTS = 8;

    static final byte SEPARATOR = '.';

    private static final char WILDCARD = '>';
    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());

    private final byte[] stem;
    private final boolean isPrefix;
    private final boolean hasStar;

    /** For a subclass that adds the state of its table. */
    protected KeyPattern(final KeyPattern pattern)
    {
        stem = pattern.stem;
        isPrefix = pattern.isPrefix;
        hasStar = pattern.hasStar;
    }

    private KeyPattern(final byte[] stem, final boolean isPrefix, final boolean hasStar)
    {
        this.stem = stem;
        this.isPrefix = isPrefix;
        this.hasStar = hasStar;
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
        if (!text.equals(new String(bytes, UTF_8)))
        {
            return "the pattern '" + text + "' is not valid Unicode";
        }

        return text.indexOf('*') < 0 ? null : starDefect(text);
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

        return new KeyPattern(
            text.substring(0, text.length() - (isPrefix ? 1 : 0)).getBytes(UTF_8), isPrefix, text.indexOf('*') >= 0);
    }

    /** Matches exactly these bytes, whatever they are. The array must not change. */
    public static KeyPattern exactly(final byte[] key)
    {
        return new KeyPattern(key, false, false);
    }

    public final boolean isPrefix()
    {
        return isPrefix;
    }

    public final boolean hasStar()
    {
        return hasStar;
    }

    /** Whether it matches one key only. */
    public final boolean isExact()
    {
        return !isPrefix && !hasStar;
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

    /** The parts between the dots of its text, without a last {@code >}. */
    public final List<String> parts()
    {
        return parts(toString());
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

    private static List<String> parts(final String text)
    {
        final List<String> parts = List.of(text.split("\\.", -1));
        return text.endsWith(">") ? parts.subList(0, parts.size() - 1) : parts;
    }

    private static String starDefect(final String text)
    {
        final List<String> parts = parts(text);
        for (int i = 0; i < parts.size(); i++)
        {
            final String part = parts.get(i);
            final boolean isLast = i == parts.size() - 1 && !text.endsWith(">");
            if (part.contains("*") && part.indexOf('*') != (isLast ? part.length() - 1 : 0) ||
                part.startsWith("*") && part.length() > 1)
            {
                return "the pattern '" + text + "' may have '*' only as a whole part between dots, or at its end";
            }
        }

        return parts.size() <= MAX_STAR_PARTS ? null :
            "the pattern '" + text + "' has '*' and " + parts.size() + " parts, and the limit is " + MAX_STAR_PARTS;
    }
}
