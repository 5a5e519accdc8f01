package io.perigee.protocol;

/**
 * The rules of the frame SendHalf. Its producer is idempotent, and its properties name the producer group.
 */
public final class HalfSend
{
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

    private HalfSend()
    {
    }
}
