package io.perigee.server.command.message;

import io.perigee.client.KeyQueues;
import io.perigee.client.OutgoingMessage;
import io.perigee.journal.record.PropertiesCodec;
import io.perigee.protocol.Delay;
import io.perigee.server.command.print.MessageText;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Creates the messages of a command, in which its options win over the input. A message that was read from a queue
 * goes to the corresponding one; otherwise each key has one queue, and other messages take one after the other,
 * starting with a random one.
 */
public final class MessageTemplate
{
    private static final byte[] NO_KEY = new byte[0];

    /** For all messages without properties of their own. */
    private final OutgoingMessage plain = new OutgoingMessage();
    private final OutgoingMessage own = new OutgoingMessage();
    private final Map<String, String> properties = new LinkedHashMap<>();
    private final byte[] key;
    private final Integer queueId;
    private int delayKind = Delay.NONE;
    private long delay;

    /**
     * All but the headers may be null.
     *
     * @throws IllegalArgumentException if tag and headers are too long.
     */
    public MessageTemplate(final String tag, final Map<String, String> headers, final String key, final Integer queueId)
    {
        this.key = null == key ? null : key.getBytes(StandardCharsets.UTF_8);
        this.queueId = queueId;
        if (null != tag && !tag.isEmpty())
        {
            properties.put(MessageText.TAGS_PROPERTY, tag);
        }
        properties.putAll(headers);
        properties.forEach(plain::property);
        plain.tagHash(tagHash(properties));
    }

    /** Delay all messages, as in {@link Delay}. */
    public void delay(final int kind, final long value)
    {
        delayKind = kind;
        delay = value;
    }

    /**
     * @throws IllegalArgumentException if the properties are too long, or one has no name.
     */
    OutgoingMessage with(final InputMessage input, final TargetQueues queues)
    {
        final byte[] keys = null != key ? key : null != input.key() ? input.key() : NO_KEY;
        final boolean isPlain = input.properties().isEmpty() && InputMessage.Exact.NONE.equals(input.exact());

        return (isPlain ? plain : withAttributes(input)).queueId(queue(input, keys, queues))
            .delay(delayKind, delay)
            .keys(new UnsafeBuffer(keys), 0, keys.length)
            .body(new UnsafeBuffer(input.bytes()), input.bodyOffset(), input.bytes().length - input.bodyOffset());
    }

    private int queue(final InputMessage input, final byte[] keys, final TargetQueues queues)
    {
        if (null != queueId)
        {
            return queueId;
        }
        if (null == key && input.queueId() >= 0)
        {
            return queues.indexFor(
                null == input.broker() ? "" : input.broker(), input.queueId(), new UnsafeBuffer(keys));
        }
        if (0 == keys.length)
        {
            return queues.nextIndex();
        }

        return KeyQueues.indexOf(new String(keys, StandardCharsets.UTF_8), queues.count());
    }

    private OutgoingMessage withAttributes(final InputMessage input)
    {
        final InputMessage.Exact exact = input.exact();
        final Map<String, String> all = new LinkedHashMap<>(input.properties());
        all.putAll(properties);
        own.clear().userFlag(exact.userFlag());
        if (null == exact.properties())
        {
            all.forEach(own::property);
        }
        else
        {
            final UnsafeBuffer stored = new UnsafeBuffer(exact.properties());
            if (!properties.isEmpty() && !PropertiesCodec.isValid(stored, 0, stored.capacity()))
            {
                throw new IllegalArgumentException("no tag or header can be added to its 'propertiesBase64'");
            }
            own.properties(stored, 0, stored.capacity());
            properties.forEach(own::property);
        }
        return own.tagHash(null == exact.tagHash() || properties.containsKey(MessageText.TAGS_PROPERTY) ?
            tagHash(all) : exact.tagHash());
    }

    private static int tagHash(final Map<String, String> properties)
    {
        return properties.getOrDefault(MessageText.TAGS_PROPERTY, "").hashCode();
    }
}
