package io.perigee.common.message;

import io.perigee.client.annotation.Internal;
import io.perigee.client.internal.classic.message.CompactProperties;
import io.perigee.journal.record.RecordView;

import java.util.Map;

/**
 * Gives the client library access to a message's system properties, which applications must not set.
 */
public final class MessageAccessor
{
    private MessageAccessor()
    {
    }

    /**
     * Set any property.
     *
     * @param msg   to change.
     * @param name  of the property.
     * @param value of the property.
     */
    public static void putProperty(final Message msg, final String name, final String value)
    {
        msg.putProperty(name, value);
    }

    /** Give a message the times of a stored one, and the name of its sender. */
    public static void stamp(final MessageExt msg, final RecordView record, final String sender)
    {
        msg.stamp(record, sender);
    }

    /**
     * Remove any property.
     *
     * @param msg  to change.
     * @param name of the property.
     */
    public static void clearProperty(final Message msg, final String name)
    {
        msg.clearProperty(name);
    }

    /**
     * Get a message's properties as a map that is cheaper than {@link Message#getProperties()} for a few look-ups, puts
     * and {@code forEach}. For an application's subclass of {@link Message}, this method returns
     * {@code getProperties()}, because the subclass may override it.
     *
     * @return the message's properties, not a copy.
     */
    @Internal
    public static Map<String, String> properties(final Message msg)
    {
        return isOwnClass(msg) ? msg.properties() : msg.getProperties();
    }

    /**
     * Replace all properties.
     *
     * @param msg        to change.
     * @param properties the new properties; the message takes ownership of this map.
     */
    public static void setProperties(final Message msg, final Map<String, String> properties)
    {
        msg.setProperties(properties);
    }

    /**
     * Get a message's properties if it holds them in the memory-saving array form, {@link CompactProperties}. Returns
     * null if it holds them in an ordinary map, or if an application has subclassed the message.
     */
    @Internal
    public static CompactProperties compactProperties(final Message msg)
    {
        return isOwnClass(msg) && msg.properties() instanceof final CompactProperties compact ? compact : null;
    }

    private static boolean isOwnClass(final Message msg)
    {
        return Message.class == msg.getClass() || MessageClientExt.class == msg.getClass();
    }
}
