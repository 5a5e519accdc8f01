package io.perigee.protocol;

/**
 * The limits that a reply can name. Its field {@code reachedLimit} has the number and the value of the limit.
 * Numbers start at 1 and follow the order of the constants.
 */
public enum Limit
{
    /** Topics of a broker, those of retries and dead letters included. */
    TOPICS("perigee.broker.max.topics", "topics"),
    /** Queues of all topics. */
    QUEUES("perigee.broker.max.queues", "queues in all topics"),
    /** Queues of one topic. */
    QUEUES_PER_TOPIC("perigee.broker.max.queues.per.topic", "queues in one topic"),
    /** Consumer groups. */
    GROUPS("perigee.broker.max.groups", "consumer groups"),
    /** Offsets of all groups. */
    OFFSETS("perigee.broker.max.offsets", "offsets, one for each queue of each group"),
    /** Brokers of a NameServer. */
    REGISTERED_BROKERS("perigee.nameserver.max.brokers", "brokers"),
    /** Topics of a NameServer. */
    REGISTERED_TOPICS("perigee.nameserver.max.topics", "topics, each counted once for every broker"),
    /** Memory that the limits of the topics reserve for last values. */
    LAST_VALUES("perigee.broker.max.last.values.length",
        "bytes for the last values of all topics, each key counted with its longest value and 160 bytes"),
    /** The part of the heap that all tables of a broker share. */
    HEAP("-Xmx in PERIGEE_JVM_OPTS", "MiB of tables in its heap");

    /** The field of a reply that names no limit. */
    public static final long NONE = 0;

    private static final Limit[] VALUES = values();

    private final String setting;
    private final String counted;

    Limit(final String setting, final String counted)
    {
        this.setting = setting;
        this.counted = counted;
    }

    /** Name of the server's setting. */
    public String setting()
    {
        return setting;
    }

    /** The field of a reply that names this limit. */
    public long field(final int value)
    {
        return (long)(ordinal() + 1) << Integer.SIZE | Integer.toUnsignedLong(value);
    }

    /**
     * Describe the field of a reply, as the detail of an error.
     *
     * @return empty if it names no limit.
     */
    public static String describe(final long field)
    {
        final long number = field >> Integer.SIZE;
        if (number < 1 || number > VALUES.length)
        {
            return "";
        }
        final Limit limit = VALUES[(int)number - 1];

        return "it allows " + (int)field + " " + limit.counted + " (" + limit.setting + ")";
    }
}
