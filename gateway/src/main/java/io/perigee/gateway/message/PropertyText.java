package io.perigee.gateway.message;

import io.perigee.client.internal.message.CompactProperties;

import java.util.Map;

/**
 * RocketMQ's form of the properties of a message: for each a name, the character 1, a value, and the character 2.
 */
public final class PropertyText
{
    private static final char NAME_END = 1;
    private static final char VALUE_END = 2;

    private PropertyText()
    {
    }

    /**
     * Skips properties without a name or a value, as RocketMQ does. Safe for arbitrary input.
     */
    public static Map<String, String> parse(final String text)
    {
        final Map<String, String> properties = new CompactProperties();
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
