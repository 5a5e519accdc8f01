package io.perigee.client;

import io.perigee.client.annotation.Internal;
import io.perigee.client.internal.shared.TagProperty;
import io.perigee.common.message.MessageConst;
import io.perigee.journal.record.OriginProperty;
import io.perigee.journal.record.PropertiesCodec;
import io.perigee.protocol.Delay;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A message to be sent, which can have keys, properties and other fields besides its body. Reusable: fill it, offer it,
 * fill it again. It refers to the given bytes and does not copy them; they must not change until the offer returns.
 */
public final class OutgoingMessage
{
    private static final DirectBuffer EMPTY = new UnsafeBuffer(new byte[0]);

    private MutableDirectBuffer ownProperties;
    private PublishedTopic topic;
    private int queueId;
    private boolean hasQueueId;
    private boolean isByKey;
    private int userFlag;
    private long tagHash;
    private boolean hasTagHash;
    private boolean isHalf;
    private int delayKind;
    private long delay;
    private DirectBuffer keys = EMPTY;
    private int keysOffset;
    private int keysLength;
    private DirectBuffer properties = EMPTY;
    private int propertiesOffset;
    private int propertiesLength;
    /** Of the {@link OriginProperty} at the start of the properties, which is not sent. */
    private int originLength;
    private DirectBuffer body = EMPTY;
    private int bodyOffset;
    private int bodyLength;

    /**
     * Reset all fields.
     */
    public OutgoingMessage clear()
    {
        topic = null;
        queueId = 0;
        hasQueueId = false;
        isByKey = false;
        userFlag = 0;
        hasTagHash = false;
        isHalf = false;
        delayKind = Delay.NONE;
        return keys(EMPTY, 0, 0).properties(EMPTY, 0, 0).body(EMPTY, 0, 0);
    }

    /**
     * Set the topic that the message is sent to.
     *
     * @param topic a topic obtained from the publisher that will send this message; null for the topic that the
     *              publisher was opened with.
     * @return this.
     */
    public OutgoingMessage topic(final PublishedTopic topic)
    {
        this.topic = topic;
        return this;
    }

    /**
     * Topic to send to.
     *
     * @return null for the publisher's own topic.
     */
    public PublishedTopic topic()
    {
        return topic;
    }

    /**
     * Set the queue that the message is sent to; it applies until {@link #clear()}. The default is
     * {@link Publisher#queueId()}, and queue 0 for a sender that has no queue of its own.
     *
     * @param queueId from 0 to the topic's queue count less one.
     * @return this.
     */
    public OutgoingMessage queueId(final int queueId)
    {
        this.queueId = queueId;
        hasQueueId = true;
        isByKey = false;
        return this;
    }

    /**
     * Queue to send to.
     *
     * @return queue id within the topic.
     */
    public int queueId()
    {
        return queueId;
    }

    /**
     * Choose the message's queue by {@linkplain KeyQueues hashing its key}, as a classic selector does. This applies
     * until {@link #clear()} or {@link #queueId(int)} is called, and each offer hashes the key that the message has at
     * that time. The key is mapped to the queues of all brokers of the topic together, so the offer returns
     * {@link Publisher#KEY_AT_OTHER_BROKER} if the key's queue is at another broker. See {@link KeyBroker}.
     *
     * @return this.
     */
    public OutgoingMessage queueByKey()
    {
        isByKey = true;
        return this;
    }

    /** Whether a queue was chosen, by id or by key. If not, the message goes to the queue of its sender. */
    @Internal
    public boolean namesQueue()
    {
        return hasQueueId || isByKey;
    }

    /** Whether {@link #queueByKey()} is in force. */
    @Internal
    public boolean isByKey()
    {
        return isByKey;
    }

    /**
     * Set the queue of the next offer, unless the message has a queue id: that of its key, or else the sender's.
     *
     * @return 0 on success, or one of the negative error constants of {@link Publisher} if no queue can be chosen.
     */
    @Internal
    public long chooseQueue(final PublishedTopic target, final int senderQueueId)
    {
        if (!isByKey)
        {
            queueId = hasQueueId ? queueId : senderQueueId;
            return 0;
        }
        final int result = target.queueOfKey(keys, keysOffset, keysLength);
        queueId = Math.max(0, result);
        return Math.min(0, result);
    }

    /** The buffer of the keys. */
    @Internal
    public DirectBuffer keysBuffer()
    {
        return keys;
    }

    /** The start of the keys in their buffer. */
    @Internal
    public int keysOffset()
    {
        return keysOffset;
    }

