package io.perigee.broker.delivery.pull;

import io.perigee.broker.config.BrokerContext;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.queue.ConsumeQueueEntry;

import static io.perigee.broker.config.BrokerContext.HOT_TAIL_LENGTH;

/**
 * The newest part of the log, which this process has just written: it is in memory and needs no verification. Records
 * before it may have to come from the disk, and may be damaged there.
 */
public final class HotTail
{
    private static final int MAX_KEPT_BLOCKS = 256;
    /** With short segments fewer blocks are kept, like all other buffers of delivery. */
    private static final int SEGMENT_BYTES_PER_KEPT_BLOCK = 16 * 1024;

    private final CommitLog log;
    private final long lengthBytes;

    public HotTail(final BrokerContext ctx, final CommitLog log)
    {
        this.log = log;
        this.lengthBytes = ctx.get(HOT_TAIL_LENGTH);
    }

    /** An entry for an agent that reads many queues and places in turns. It keeps about 1 MiB of their blocks. */
    public ConsumeQueueEntry newSharedEntry()
    {
        final int segmentLength = log.identity().segmentLength();
        return new ConsumeQueueEntry(
            Math.max(1, Math.min(MAX_KEPT_BLOCKS, segmentLength / SEGMENT_BYTES_PER_KEPT_BLOCK)));
    }

    /** Log position where it starts now; never decreases. Any agent. */
    public long startPosition()
    {
        return Math.max(log.windowPosition(), log.appendPosition() - lengthBytes);
    }

    /** Log position where a stretch of prefetched records ends. */
    long prefetchLimit()
    {
        return Math.max(log.prefetchLimit(), startPosition());
    }
}
