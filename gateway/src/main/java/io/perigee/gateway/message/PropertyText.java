package io.perigee.gateway.message;

import java.util.LinkedHashMap;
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
        final Map<String, String> properties = new LinkedHashMap<>();
        for (final String property : text.split(String.valueOf(VALUE_END)))
        {
            final int nameEnd = property.indexOf(NAME_END);
            if (nameEnd > 0 && nameEnd < property.length() - 1)
            {
                properties.put(property.substring(0, nameEnd), property.substring(nameEnd + 1));
            }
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

    private static boolean isPlain(final String text)
    {
        return text.indexOf(NAME_END) < 0 && text.indexOf(VALUE_END) < 0;
    }
}
