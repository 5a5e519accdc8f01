package io.perigee.pipeline;

import com.lmax.disruptor.RingBuffer;
import com.lmax.disruptor.Sequence;

/**
 * The progress of one stage in an {@link EventRing}. Owned by the agent that runs the stage.
 */
public final class RingStage
{
    private final Sequence sequence = new Sequence();
    private final RingBuffer<?> ringBuffer;
    private final RingStage upstream;
    private long next;
    private long cachedLimit = -1;

    private RingStage(final RingBuffer<?> ringBuffer, final RingStage upstream)
    {
        this.ringBuffer = ringBuffer;
        this.upstream = upstream;
    }

    static RingStage followingCursor(final RingBuffer<?> ringBuffer)
    {
        return new RingStage(ringBuffer, null);
    }

    static RingStage following(final RingStage upstream)
    {
        return new RingStage(null, upstream);
    }

    Sequence sequence()
    {
        return sequence;
    }

    /**
     * Whether the event at {@link #next()} is available.
     *
     * @return false if the stage before has not passed it yet.
     */
    public boolean hasNext()
    {
        return hasNoted() || noteAvailable();
    }

    /** Note which events are available now. Returns whether there is one. */
    public boolean noteAvailable()
    {
        cachedLimit = null == upstream ? ringBuffer.getCursor() : upstream.sequence.get();

        return hasNoted();
    }

    /** Whether the event at {@link #next()} was available when that was last noted. */
    public boolean hasNoted()
    {
        return next <= cachedLimit;
    }

    /**
     * Sequence of the next event of this stage.
     *
     * @return sequence in the ring.
     */
    public long next()
    {
        return next;
    }

    /**
     * The event at {@link #next()} is done. Later stages see it after {@link #publish()}.
     */
    public void advance()
    {
        next++;
    }

    /**
     * Publish the progress of this stage to the later ones.
     */
    public void publish()
    {
        sequence.set(next - 1);
    }
}
