package io.perigee.server.command.message;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigSyntax;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import io.perigee.common.message.MessageConst;
import io.perigee.server.command.print.MessageText;
import io.perigee.server.input.HoconFile;
import io.perigee.server.terminal.UnicodeInput;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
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
    private static final ConfigParseOptions OPTIONS = ConfigParseOptions.defaults().setSyntax(ConfigSyntax.JSON);
    private static final Set<String> FIELDS = Set.of("key", "tag", "properties", "body", "bodyBase64", "broker",
        "queue", "topic", "offset", "bornTimestampMs", "storeTimestampMs", "position", "id", "keyBase64", "tagHash",
        "userFlag", "propertiesBase64");
    /** What may stand between objects; the last three are the bytes of a byte order mark. */
    private static final String GAP = " \t\r\n,[]\u00ef\u00bb\u00bf";
    private static final int CHUNK_LENGTH = 64 * 1024;
    /** An escape has up to six characters for a byte. */
    private static final int ESCAPE_LENGTH = 6;
    private static final int MAX_WARNINGS = 10;

    private final byte[] chunk = new byte[CHUNK_LENGTH];
    private final ByteArrayOutputStream object = new ByteArrayOutputStream();
    private final Set<String> given = new HashSet<>();
    private final InputStream in;
    private final long maxLength;
    private final Consumer<String> warnings;
    private int position;
    private int limit;
    private long line = 1;
    private long objectLine;
    private long openArrays;

    public JsonInput(final InputStream in, final int maxBodyLength, final Consumer<String> warnings)
    {
        this.in = new UnicodeInput(in);
        this.maxLength = ESCAPE_LENGTH * ((long)maxBodyLength + CHUNK_LENGTH);
        this.warnings = warnings;
    }

    @Override
    public InputMessage next() throws IOException
    {
        int first = read();
        while (first >= 0 && GAP.indexOf(first) >= 0)
        {
            openArrays += '[' == first ? 1 : ']' == first ? -1 : 0;
            first = read();
        }
        objectLine = line;
        if (first < 0 && openArrays > 0)
        {
            throw invalid("ends in a JSON array that is cut off");
        }
        if (first < 0)
        {
            return null;
        }
        if ('{' != first)
        {
            throw invalid("is not a JSON object such as {\"key\":\"K\",\"body\":\"text\"}");
        }

        try
        {
            final String json = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(readObject())).toString();
            return message(ConfigFactory.parseString(json, OPTIONS).root());
        }
        catch (final CharacterCodingException ex)
        {
            throw invalid("is not UTF-8; save the file as UTF-8");
        }
        catch (final ConfigException | IllegalArgumentException ex)
        {
            throw invalid("is not valid JSON: " + ex.getMessage().replaceFirst("^String: [\\d-]+: ", ""));
        }
    }

    /** Reads to the brace that closes the one before. */
    private byte[] readObject() throws IOException
    {
        object.reset();
        object.write('{');
        boolean isInString = false;
        boolean isEscaped = false;
        for (int depth = 1; depth > 0;)
        {
            final int c = read();
            if (c < 0 || isInString && '\n' == c)
            {
                throw invalid("starts a JSON object that is cut off");
            }
            if (object.size() > maxLength)
            {
                throw invalid("starts a JSON object that is longer than any message: " + maxLength + " bytes");
            }
            object.write(c);
            isInString ^= '"' == c && !isEscaped;
            isEscaped = !isEscaped && '\\' == c;
            depth += isInString ? 0 : '{' == c ? 1 : '}' == c ? -1 : 0;
        }
        return object.toByteArray();
    }

    private int read() throws IOException
    {
        if (position == limit)
        {
            position = 0;
            limit = Math.max(0, in.read(chunk));
        }
        final int c = position < limit ? Byte.toUnsignedInt(chunk[position++]) : -1;
        line += '\n' == c ? 1 : 0;
        return c;
    }

    private InputMessage message(final ConfigObject fields) throws IOException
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
        return new InputMessage(objectLine, key(fields), body, 0, properties, text(fields, "broker"),
            null == queue ? -1 : (int)Double.parseDouble(queue), exact);
    }

    private byte[] key(final ConfigObject fields) throws IOException
    {
        final String text = text(fields, "key");
        final byte[] bytes = base64(fields, "keyBase64");
        return null != bytes || null == text ? bytes : text.getBytes(StandardCharsets.UTF_8);
    }

    private byte[] body(final ConfigObject fields) throws IOException
    {
        final String text = text(fields, "body");
        if (null == text == isAbsent(fields.get("bodyBase64")))
        {
            throw invalid("must have either the field 'body' or 'bodyBase64'");
        }
        return null == text ? base64(fields, "bodyBase64") : text.getBytes(StandardCharsets.UTF_8);
    }

    private byte[] base64(final ConfigObject fields, final String name) throws IOException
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

    private Integer integer(final ConfigObject fields, final String name) throws IOException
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

    private Map<String, String> properties(final ConfigObject fields) throws IOException
    {
        final Map<String, String> properties = new TreeMap<>();
        if (fields.get("properties") instanceof ConfigObject values)
        {
            for (final String name : values.keySet())
            {
                properties.put(name, text(values, name));
                if (MessageConst.PROPERTY_DELAY_TIME_LEVEL.equals(name) || name.startsWith("TIMER_"))
                {
                    warnOnce("has the property " + name + ", which delays no message; use --delay");
                }
            }
        }
        else if (!isAbsent(fields.get("properties")))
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
    private String text(final ConfigObject fields, final String name) throws IOException
    {
        final ConfigValue value = fields.get(name);
        if (isAbsent(value))
        {
            return null;
        }
        if (ConfigValueType.OBJECT == value.valueType() || ConfigValueType.LIST == value.valueType())
        {
            throw invalid("has a field '" + name + "' that is not a text");
        }
        return HoconFile.text(value);
    }

    private static boolean isAbsent(final ConfigValue value)
    {
        return null == value || ConfigValueType.NULL == value.valueType();
    }

    private void warnOnce(final String predicate)
    {
        if (given.size() < MAX_WARNINGS && given.add(predicate))
        {
            warnings.accept("line " + objectLine + " " + predicate);
        }
    }

    private IOException invalid(final String predicate)
    {
        return new IOException("line " + objectLine + " " + predicate);
    }
}
