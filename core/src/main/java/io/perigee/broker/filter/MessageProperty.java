package io.perigee.broker.filter;

import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/**
 * A property that a filter names, with its value in the current message. The value is decoded when it is needed, and
 * once for a message.
 */
final class MessageProperty
{
    private static final int MAX_LONG_DIGITS = 19;
    private static final int MAX_NUMBER_LENGTH = 64;
    private static final long NOT_WHOLE = Long.MIN_VALUE;
    private static final Pattern DECIMAL = Pattern.compile("[+-]?+(\\d++\\.?+\\d*+|\\.\\d++)([eE][+-]?+\\d++)?+");

    private final Utf8Text name;
    /** Null if the property is absent. */
    private byte[] bytes;
    private int offset;
    private int length;
    /** Of an earlier message until it is decoded. */
    private String text;
    private Number number;
    private boolean isTextDecoded;
    private boolean isNumberDecoded;

    MessageProperty(final String name)
    {
        this.name = new Utf8Text(name);
    }

    boolean hasName(final byte[] source, final int nameOffset, final int nameLength)
    {
        return name.isAt(source, nameOffset, nameLength);
    }

    boolean hasValue(final Utf8Text value)
    {
        return null != bytes && value.isAt(bytes, offset, length);
    }

    void wrap(final byte[] source, final int valueOffset, final int valueLength)
    {
        bytes = source;
        offset = valueOffset;
        length = valueLength;
        isTextDecoded = false;
        isNumberDecoded = false;
    }

    void clear()
    {
        bytes = null;
    }

    /** Also drop the decoded value, which may be long. */
    void release()
    {
        clear();
        text = null;
    }

    /** Null if the property is absent. */
    String text()
    {
        if (null == bytes)
        {
            return null;
        }
        if (!isTextDecoded && !isUnchanged())
        {
            text = new String(bytes, offset, length, StandardCharsets.UTF_8);
        }
        isTextDecoded = true;
        return text;
    }

    /** Null if the property is absent, or no number. Whole numbers stay exact. */
    Number number()
    {
        if (!mayBeNumber())
        {
            return null;
        }
        if (!isNumberDecoded)
        {
            final long whole = parseWhole();
            number = NOT_WHOLE == whole ? parseDecimal() : Long.valueOf(whole);
        }
        isNumberDecoded = true;
        return number;
    }

    /** The {@link #number()}, or NaN. A whole number needs no allocation. */
    double doubleValue()
    {
        final long whole = mayBeNumber() ? parseWhole() : NOT_WHOLE;
        return NOT_WHOLE != whole ? whole : null == number() ? Double.NaN : number.doubleValue();
    }

    private boolean mayBeNumber()
    {
        return null != bytes && length > 0 && length <= MAX_NUMBER_LENGTH;
    }

    /** Neighbours often have the same value, which then needs no allocation. False for all but ASCII. */
    private boolean isUnchanged()
    {
        if (null == text || text.length() != length)
        {
            return false;
        }

        int i = length - 1;
        while (i >= 0 && text.charAt(i) == bytes[offset + i])
        {
            i--;
        }
        return i < 0;
    }

    private long parseWhole()
    {
        final boolean isNegative = '-' == bytes[offset];
        final int start = isNegative || '+' == bytes[offset] ? 1 : 0;
        long whole = 0;
        for (int i = start; i < length; i++)
        {
            final int digit = bytes[offset + i] - '0';
            if (digit < 0 || digit > 9)
            {
                return NOT_WHOLE;
            }
            whole = 10 * whole + digit;
        }

        if (length == start || length - start > MAX_LONG_DIGITS || whole < 0)
        {
            return NOT_WHOLE;
        }
        return isNegative ? -whole : whole;
    }

    private Number parseDecimal()
    {
        // The sum turns -0.0 into 0.0, which the library would take for a greater number.
        return DECIMAL.matcher(text()).matches() ? Double.valueOf(Double.parseDouble(text) + 0.0) : null;
    }
}
