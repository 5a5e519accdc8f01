package io.perigee.client.internal.classic.producer;

import io.perigee.client.exception.MQClientException;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageConst;
import io.perigee.protocol.Delay;
import io.perigee.remoting.protocol.ResponseCode;

import java.util.HashMap;
import java.util.Map;

/** The copy of a message that is sent in a transaction. The original stays a plain message. */
public final class HalfMessage extends Message
{
    private static final long serialVersionUID = 1L;

    /** A hook can change the property, but not this. */
    final String group;

    /**
     * Copy a message.
     *
     * @param group with its namespace.
     */
    public HalfMessage(final Message original, final String group) throws MQClientException
    {
        this.group = group;
        setTopic(original.getTopic());
        setFlag(original.getFlag());
        setBody(original.getBody());
        setTransactionId(original.getTransactionId());
        final Map<String, String> properties = getProperties();
        properties.putAll(original.getProperties());
        properties.put(MessageConst.PROPERTY_PRODUCER_GROUP, group);
        properties.remove(MessageConst.PROPERTY_TRANSACTION_PREPARED);
        if (Delay.LEVEL == MessageDelay.of(original).kind())
        {
            throw delayed(MessageConst.PROPERTY_DELAY_TIME_LEVEL);
        }
        properties.remove(MessageConst.PROPERTY_DELAY_TIME_LEVEL);
        for (final String name : properties.keySet())
        {
            if (name.startsWith("TIMER_") && MessageConst.STRING_HASH_SET.contains(name))
            {
                throw delayed(name);
            }
        }
    }

    private static MQClientException delayed(final String property)
    {
        return new MQClientException(ResponseCode.MESSAGE_ILLEGAL,
            "a message in a transaction cannot be delayed: remove its property " + property);
    }

    /** Give the original the properties that hooks have set, as a plain send does. */
    void copyPropertiesTo(final Message original)
    {
        final Map<String, String> properties = new HashMap<>(getProperties());
        properties.remove(MessageConst.PROPERTY_PRODUCER_GROUP);
        original.getProperties().putAll(properties);
    }
}
