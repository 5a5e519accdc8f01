package io.perigee.gateway.message;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.internal.classic.producer.HalfMessage;
import io.perigee.client.internal.classic.producer.MessageAttributes;
import io.perigee.client.internal.shared.NameChecks;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageAccessor;
import io.perigee.common.message.MessageConst;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.protocol.Delay;
import io.perigee.protocol.access.SystemTopics;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * The message or batch of a send request. It is stored as Perigee's own producer would store it.
 */
public final class IncomingMessage
{
    private static final int MAX_RECONSUME_TIMES_DEFAULT = 16;
    /** Size, magic and checksum at the start of an entry of a batch, which RocketMQ does not read either. */
    private static final int ENTRY_PREFIX_LENGTH = 12;
    private static final List<String> RELATIVE_DELAYS = List.of(MessageConst.PROPERTY_DELAY_TIME_LEVEL,
        MessageConst.PROPERTY_TIMER_DELAY_SEC, MessageConst.PROPERTY_TIMER_DELAY_MS);

    private final Command command;
    private final byte[] body;
    /** This message has no body or topic. */
    private final Message attributes;
    private final Map<String, String> properties;
    private final String topic;
    private final int queueId;
    private long arrivalMs;

    private IncomingMessage(
        final Command command, final byte[] body, final Message attributes, final String topic, final int queueId)
    {
        this.command = command;
        this.body = body;
        this.attributes = attributes;
        this.properties = MessageAccessor.properties(attributes);
        this.topic = topic;
        this.queueId = queueId;
    }

    public static IncomingMessage of(final Command send)
    {
        final Message attributes = parse(send.text(field(send, "i", "properties"), ""));
        Compression.inwards(MessageAccessor.properties(attributes), send.intValue(field(send, "f", "sysFlag"), 0));
        return new IncomingMessage(
            send, send.body(), attributes, topicOf(send), send.intValue(field(send, "e", "queueId")));
    }

    public static String topicOf(final Command send)
    {
        return NameChecks.checkTopic(send.text(field(send, "b", "topic")));
    }

    /**
     * The most queues that the producer assumes for a topic that its send creates; 0 if it names none.
     */
    public static int maxQueuesOf(final Command send)
    {
        return send.intValue(field(send, "d", "defaultTopicQueueNums"), 0);
    }

    /**
     * The same message, with the same map of properties, for another queue.
     */
    public IncomingMessage to(final String otherTopic, final int otherQueueId)
    {
        return new IncomingMessage(command, body, attributes, otherTopic, otherQueueId);
    }

    /**
     * Set the time up to which a due time has passed. Such a message is stored as a plain one, so it keeps its order.
     */
    public IncomingMessage arrivedAt(final long epochMs)
    {
        arrivalMs = epochMs;
        return this;
    }

    public String topic()
    {
        return topic;
    }

    /**
     * Negative for any queue.
     */
    public int queueId()
    {
        return queueId;
    }

    /**
     * Can be changed. Includes the mark of a compressed body.
     */
    public Map<String, String> properties()
    {
        return properties;
    }

    public byte[] body()
    {
        return body;
    }

    /**
     * Of the body and the properties, for quotas.
     */
    public int lengthBytes()
    {
        return body.length + command.text(field(command, "i", "properties"), "").length();
    }

    public int flag()
    {
        return command.intValue(field(command, "h", "flag"), 0);
    }

    public long bornTimestampMs()
    {
        return command.longValue(field(command, "g", "bornTimestamp"), 0);
    }

    public int reconsumeTimes()
    {
        return command.intValue(field(command, "j", "reconsumeTimes"), 0);
    }

    public int maxReconsumeTimes()
    {
        return command.intValue(field(command, "l", "maxReconsumeTimes"), MAX_RECONSUME_TIMES_DEFAULT);
    }

    public boolean isBatch()
    {
        return RequestCode.SEND_BATCH_MESSAGE == command.code() || command.isTrue(field(command, "m", "batch"));
    }

