package io.perigee.client.producer;

import io.perigee.client.MessageBatch;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PublishedTopic;
import io.perigee.client.Publisher;
import io.perigee.client.Validators;
import io.perigee.client.exception.MQClientException;
import io.perigee.common.compression.BodyCompression;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageClientIDSetter;
import io.perigee.common.message.MessageConst;
import io.perigee.journal.record.PropertiesCodec;
import io.perigee.protocol.BatchEntry;
import io.perigee.protocol.ErrorCode;
import io.perigee.remoting.protocol.ResponseCode;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A message, or a batch of messages, as bytes. The sending thread encodes them, so that the I/O thread only copies. A
 * body that is not compressed is the application's own array, which must not change before the send has ended.
 */
final class EncodedMessage
{
    private final String msgId;
    private final int lengthBytes;
    private final OutgoingMessage message;
    private final MessageBatch batch;

    private EncodedMessage(
        final String msgId, final int lengthBytes, final OutgoingMessage message, final MessageBatch batch)
    {
        this.msgId = msgId;
        this.lengthBytes = lengthBytes;
        this.message = message;
        this.batch = batch;
    }

    /**
     * Check and encode a message. It gets a unique id if it has none.
     *
     * @param settings with the longest body or batch, and when to compress bodies.
     */
    static EncodedMessage of(final Message message, final ProducerSettings settings) throws MQClientException
    {
        if (message instanceof io.perigee.common.message.MessageBatch)
        {
            return ofBatch(
                ((io.perigee.common.message.MessageBatch)message).messages(), settings.getMaxMessageSize());
        }

        Validators.checkMessage(message, settings.getMaxMessageSize());
        final byte[] compressed = compress(message, settings);
        final OutgoingMessage encoded = null == compressed ? encode(message, message.getBody(), null) :
            encode(message, compressed, BodyCompression.mark(settings.getCompressType(), message.getBody().length));
        return new EncodedMessage(
            MessageClientIDSetter.getUniqID(message), (int)encoded.payloadLength(), encoded, null);
    }

    /** Ids of the messages, separated by commas. */
    String msgId()
    {
        return msgId;
    }

    int lengthBytes()
    {
        return lengthBytes;
    }

    /** Returns the sequence of the send, or a negative result of {@link Publisher}. */
    long offerTo(final Publisher publisher, final PublishedTopic topic, final int queueId)
    {
        return null == batch ?
            publisher.offer(message.topic(topic).queueId(queueId)) : publisher.offerBatch(topic, queueId, batch);
    }

    private static EncodedMessage ofBatch(final List<Message> messages, final int maxLengthBytes)
        throws MQClientException
    {
        final List<String> msgIds = new ArrayList<>();
        final List<OutgoingMessage> encoded = new ArrayList<>();
        long batchLength = BatchEntry.ALIGNMENT;
        int lengthBytes = 0;
        for (final Message message : messages)
        {
            Validators.checkMessage(message, maxLengthBytes);
            final OutgoingMessage next = encode(message, message.getBody(), null);
            encoded.add(next);
            msgIds.add(MessageClientIDSetter.getUniqID(message));
            batchLength += BatchEntry.entryLength((int)next.payloadLength());
            lengthBytes += (int)next.payloadLength();
        }
        if (batchLength > maxLengthBytes)
        {
            throw new MQClientException(ResponseCode.MESSAGE_ILLEGAL, "the batch takes " + batchLength +
                " bytes, the limit is " + maxLengthBytes + " (maxMessageSize)");
        }
        final MessageBatch batch = new MessageBatch((int)batchLength);
        encoded.forEach(batch::add);

        return new EncodedMessage(String.join(",", msgIds), lengthBytes, null, batch);
    }

    /** Returns null if the body is sent as it is. A message that was consumed compressed is not compressed again. */
    private static byte[] compress(final Message message, final ProducerSettings settings) throws MQClientException
    {
        final byte[] body = message.getBody();
        try
        {
            return body.length < settings.getCompressMsgBodyOverHowmuch() ||
                null != message.getProperty(MessageConst.PROPERTY_COMPRESSED) ? null :
                BodyCompression.compress(body, settings.getCompressType(), settings.getCompressLevel());
        }
        catch (final LinkageError ex)
        {
            throw new MQClientException(BodyCompression.libraryHint(settings.getCompressType()) +
                " Or choose CompressionType.ZLIB. (" + ErrorCode.LIBRARY_UNSUPPORTED.label() + ")", ex)
                .setResponseCode(ResponseCode.INVALID_PARAMETER);
        }
    }

    /**
     * @param compression mark of a compressed body; null if it is not compressed.
     */
    private static OutgoingMessage encode(final Message message, final byte[] body, final String compression)
        throws MQClientException
    {
        MessageClientIDSetter.setUniqID(message);
        final String tag = message.getTags();
        final String keyText = message.getKeys();
        final byte[] keys = null == keyText ? new byte[0] : keyText.getBytes(StandardCharsets.UTF_8);
        final ExpandableArrayBuffer properties = new ExpandableArrayBuffer();
        final int propertiesLength = encodeProperties(message, compression, properties);
        if (keys.length + propertiesLength > PropertiesCodec.MAX_LENGTH)
        {
            throw tooLong();
        }

        return new OutgoingMessage()
            .userFlag(message.getFlag())
            .tagHash(null == tag || tag.isEmpty() ? 0 : tag.hashCode())
            .keys(new UnsafeBuffer(keys), 0, keys.length)
            .properties(properties, 0, propertiesLength)
            .body(new UnsafeBuffer(body), 0, body.length);
    }

    /** Returns their length. */
    private static int encodeProperties(
        final Message message, final String compression, final ExpandableArrayBuffer buffer) throws MQClientException
    {
        int length = 0;
        try
        {
            for (final Map.Entry<String, String> entry : message.getProperties().entrySet())
            {
                if (isStored(entry.getKey(), entry.getValue()))
                {
                    checkSupported(entry.getKey(), entry.getValue());
                    length = PropertiesCodec.append(buffer, 0, length, entry.getKey(), entry.getValue());
                }
            }
            if (null != compression)
            {
                length = PropertiesCodec.append(buffer, 0, length, MessageConst.PROPERTY_COMPRESSED, compression);
            }
        }
        catch (final IllegalArgumentException ex)
        {
            throw tooLong();
        }
        return length;
    }

    /** A RocketMQ broker holds a message with one of these properties back; Perigee would deliver it at once. */
    private static void checkSupported(final String name, final String value) throws MQClientException
    {
        final boolean isHeldBack = switch (name)
        {
            case MessageConst.PROPERTY_DELAY_TIME_LEVEL -> !"0".equals(value);
            case MessageConst.PROPERTY_TRANSACTION_PREPARED -> !"false".equalsIgnoreCase(value);
            default -> name.startsWith("TIMER_") && MessageConst.STRING_HASH_SET.contains(name);
        };
        if (isHeldBack)
        {
            throw new MQClientException(ResponseCode.MESSAGE_ILLEGAL, "the message has the property " + name +
                ", but delayed, timed and transactional messages are not supported. Remove it, and send the message " +
                "when it is due. (" + ErrorCode.REQUEST_INVALID.label() + ")");
        }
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
