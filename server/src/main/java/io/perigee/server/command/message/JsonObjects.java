package io.perigee.server.command.message;

import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.json.JsonFactory;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The JSON objects of a stream in UTF-8, each as soon as it has arrived. They follow each other, or are in arrays. */
final class JsonObjects
{
    /** Room for the fields beside the body. */
    private static final int FIELDS_LENGTH = 64 * 1024;
    /** An escape has up to six characters for a byte. */
    private static final int ESCAPE_LENGTH = 6;
    /** More than the properties of a message can have. */
    private static final int MAX_FIELDS = 64 * 1024;
    private static final String NO_OBJECT = "is not a JSON object such as {\"key\":\"K\",\"body\":\"text\"}";
    private static final JsonFactory JSON = JsonFactory.builder()
        .streamReadConstraints(StreamReadConstraints.builder().maxStringLength(Integer.MAX_VALUE).build())
        .disable(TokenStreamFactory.Feature.CHARSET_DETECTION)
        .build();

    private final JsonParser parser;
    private final long maxLength;
    /** Bytes that the parser has taken since the last object. */
    private long length;
    private long objectLine;
    private boolean isInObject;
    private int fieldCount;

    JsonObjects(final InputStream in, final int maxBodyLength)
    {
        maxLength = ESCAPE_LENGTH * ((long)maxBodyLength + FIELDS_LENGTH);
        parser = JSON.createParser(ObjectReadContext.empty(), new BoundedBytes(in));
    }

    /** The next object, or null at the end. Its values are maps, empty lists for arrays, null, or texts as written. */
    Map<?, ?> next() throws IOException
    {
        length = 0;
        fieldCount = 0;
        isInObject = false;
        try
        {
            JsonToken token = parser.nextToken();
            while (JsonToken.START_ARRAY == token || JsonToken.END_ARRAY == token)
            {
                token = parser.nextToken();
            }
            objectLine = parser.currentTokenLocation().getLineNr();
            isInObject = JsonToken.START_OBJECT == token;
            if (!isInObject && null != token)
            {
                throw invalid(NO_OBJECT);
            }
            return isInObject ? (Map<?, ?>)value(token) : null;
        }
        catch (final JacksonException ex)
        {
            objectLine = isInObject ? objectLine : parser.currentLocation().getLineNr();
            throw ex.getCause() instanceof IOException cause ? cause : invalid(describe(ex.getOriginalMessage()));
        }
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

    private String describe(final String reason)
    {
        if (reason.matches("(?s).*(end-of-input|code 1[03]\\)\\): has to be escaped).*"))
        {
            return isInObject ? "starts a JSON object that is cut off" : "ends in a JSON array that is cut off";
        }
        if (!isInObject && reason.startsWith("Unrecognized token"))
        {
            return NO_OBJECT;
        }
        return "is not valid JSON: " + reason.replaceFirst("(?s)(: was expecting| \\(for |: expected|: enable).*", "");
    }

    private Object value(final JsonToken token) throws IOException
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
            fields.put(name, value(parser.nextToken()));
        }
        return fields;
    }

    /** Bounds the memory for one object, and the blanks before it. */
    private final class BoundedBytes extends FilterInputStream
    {
        BoundedBytes(final InputStream in)
        {
            super(in);
        }

        @Override
        public int read(final byte[] buffer, final int offset, final int maxCount) throws IOException
        {
            if (length > maxLength)
            {
                throw isInObject ?
                    invalid("starts a JSON object that is longer than any message: " + maxLength + " bytes") :
                    new IOException("it has no JSON object within " + maxLength + " bytes");
            }
            final int count = in.read(buffer, offset, maxCount);
            length += count;
            return count;
        }
    }
}
