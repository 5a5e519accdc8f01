package io.perigee.protocol;

/** The range of the limits of a topic's last values. The broker checks it, and the client explains a refusal. */
public final class LastValueBounds
{
    public static final int MOST_KEYS = 10_000_000;
    public static final int MOST_LENGTH = 64 * 1024;

    private LastValueBounds()
    {
    }

    /** Name the bound for which the broker has refused the limits of a topic that has so many keys. */
    public static String explain(final String topic, final int maxKeys, final int maxLengthBytes, final int keyCount)
    {
        if (maxKeys < 0 || maxKeys > MOST_KEYS)
        {
            return topic + " can have 1 to " + MOST_KEYS + " keys, not " + maxKeys;
        }
        if (maxLengthBytes < 0 || maxLengthBytes > MOST_LENGTH)
        {
            return topic + " can have values of 1 to " + MOST_LENGTH + " bytes, not " + maxLengthBytes;
        }
        return maxKeys < keyCount ?
            topic + " has " + keyCount + " keys, more than " + maxKeys : topic + " starts with '%'";
    }
}
