package io.perigee.server.command.print;

import io.perigee.client.internal.shared.BodyCompression;
import io.perigee.common.message.MessageConst;
import io.perigee.journal.record.PropertiesCodec;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import io.perigee.server.terminal.JsonText;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Renders the fields of messages, which may contain any bytes.
 */
public final class MessageText
{
    /** Property of the tag, as in RocketMQ. */
    public static final String TAGS_PROPERTY = "TAGS";

    private static final DateTimeFormatter TIME = new DateTimeFormatterBuilder().appendInstant(6).toFormatter();
    private static final HexFormat HEX = HexFormat.of();
    private static final int FIRST_PRINTABLE = 0x20;
    private static final int DELETE = 0x7F;
    private static final int LAST_CONTROL = 0x9F;
    private static final int REPLACEMENT_CHARACTER = 0xFFFD;

    private static final AtomicBoolean IS_WARNED = new AtomicBoolean();

    private MessageText()
    {
    }

    /** Decodes UTF-8, with {@code \xNN} for each invalid byte. */
    static String text(final DirectBuffer buffer, final int offset, final int length)
    {
        final CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        final ByteBuffer in = ByteBuffer.wrap(copy(buffer, offset, length));
        final CharBuffer out = CharBuffer.allocate(length);
        final StringBuilder text = new StringBuilder(length);
        CoderResult result = decoder.decode(in, out, true);
        while (result.isMalformed())
        {
            text.append(out.flip());
            out.clear();
            for (int i = 0; i < result.length(); i++)
            {
                text.append("\\x").append(HEX.toHexDigits(in.get()));
            }
            result = decoder.reset().decode(in, out, true);
        }

        return text.append(out.flip()).toString();
    }

    /** Escapes control characters, so that a message cannot control the terminal. */
    static String printable(final String text)
    {
        final StringBuilder printable = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++)
        {
            final char c = text.charAt(i);
            final boolean isControl = c < FIRST_PRINTABLE && '\t' != c || c >= DELETE && c <= LAST_CONTROL;
            if (isControl)
            {
                printable.append("\\x").append(HEX.toHexDigits((byte)c));
            }
            else
            {
                printable.append(c);
            }
        }

