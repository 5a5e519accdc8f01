package io.perigee.common.message;

import io.perigee.client.internal.classic.message.CommonProperty;
import io.perigee.client.internal.classic.message.CompactProperties;

import java.io.Serializable;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;

/**
 * A message to be sent: a topic, a body, and properties, with tag and keys among them.
 */
public class Message implements Serializable
{
    private static final long serialVersionUID = 1L;

    private String topic;
    private int flag;
    @SuppressWarnings("serial")
    private Map<String, String> properties = new CompactProperties();
    private byte[] body;
    private String transactionId;

    /**
     * Create a message without topic and body.
     */
    public Message()
    {
    }

    /**
     * Create a message without tag and keys.
     *
     * @param body  what is sent.
     */
    public Message(final String topic, final byte[] body)
    {
        this(topic, "", "", 0, body, true);
    }

    /**
     * Create a message with a tag.
     *
     * @param tags  its tag; may be null or empty.
     * @param body  what is sent.
     */
    public Message(final String topic, final String tags, final byte[] body)
    {
        this(topic, tags, "", 0, body, true);
    }

    /**
     * Create a message with a tag and keys.
     *
     * @param tags  its tag; may be null or empty.
     * @param keys  its keys, separated by blanks; may be null or empty.
     * @param body  what is sent.
     */
    public Message(final String topic, final String tags, final String keys, final byte[] body)
    {
        this(topic, tags, keys, 0, body, true);
    }

    /**
     * Create a message with a tag, keys and a flag.
     *
     * @param tags           its tag; may be null or empty.
     * @param keys           its keys, separated by blanks; may be null or empty.
     * @param flag           any number that the application likes.
     * @param body           what is sent.
     * @param waitStoreMsgOK see {@link #setWaitStoreMsgOK(boolean)}.
     */
    @SuppressWarnings("this-escape")
    public Message(
        final String topic,
        final String tags,
        final String keys,
        final int flag,
        final byte[] body,
        final boolean waitStoreMsgOK)
    {
        this.topic = topic;
        this.flag = flag;
        this.body = body;
        if (null != tags && !tags.isEmpty())
        {
            CommonProperty.TAGS.put(this, tags);
        }
        if (null != keys && !keys.isEmpty())
        {
            CommonProperty.KEYS.put(this, keys);
        }
        CommonProperty.WAIT.put(this, Boolean.toString(waitStoreMsgOK));
    }

    /**
     * Create a message with an empty body that deletes the value of a key, in a topic that keeps the last value of each
     * key.
     *
     * @param tags the tag that the earlier messages of this key carry, so that consumers who filter by it also get the
     *             deletion; may be null or empty.
     */
    public static Message deletionOf(final String topic, final String tags, final String key)
    {
        final Message marker = new Message(topic, tags, key, new byte[0]);
        marker.putProperty(MessageConst.PROPERTY_DELETES_KEY, "true");
        return marker;
    }

    /**
     * Set a property of the application's own.
     *
     * @param name  of the property; not one of {@link MessageConst#STRING_HASH_SET}.
     * @param value of the property; not blank.
     * @throws RuntimeException         if the property name is reserved for the system.
     * @throws IllegalArgumentException if name or value is null or blank.
     */
    public void putUserProperty(final String name, final String value)
    {
        if (null != name && MessageConst.STRING_HASH_SET.contains(name))
        {
            throw new RuntimeException("the property " + name + " is used by the system, choose another name");
        }
        if (null == name || name.isBlank() || null == value || value.isBlank())
        {
            throw new IllegalArgumentException("the name and the value of a property must not be null or blank");
        }
        putProperty(name, value);
    }

    /**
     * Get a property that the application has set.
     *
     * @param name of the property.
     * @return its value, null if there is none.
     */
    public String getUserProperty(final String name)
    {
        return getProperty(name);
    }

    /**
     * Get any property.
     *
     * @param name of the property.
     * @return its value, null if there is none.
     */
    public String getProperty(final String name)
    {
        return properties.get(name);
    }

    /**
     * Whether the message has a property, of the application or of the system.
     */
    public boolean hasProperty(final String name)
    {
        return properties.containsKey(name);
    }

    /**
     * All properties, those of the system among them.
     *
     * @return the message's own map of properties, not a copy; never null.
     */
    public Map<String, String> getProperties()
    {
        return properties instanceof final CompactProperties compact ? compact.expand() : properties;
    }

    /**
     * Name of the topic.
     */
    public String getTopic()
    {
        return topic;
    }

    public void setTopic(final String topic)
    {
        this.topic = topic;
    }

    /**
     * Tag of the message.
     *
     * @return the tag, null if it has none.
     */
    public String getTags()
    {
        return CommonProperty.TAGS.of(this);
    }

    public void setTags(final String tags)
    {
        putProperty(MessageConst.PROPERTY_TAGS, tags);
    }