    /**
     * The producer group of a half message; null for other messages.
     */
    public String transactionGroup()
    {
        return Boolean.parseBoolean(properties.get(MessageConst.PROPERTY_TRANSACTION_PREPARED)) ?
            NameChecks.checkGroup(properties.get(MessageConst.PROPERTY_PRODUCER_GROUP)) : null;
    }

    /**
     * Encode a single message, without its topic and queue.
     */
    public OutgoingMessage toOutgoing()
    {
        final String group = transactionGroup();
        final OutgoingMessage message = encode(attributes, flag(), group);
        final boolean namesDelay = Delay.NONE != message.delayKind() ||
            null == group && properties.containsKey(MessageConst.PROPERTY_DELAY_TIME_LEVEL);
        if (namesDelay && 0 == SystemTopics.groupStart(topic))
        {
            keepDelays(message);
        }
        if (namesDelay && message.delay() <= (Delay.AT == message.delayKind() ? arrivalMs : 0))
        {
            message.delay(Delay.NONE, 0);
        }
        return message.body(new UnsafeBuffer(body), 0, body.length);
    }

    /**
     * Encode each message of a batch. Safe for arbitrary input.
     * <pre>
     * entry  prefix, i32 flag, body (i32 length), properties (i16 length)
     * </pre>
     */
    public void forEachOfBatch(final Consumer<OutgoingMessage> consumer)
    {
        if (null != transactionGroup() || properties.containsKey(MessageConst.PROPERTY_COMPRESSED))
        {
            throw illegal("A batch cannot be compressed or in a transaction: send its messages one by one");
        }

        checkNotDelayed(encode(attributes, 0, null));
        final ByteBuf entries = Unpooled.wrappedBuffer(body);
        do
        {
            final OutgoingMessage message = readEntry(entries);
            checkNotDelayed(message);
            consumer.accept(message);
        }
        while (entries.isReadable());
    }

    private static void checkNotDelayed(final OutgoingMessage message)
    {
        if (Delay.NONE != message.delayKind())
        {
            throw illegal("A delayed message cannot be in a batch: send it by itself");
        }
    }

    /**
     * Perigee's producer does not store these properties, but RocketMQ's consumers expect them.
     */
    private void keepDelays(final OutgoingMessage message)
    {
        try
        {
            RELATIVE_DELAYS.stream().filter(properties::containsKey)
                .forEach((name) -> message.property(name, properties.get(name)));
        }
        catch (final IllegalArgumentException ex)
        {
            throw illegal(ex.getMessage());
        }
    }

    private OutgoingMessage readEntry(final ByteBuf entries)
    {
        try
        {
            final int flag = entries.skipBytes(ENTRY_PREFIX_LENGTH).readInt();
            final int bodyLength = entries.readInt();
            final int bodyOffset = entries.readerIndex();
            final String text = entries.skipBytes(bodyLength).readSlice(entries.readShort()).toString(UTF_8);
            return encode(parse(text), flag, null).body(new UnsafeBuffer(body), bodyOffset, bodyLength);
        }
        catch (final IndexOutOfBoundsException | IllegalArgumentException ex)
        {
            throw illegal("The lengths in the batch disagree");
        }
    }

    private static OutgoingMessage encode(final Message message, final int flag, final String group)
    {
        message.setFlag(flag);
        try
        {
            return new MessageAttributes(null == group ? message : new HalfMessage(message, group), null)
                .applyTo(new OutgoingMessage(), new UnsafeBuffer());
        }
        catch (final MQClientException ex)
        {
            throw illegal(ex.getErrorMessage());
        }
    }

    private static Message parse(final String text)
    {
        if (text.length() > Short.MAX_VALUE)
        {
            throw illegal("The properties of the message take more than " + Short.MAX_VALUE + " bytes");
        }
        final Message message = new Message();
        BrokerProperties.inwards(PropertyText.parse(text, MessageAccessor.properties(message)));
        return message;
    }

    /**
     * Newer requests shorten the names of their fields to letters.
     */
    private static String field(final Command send, final String letter, final String name)
    {
        return send.fields().containsKey(letter) ? letter : name;
    }

    private static Refusal illegal(final String remark)
    {
        return new Refusal(ResultCode.MESSAGE_ILLEGAL, remark);
    }
}