    /**
     * Set the application-defined flag, which consumers receive with the message.
     *
     * @param userFlag of the message.
     * @return this.
     */
    public OutgoingMessage userFlag(final int userFlag)
    {
        this.userFlag = userFlag;
        return this;
    }

    /**
     * The application-defined flag, which consumers receive with the message.
     *
     * @return the flag of the message.
     */
    public int userFlag()
    {
        return userFlag;
    }

    /**
     * Set the tag by which consumers filter, as {@code Message.setTags} does. This sets both the property {@code TAGS}
     * and the tag hash. Call it after {@link #properties}, which would overwrite that property. It allocates memory in
     * the same cases as {@link #property}.
     *
     * @param tag null or empty for none.
     * @return this.
     */
    public OutgoingMessage tag(final CharSequence tag)
    {
        hasTagHash = false;
        copyProperties();
        properties(ownProperties, 0, TagProperty.remove(ownProperties, propertiesLength));
        return null == tag || tag.isEmpty() ? this : property(MessageConst.PROPERTY_TAGS, tag);
    }

    /**
     * Set the tag hash by which consumers filter. It overrides the hash of the property {@code TAGS}.
     *
     * @param tagHash the tag's {@link String#hashCode()}, 0 without a tag.
     * @return this.
     */
    public OutgoingMessage tagHash(final long tagHash)
    {
        this.tagHash = tagHash;
        hasTagHash = true;
        return this;
    }

    /**
     * The hash of the message's tag, by which consumers filter.
     *
     * @return 0 without a tag.
     */
    public long tagHash()
    {
        if (hasTagHash)
        {
            return tagHash;
        }
        return 0 == propertiesLength ? 0 : TagProperty.hash(properties, propertiesOffset, propertiesLength);
    }

    /**
     * Delay the message, so that consumers get it only the given time after the broker has stored it. This replaces a
     * delay level or delivery time that was set before, and applies until {@link #clear()}. The acknowledgement of a
     * delayed message holds its due time in place of the queue offset.
     *
     * @param delayMs not negative; the broker refuses more than 40 days with DELAY_TOO_LONG.
     * @return this.
     * @see Publisher#recall(long, long)
     */
    public OutgoingMessage delayMs(final long delayMs)
    {
        if (delayMs < 0)
        {
            throw new IllegalArgumentException("the delay is negative: " + delayMs);
        }

        return delay(Delay.AFTER, delayMs);
    }

    /**
     * {@linkplain #delayMs(long) Delay} the message until a time of the broker's clock. A past time is due at once.
     *
     * @param timestampMs in milliseconds since the epoch.
     * @return this.
     */
    public OutgoingMessage deliverAtMs(final long timestampMs)
    {
        return delay(Delay.AT, Math.max(0, timestampMs));
    }

    /**
     * {@linkplain #delayMs(long) Delay} the message by one of the broker's {@code perigee.broker.delay.levels}.
     *
     * @param level counted from 1; any level past the last one has the last level's delay. With 0 or less the message
     *              is not delayed.
     * @return this.
     */
    public OutgoingMessage delayLevel(final int level)
    {
        return delay(level > 0 ? Delay.LEVEL : Delay.NONE, level);
    }

    /** Set the kind of delay, which is a constant of {@link Delay}, and its value, as they are sent to the broker. */
    @Internal
    public OutgoingMessage delay(final int kind, final long value)
    {
        delayKind = kind;
        delay = value;
        return this;
    }

    /** Let the message start a transaction. Such a message has no delay. */
    @Internal
    public OutgoingMessage isHalf(final boolean isHalf)
    {
        this.isHalf = isHalf;
        return this;
    }

    /** Whether the message starts a transaction. */
    @Internal
    public boolean isHalf()
    {
        return isHalf;
    }

    /** Whether the message has no delay, or a delivery time that has passed. */
    @Internal
    public boolean isDueAt(final long timeMs)
    {
        return Delay.NONE == delayKind || Delay.AT == delayKind && delay <= timeMs;
    }

    /** The kind of the message's delay, which is a constant of {@link Delay}. */
    @Internal
    public int delayKind()
    {
        return delayKind;
    }

    /** The value of the message's delay: a level, a duration or a time, depending on its {@link Delay} kind. */
    @Internal
    public long delay()
    {
        return delay;
    }

    /**
     * Set the keys of the message.
     *
     * @param buffer that holds the keys.
     * @param offset at which the keys start.
     * @param length of the keys in bytes, not negative.
     * @return this.
     */
    public OutgoingMessage keys(final DirectBuffer buffer, final int offset, final int length)
    {
        checkLength(length);
        keys = buffer;
        keysOffset = offset;
        keysLength = length;
        return this;
    }

