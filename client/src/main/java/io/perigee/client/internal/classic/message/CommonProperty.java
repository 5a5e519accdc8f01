package io.perigee.client.internal.classic.message;

import io.perigee.common.message.Message;
import io.perigee.common.message.MessageAccessor;
import io.perigee.common.message.MessageConst;

import java.util.HashMap;
import java.util.Map;

/**
 * The properties that the client reads or sets for each message. A message has a fixed place for each of them, so
 * that they need no search.
 */
public enum CommonProperty
{
    TAGS(MessageConst.PROPERTY_TAGS),
    KEYS(MessageConst.PROPERTY_KEYS),
    WAIT(MessageConst.PROPERTY_WAIT_STORE_MSG_OK),
    UNIQ_KEY(MessageConst.PROPERTY_UNIQ_CLIENT_MESSAGE_ID_KEYIDX),
    COMPRESSED(MessageConst.PROPERTY_COMPRESSED),
    MIN_OFFSET(MessageConst.PROPERTY_MIN_OFFSET),
    MAX_OFFSET(MessageConst.PROPERTY_MAX_OFFSET),
    CONSUME_START(MessageConst.PROPERTY_CONSUME_START_TIMESTAMP);

    private static final Map<String, CommonProperty> BY_NAME = new HashMap<>();

    static
    {
        for (final CommonProperty property : values())
        {
            BY_NAME.put(property.key, property);
        }
    }

    private final String key;

    CommonProperty(final String key)
    {
        this.key = key;
    }

    /** Whether a message to be sent has no other properties than tag, keys, id, and the default of {@link #WAIT}. */
    public static boolean arePlain(final Message message)
    {
        final CompactProperties compact = MessageAccessor.compactProperties(message);
        return Message.class == message.getClass() && null != compact && compact.arePlain();
    }

    /** The value in a message; null for none. */
    public String of(final Message message)
    {
        final CompactProperties compact = MessageAccessor.compactProperties(message);
        return null != compact ? compact.valueOf(this) : message.getProperty(key);
    }

    /** Set the value in a message. */
    public void put(final Message message, final String value)
    {
        final CompactProperties compact = MessageAccessor.compactProperties(message);
        if (null == compact || !compact.trySet(this, value))
        {
            MessageAccessor.putProperty(message, key, value);
        }
    }

    /** Null for another property. */
    static CommonProperty named(final Object name)
    {
        return BY_NAME.get(name);
    }

    String key()
    {
        return key;
    }
}
