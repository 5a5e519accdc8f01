package io.perigee.server.command.message;

import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.json.JsonFactory;

import java.io.IOException;
import java.io.InputStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The JSON objects of a stream in UTF-8, each as soon as it has arrived. Each gets a parser of its own, so that arrays,
 * lines and joined files are read alike.
 */
final class JsonObjects
{
    /** What may stand between objects; the last three are the bytes of a byte order mark. */
    private static final String GAP = " \t\r\n,[]\u00ef\u00bb\u00bf";
    private static final int CHUNK_LENGTH = 64 * 1024;
    /** An escape has up to six characters for a byte. */
    private static final int ESCAPE_LENGTH = 6;
    /** More than the properties of a message can have. */
    private static final int MAX_FIELDS = 64 * 1024;
    private static final JsonFactory JSON = JsonFactory.builder()
        .streamReadConstraints(StreamReadConstraints.builder().maxStringLength(Integer.MAX_VALUE).build())
        .disable(TokenStreamFactory.Feature.CHARSET_DETECTION)
        .build();

    private final byte[] chunk = new byte[CHUNK_LENGTH];
    private final InputStream in;
    private final long maxLength;
    private int position;
    private int limit;
    private long line = 1;
    private long objectLine;
    private long openArrays;
    private int fieldCount;

    JsonObjects(final InputStream in, final int maxBodyLength)
    {
        this.in = in;
        this.maxLength = ESCAPE_LENGTH * ((long)maxBodyLength + CHUNK_LENGTH);
    }

    /** The next object, or null at the end. Its values are maps, empty lists for arrays, null, or texts as written. */
    Map<?, ?> next() throws IOException
    {
        fieldCount = 0;
        long gapLength = 0;
        while (fill() && GAP.indexOf(Byte.toUnsignedInt(chunk[position])) >= 0)
        {
            if (gapLength++ > maxLength)
            {
                throw new IOException("it has no JSON object within " + maxLength + " bytes");
            }
            final byte c = take();
            openArrays += '[' == c ? 1 : ']' == c ? -1 : 0;
        }
        objectLine = line;
        if (position == limit && openArrays > 0)
        {
            throw invalid("ends in a JSON array that is cut off");
        }
        if (position < limit && '{' != chunk[position])
        {
            throw invalid("is not a JSON object such as {\"key\":\"K\",\"body\":\"text\"}");
        }
        return position == limit ? null : parse();
    }

    /** Where the last object starts. */
    long line()
    {
        return objectLine;
    }

    IOException invalid(final String predicate)
    {
        return new IOException("line " + objectLine + " " + predicate);
    }

    private Map<?, ?> parse() throws IOException
    {
        try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), new ObjectBytes()))
        {
            return (Map<?, ?>)value(parser, parser.nextToken());
        }
        catch (final JacksonException ex)
        {
            final String reason = ex.getOriginalMessage();
            throw ex.getCause() instanceof IOException cause ? cause : invalid(
                reason.contains("Invalid UTF-8") ? "is not UTF-8; save the file as UTF-8" :
                reason.matches("(?s).*(end-of-input|code 1[03]\\)\\): has to be escaped).*") ?
                "starts a JSON object that is cut off" : "is not valid JSON: " +
                reason.replaceFirst("(?s)(: was expecting| \\(for |: expected|: enable).*", ""));
        }
    }

    private Object value(final JsonParser parser, final JsonToken token) throws IOException
    {
        if (JsonToken.START_ARRAY == token)
        {
            parser.skipChildren();
            return List.of();
        }
        if (JsonToken.START_OBJECT != token)
        {
            return JsonToken.VALUE_NULL == token ? null : parser.getString();
        }

        final Map<String, Object> fields = new LinkedHashMap<>();
        for (String name = parser.nextName(); null != name; name = parser.nextName())
        {
            if (++fieldCount > MAX_FIELDS)
            {
                throw invalid("starts a JSON object with more than " + MAX_FIELDS + " fields");
            }
            if (fields.containsKey(name))
            {
                throw invalid("is not valid JSON: it has the field '" + name + "' twice");
            }
            fields.put(name, value(parser, parser.nextToken()));
        }
        return fields;
    }

    /** Returns false at the end. */
    private boolean fill() throws IOException
    {
        if (position == limit)
        {
            position = 0;
            limit = Math.max(0, in.read(chunk));
        }
        return position < limit;
    }

    private byte take()
    {
        line += '\n' == chunk[position] ? 1 : 0;
        return chunk[position++];
    }

    /** Ends each read at a closing brace, so that the parser takes nothing beyond its object. */
    private final class ObjectBytes extends InputStream
    {
        private long length;

        @Override
        public int read() throws IOException
        {
            if (length++ > maxLength)
            {
                throw invalid("starts a JSON object that is longer than any message: " + maxLength + " bytes");
            }
            return fill() ? Byte.toUnsignedInt(take()) : -1;
        }

        @Override
        public int read(final byte[] buffer, final int offset, final int maxCount) throws IOException
        {
            int count = 0;
            for (int c = 0; count < maxCount && '}' != c && (0 == count || position < limit); count++)
            {
                c = read();
                if (c < 0)
                {
                    return -1;
                }
                buffer[offset + count] = (byte)c;
            }
            return count;
        }
    }
}
