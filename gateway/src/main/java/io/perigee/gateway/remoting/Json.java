package io.perigee.gateway.remoting;

import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.io.JsonStringEncoder;
import tools.jackson.core.json.JsonFactory;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Reads JSON within limits, and writes the dialect of fastjson, in which the key of a map can be an object.
 */
public final class Json
{
    private static final int MAX_DEPTH = 16;
    private static final int MAX_TOKENS = 250_000;
    private static final int MAX_NAME_LENGTH = 256;
    private static final JsonFactory FACTORY = JsonFactory.builder()
        .streamReadConstraints(StreamReadConstraints.builder()
            .maxNestingDepth(MAX_DEPTH).maxTokenCount(MAX_TOKENS).maxNameLength(MAX_NAME_LENGTH).build())
        .disable(TokenStreamFactory.Feature.CHARSET_DETECTION)
        .build();

    private Json()
    {
    }

    /**
     * Safe for arbitrary input: returns an object or throws a {@link Refusal}.
     */
    public static JsonObject parse(final byte[] bytes)
    {
        return parse(bytes, Json::readObject);
    }

    /**
     * @param reader gets the parser after the start of the object.
     */
    static <T> T parse(final byte[] bytes, final Function<JsonParser, T> reader)
    {
        try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), bytes))
        {
            if (JsonToken.START_OBJECT != parser.nextToken())
            {
                throw Refusal.invalid("a JSON object is missing");
            }
            return reader.apply(parser);
        }
        catch (final JacksonException ex)
        {
            throw Refusal.invalid("its JSON is malformed, nested deeper than " + MAX_DEPTH + ", or has more than " +
                MAX_TOKENS + " tokens");
        }
    }

    /**
     * Write maps, iterables, numbers and booleans as such, and other values as strings. There are no blanks, because
     * the Go client splits some bodies by hand.
     */
    public static byte[] write(final Object value)
    {
        return append(new StringBuilder(), value).toString().getBytes(UTF_8);
    }

    static StringBuilder append(final StringBuilder out, final Object value)
    {
        if (value instanceof final String text)
        {
            return escape(out.append('"'), text).append('"');
        }
        if (value instanceof final Map<?, ?> map)
        {
            out.append('{');
            map.forEach((key, item) ->
                append(append(out, key instanceof Number ? key.toString() : key).append(':'), item).append(','));
            return end(out, '}');
        }
        if (value instanceof final Iterable<?> items)
        {
            out.append('[');
            items.forEach((item) -> append(out, item).append(','));
            return end(out, ']');
        }
        final boolean isLiteral = null == value || value instanceof Number || value instanceof Boolean;
        return isLiteral ? out.append(value) : append(out, value.toString());
    }

    /** Jackson appends character by character, which few texts need. */
    private static StringBuilder escape(final StringBuilder out, final String text)
    {
        for (int i = 0; i < text.length(); i++)
        {
            final char c = text.charAt(i);
            if (c < ' ' || '"' == c || '\\' == c)
            {
                JsonStringEncoder.getInstance().quoteAsString(text, out);
                return out;
            }
        }
        return out.append(text);
    }

    private static StringBuilder end(final StringBuilder out, final char bracket)
    {
        if (',' == out.charAt(out.length() - 1))
        {
            out.setLength(out.length() - 1);
        }
        return out.append(bracket);
    }

    private static Object read(final JsonParser parser, final JsonToken token)
    {
        return switch (token)
        {
            case START_OBJECT -> readObject(parser);
            case START_ARRAY -> readArray(parser);
            case VALUE_NULL -> null;
            default -> parser.getString();
        };
    }

    private static JsonObject readObject(final JsonParser parser)
    {
        final Map<String, Object> values = new HashMap<>();
        for (String name = parser.nextName(); null != name; name = parser.nextName())
        {
            values.put(name, read(parser, parser.nextToken()));
        }
        return new JsonObject(values);
    }

    private static List<Object> readArray(final JsonParser parser)
    {
        final List<Object> items = new ArrayList<>();
        for (JsonToken token = parser.nextToken(); JsonToken.END_ARRAY != token; token = parser.nextToken())
        {
            items.add(read(parser, token));
        }
        return items;
    }
}
