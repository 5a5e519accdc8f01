package io.perigee.protocol.access;

import java.util.Locale;

/** A right that a {@link Policy} gives to users. Its text is its key in a policy file. */
public enum Right
{
    /** Pull and search the messages of a topic. */
    READ,
    /** Send to a topic. */
    WRITE,
    /** Be a member of a consumer group, or a producer of the transactions of a producer group. */
    GROUPS,
    /** Create, alter and delete a topic; reset and delete a group, or end its transactions. */
    MANAGE,
    /** List and describe all topics, groups and brokers. It takes no name, and shows no messages. */
    MONITOR;

    @Override
    public String toString()
    {
        return name().toLowerCase(Locale.ROOT);
    }
}
