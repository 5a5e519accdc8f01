package io.perigee.client.producer;

import io.perigee.client.OutgoingMessage;
import io.perigee.client.exception.MQClientException;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageAccessor;
import io.perigee.common.message.MessageConst;
import io.perigee.common.message.MessageDecoder;
import io.perigee.journal.record.PropertiesCodec;
import io.perigee.protocol.ErrorCode;
import io.perigee.remoting.protocol.ResponseCode;
import org.agrona.ExpandableArrayBuffer;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.BiConsumer;

/**
 * All of a message but its topic and body, as it is sent: flag, tag, keys and properties.
 */
final class MessageAttributes implements BiConsumer<String, String>
{
    private static final int ID_LENGTH = MessageDecoder.MSG_ID_LENGTH_IPV4;
    /** The encoded property of a unique id, up to its digits. */
    private static final byte[] ID_START = idStart();
    private static final byte[] NO_KEYS = {};
    private static final int ROOM_FOR_TAG = 32;

    /** Keys, then properties. */
    private final ExpandableArrayBuffer buffer;
    private final int flag;
    private final int tagHash;
    private final int keysLength;
    private int propertiesLength;
    /** Name of a property that cannot be sent; null for none. */
    private String heldBack;

    private MessageAttributes(final Message message)
    {
        final String tag = message.getTags();
        final String keyText = message.getKeys();
        final byte[] keys = null == keyText ? NO_KEYS : keyText.getBytes(StandardCharsets.UTF_8);
        flag = message.getFlag();
        tagHash = null == tag ? 0 : tag.hashCode();
        keysLength = keys.length;
        buffer = new ExpandableArrayBuffer(keysLength + ID_START.length + ID_LENGTH + (null == tag ? 0 : ROOM_FOR_TAG));
        if (keysLength > 0)
        {
            buffer.putBytes(0, keys);
        }
    }

    /**
     * @param compression mark of a compressed body; null if it is not compressed.
     */
    static MessageAttributes of(final Message message, final String compression) throws MQClientException
    {
        final MessageAttributes attributes = new MessageAttributes(message);
        try
        {
            MessageAccessor.properties(message).forEach(attributes);
            if (null != compression)
            {
                attributes.accept(MessageConst.PROPERTY_COMPRESSED, compression);
            }
        }
        catch (final IllegalArgumentException ex)
        {
            throw tooLong();
        }
        if (null != attributes.heldBack)
        {
            throw new MQClientException(ResponseCode.MESSAGE_ILLEGAL, "the message has the property " +
                attributes.heldBack + ", but delayed, timed and transactional messages are not supported. Remove it, " +
                "and send the message when it is due. (" + ErrorCode.REQUEST_INVALID.label() + ")");
        }
        if (attributes.lengthBytes() > PropertiesCodec.MAX_LENGTH)
        {
            throw tooLong();
        }
        return attributes;
    }

    /** Add a property. */
    @Override
    public void accept(final String name, final String value)
    {
        if (!isStored(name, value) ||
            MessageConst.PROPERTY_UNIQ_CLIENT_MESSAGE_ID_KEYIDX.equals(name) && tryAddId(value))
        {
            return;
        }
        if (isHeldBack(name, value))
        {
            heldBack = name;
        }
        propertiesLength = PropertiesCodec.append(buffer, keysLength, propertiesLength, name, value);
    }

    int lengthBytes()
    {
        return keysLength + propertiesLength;
    }

    OutgoingMessage applyTo(final OutgoingMessage message)
    {
        return message.userFlag(flag).tagHash(tagHash)
            .keys(buffer, 0, keysLength)
            .properties(buffer, keysLength, propertiesLength);
    }

    /** Each message has one, so it is copied as a whole. An application may have put an id of another length. */
    private boolean tryAddId(final String id)
    {
        final byte[] digits = id.getBytes(StandardCharsets.UTF_8);
        if (ID_LENGTH != digits.length)
        {
            return false;
        }
        buffer.putBytes(lengthBytes(), ID_START);
        buffer.putBytes(lengthBytes() + ID_START.length, digits);
        propertiesLength += ID_START.length + ID_LENGTH;
        return true;
    }

    private static byte[] idStart()
    {
        final ExpandableArrayBuffer entry = new ExpandableArrayBuffer();
        final int length = PropertiesCodec.append(
            entry, 0, 0, MessageConst.PROPERTY_UNIQ_CLIENT_MESSAGE_ID_KEYIDX, "0".repeat(ID_LENGTH));
        return Arrays.copyOf(entry.byteArray(), length - ID_LENGTH);
    }

    /** A RocketMQ broker holds a message with one of these properties back; Perigee would deliver it at once. */
    private static boolean isHeldBack(final String name, final String value)
    {
        return switch (name)
        {
            case MessageConst.PROPERTY_DELAY_TIME_LEVEL -> !"0".equals(value);
            case MessageConst.PROPERTY_TRANSACTION_PREPARED -> !"false".equalsIgnoreCase(value);
            default -> name.startsWith("TIMER_") && MessageConst.STRING_HASH_SET.contains(name);
        };
    }

    /** Keys have a region of their own, and a default value is left out. */
    private static boolean isStored(final String name, final String value)
    {
        return null != value && !MessageConst.PROPERTY_KEYS.equals(name) &&
            !(MessageConst.PROPERTY_WAIT_STORE_MSG_OK.equals(name) && Boolean.parseBoolean(value));
    }

    private static MQClientException tooLong()
    {
        return new MQClientException(ResponseCode.MESSAGE_ILLEGAL,
            "the keys and properties of the message take more than " + PropertiesCodec.MAX_LENGTH + " bytes");
    }
}
