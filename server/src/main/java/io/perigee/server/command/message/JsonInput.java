package io.perigee.server.command.message;

import io.perigee.common.message.MessageConst;
import io.perigee.server.command.print.MessageText;
import io.perigee.server.terminal.UnicodeInput;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * A message for each JSON object, as {@code sub} and {@code query} print them: on a line each, indented, or in arrays.
 */
public final class JsonInput implements MessageInput
{
    private static final Set<String> FIELDS = Set.of("key", "tag", "properties", "body", "bodyBase64", "broker",
        "queue", "topic", "offset", "bornTimestampMs", "storeTimestampMs", "position", "id", "keyBase64", "tagHash",
        "userFlag", "propertiesBase64", "bornTimestampNs", "storeTimestampNs", "sender");
    private static final int MAX_WARNINGS = 10;

    private final Set<String> given = new HashSet<>();
    private final JsonObjects objects;
    private final Consumer<String> warnings;

    public JsonInput(final InputStream in, final int maxBodyLength, final Consumer<String> warnings)
    {
        this.objects = new JsonObjects(new UnicodeInput(in), maxBodyLength);
        this.warnings = warnings;
    }

    @Override
    public InputMessage next() throws IOException
    {
        final Map<?, ?> fields = objects.next();
        return null == fields ? null : message(fields);
    }

    private InputMessage message(final Map<?, ?> fields) throws IOException
    {
        fields.keySet().stream().filter((name) -> !FIELDS.contains(name)).forEach(
            (name) -> warnOnce("has the field '" + name + "', which is ignored; headers belong into 'properties'"));
        final byte[] body = body(fields);
        final Map<String, String> properties = properties(fields);
        final String tag = text(fields, "tag");
        if (null != tag && !tag.isEmpty())
        {
            properties.put(MessageText.TAGS_PROPERTY, tag);
        }
        if (null != text(fields, "body") || !isCompressed(body, properties.get(MessageConst.PROPERTY_COMPRESSED)))
        {
            properties.remove(MessageConst.PROPERTY_COMPRESSED);
        }

        final String queue = text(fields, "queue");
        if (null != queue && !queue.matches("\\d{1,9}(\\.0+)?"))
        {
            throw invalid("has the queue " + queue + ", which is not a whole number from 0 on");
        }
        final InputMessage.Exact exact = new InputMessage.Exact(integer(fields, "tagHash"),
            Objects.requireNonNullElse(integer(fields, "userFlag"), 0), base64(fields, "propertiesBase64"));
        return new InputMessage(objects.line(), key(fields), body, 0, properties, text(fields, "broker"),
            null == queue ? -1 : (int)Double.parseDouble(queue), exact);
    }

    private byte[] key(final Map<?, ?> fields) throws IOException
    {
        final String text = text(fields, "key");
        final byte[] bytes = base64(fields, "keyBase64");
        return null != bytes || null == text ? bytes : text.getBytes(StandardCharsets.UTF_8);
    }

    private byte[] body(final Map<?, ?> fields) throws IOException
    {
        final String text = text(fields, "body");
        if (null == text == (null == fields.get("bodyBase64")))
        {
            throw invalid("must have either the field 'body' or 'bodyBase64'");
        }
        return null == text ? base64(fields, "bodyBase64") : text.getBytes(StandardCharsets.UTF_8);
    }

    private byte[] base64(final Map<?, ?> fields, final String name) throws IOException
    {
        final String text = text(fields, name);
        try
        {
            return null == text ? null : Base64.getDecoder().decode(text);
        }
        catch (final IllegalArgumentException ex)
        {
            throw invalid("has a field '" + name + "' that is not Base64");
        }
    }

    private Integer integer(final Map<?, ?> fields, final String name) throws IOException
    {
        final String text = text(fields, name);
        try
        {
            return null == text ? null : Integer.valueOf(text.replaceFirst("\\.0+$", ""));
        }
        catch (final NumberFormatException ex)
        {
            throw invalid("has a field '" + name + "' that is not a whole number of 32 bits");
        }
    }

    private Map<String, String> properties(final Map<?, ?> fields) throws IOException
    {
        final Map<String, String> properties = new TreeMap<>();
        if (fields.get("properties") instanceof Map<?, ?> values)
        {
            for (final Object key : values.keySet())
            {
                final String name = key.toString();
                properties.put(name, text(values, name));
                if (MessageConst.PROPERTY_DELAY_TIME_LEVEL.equals(name) || name.startsWith("TIMER_"))
                {
                    warnOnce("has the property " + name + ", which delays no message; use --delay");
                }
            }
        }
        else if (null != fields.get("properties"))
        {
            throw invalid("has a field 'properties' that is not an object");
        }
        properties.values().removeIf((value) -> null == value);
        return properties;
    }

    /** A printed body is restored, unless its library was missing: then it is shorter than the mark says. */
    private static boolean isCompressed(final byte[] body, final String mark)
    {
        return null != mark && mark.matches("\\w+:\\d{1,9}") &&
            body.length < Integer.parseInt(mark.substring(mark.indexOf(':') + 1));
    }

    /** A text, a number or a boolean as it is written; null if it is absent. */
    private String text(final Map<?, ?> fields, final String name) throws IOException
    {
        final Object value = fields.get(name);
        if (null != value && !(value instanceof String))
        {
            throw invalid("has a field '" + name + "' that is not a text");
        }
        return (String)value;
    }

    private void warnOnce(final String predicate)
    {
        if (given.size() < MAX_WARNINGS && given.add(predicate))
        {
            warnings.accept("line " + objects.line() + " " + predicate);
        }
    }

    private IOException invalid(final String predicate)
    {
        return objects.invalid(predicate);
    }
}