        return printable.toString();
    }

    static String keys(final RecordView message)
    {
        return text(message.buffer(), message.keysOffset(), message.keysLength());
    }

    static byte[] keyBytes(final RecordView message)
    {
        return copy(message.buffer(), message.keysOffset(), message.keysLength());
    }

    static String body(final RecordView message)
    {
        final byte[] bytes = bodyBytes(message);
        return text(new UnsafeBuffer(bytes), 0, bytes.length);
    }

    static byte[] bodyBytes(final RecordView message)
    {
        return bodyBytes(message, BodyCompression.MAX_LENGTH, MessageText::warnOnce);
    }

    /** The body as it was sent. One that cannot be decompressed within a length is returned as it is stored. */
    public static byte[] bodyBytes(final RecordView message, final int maxRestoredLength)
    {
        return bodyBytes(message, maxRestoredLength, (mark) -> {});
    }

    private static byte[] bodyBytes(
        final RecordView message, final int maxRestoredLength, final Consumer<String> onUnrestored)
    {
        final byte[] stored = copy(message.buffer(), message.bodyOffset(), message.bodyLength());
        final String compression =
            0 == message.propertiesLength() ? null : properties(message).get(MessageConst.PROPERTY_COMPRESSED);
        final byte[] restored =
            null == compression ? null : BodyCompression.restore(stored, compression, maxRestoredLength);
        if (null != compression && null == restored)
        {
            onUnrestored.accept(compression);
        }
        return null == restored ? stored : restored;
    }

    private static void warnOnce(final String mark)
    {
        if (!IS_WARNED.getAndSet(true))
        {
            System.err.println("warning: a body cannot be decompressed, and is shown as it is stored. " +
                BodyCompression.explainFailure(mark));
        }
    }

    static Map<String, String> properties(final RecordView message)
    {
        final Map<String, String> properties = new TreeMap<>();
        message.properties(properties);
        return properties;
    }

    /** The properties that the application has set. */
    static Map<String, String> headers(final RecordView message)
    {
        final Map<String, String> headers = properties(message);
        headers.keySet().removeIf(MessageConst.STRING_HASH_SET::contains);
        return headers;
    }

    /** Appends the fields of a message to a JSON object. */
    static JsonText addTo(
        final JsonText json, final String topic, final String broker, final RecordView message)
    {
        addAttributes(addOrigin(json, topic, broker, message), message);
        return addBody(addExactAttributes(json, message), message);
    }

    /** Returns -1 for a half message, which has the id of its transaction in that place. */
    static long queueOffset(final RecordView message)
    {
        return RecordType.HALF == message.type() ? -1 : message.queueOffset();
    }

    /** Appends the fields that a copy of the message needs where key, tag and properties do not show all. */
    private static JsonText addExactAttributes(final JsonText json, final RecordView message)
    {
        final byte[] keys = keyBytes(message);
        if (!Arrays.equals(keys, keys(message).getBytes(StandardCharsets.UTF_8)))
        {
            json.field("keyBase64", Base64.getEncoder().encodeToString(keys));
        }
        final Map<String, String> properties = properties(message);
        if (message.tagHash() != properties.getOrDefault(TAGS_PROPERTY, "").hashCode())
        {
            json.field("tagHash", message.tagHash());
        }
        if (0 != message.userFlag())
        {
            json.field("userFlag", message.userFlag());
        }
        // The mark of a compressed body must not reach a copy of the restored one.
        if (!properties.containsKey(MessageConst.PROPERTY_COMPRESSED) && !areText(message, properties))
        {
            json.field("propertiesBase64", Base64.getEncoder().encodeToString(
                copy(message.buffer(), message.propertiesOffset(), message.propertiesLength())));
        }
        return json;
    }

    private static boolean areText(final RecordView message, final Map<String, String> properties)
    {
        return PropertiesCodec.isValid(message.buffer(), message.propertiesOffset(), message.propertiesLength()) &&
            properties.toString().indexOf(REPLACEMENT_CHARACTER) < 0;
    }

    /** Appends where and when a message was stored. */
    public static JsonText addOrigin(
        final JsonText json, final String topic, final String broker, final RecordView message)
    {
        json.field("topic", topic)
            .field("broker", broker)
            .field("queue", message.queueId())
            .field("offset", queueOffset(message))
            .field("bornTimestampMs", message.bornTimestampMs())
            .field("storeTimestampMs", message.storeTimestampMs())
            .field("bornTimestampNs", message.bornTimestampNs())
            .field("storeTimestampNs", message.storeTimestampNs());
        return message.sender().isEmpty() ? json : json.field("sender", message.sender().toString());
    }

    /** A time in nanoseconds since 1970, in ISO 8601 with microseconds. */
    static String time(final long timeNs)
    {
        return TIME.format(Instant.EPOCH.plusNanos(timeNs));
    }

    /** Appends key, tag and properties. */
    public static JsonText addAttributes(final JsonText json, final RecordView message)
    {
        final Map<String, String> properties = properties(message);
        final String tag = properties.getOrDefault(TAGS_PROPERTY, "");
        if (!tag.isEmpty())
        {
            properties.remove(TAGS_PROPERTY);
        }
        json.field("key", keys(message)).field("tag", tag);
        if (!properties.isEmpty())
        {
            json.field("properties", properties);
        }
        return json;
    }

    /** Appends the body: as text if it is UTF-8, otherwise as Base64. */
    static JsonText addBody(final JsonText json, final RecordView message)
    {
        final byte[] bytes = bodyBytes(message);
        try
        {
            return json.field(
                "body", StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
        }
        catch (final CharacterCodingException ignore)
        {
            return json.field("bodyBase64", Base64.getEncoder().encodeToString(bytes));
        }
    }

    private static byte[] copy(final DirectBuffer buffer, final int offset, final int length)
    {
        final byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);
        return bytes;
    }
}
