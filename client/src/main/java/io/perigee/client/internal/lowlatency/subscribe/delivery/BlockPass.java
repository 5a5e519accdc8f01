package io.perigee.client.internal.lowlatency.subscribe.delivery;

import io.perigee.client.internal.lowlatency.subscribe.delivery.PassRecords.Result;
import io.perigee.client.internal.lowlatency.subscribe.stream.Block;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.BlockLayout;
import org.agrona.concurrent.UnsafeBuffer;

/** Reads a pass in the blocks of a log stream, one after the other. */
final class BlockPass
{
    private static final int NO_BLOCK = 0;

    private final PassRecords records;
    /** Null before the first block. */
    private Block block;
    private int recordOffset = NO_BLOCK;
    /** The pulls have had all their messages before this position. */
    private long position;

    BlockPass(final PassRecords records)
    {
        this.records = records;
    }

    long position()
    {
        return position;
    }

    /** A pull needs the messages from a position on. The parts of the next block that have arrived are kept. */
    void seek(final long newPosition)
    {
        position = newPosition;
        recordOffset = NO_BLOCK;
        records.restart();
    }

    /** Takes the next block while none is being read. */
    Block block()
    {
        block = null == block ? new Block() : block;
        return block;
    }

    boolean isInBlock()
    {
        return NO_BLOCK != recordOffset;
    }

    void discardParts()
    {
        if (null != block)
        {
            block.discard();
        }
    }

    /** The {@link #block()} is complete. */
    void begin()
    {
        recordOffset = BlockLayout.HEADER_LENGTH;
    }

    /**
     * Hand out the messages of the block, or those that the last poll has left.
     *
     * @param checkedPosition as in PassMark.
     */
    Result read(final long checkedPosition)
    {
        final UnsafeBuffer buffer = block.buffer();
        if (BlockLayout.startPosition(buffer) > position)
        {
            return Result.LOST;
        }
        if (BlockLayout.changePosition(buffer) > checkedPosition)
        {
            return Result.PAUSED;
        }

        final int end = BlockLayout.length(buffer);
        while (recordOffset < end)
        {
            final int length = RecordView.check(buffer, recordOffset, end - recordOffset);
            final Result result = RecordView.INVALID == length ? Result.LOST : onRecord(buffer, length);
            if (Result.DONE != result)
            {
                return result;
            }
            recordOffset += length;
        }
        recordOffset = NO_BLOCK;
        position = Math.max(position, BlockLayout.endPosition(buffer));
        return Result.DONE;
    }

    private Result onRecord(final UnsafeBuffer buffer, final int length)
    {
        final boolean isBatch = RecordType.isBatch(RecordLayout.type(buffer, recordOffset));
        if (!isBatch && !records.takes(buffer, recordOffset, length))
        {
            return Result.DONE;
        }
        return records.onRecord(buffer, recordOffset, length, RecordLayout.deliveredPosition(buffer, recordOffset));
    }
}
