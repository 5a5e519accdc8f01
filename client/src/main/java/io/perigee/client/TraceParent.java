package io.perigee.client;

import io.perigee.journal.record.RecordView;
import org.agrona.AsciiSequenceView;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.charset.StandardCharsets;

/**
 * The {@code traceparent} of W3C Trace Context, which a message carries as a property of that name. Reusable, and
 * without allocation except in {@link #toString()}. Belongs to one thread.
 * <pre>{@code
 * parent.set(traceIdHigh, traceIdLow, spanId, TraceParent.SAMPLED).writeTo(outgoing);
 * if (parent.readFrom(record)) ...
 *
 * message.putUserProperty(TraceParent.PROPERTY, parent.toString());
 * if (parent.parse(message.getProperty(TraceParent.PROPERTY))) ...
 * }</pre>
 */
public final class TraceParent
{
    /** Name of the property. */
    public static final String PROPERTY = "traceparent";
    /** Name of the property with the data of tracing vendors, which Perigee only carries. */
    public static final String STATE_PROPERTY = "tracestate";
    /** The W3C trace flag "sampled", which indicates that the sender may have recorded data for this trace. */
    public static final int SAMPLED = 1;

    private static final byte[] NAME = PROPERTY.getBytes(StandardCharsets.US_ASCII);
    private static final String PATTERN = "xx-xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx-xxxxxxxxxxxxxxxx-xx";
    private static final int LONG_DIGITS = 16;
    private static final int BYTE_DIGITS = 2;
    private static final int TRACE_ID_OFFSET = 3;
    private static final int PARENT_ID_OFFSET = 36;
    private static final int FLAGS_OFFSET = 53;
    private static final int INVALID_VERSION = 0xFF;

    private final StringBuilder text = new StringBuilder(PATTERN.length());
    private final UnsafeBuffer value = new UnsafeBuffer(0, 0);
    private final AsciiSequenceView valueText = new AsciiSequenceView();
    private long traceIdHigh;
    private long traceIdLow;
    private long parentId;
    private int flags;

    /** Create a trace parent without ids, which is not valid yet. */
    public TraceParent()
    {
    }

    /**
     * Set all fields.
     *
     * @param newParentId of the span that sends the message.
     * @param newFlags    such as {@link #SAMPLED}; the lowest 8 bits count.
     * @return this.
     * @throws IllegalArgumentException if the trace id or the parent id is 0.
     */
    public TraceParent set(
        final long newTraceIdHigh, final long newTraceIdLow, final long newParentId, final int newFlags)
    {
        if (!trySet(newTraceIdHigh, newTraceIdLow, newParentId, newFlags))
        {
            throw new IllegalArgumentException("neither the trace id nor the parent id may be 0");
        }
        return this;
    }

    /**
     * Set the fields from the text of a message property or an HTTP header. If the text has a later version than 00,
     * only the fields of version 00 are read.
     *
     * @param header may be null.
     * @return false if it is not valid; nothing has changed then.
     */
    public boolean parse(final CharSequence header)
    {
        if (null == header || !hasPattern(header))
        {
            return false;
        }
        final long version = number(header, 0, BYTE_DIGITS);
        final boolean isLonger = header.length() > PATTERN.length();
        if (INVALID_VERSION == version || isLonger && (0 == version || '-' != header.charAt(PATTERN.length())))
        {
            return false;
        }
        return trySet(
            number(header, TRACE_ID_OFFSET, LONG_DIGITS),
            number(header, TRACE_ID_OFFSET + LONG_DIGITS, LONG_DIGITS),
            number(header, PARENT_ID_OFFSET, LONG_DIGITS),
            (int)number(header, FLAGS_OFFSET, BYTE_DIGITS));
    }

    /**
     * Set the fields from the {@code traceparent} property of a received message.
     *
     * @return false if it has no valid property; nothing has changed then.
     */
    public boolean readFrom(final RecordView message)
    {
        return message.property(NAME, value) && parse(valueText.wrap(value, 0, value.capacity()));
    }

    /**
     * Add the property to a message, where it stays until {@link OutgoingMessage#clear()}.
     *
     * @return the message.
     * @throws IllegalStateException if no ids were set.
     */
    public OutgoingMessage writeTo(final OutgoingMessage message)
    {
        if (0 == parentId)
        {
            throw new IllegalStateException("the traceparent has no ids: set or parse it first");
        }
        return message.property(PROPERTY, format());
    }

    /** The first 8 bytes of the trace id. */
    public long traceIdHigh()
    {
        return traceIdHigh;
    }

    /** The last 8 bytes of the trace id. */
    public long traceIdLow()
    {
        return traceIdLow;
    }

    /** The id of the span that has sent the message. */
    public long parentId()
    {
        return parentId;
    }

    /** The trace flags, which are bits such as {@link #SAMPLED}. */
    public int flags()
    {
        return flags;
    }

    /** This trace context as the text of a W3C {@code traceparent} header, in version 00 of that format. */
    @Override
    public String toString()
    {
        return format().toString();
    }

    private boolean trySet(final long high, final long low, final long parent, final int newFlags)
    {
        if (0 == (high | low) || 0 == parent)
        {
            return false;
        }
        traceIdHigh = high;
        traceIdLow = low;
        parentId = parent;
        flags = newFlags & 0xFF;
        return true;
    }

    private CharSequence format()
    {
        text.setLength(0);
        text.append("00-");
        append(traceIdHigh, LONG_DIGITS);
        append(traceIdLow, LONG_DIGITS).append('-');
        append(parentId, LONG_DIGITS).append('-');
        return append(flags, BYTE_DIGITS);
    }

    private StringBuilder append(final long number, final int digitCount)
    {
        for (int i = digitCount - 1; i >= 0; i--)
        {
            text.append(Character.forDigit((int)(number >>> 4 * i) & 0xF, 16));
        }
        return text;
    }

    private static boolean hasPattern(final CharSequence header)
    {
        boolean matches = header.length() >= PATTERN.length();
        for (int i = 0; matches && i < PATTERN.length(); i++)
        {
            final char c = header.charAt(i);
            matches = '-' == PATTERN.charAt(i) ? '-' == c : c >= '0' && c <= '9' || c >= 'a' && c <= 'f';
        }
        return matches;
    }

    private static long number(final CharSequence header, final int offset, final int digitCount)
    {
        long number = 0;
        for (int i = offset; i < offset + digitCount; i++)
        {
            number = number << 4 | Character.digit(header.charAt(i), 16);
        }
        return number;
    }
}
