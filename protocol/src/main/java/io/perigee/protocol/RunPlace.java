package io.perigee.protocol;

/**
 * A place in a RunAck frame: where neighbouring messages of a run are stored that have one queue and one length. The
 * places of a run follow each other in the log, without gaps.
 */
public final class RunPlace
{
    public static final int LENGTH = RunAckEncoder.PlacesEncoder.sbeBlockLength();
    /** Length of a RunAck frame without its places. */
    public static final int FRAME_OVERHEAD =
        MessageHeaderEncoder.ENCODED_LENGTH + RunAckEncoder.BLOCK_LENGTH + RunAckEncoder.PlacesEncoder.HEADER_SIZE;

    private static final int QUEUE_SHIFT = 48;

    private RunPlace()
    {
    }

    /** The field with a queue and the offset of the first message in it. */
    public static long queueAndOffset(final int queueId, final long queueOffset)
    {
        return (long)queueId << QUEUE_SHIFT | queueOffset;
    }

    public static int queueId(final long queueAndOffset)
    {
        return (int)(queueAndOffset >>> QUEUE_SHIFT);
    }

    public static long queueOffset(final long queueAndOffset)
    {
        return queueAndOffset & (1L << QUEUE_SHIFT) - 1;
    }
}
