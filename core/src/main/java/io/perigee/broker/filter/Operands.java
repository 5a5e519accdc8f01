package io.perigee.broker.filter;

import io.perigee.journal.record.RecordView;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.selector.filter.Filterable;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * The values that a filter takes from a message. The library knows each by a name of one character, its index. A
 * property is decoded when it is needed, and once for a message.
 */
final class Operands implements Filterable
{
    private static final String KEYS = "KEYS";
    private static final int MAX_LONG_DIGITS = 19;
    private static final int MAX_NUMBER_LENGTH = 64;
    private static final Pattern DECIMAL = Pattern.compile("[+-]?+(\\d++\\.?+\\d*+|\\.\\d++)([eE][+-]?+\\d++)?+");

    private final List<Supplier<?>> operands = new ArrayList<>();
    private final Map<String, Property> properties = new HashMap<>();
    private final DirectBuffer value = new UnsafeBuffer(new byte[0]);
    private RecordView message;
    private long messageCount;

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
        final Property property = property(name);
        return add(() -> null != property.text() && test.test(property.text()));
    }

    /** Number of the different properties. */
    int propertyCount()
    {
        return properties.size();
    }

    void wrap(final RecordView newMessage)
    {
        message = newMessage;
        messageCount++;
    }

    /** Drop the decoded values, which may be long. */
    void release()
    {
        properties.values().forEach(Property::release);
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

    private Property property(final String name)
    {
        return properties.computeIfAbsent(name, Property::new);
    }

    private String add(final Supplier<?> operand)
    {
        operands.add(operand);
        return String.valueOf((char)(operands.size() - 1));
    }

    /** Whole numbers stay exact. Null if the value is no number. */
    private static Number parse(final DirectBuffer text)
    {
        final int length = text.capacity();
        if (0 == length || length > MAX_NUMBER_LENGTH)
        {
            return null;
        }

        final int start = '-' == text.getByte(0) || '+' == text.getByte(0) ? 1 : 0;
        int end = start;
        long whole = 0;
        while (end < length && text.getByte(end) >= '0' && text.getByte(end) <= '9')
        {
            whole = 10 * whole + text.getByte(end++) - '0';
        }
        if (end == length && end > start && end - start <= MAX_LONG_DIGITS && whole >= 0)
        {
            return '-' == text.getByte(0) ? -whole : whole;
        }

        final String decimal = text.getStringWithoutLengthAscii(0, length);
        return DECIMAL.matcher(decimal).matches() ? Double.valueOf(decimal) : null;
    }

    private final class Property
    {
        private final byte[] name;
        private final boolean isKeys;
        private String text;
        private Number number;
        /** The messages that these were decoded from. */
        private long textMessage;
        private long numberMessage;

        private Property(final String name)
        {
            this.name = name.getBytes(StandardCharsets.UTF_8);
            this.isKeys = KEYS.equals(name);
        }

        private String text()
        {
            if (textMessage != messageCount)
            {
                textMessage = messageCount;
                text = find() ? value.getStringWithoutLengthUtf8(0, value.capacity()) : null;
            }
            return text;
        }

        private Number number()
        {
            if (numberMessage != messageCount)
            {
                numberMessage = messageCount;
                number = find() ? parse(value) : null;
            }
            return number;
        }

        private void release()
        {
            text = null;
        }

        private boolean find()
        {
            if (isKeys && message.keysLength() > 0)
            {
                value.wrap(message.buffer(), message.keysOffset(), message.keysLength());
                return true;
            }
            return message.property(name, value);
        }
    }
}
