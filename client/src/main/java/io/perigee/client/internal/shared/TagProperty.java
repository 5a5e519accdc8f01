package io.perigee.client.internal.shared;

import io.perigee.common.message.MessageConst;
import io.perigee.journal.record.PropertiesCodec;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import java.nio.charset.StandardCharsets;

/**
 * The property {@code TAGS} among encoded properties. Nothing allocates.
 */
public final class TagProperty
{
    private static final byte[] NAME = MessageConst.PROPERTY_TAGS.getBytes(StandardCharsets.UTF_8);
    /** The bytes of the property before its value. */
    static final int PREFIX_LENGTH = NAME.length + 2 * Short.BYTES;

    private TagProperty()
    {
    }

    /** The {@link String#hashCode()} of the tag; 0 without one. */
    public static int hash(final DirectBuffer buffer, final int offset, final int length)
    {
        final int value = find(buffer, offset, length);
        return PropertiesCodec.NOT_FOUND == value ?
            0 : Utf8Hash.of(buffer, value, PropertiesCodec.valueLength(buffer, value));
    }

    /** Remove the tag from the properties at the start of a buffer, and return their new length. */
    public static int remove(final MutableDirectBuffer buffer, final int length)
    {
        int rest = length;
        int value;
        while (PropertiesCodec.NOT_FOUND != (value = find(buffer, 0, rest)))
        {
            final int start = value - PREFIX_LENGTH;
            final int end = value + PropertiesCodec.valueLength(buffer, value);
            buffer.putBytes(start, buffer, end, rest - end);
            rest -= end - start;
        }
        return rest;
    }

    /** As {@link PropertiesCodec#find}. */
    static int find(final DirectBuffer buffer, final int offset, final int length)
    {
        return PropertiesCodec.find(buffer, offset, length, NAME);
    }
}
