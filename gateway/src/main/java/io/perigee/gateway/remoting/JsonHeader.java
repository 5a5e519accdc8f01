package io.perigee.gateway.remoting;

import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

import java.util.HashMap;
import java.util.Map;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * The header of a frame as JSON, which is the default of RocketMQ's clients. It is read in one pass, without a tree.
 */
final class JsonHeader
{
    private JsonHeader()
    {
    }

    /**
     * Read the rest of an object. Unknown names, nulls and nested values are skipped.
     */
    static Command read(final JsonParser parser)
    {
        final Map<String, String> fields = new HashMap<>(FrameCodec.FIELDS_CAPACITY);
        String remark = null;
        String language = null;
        int code = Integer.MIN_VALUE;
        int version = 0;
        int opaque = 0;
        int flags = 0;
        for (String name = parser.nextName(); null != name; name = parser.nextName())
        {
            parser.nextToken();
            switch (name)
            {
                case "code" -> code = number(parser, code);
                case "version" -> version = number(parser, version);
                case "opaque" -> opaque = number(parser, opaque);
                case "flag" -> flags = number(parser, flags);
                case "language" -> language = text(parser);
                case "remark" -> remark = text(parser);
                case "extFields" -> readFields(parser, fields);
                default -> parser.skipChildren();
            }
        }
        if (Integer.MIN_VALUE == code)
        {
            throw Refusal.invalid("code is missing");
        }

        final Command command = new Command(code, remark, fields);
        command.language = FrameCodec.language(language);
        command.version = version;
        command.opaque = opaque;
        command.flags = flags;
        return command;
    }

    static byte[] write(final Command command)
    {
        final StringBuilder header = new StringBuilder(256).append("{\"code\":").append(command.code());
        Json.append(header.append(",\"extFields\":"), command.fields())
            .append(",\"flag\":").append(command.flags)
            .append(",\"language\":\"").append(command.language)
            .append("\",\"opaque\":").append(command.opaque);
        if (null != command.remark())
        {
            Json.append(header.append(",\"remark\":"), command.remark());
        }
        return header.append(",\"version\":").append(command.version).append('}').toString().getBytes(UTF_8);
    }

    private static void readFields(final JsonParser parser, final Map<String, String> fields)
    {
        if (!parser.isExpectedStartObjectToken())
        {
            parser.skipChildren();
            return;
        }

        for (String name = parser.nextName(); null != name; name = parser.nextName())
        {
            parser.nextToken();
            final String value = text(parser);
            if (null != value)
            {
                fields.put(name, value);
            }
        }
    }

    private static int number(final JsonParser parser, final int defaultValue)
    {
        if (parser.hasToken(JsonToken.VALUE_NUMBER_INT))
        {
            return parser.getIntValue();
        }
        final String text = text(parser);
        return null == text ? defaultValue : Integer.parseInt(text);
    }

    private static String text(final JsonParser parser)
    {
        final JsonToken token = parser.currentToken();
        parser.skipChildren();
        return token.isScalarValue() && JsonToken.VALUE_NULL != token ? parser.getString() : null;
    }
}
