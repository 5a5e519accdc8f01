package io.perigee.client.internal.classic.producer;

import io.perigee.client.OutgoingMessage;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.internal.classic.message.CommonProperty;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageAccessor;
import io.perigee.common.message.MessageConst;
import io.perigee.journal.record.OriginProperty;
import io.perigee.journal.record.PropertiesCodec;
import io.perigee.protocol.ErrorCode;
import io.perigee.remoting.protocol.ResponseCode;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * All of a message but its topic and body, as it is sent: flag, tag, keys and properties.
 */
public final class MessageAttributes
{
    private static final byte[] NONE = {};
    private static final byte[] TAG_NAME = utf8(MessageConst.PROPERTY_TAGS);
    private static final byte[] ID_NAME = utf8(MessageConst.PROPERTY_UNIQ_CLIENT_MESSAGE_ID_KEYIDX);

    /** The unique id of the message; null for none. */
    final String msgId;
    /** The whole field of keys; null for none. */
    final String keysText;

    /** Keys, then properties. */
    private final byte[] bytes;
    private final int flag;
    private final int tagHash;
    private final int keysLength;
    private final String producerGroup;
    private final MessageDelay delay;

    /**
     * Encode a message.
     *
     * @param message     with its unique id, if it has one.
     * @param compression mark of a compressed body; null if it is not compressed.
     */
    public MessageAttributes(final Message message, final String compression) throws MQClientException
    {
        msgId = CommonProperty.UNIQ_KEY.of(message);
        keysText = message.getKeys();
        final String tag = message.getTags();
        final byte[] keys = utf8(keysText);
        flag = message.getFlag();
        tagHash = null == tag ? 0 : tag.hashCode();
        keysLength = keys.length;
        producerGroup = message instanceof HalfMessage half ? half.group : null;
        final boolean arePlain = CommonProperty.arePlain(message);
        delay = arePlain ? MessageDelay.NONE : MessageDelay.of(message);
        bytes = null == compression && arePlain && null != msgId ? encodePlain(keys, tag, msgId) :
            new Encoder(keys).encode(MessageAccessor.properties(message), compression);
        if (bytes.length > PropertiesCodec.MAX_LENGTH)
        {
            throw tooLong();
        }
    }

    /** Of a half message; otherwise null. */
    String producerGroup()
    {
        return producerGroup;
    }

    boolean isDelayed()
    {
        return MessageDelay.NONE != delay;
    }

    int lengthBytes()
    {
        return bytes.length;
    }

    /**
     * Set the attributes of a message that has its queue.
     *
     * @param buffer to be wrapped around keys and properties.
     */
    public OutgoingMessage applyTo(final OutgoingMessage message, final UnsafeBuffer buffer)
    {
        buffer.wrap(bytes);
        return message.userFlag(flag).tagHash(tagHash).delay(delay.kind(), delay.value())
            .isHalf(null != producerGroup)
            .keys(buffer, 0, keysLength)
            .properties(buffer, keysLength, bytes.length - keysLength);
    }

    /** As {@link PropertiesCodec} does it, for the properties that most messages have. */
    private static byte[] encodePlain(final byte[] keys, final String tag, final String id)
    {
        final byte[] tagValue = utf8(tag);
        final byte[] idValue = utf8(id);
        final int tagOffset = keys.length + entryLength(ID_NAME, idValue);
        final byte[] encoded = Arrays.copyOf(keys, tagOffset + (null == tag ? 0 : entryLength(TAG_NAME, tagValue)));
        put(encoded, put(encoded, keys.length, ID_NAME), idValue);
        if (null != tag)
        {
            put(encoded, put(encoded, tagOffset, TAG_NAME), tagValue);
        }
        return encoded;
    }

    private static int entryLength(final byte[] name, final byte[] value)
    {
        return 2 * Short.BYTES + name.length + value.length;
    }

    /** Returns the offset after the text. */
    private static int put(final byte[] encoded, final int offset, final byte[] text)
    {
        encoded[offset] = (byte)text.length;
        encoded[offset + 1] = (byte)(text.length >>> Byte.SIZE);
        System.arraycopy(text, 0, encoded, offset + Short.BYTES, text.length);
        return offset + Short.BYTES + text.length;
    }

    private static byte[] utf8(final String text)
    {
        return null == text ? NONE : text.getBytes(StandardCharsets.UTF_8);
    }

    /** A RocketMQ broker holds a message with one of these properties back; Perigee would deliver it at once. */
    private static boolean isHeldBack(final String name, final String value)
    {
        return switch (name)
        {
            case MessageConst.PROPERTY_TIMER_DELIVER_MS -> false;
            case MessageConst.PROPERTY_TRANSACTION_PREPARED -> !"false".equalsIgnoreCase(value);
            default -> name.startsWith("TIMER_") && MessageConst.STRING_HASH_SET.contains(name);
        };
    }

    /** Keys have a region of their own, and a default value or the origin of a relay's copy is left out. */
    private static boolean isStored(final String name, final String value)
    {
        return null != value && !MessageConst.PROPERTY_KEYS.equals(name) && !MessageDelay.isRelative(name) &&
            !OriginProperty.NAME.equals(name) &&
            !(MessageConst.PROPERTY_WAIT_STORE_MSG_OK.equals(name) && Boolean.parseBoolean(value));
    }

    private static MQClientException tooLong()
    {
        return new MQClientException(ResponseCode.MESSAGE_ILLEGAL,
            "the keys and properties of the message take more than " + PropertiesCodec.MAX_LENGTH + " bytes");
    }

    /** Encodes any properties, after the keys. */
    private static final class Encoder implements BiConsumer<String, String>
    {
        private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        private final int keysLength;
        private int propertiesLength;
        /** Name of a property that cannot be sent; null for none. */
        private String heldBack;

        Encoder(final byte[] keys)
        {
            keysLength = keys.length;
            buffer.putBytes(0, keys);
        }

        byte[] encode(final Map<String, String> properties, final String compression) throws MQClientException
        {
            try
            {
                properties.forEach(this);
                accept(MessageConst.PROPERTY_COMPRESSED, compression);
            }
            catch (final IllegalArgumentException ex)
            {
                throw tooLong();
            }
            if (null != heldBack)
            {
                throw new MQClientException(ResponseCode.MESSAGE_ILLEGAL, "the message has the property " + heldBack +
                    ", which is reserved for transactions or timers. Remove it. (" +
                    ErrorCode.REQUEST_INVALID.label() + ")");
            }
            return Arrays.copyOf(buffer.byteArray(), keysLength + propertiesLength);
        }

        @Override
        public void accept(final String name, final String value)
        {
            if (isStored(name, value))
            {
                heldBack = isHeldBack(name, value) ? name : heldBack;
                propertiesLength = PropertiesCodec.append(buffer, keysLength, propertiesLength, name, value);
            }
        }
    }
}
