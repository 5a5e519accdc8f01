package io.perigee.broker.request;

import org.agrona.MutableDirectBuffer;

/**
 * The answer to consecutive sends, or the turn of a {@link Request} among those. The sends have one queue and one
 * length, or else {@linkplain io.perigee.protocol.RunPlace places}. Reused through the {@link ReplyPool}.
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
    /** The bytes of its places in its block; 0 without places. */
    public short placesLength;
    short placesOffset;
    final ReplyBlock block;
    final byte index;

    Reply(final ReplyBlock block, final int index)
    {
        this.block = block;
        this.index = (byte)index;
    }

    public void copyPlaces(final MutableDirectBuffer target, final int offset)
    {
        target.putBytes(offset, block.places, placesOffset, placesLength);
    }
}
