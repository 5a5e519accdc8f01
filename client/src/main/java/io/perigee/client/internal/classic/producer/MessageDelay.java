package io.perigee.client.internal.classic.producer;

import io.perigee.client.exception.MQClientException;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageConst;
import io.perigee.protocol.Delay;
import io.perigee.protocol.ErrorCode;
import io.perigee.remoting.protocol.ResponseCode;

import java.util.concurrent.TimeUnit;

/**
 * The delay that the properties of a message ask for.
 *
 * @param kind  as in {@link Delay}.
 * @param value as in {@link Delay}.
 */
record MessageDelay(int kind, long value)
{
    static final MessageDelay NONE = new MessageDelay(Delay.NONE, 0);

    /** Of several properties the first one counts, in RocketMQ's order. */
    static MessageDelay of(final Message message) throws MQClientException
    {
        final long level = number(message, MessageConst.PROPERTY_DELAY_TIME_LEVEL);
        if (level > 0)
        {
            return new MessageDelay(Delay.LEVEL, level);
        }
        if (null != message.getProperty(MessageConst.PROPERTY_TIMER_DELAY_SEC))
        {
            return new MessageDelay(
                Delay.AFTER, TimeUnit.SECONDS.toMillis(number(message, MessageConst.PROPERTY_TIMER_DELAY_SEC)));
        }
        if (null != message.getProperty(MessageConst.PROPERTY_TIMER_DELAY_MS))
        {
            return new MessageDelay(Delay.AFTER, number(message, MessageConst.PROPERTY_TIMER_DELAY_MS));
        }

        return null == message.getProperty(MessageConst.PROPERTY_TIMER_DELIVER_MS) ? NONE :
            new MessageDelay(Delay.AT, number(message, MessageConst.PROPERTY_TIMER_DELIVER_MS));
    }

    /** Such a property is not stored, because it would delay a message again that a consumer sends on. */
    static boolean isRelative(final String name)
    {
        return MessageConst.PROPERTY_DELAY_TIME_LEVEL.equals(name) ||
            MessageConst.PROPERTY_TIMER_DELAY_SEC.equals(name) || MessageConst.PROPERTY_TIMER_DELAY_MS.equals(name);
    }

    /** A missing property and a negative number count as 0. */
    private static long number(final Message message, final String name) throws MQClientException
    {
        final String text = message.getProperty(name);
        try
        {
            return null == text ? 0 : Math.max(0, Long.parseLong(text));
        }
        catch (final NumberFormatException ex)
        {
            throw new MQClientException(ResponseCode.MESSAGE_ILLEGAL, "the property " + name + " of the message is " +
                "not a whole number. Use the setters of Message. (" + ErrorCode.REQUEST_INVALID.label() + ")");
        }
    }
}
