package io.perigee.client.internal.shared;

import io.perigee.client.PerigeeException;
import io.perigee.protocol.ErrorCode;

/**
 * Checks names before they are sent: a longer one may not fit a frame. The broker checks their characters.
 */
public final class NameChecks
{
    private static final int MAX_LENGTH = 255;

    private NameChecks()
    {
    }

    /**
     * Check the name of a topic.
     *
     * @return the name.
     * @throws PerigeeException if it is null, empty or much too long.
     */
    public static String checkTopic(final String name)
    {
        return check(name, ErrorCode.TOPIC_NAME_INVALID);
    }

    /**
     * Check the name of a group.
     *
     * @return the name.
     * @throws PerigeeException if it is null, empty or much too long.
     */
    public static String checkGroup(final String name)
    {
        return check(name, ErrorCode.GROUP_NAME_INVALID);
    }

    /** The same for the name of a feed. */
    public static String checkFeed(final String name)
    {
        return check(name, ErrorCode.FEED_NAME_INVALID);
    }

    private static String check(final String name, final ErrorCode code)
    {
        if (null == name || name.isEmpty())
        {
            throw new PerigeeException(code, "it is empty");
        }
        if (name.length() > MAX_LENGTH)
        {
            throw new PerigeeException(code, "it has " + name.length() + " characters");
        }

        return name;
    }
}
