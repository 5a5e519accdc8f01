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
    /** The following row of its block. After the last one, the first row of its queue's next block. */
    Reply next;
    boolean endsBlock;
    final Reply firstOfBlock;

    /** @param firstOfBlock null if this is that row. */
    Reply(final Reply firstOfBlock)
    {
        this.firstOfBlock = null == firstOfBlock ? this : firstOfBlock;
    }
}
