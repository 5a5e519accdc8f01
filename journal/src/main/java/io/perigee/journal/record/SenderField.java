package io.perigee.journal.record;

import org.agrona.AsciiSequenceView;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The last part of a header, which names the authenticated sender of a message: a length u8, the name in ASCII, and
 * zeros. It has one of four lengths, which two flags select, so the first 64 bytes of a record give all its offsets.
 */
public final class SenderField
{
    /** The longest field, in bytes. */
    public static final int MAX_LENGTH = 144;
    /** Of a message whose sender has no certificate. It takes no space. */
    public static final SenderField NONE = new SenderField("");

    /** A byte for each value of the flags. */
    private static final int LENGTHS = 16 << 8 | 48 << 16 | MAX_LENGTH << 24;
    private static final int FLAGS_SHIFT = 6;

    private final UnsafeBuffer bytes = new UnsafeBuffer(new byte[MAX_LENGTH]);
    private int flags;

    /** @param name in ASCII, and shorter than the longest field; empty for none. */
    public SenderField(final String name)
    {
        bytes.putByte(0, (byte)bytes.putStringWithoutLengthAscii(1, name));
        while (!name.isEmpty() && length() <= name.length())
        {
            flags += 1 << FLAGS_SHIFT;
        }
    }

    /** Take the sender of a stored message. */
    public SenderField copyOf(final RecordView message)
    {
        final int record = message.offset();
        flags = RecordLayout.flags(message.buffer(), record) & RecordLayout.SENDER_FLAGS;
        bytes.putBytes(0, message.buffer(), message.keysOffset() - length(), length());
        return this;
    }

    /** The bytes that it adds to a header. */
    public int length()
    {
        return length(flags);
    }

    int flags()
    {
        return flags;
    }

    void write(final byte[] base, final long address)
    {
        Words.copy(bytes.byteArray(), bytes.addressOffset(), base, address, length());
    }

    /** The length of the field of a record with these flags. */
    static int length(final int flags)
    {
        return LENGTHS >>> (flags >>> FLAGS_SHIFT) * Byte.SIZE & 0xFF;
    }

    /** Show the name in a record. Safe for arbitrary bytes. */
    static CharSequence name(final DirectBuffer buffer, final int record, final AsciiSequenceView view)
    {
        final int flags = RecordLayout.flags(buffer, record);
        final int length = length(flags);
        final int field = record + RecordLayout.headerLength(flags) - length;

        return 0 == length ? "" : view.wrap(buffer, field + 1, Math.min(length - 1, buffer.getByte(field) & 0xFF));
    }
}
