package io.perigee.client.internal.classic.producer;

import io.perigee.client.MessageBatch;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.Publisher;
import io.perigee.client.Validators;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.internal.shared.BodyCompression;
import io.perigee.client.internal.shared.KeyRoute;
import io.perigee.client.producer.DefaultMQProducer;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageClientIDSetter;
import io.perigee.common.message.MessageConst;
import io.perigee.common.message.MessageQueue;
import io.perigee.protocol.BatchEntry;
import io.perigee.protocol.ErrorCode;
import io.perigee.remoting.protocol.ResponseCode;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * A message, or a batch of messages, as bytes. The sending thread encodes them, so that the I/O thread only copies. A
 * body that is not compressed is the application's own array, which must not change before the send has ended.
 */
final class EncodedMessage
{
    private final String msgId;
    private final int lengthBytes;
    private final MessageAttributes attributes;
    private final byte[] body;
    private final MessageBatch batch;
    private final RecallHandle recalled;
    private String key;
    private List<String> batchKeys = List.of();

    private EncodedMessage(final MessageAttributes attributes, final byte[] body)
    {
        this.msgId = attributes.msgId;
        this.key = attributes.keysText;
        this.lengthBytes = attributes.lengthBytes() + body.length;
        this.attributes = attributes;
        this.body = body;
        this.batch = null;
        this.recalled = null;
    }

    private EncodedMessage(
        final String msgId, final int lengthBytes, final MessageBatch batch, final RecallHandle recalled)
    {
        this.msgId = msgId;
        this.lengthBytes = lengthBytes;
        this.attributes = null;
        this.body = null;
        this.batch = batch;
        this.recalled = recalled;
    }

    /**
     * Check and encode a message. It gets a unique id if it has none.
     *
     * @param settings with the longest body or batch, and when to compress bodies.
     */
    static EncodedMessage of(final Message message, final DefaultMQProducer settings) throws MQClientException
    {
        if (message instanceof io.perigee.common.message.MessageBatch)
        {
            checkNotDelayed(MessageDelay.NONE != MessageDelay.of(message));
            return ofBatch(
                ((io.perigee.common.message.MessageBatch)message).messages(), settings.getMaxMessageSize());
        }

        Validators.checkMessage(message, settings.getMaxMessageSize());
        final byte[] compressed = compress(message, settings);
        return null == compressed ? encode(message, message.getBody(), null) :
            encode(message, compressed, BodyCompression.mark(settings.getCompressType(), message.getBody().length));
    }

    /** A recall travels like a message. */
    static EncodedMessage recall(final RecallHandle handle)
    {
        return new EncodedMessage(handle.msgId(), 0, null, handle);
    }

    /** Of a half message; otherwise null. */
    String producerGroup()
    {
        return null == attributes ? null : attributes.producerGroup();
    }

    boolean isDelayed()
    {
        return null != attributes && attributes.isDelayed();
    }

    /** The whole field of keys, of the first message; null for none. */
    String key()
    {
        return key;
    }

    /** Whether it is a batch whose keys belong to several of so many queues. */
    boolean spansQueues(final List<MessageQueue> queues)
    {
        return batchKeys.size() > 1 &&
            batchKeys.stream().map((other) -> KeyRoute.select(other, queues)).distinct().count() > 1;
    }

    /** The queue of its first key that belongs to another broker than this one; null if none does. */
    MessageQueue queueBesides(final String brokerName, final List<MessageQueue> queues)
    {
        return (null == batch ? List.of(key) : batchKeys).stream().map((any) -> KeyRoute.select(any, queues))
            .filter((queue) -> !brokerName.equals(queue.getBrokerName())).findFirst().orElse(null);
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

    /**
     * Returns the sequence of the send, or a negative result of {@link Publisher}.
     *
     * @param outgoing         to be overwritten, with its topic and queue.
     * @param attributesBuffer to be wrapped around keys and properties.
     * @param bodyBuffer       to be wrapped around the body.
     */
    long offerTo(
        final Publisher publisher,
        final OutgoingMessage outgoing,
        final UnsafeBuffer attributesBuffer,
        final UnsafeBuffer bodyBuffer)
    {
        if (null != recalled)
        {
            return publisher.recall(outgoing.topic(), recalled.dueTime(), recalled.position());
        }

        return null == batch ? publisher.offer(applyTo(outgoing, attributesBuffer, bodyBuffer)) :
            publisher.offerBatch(outgoing.topic(), outgoing.queueId(), batch);
    }

    private OutgoingMessage applyTo(
        final OutgoingMessage outgoing, final UnsafeBuffer attributesBuffer, final UnsafeBuffer bodyBuffer)
    {
        bodyBuffer.wrap(body);
        return attributes.applyTo(outgoing, attributesBuffer).body(bodyBuffer, 0, body.length);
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
            final EncodedMessage next = encode(message, message.getBody(), null);
            checkNotDelayed(next.isDelayed());
            encoded.add(next.applyTo(new OutgoingMessage(), new UnsafeBuffer(), new UnsafeBuffer()));
            msgIds.add(next.msgId);
            batchLength += BatchEntry.entryLength(next.lengthBytes);
            lengthBytes += next.lengthBytes;
        }
        if (batchLength > maxLengthBytes)
        {
            throw new MQClientException(ResponseCode.MESSAGE_ILLEGAL, "the batch takes " + batchLength +
                " bytes, the limit is " + maxLengthBytes + " (maxMessageSize)");
        }
        final MessageBatch batch = new MessageBatch((int)batchLength);
        encoded.forEach(batch::add);

        final EncodedMessage all = new EncodedMessage(String.join(",", msgIds), lengthBytes, batch, null);
        all.batchKeys = messages.stream().map(Message::getKeys).filter(Objects::nonNull).toList();
        all.key = all.batchKeys.isEmpty() ? null : all.batchKeys.get(0);
        return all;
    }

    private static void checkNotDelayed(final boolean isDelayed) throws MQClientException
    {
        if (isDelayed)
        {
            throw new MQClientException(ResponseCode.MESSAGE_ILLEGAL, "a delayed message cannot be in a batch. " +
                "Send it by itself. (" + ErrorCode.REQUEST_INVALID.label() + ")");
        }
    }

    /** Returns null if the body is sent as it is. A message that was consumed compressed is not compressed again. */
    private static byte[] compress(final Message message, final DefaultMQProducer settings) throws MQClientException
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
    private static EncodedMessage encode(final Message message, final byte[] body, final String compression)
        throws MQClientException
    {
        MessageClientIDSetter.setUniqID(message);
        return new EncodedMessage(new MessageAttributes(message, compression), body);
    }
}
