package io.perigee.protocol;

/**
 * The mark of a half message in the queue id of a Send frame. Its producer is idempotent, its properties name the
 * producer group, and its acknowledgement has the id of the transaction in place of a queue offset. A broker without
 * transactions has no such queue, so it refuses the message.
 */
public final class HalfSend
{
    /** The first version of the schema with transactions. */
    public static final int SCHEMA_VERSION = 12;
    /** The first version in which a producer also answers the checks that leave a transaction open. */
    public static final int UNDECIDED_SCHEMA_VERSION = 13;
    /** Ids of transactions are from 1 to this. */
    public static final long MAX_ID = Long.MAX_VALUE >>> 1;
    /** Property with the producer group. */
    public static final String GROUP = "PGROUP";
    /** Optional property with the seconds until the first check; -1 for those of the broker. */
    public static final String IMMUNITY = "CHECK_IMMUNITY_TIME_IN_SECONDS";
    /** Three days. */
    public static final int MAX_IMMUNITY_SECONDS = 259_200;
    /** Bytes of the record of a half message that one TransactionReply has, unless it is the last. */
    public static final int PART_LENGTH = 896;

    private static final int MARK = 0x4854_0000;
    private static final int QUEUE_MASK = 0xFFFF;

    private HalfSend()
    {
    }

    /** The field of a half message for a queue; -1 if no topic has such a queue. */
    public static int mark(final int queueId)
    {
        return queueId == queueId(queueId) ? MARK | queueId : -1;
    }

    public static boolean isMarked(final int field)
    {
        return MARK == (field & ~QUEUE_MASK);
    }

    /** The queue of a marked field. */
    public static int queueId(final int field)
    {
        return field & QUEUE_MASK;
    }
}
