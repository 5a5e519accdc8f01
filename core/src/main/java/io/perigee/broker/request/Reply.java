package io.perigee.broker.request;

/**
 * The answer to a run of sends, or the place of a {@link Request} among those.
 * Reused through the {@link ReplyPool}.
 */
public final class Reply
{
    /** Null for sends. */
    public Request request;
    /** Of the first send. */
    public long requestSequence;
    /** Of the first record. */
    public long position;
    public long queueOffset;
    public int recordLength;
    public int queueId;
    public int status;
    /** How many requests it answers. */
    public int runLength;
    /** Whether the answers to further sends may join it. */
    boolean isOpen;
    Reply next;

    /** The following row of its {@link ReplyQueue}; null for the last one. */
    public Reply next()
    {
        return next;
    }
}