    /**
     * Keys of the message.
     *
     * @return the keys, separated by blanks; null if it has none.
     */
    public String getKeys()
    {
        return CommonProperty.KEYS.of(this);
    }

    public void setKeys(final String keys)
    {
        putProperty(MessageConst.PROPERTY_KEYS, keys);
    }

    /**
     * Set the keys of the message.
     *
     * @param keyCollection each without a blank in it.
     */
    public void setKeys(final Collection<String> keyCollection)
    {
        setKeys(String.join(MessageConst.KEY_SEPARATOR, keyCollection));
    }

    /**
     * RocketMQ's flag for whether the sender waits until the message is stored safely. Perigee stores the flag as a
     * property, but ignores it: the broker's configuration decides when a message is acknowledged.
     *
     * @return true unless it was set to false.
     */
    public boolean isWaitStoreMsgOK()
    {
        final String value = getProperty(MessageConst.PROPERTY_WAIT_STORE_MSG_OK);
        return null == value || Boolean.parseBoolean(value);
    }

    public void setWaitStoreMsgOK(final boolean waitStoreMsgOK)
    {
        putProperty(MessageConst.PROPERTY_WAIT_STORE_MSG_OK, Boolean.toString(waitStoreMsgOK));
    }

    /**
     * Delay the message by one of the broker's levels, by default 1 s, 5 s, 10 s, 30 s, 1 to 10 min, 20 min, 30 min, 1
     * h and 2 h. If several kinds of delay are set, the level has priority, followed by seconds, milliseconds and the
     * delivery time.
     *
     * @param level counted from 1; any level past the last one has the last level's delay. 0 for no delay.
     */
    public void setDelayTimeLevel(final int level)
    {
        putProperty(MessageConst.PROPERTY_DELAY_TIME_LEVEL, Integer.toString(level));
    }

    /**
     * The delay level that was set on this message. It is 0 if none was set, and always 0 in a message that a consumer
     * has received.
     */
    public int getDelayTimeLevel()
    {
        return (int)number(MessageConst.PROPERTY_DELAY_TIME_LEVEL);
    }

    /**
     * Delay the message by up to 40 days, from when the broker stores it.
     */
    public void setDelayTimeSec(final long sec)
    {
        putProperty(MessageConst.PROPERTY_TIMER_DELAY_SEC, Long.toString(sec));
    }

    /**
     * The delay in seconds that was set on this message. It is 0 if none was set, and always 0 in a message that a
     * consumer has received.
     */
    public long getDelayTimeSec()
    {
        return number(MessageConst.PROPERTY_TIMER_DELAY_SEC);
    }

    /**
     * Delay the message by up to 40 days, from when the broker stores it.
     */
    public void setDelayTimeMs(final long timeMs)
    {
        putProperty(MessageConst.PROPERTY_TIMER_DELAY_MS, Long.toString(timeMs));
    }

    /**
     * The delay in milliseconds that was set on this message. It is 0 if none was set, and always 0 in a message that a
     * consumer has received.
     */
    public long getDelayTimeMs()
    {
        return number(MessageConst.PROPERTY_TIMER_DELAY_MS);
    }

    /**
     * Delay the message until a time of the broker's clock, up to 40 days ahead. A past time is due at once.
     *
     * @param timeMs in milliseconds since the epoch.
     */
    public void setDeliverTimeMs(final long timeMs)
    {
        putProperty(MessageConst.PROPERTY_TIMER_DELIVER_MS, Long.toString(timeMs));
    }

    /**
     * The delivery time that was set, in milliseconds since the epoch; 0 for none.
     */
    public long getDeliverTimeMs()
    {
        return number(MessageConst.PROPERTY_TIMER_DELIVER_MS);
    }

    /**
     * Number that the application gave the message.
     *
     * @return any number.
     */
    public int getFlag()
    {
        return flag;
    }

    public void setFlag(final int flag)
    {
        this.flag = flag;
    }

    /**
     * Content of the message.
     *
     * @return the bytes themselves, not a copy.
     */
    public byte[] getBody()
    {
        return body;
    }

    public void setBody(final byte[] body)
    {
        this.body = body;
    }

    /**
     * The id of the transaction, which equals the message id. It is null unless a TransactionListener gets this
     * message.
     */
    public String getTransactionId()
    {
        return transactionId;
    }

    public void setTransactionId(final String transactionId)
    {
        this.transactionId = transactionId;
    }

    @Override
    public String toString()
    {
        return "Message{topic='" + topic + "', flag=" + flag + ", properties=" + properties +
            ", body=" + Arrays.toString(body) + "}";
    }

    Map<String, String> properties()
    {
        return properties;
    }

    void putProperty(final String name, final String value)
    {
        properties.put(name, value);
    }

    void clearProperty(final String name)
    {
        properties.remove(name);
    }

    void setProperties(final Map<String, String> properties)
    {
        this.properties = properties;
    }

    private long number(final String name)
    {
        final String value = getProperty(name);
        return null == value ? 0 : Long.parseLong(value);
    }
}
