package io.perigee.journal.record;

import org.agrona.DirectBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * The property in which a relay lists the origins of a copy. It counts only as the first property of a message. Each
 * other sender leaves it out, because a message that an application sends again is a new one.
 */
public final class OriginProperty
{
    public static final String NAME = "RELAYED_FROM";
    /** From the start of the property. */
    public static final int VALUE_OFFSET = 2 * Short.BYTES + NAME.length();

    private OriginProperty()
    {
    }

    /** The length of the property at the start of encoded properties; 0 if they start otherwise. Safe for any bytes. */
    public static int length(final DirectBuffer buffer, final int offset, final int propertiesLength)
    {
        if (propertiesLength < VALUE_OFFSET || offset < 0 || offset > buffer.capacity() - propertiesLength ||
            NAME.length() != buffer.getShort(offset, LITTLE_ENDIAN))
        {
            return 0;
        }
        for (int i = 0; i < NAME.length(); i++)
        {
            if (NAME.charAt(i) != buffer.getByte(offset + Short.BYTES + i))
            {
                return 0;
            }
        }
        final int length = VALUE_OFFSET + PropertiesCodec.valueLength(buffer, offset + VALUE_OFFSET);
        return length <= propertiesLength ? length : 0;
    }
}
