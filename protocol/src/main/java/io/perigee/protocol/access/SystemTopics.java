package io.perigee.protocol.access;

/** The topics whose names have a meaning. */
public final class SystemTopics
{
    public static final String RETRY_PREFIX = "%RETRY%";
    public static final String DEAD_LETTER_PREFIX = "%DLQ%";
    /** Holds the replies to all requesters. */
    public static final String REPLY = "%REPLY%";
    /** Holds the statuses of a broker's feeds, and keeps the last one of each. Only the broker writes it. */
    public static final String FEEDS = "%FEEDS%";
    public static final String TRACE = "RMQ_SYS_TRACE_TOPIC";
    /** The group that elects a gateway, and the topic of the gateways' settings. No rule gives a right to them. */
    public static final String GATEWAY = "PERIGEE_GATEWAY";
    /** Starts the name of each broker's topic for the messages of a warm-up, and the ids of their clients. */
    public static final String WARM_UP_PREFIX = "%WARM_UP%";
    public static final int WARM_UP_QUEUES = 4;
    /** Follows the name of a relay in the topic of its bookmark. */
    public static final String BOOKMARK_SUFFIX = "%bookmark";

    private static final int MAX_SUFFIX_LENGTH = 100;

    private SystemTopics()
    {
    }

    /** Only that broker has this topic, so a client finds the broker without naming it. */
    public static String warmUp(final String brokerName)
    {
        final String name =
            brokerName.substring(0, Math.min(MAX_SUFFIX_LENGTH, brokerName.length())).replaceAll("[^\\w-]", "_");
        final String hash = name.equals(brokerName) ? "" : "%" + Integer.toHexString(brokerName.hashCode());
        return WARM_UP_PREFIX + name + hash;
    }

    /** Index of the group's name in the name of a topic of retries or dead letters; 0 for other topics. */
    public static int groupStart(final String topic)
    {
        if (topic.startsWith(RETRY_PREFIX))
        {
            return RETRY_PREFIX.length();
        }

        return topic.startsWith(DEAD_LETTER_PREFIX) ? DEAD_LETTER_PREFIX.length() : 0;
    }
}