    /**
     * Set the properties of the message from their encoded form. If they are those of a relay's copy, its property
     * {@code RELAYED_FROM} is left out, because this message is a new one.
     *
     * @param buffer that holds the properties.
     * @param offset at which the properties start.
     * @param length of the properties in bytes, not negative.
     * @return this.
     */
    public OutgoingMessage properties(final DirectBuffer buffer, final int offset, final int length)
    {
        propertiesWithOrigin(buffer, offset, length);
        originLength = OriginProperty.length(buffer, offset, length);
        return this;
    }

    /** Set the encoded properties unchanged, as a relay does for its copies. */
    @Internal
    public OutgoingMessage propertiesWithOrigin(final DirectBuffer buffer, final int offset, final int length)
    {
        checkLength(length);
        properties = buffer;
        propertiesOffset = offset;
        propertiesLength = length;
        originLength = 0;
        return this;
    }

    /** Refer to the keys, properties and body of another message, including an origin that it would not send. */
    @Internal
    public OutgoingMessage payloadWithOrigin(final OutgoingMessage other)
    {
        return keys(other.keys, other.keysOffset, other.keysLength)
            .propertiesWithOrigin(other.properties, other.propertiesOffset, other.propertiesLength)
            .body(other.body, other.bodyOffset, other.bodyLength);
    }

    /**
     * Add a property (a header) to the message. The name and value are copied, and stay until {@link #clear()}. For
     * ASCII text the call allocates no memory once the message's property buffer has grown large enough.
     *
     * @param name  not empty; of two properties with one name the later counts.
     * @param value of the property.
     * @return this.
     * @throws IllegalArgumentException if the name is empty, or all properties take more than 32,767 bytes.
     */
    public OutgoingMessage property(final CharSequence name, final CharSequence value)
    {
        copyProperties();
        return properties(ownProperties, 0, PropertiesCodec.append(ownProperties, 0, propertiesLength, name, value));
    }

    boolean hasProperty(final byte[] name)
    {
        return PropertiesCodec.NOT_FOUND != PropertiesCodec.find(properties, propertiesOffset, propertiesLength, name);
    }

    private void copyProperties()
    {
        if (null == ownProperties)
        {
            ownProperties = new ExpandableArrayBuffer();
        }
        if (ownProperties != properties)
        {
            ownProperties.putBytes(0, properties, propertiesOffset, propertiesLength);
        }
    }

    /**
     * Shorten the encoded properties to an earlier length, which removes the properties that were added since.
     *
     * @param length that {@link #propertiesLength()} has returned before.
     */
    @Internal
    public void truncateProperties(final int length)
    {
        propertiesLength = Math.min(propertiesLength, originLength + length);
    }

    /**
     * Set the body of the message.
     *
     * @param buffer that holds the body.
     * @param offset at which the body starts.
     * @param length of the body in bytes, not negative.
     * @return this.
     */
    public OutgoingMessage body(final DirectBuffer buffer, final int offset, final int length)
    {
        checkLength(length);
        body = buffer;
        bodyOffset = offset;
        bodyLength = length;
        return this;
    }

    /**
     * Length of the keys in bytes.
     */
    public int keysLength()
    {
        return keysLength;
    }

    /**
     * Length of the properties in bytes.
     */
    public int propertiesLength()
    {
        return propertiesLength - originLength;
    }

    /**
     * Length of the body in bytes.
     */
    public int bodyLength()
    {
        return bodyLength;
    }

    /**
     * Length of keys, properties and body together in bytes.
     */
    public long payloadLength()
    {
        return (long)keysLength + propertiesLength() + bodyLength;
    }

    /**
     * Copy keys, properties and body, one after the other.
     *
     * @param buffer to copy to.
     * @param offset of the first copied byte.
     */
    public void copyPayload(final MutableDirectBuffer buffer, final int offset)
    {
        if (keysLength > 0)
        {
            buffer.putBytes(offset, keys, keysOffset, keysLength);
        }
        if (propertiesLength() > 0)
        {
            buffer.putBytes(offset + keysLength, properties, propertiesOffset + originLength, propertiesLength());
        }
        buffer.putBytes(offset + keysLength + propertiesLength(), body, bodyOffset, bodyLength);
    }

    private static void checkLength(final int length)
    {
        if (length < 0)
        {
            throw new IllegalArgumentException("length is negative: " + length);
        }
    }
}
