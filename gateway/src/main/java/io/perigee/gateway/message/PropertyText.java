package io.perigee.gateway.message;

import io.perigee.common.message.MessageConst;
import io.perigee.journal.record.PropertiesCodec;
import io.perigee.journal.record.RecordView;
import org.agrona.DirectBuffer;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Stream;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * RocketMQ's form of the properties of a message: for each a name, the character 1, a value, and the character 2.
 */
public final class PropertyText
{
    private static final char NAME_END = 1;
    private static final char VALUE_END = 2;
    private static final byte[] KEYS = (MessageConst.PROPERTY_KEYS + NAME_END).getBytes(UTF_8);
    private static final byte[] DEFAULTS = format(BrokerProperties.DEFAULTS).getBytes(UTF_8);
    private static final byte[][] CONVERTED =
        Stream.concat(Stream.of(MessageConst.PROPERTY_COMPRESSED), BrokerProperties.CAUSES.stream())
        .map((name) -> name.getBytes(UTF_8)).toArray(byte[][]::new);

    private PropertyText()
    {
    }

    /**
     * Adds to a map and returns it. Skips properties without a name or a value, as RocketMQ does. Safe for any input.
     */
    public static Map<String, String> parse(final String text, final Map<String, String> properties)
    {
        int nameEnd = -1;
        int start = 0;
        while (start < text.length())
        {
            final int end = endAt(text, VALUE_END, start);
            nameEnd = nameEnd < start ? endAt(text, NAME_END, start) : nameEnd;
            if (nameEnd > start && nameEnd < end - 1)
            {
                properties.put(text.substring(start, nameEnd), text.substring(nameEnd + 1, end));
            }
            start = end + 1;
        }
        return properties;
    }

    /**
     * Leaves out properties that contain a separator, because the form has no escapes.
     */
    public static String format(final Map<String, String> properties)
    {
        final StringBuilder text = new StringBuilder(128);
        properties.forEach((name, value) ->
        {
            if (isPlain(name) && isPlain(value))
            {
                text.append(name).append(NAME_END).append(value).append(VALUE_END);
            }
        });
        return text.toString();
    }

    /**
     * The properties and keys of an ordinary record, converted as bytes. A name can occur twice: the later value
     * counts, for RocketMQ's clients too.
     *
     * @param added properties in this form.
     * @return null if the record is a copy, compressed or deferred, or if some property must be left out.
     */
    static byte[] tryFormat(final RecordView record, final byte[] added)
    {
        final DirectBuffer buffer = record.buffer();
        final int start = record.propertiesOffset();
        final int length = record.propertiesLength();
        final int maxLength = DEFAULTS.length + length + KEYS.length + record.keysLength() + 1 + added.length;
        if (maxLength > Short.MAX_VALUE || record.originLength() > 0 ||
            !PropertiesCodec.isValid(buffer, start, length) || needsConversion(buffer, start, length))
        {
            return null;
        }

        final ByteBuffer text = ByteBuffer.allocate(maxLength).put(DEFAULTS);
        boolean isPlain = true;
        int offset = start + Short.BYTES;
        for (int i = 0; offset <= start + length; i++)
        {
            final int partLength = PropertiesCodec.valueLength(buffer, offset);
            isPlain &= copy(buffer, offset, partLength, text, 0 == i % 2 ? NAME_END : VALUE_END);
            offset += partLength + Short.BYTES;
        }
        if (record.keysLength() > 0)
        {
            isPlain &= copy(buffer, record.keysOffset(), record.keysLength(), text.put(KEYS), VALUE_END);
        }
        return isPlain ? Arrays.copyOf(text.put(added).array(), text.position()) : null;
    }

    private static boolean needsConversion(final DirectBuffer buffer, final int start, final int length)
    {
        for (final byte[] name : CONVERTED)
        {
            if (PropertiesCodec.NOT_FOUND != PropertiesCodec.find(buffer, start, length, name))
            {
                return true;
            }
        }
        return false;
    }

    /** Returns false if there are no bytes, or a separator is among them. */
    private static boolean copy(
        final DirectBuffer from, final int offset, final int length, final ByteBuffer to, final char end)
    {
        final byte[] bytes = to.array();
        final int start = to.position();
        from.getBytes(offset, bytes, start, length);
        to.position(start + length).put((byte)end);
        for (int i = start; i < start + length; i++)
        {
            if (NAME_END == bytes[i] || VALUE_END == bytes[i])
            {
                return false;
            }
        }
        return length > 0;
    }

    private static int endAt(final String text, final char separator, final int start)
    {
        final int index = text.indexOf(separator, start);
        return index < 0 ? text.length() : index;
    }

    private static boolean isPlain(final String text)
    {
        return text.indexOf(NAME_END) < 0 && text.indexOf(VALUE_END) < 0;
    }
}
