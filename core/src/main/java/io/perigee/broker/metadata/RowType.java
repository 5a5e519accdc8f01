package io.perigee.broker.metadata;

/** The types of the rows of a snapshot. Each table describes the layout of its rows. */
public final class RowType
{
    public static final int TOPIC = 1;
    public static final int QUEUES = 2;
    public static final int GROUP = 3;
    public static final int OFFSETS = 5;
    public static final int PRODUCER = 6;
    public static final int SETTINGS = 8;
    public static final int DELETED = 9;
    public static final int BROKER = 10;
    public static final int LEASE = 11;
    public static final int DELAYED = 12;
    public static final int DELETED_GROUP = 13;
    public static final int MEMBERS = 14;
    public static final int VERSION = 15;
    public static final int TIMERS = 16;
    public static final int RETRY = 17;
    public static final int TRANSACTION = 18;
    public static final int OUTCOME = 19;
    public static final int LAST_VALUES = 20;
    public static final int LAST_VALUE = 21;
    public static final int POLICY = 22;
    public static final int TIMER_USAGE = 23;
    public static final int LAST_TOPIC_ID = 24;
    public static final int LATER_TOPIC = 25;
    public static final int LAST_GROUP_ID = 26;
    public static final int PLACEMENT = 27;
    public static final int LAST_FEED_EPOCH = 28;
    public static final int FEED = 29;

    private RowType()
    {
    }
}
