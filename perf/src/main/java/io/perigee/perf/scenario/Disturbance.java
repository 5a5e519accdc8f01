package io.perigee.perf.scenario;

import java.util.List;
import java.util.Locale;

/**
 * Work of the broker during the measurement.
 */
public enum Disturbance
{
    /** None: all messages fit into the open segment. */
    NONE("-Dperigee.journal.segment.length=1g", "-Dperigee.journal.retention.time=0"),
    /** Segments of 64 MiB are filled one after the other. */
    ROLL("-Dperigee.journal.segment.length=64m", "-Dperigee.journal.retention.time=0"),
    /** Segments roll, and the oldest is deleted when there are more than three. */
    RETENTION("-Dperigee.journal.segment.length=64m", "-Dperigee.journal.retention.length=192m"),
    /** The broker has ten thousand more topics, and registers them. */
    TOPICS("-Dperigee.broker.max.topics=20000"),

    /** A publisher connects and leaves ten times a second. */
    CONNECTS,

    /** Subscribers wait for messages of ten thousand other queues. */
    POLLS,

    /** A group lags in each of ten thousand other queues. */
    SCRAPES_READY,
    /** The metrics of these queues are scraped every second. */
    SCRAPES,

    /** A log of some gibibytes exists, without a reader. */
    REPLAY_READY("-Dperigee.journal.segment.length=64m", "-Dperigee.journal.retention.time=0"),
    /** An empty slave copies that log. */
    COPY("-Dperigee.journal.segment.length=64m", "-Dperigee.journal.retention.time=0"),
    /** One new group after the other reads that log from the start. */
    REPLAY("-Dperigee.journal.segment.length=64m", "-Dperigee.journal.retention.time=0");

    private final List<String> brokerFlags;

    Disturbance(final String... brokerFlags)
    {
        this.brokerFlags = List.of(brokerFlags);
    }

    /** Flags for the JVM of the broker. */
    public List<String> brokerFlags()
    {
        return brokerFlags;
    }

    /** The disturbance to compare with, which differs in one thing. */
    public Disturbance undisturbed()
    {
        return switch (this)
        {
            case REPLAY, COPY -> REPLAY_READY;
            case SCRAPES -> SCRAPES_READY;
            case TOPICS, CONNECTS, POLLS -> ROLL;
            default -> NONE;
        };
    }

    /** Whether it needs a further process with clients. */
    public boolean hasClients()
    {
        return CONNECTS == this || POLLS == this || SCRAPES == this || SCRAPES_READY == this || isOnLongLog();
    }

    /** Whether it needs a long log. */
    public boolean isOnLongLog()
    {
        return REPLAY == this || COPY == this || REPLAY_READY == this;
    }

    public String label()
    {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
