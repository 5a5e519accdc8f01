package io.perigee.client.internal.lowlatency.subscribe.stream;

import io.perigee.client.ClientContext;
import io.perigee.client.internal.lowlatency.subscribe.queue.QueueSubscription;
import io.perigee.protocol.BlockPartDecoder;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.transport.ClientTransport;
import io.perigee.transport.FrameAction;
import org.agrona.DirectBuffer;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A log stream that the subscribers of a process read in common. It has no thread: the subscriber that is ahead of all
 * others takes a turn, and moves the next block from the network into the {@link BlockRing}. No handler runs and no
 * thread waits during a turn, so a slow subscriber holds up no other one. It only finds its next block overwritten.
 */
public abstract class CommonStream implements AutoCloseable
{
    /** Result of {@link #find} while another thread has the turn. */
    static final long BUSY = -2;
    /** More than the parts of a block. */
    static final int FRAME_LIMIT = 128;

    private static final long UPKEEP_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(10);

    final ClientTransport transport;

    private final AtomicInteger attachCount = new AtomicInteger();
    private final AtomicBoolean isTaken = new AtomicBoolean();
    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final BlockPartDecoder partDecoder = new BlockPartDecoder();
    private final int ringLength;
    /** Both are null before the first part. */
    private Block block;
    private volatile BlockRing ring;
    private volatile long upkeepNs;
    private volatile boolean isOver;

    CommonStream(final ClientContext context)
    {
        this.transport = context.streamSharing().lendTransport();
        this.ringLength = context.get(ClientContext.STREAM_RING_LENGTH);
        this.upkeepNs = context.nanoClock().nanoTime();
    }

    @Override
    public abstract void close();

    /** Whether it has the messages of a queue that the broker has handed over. */
    abstract boolean carries(QueueSubscription queue);

    /** Why no block arrives, as one sentence; may be empty. */
    abstract String explanation();

    /** In a turn: pass frames to {@link #onPart} if a block is wanted, and keep the source alive in any case. */
    abstract void receive(boolean isWanted, long nowNs);

    final void onAttached()
    {
        attachCount.incrementAndGet();
    }

    /** Whether a second subscriber has attached since it was opened. */
    final boolean isWantedByMany()
    {
        return attachCount.get() > 1;
    }

    /** Null before the first part. */
    final BlockRing ring()
    {
        return ring;
    }

    /** Whether no further block will come. */
    final boolean isOver()
    {
        return isOver;
    }

    final void end()
    {
        isOver = true;
    }

    /** Take a turn, unless another thread has it. Without a wanted block that is needed only from time to time. */
    final void poll(final boolean isWanted, final long nowNs)
    {
        final boolean isUpkeepDue = nowNs - upkeepNs >= UPKEEP_INTERVAL_NS;
        if ((isWanted || isUpkeepDue) && !isOver && isTaken.compareAndSet(false, true))
        {
            try
            {
                if (isUpkeepDue)
                {
                    upkeepNs = nowNs;
                }
                receive(isWanted, nowNs);
            }
            finally
            {
                isTaken.setRelease(false);
            }
        }
    }

    /** As {@link BlockRing#find}, or {@link #BUSY}. */
    final long find(final long position)
    {
        if (!isTaken.compareAndSet(false, true))
        {
            return BUSY;
        }
        final long index = null == ring ? BlockRing.LOST : ring.find(position);
        isTaken.setRelease(false);
        return index;
    }

    final BlockPartDecoder decode(final DirectBuffer buffer, final int offset)
    {
        return partDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder);
    }

    /** A turn ends with a block. */
    final FrameAction onPart(final BlockPartDecoder part, final boolean followsGap)
    {
        if (null == block)
        {
            block = new Block();
            ring = new BlockRing(ringLength);
        }
        if (followsGap)
        {
            block.discard();
        }
        if (!block.add(part))
        {
            return FrameAction.CONTINUE;
        }
        ring.add(block.buffer());
        return FrameAction.BREAK;
    }
}
