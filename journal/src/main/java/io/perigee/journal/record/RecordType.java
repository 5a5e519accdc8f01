package io.perigee.journal.record;

/**
 * What a record is for. The numbers are on disk and never change their meaning. A new type also needs its place in
 * {@link RecordFormat}.
 */
public final class RecordType
{
    /** A message of a queue. */
    public static final int MESSAGE = 1;
    /** Fills a segment up to its end; has no payload, and its length reaches to the end of the segment. */
    public static final int PADDING = 2;
    /** The first record of a term. Its body names the broker. */
    public static final int TERM = 3;
    /** A topic was created. */
    public static final int TOPIC = 4;
    /** A consumer group was created. */
    public static final int GROUP = 5;
    /** Consumer offsets that have changed since the last record of this type. */
    public static final int OFFSETS = 6;
    /** The queue numbers or the permission of a topic were changed. */
    public static final int TOPIC_ALTER = 8;
    /** A topic was deleted. */
    public static final int TOPIC_DELETE = 9;
    /** The permission of the whole broker was changed. */
    public static final int BROKER_ALTER = 10;

    /** Leases that members of consumer groups were given, or have released. */
    public static final int LEASES = 11;
    /** A message that waits for its time, which stands in the place of the queue offset, in ms since 1970. */
    public static final int DELAYED = 12;
    /** A consumer group was deleted. */
    public static final int GROUP_DELETE = 13;
    /** The members and last terms of a Raft group: the first record of each leader, and each change of the members. */
    public static final int MEMBERS = 14;
    /** Raises the version of the records that may follow, which stands in the place of the topic id. */
    public static final int VERSION = 15;
    /** Several messages under one header: {@link BatchLayout}. */
    public static final int BATCH = 16;
    /** A message that waits for its time, which stands in the place of the queue offset; or the recall of one. */
    public static final int TIMER = 17;
    /** Replaces a timer in a segment that is to be deleted. */
    public static final int TIMER_COPY = 18;
    /** How far the timers are delivered and copied, and the offset of their clock. */
    public static final int TIMER_MARK = 19;
    /** A message that waits for the end of its transaction, whose id stands in the place of the queue offset. */
    public static final int HALF = 20;
    /** A transaction has ended without a message: its id as in a half message, its outcome in the user flag. */
    public static final int TRANSACTION_END = 21;
    /** A topic starts or stops keeping the last value of each key, or changes the limits for that. */
    public static final int LAST_VALUES = 23;
    /** The rights and quotas of users, which replace all earlier ones. */
    public static final int POLICY = 24;
    /** How many timers users have, for their quotas. */
    public static final int TIMER_USAGE = 25;
    /** A batch record whose entries share fields and properties: {@link BatchPacker}. */
    public static final int PACKED_BATCH = 26;
    /** Which brokers of the cluster have which topics. */
    public static final int PLACEMENTS = 27;

    private RecordType()
    {
    }

    /** Whether this version supports a type. */
    public static boolean isKnown(final int type)
    {
        return RecordFormat.CURRENT.versionOf(type) <= RecordFormat.CURRENT.version();
    }

    /** Whether a record holds messages of queues: {@link MessageCursor} walks through them. */
    public static boolean isOfQueues(final int type)
    {
        return MESSAGE == type || isBatch(type);
    }

    /** Whether a record may take a lease, a permission or a right from a reader. True for a type that is not known. */
    public static boolean mayEndPulls(final int type)
    {
        return switch (type)
        {
            case MESSAGE, BATCH, PACKED_BATCH, PADDING, OFFSETS, TOPIC, GROUP -> false;
            case DELAYED, TIMER, TIMER_COPY, TIMER_MARK, TIMER_USAGE, HALF, TRANSACTION_END -> false;
            default -> true;
        };
    }

    /** Whether a record has the entries of {@link BatchLayout}. */
    public static boolean isBatch(final int type)
    {
        return BATCH == type || PACKED_BATCH == type;
    }

    /** Whether a record has keys, properties and a body, as a message has. */
    public static boolean hasMessage(final int type)
    {
        return MESSAGE == type || DELAYED == type || TIMER == type || TIMER_COPY == type || HALF == type;
    }
}
