package io.perigee.broker.filter;

import io.perigee.journal.record.MessageCursor;
import io.perigee.journal.record.PropertiesCodec;
import org.agrona.DirectBuffer;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.selector.filter.Filterable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The values that a filter takes from a message. The library knows each by a name of one character, its index. One pass
 * over the {@linkplain PropertiesCodec properties} finds all of them, which halves the time for a message.
 */
final class Operands implements Filterable
{
    private static final String KEYS = "KEYS";
    private static final byte[] NO_BYTES = {};

    private final List<Supplier<?>> operands = new ArrayList<>();
    private final Map<String, MessageProperty> byName = new HashMap<>();
    private MessageProperty[] properties = {};
    /** Null unless the filter names the keys. */
    private MessageProperty keys;
    /** Of keys and properties that do not lie in an array. */
    private byte[] copy = NO_BYTES;

    /** Add a property as text, and return the name of the operand. */
    String text(final String name)
    {
        return add(property(name)::text);
    }

    /** Add a property as a number; it is null if its text is none. */
    String number(final String name)
    {
        return add(property(name)::number);
    }

    /** Add a test of the text of a property; it is false if the property is absent. */
    String test(final String name, final Predicate<String> test)
    {
        final MessageProperty property = property(name);
        return add(() -> null != property.text() && test.test(property.text()));
    }

    MessageProperty property(final String name)
    {
        final MessageProperty property = byName.computeIfAbsent(name, MessageProperty::new);
        if (byName.size() > properties.length)
        {
            properties = Arrays.copyOf(properties, byName.size());
            properties[properties.length - 1] = property;
        }
        keys = KEYS.equals(name) ? property : keys;
        return property;
    }

    /** Number of the different properties. */
    int propertyCount()
    {
        return properties.length;
    }

    void wrap(final MessageCursor message)
    {
        final DirectBuffer buffer = message.buffer();
        final int keysLength = message.keysLength();
        final int length = keysLength + message.propertiesLength();
        byte[] bytes = buffer.byteArray();
        int start = buffer.wrapAdjustment() + message.keysOffset();
        if (null == bytes)
        {
            copy = length > copy.length ? new byte[2 * length] : copy;
            buffer.getBytes(message.keysOffset(), copy, 0, length);
            bytes = copy;
            start = 0;
        }

        // The broker's part of a retry is valid even if the producer has not used the codec.
        final int end = start + length;
        final int origin = end - message.originLength();
        clear();
        if (!locate(bytes, start + keysLength, origin))
        {
            clear();
        }
        locate(bytes, origin, end);
        if (null != keys && keysLength > 0)
        {
            keys.wrap(bytes, start, keysLength);
        }
    }

    /** Drop what was copied and decoded, which may be long. */
    void release()
    {
        copy = NO_BYTES;
        for (final MessageProperty property : properties)
        {
            property.release();
        }
    }

    @Override
    public Object getProperty(final SimpleString name)
    {
        return operands.get(name.charAt(0)).get();
    }

    @Override
    public <T> T getBodyAs(final Class<T> type)
    {
        return null;
    }

    @Override
    public Object getLocalConnectionId()
    {
        return null;
    }

    private void clear()
    {
        for (final MessageProperty property : properties)
        {
            property.clear();
        }
    }

    /** Returns whether the entries fill the region. */
    private boolean locate(final byte[] bytes, final int start, final int end)
    {
        int entry = start;
        while (entry + 2 * Short.BYTES <= end)
        {
            final int nameLength = u16(bytes, entry);
            final int value = entry + 2 * Short.BYTES + nameLength;
            if (value > end || value + u16(bytes, value - Short.BYTES) > end)
            {
                return false;
            }

            final int valueLength = u16(bytes, value - Short.BYTES);
            for (final MessageProperty property : properties)
            {
                if (property.hasName(bytes, entry + Short.BYTES, nameLength))
                {
                    property.wrap(bytes, value, valueLength);
                    break;
                }
            }
            entry = value + valueLength;
        }
        return entry == end;
    }

    private static int u16(final byte[] bytes, final int index)
    {
        return Byte.toUnsignedInt(bytes[index]) | Byte.toUnsignedInt(bytes[index + 1]) << Byte.SIZE;
    }

    private String add(final Supplier<?> operand)
    {
        operands.add(operand);
        return String.valueOf((char)(operands.size() - 1));
    }
}
