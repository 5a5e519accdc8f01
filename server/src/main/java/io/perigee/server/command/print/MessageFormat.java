package io.perigee.server.command.print;

import io.perigee.journal.record.RecordView;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.ToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Prints messages by a format such as {@code %k %v\n}. Keys and bodies are printed byte for byte.
 */
public final class MessageFormat implements MessageLayout
{
    /** A field with its modifier, an escape, or plain text. */
    private static final Pattern PART = Pattern.compile(
        "%([a-zA-Z])(?:\\{([^}]*)})?|(%[%{}]|\\\\[nrt\\\\]|\\\\x\\p{XDigit}{2})|[^%\\\\]+");
    private static final Pattern HEADER_FIELD = Pattern.compile("%[kv]");
    private static final Map<String, String> ESCAPES = Map.of("\\n", "\n", "\\r", "\r", "\\t", "\t");

    private record Message(String topic, String broker, RecordView record)
    {
    }

    private final List<Function<Message, byte[]>> parts = new ArrayList<>();

    /**
     * @throws TypeConversionException if the format is not valid.
     */
    public MessageFormat(final String format)
    {
        final Matcher matcher = PART.matcher(format);
        for (int i = 0; i < format.length(); i = matcher.end())
        {
            if (!matcher.region(i, format.length()).lookingAt())
            {
                throw invalid(format.substring(i, Math.min(format.length(), i + 2)));
            }
            if (null != matcher.group(1))
            {
                parts.add(field(matcher.group(1), matcher.group(2), matcher.group()));
            }
            else
            {
                final byte[] bytes = null == matcher.group(3) ? utf8(matcher.group()) : unescape(matcher.group());
                parts.add((message) -> bytes);
            }
        }
    }

    @Override
    public void print(final PrintStream out, final String topic, final String broker, final RecordView record)
    {
        final Message message = new Message(topic, broker, record);
        parts.forEach((part) -> out.writeBytes(part.apply(message)));
    }

    private static Function<Message, byte[]> field(final String name, final String modifier, final String text)
    {
        if ("h".equals(name))
        {
            return (message) -> utf8(headers(message.record(), modifier));
        }
        if (text.matches("%[cd]\\{(iso|ns)}"))
        {
            final ToLongFunction<RecordView> timeNs =
                "c".equals(name) ? RecordView::bornTimestampNs : RecordView::storeTimestampNs;
            final LongFunction<String> form = "ns".equals(modifier) ? Long::toString : MessageText::time;
            return (message) -> utf8(form.apply(timeNs.applyAsLong(message.record())));
        }

        final Function<Message, byte[]> value = value(name);
        return switch (null == modifier ? "" : modifier)
        {
            case "" -> value;
            case "hex" -> value.andThen((bytes) -> utf8(HexFormat.of().formatHex(bytes)));
            case "base64" -> value.andThen(Base64.getEncoder()::encode);
            default -> throw invalid(text);
        };
    }

    private static Function<Message, byte[]> value(final String name)
    {
        return switch (name)
        {
            case "v" -> (message) -> MessageText.bodyBytes(message.record());
            case "V" -> (message) -> utf8(MessageText.bodyBytes(message.record()).length);
            case "k" -> (message) -> MessageText.keyBytes(message.record());
            case "K" -> (message) -> utf8(message.record().keysLength());
            case "g" -> (message) -> utf8(headers(message.record(), MessageText.TAGS_PROPERTY));
            case "t" -> (message) -> utf8(message.topic());
            case "b" -> (message) -> utf8(message.broker());
            case "p" -> (message) -> utf8(message.record().queueId());
            case "o" -> (message) -> utf8(message.record().queueOffset());
            case "d" -> (message) -> utf8(message.record().storeTimestampMs());
            case "c" -> (message) -> utf8(message.record().bornTimestampMs());
            case "u" -> (message) -> utf8(message.record().sender());
            default -> throw invalid("%" + name);
        };
    }

    /** The modifier is null for all headers, the name of one, or the text of each with %k and %v. */
    private static String headers(final RecordView record, final String modifier)
    {
        if (null != modifier && !HEADER_FIELD.matcher(modifier).find())
        {
            return MessageText.properties(record).getOrDefault(modifier, "");
        }

        final String format = null == modifier ? "%k=%v" : modifier.replace("\\n", "\n").replace("\\t", "\t");
        final StringJoiner text = new StringJoiner(null == modifier ? "," : "");
        MessageText.headers(record).forEach((name, value) -> text.add(HEADER_FIELD.matcher(format)
            .replaceAll((field) -> Matcher.quoteReplacement("%k".equals(field.group()) ? name : value))));
        return text.toString();
    }

    private static byte[] unescape(final String escape)
    {
        return escape.startsWith("\\x") ?
            HexFormat.of().parseHex(escape.substring(2)) : utf8(ESCAPES.getOrDefault(escape, escape.substring(1)));
    }

    private static byte[] utf8(final Object value)
    {
        return value.toString().getBytes(StandardCharsets.UTF_8);
    }

    private static TypeConversionException invalid(final String part)
    {
        return new TypeConversionException("'" + part + "' is no field or escape; write a format like '%k %v\\n'");
    }

    /**
     * Parses a format of the command line.
     */
    public static final class Converter implements ITypeConverter<MessageFormat>
    {
        @Override
        public MessageFormat convert(final String text)
        {
            return new MessageFormat(text);
        }
    }
}
