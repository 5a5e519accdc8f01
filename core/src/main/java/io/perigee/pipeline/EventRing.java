package io.perigee.pipeline;

import com.lmax.disruptor.RingBuffer;
import com.lmax.disruptor.YieldingWaitStrategy;

import java.util.function.Supplier;

/**
 * A bounded ring of preallocated events between one producer and a chain of stages, on a Disruptor ring buffer.
 * <ol>
 * <li>The producer checks {@link #hasRoom()}, fills the event of {@link #claim()}, and calls {@link #publish()}.
 * <li>Each {@link RingStage} polls for the events that its predecessor has published, and publishes its own progress.
 * <li>An event is free again when the last stage has published its progress past it.
 * </ol>
 * Invariants:
 * <ul>
 * <li>Each stage gets every event once, in the order of publication.
 * <li>An event has one owner at a time, so its fields need no synchronisation.
 * <li>The ring never waits, drops or grows. If it is full, the producer has to retry.
 * </ul>
 *
 * @param <E> type of the events.
 */
public final class EventRing<E>
{
    private final RingBuffer<E> ringBuffer;
    private long claimedSequence = -1;
    private boolean isClaimed;

    /**
     * Create a ring with all its events.
     *
     * @param eventSupplier creates one event.
     * @param capacity      of the ring, a power of two.
     */
    public EventRing(final Supplier<E> eventSupplier, final int capacity)
    {
        // The stages poll, so the Disruptor's wait strategy is never used. The yielding one is chosen because it sends
        // no signals when an event is published.
        ringBuffer = RingBuffer.createSingleProducer(eventSupplier::get, capacity, new YieldingWaitStrategy());
    }

    /**
     * Create the chain of stages. The first follows the producer, each other one follows the stage before it, and the
     * last frees the events. Called once, before the first event is published.
     *
     * @param count of stages.
     * @return the stages in order.
     */
    public RingStage[] chain(final int count)
    {
        final RingStage[] stages = new RingStage[count];
        for (int i = 0; i < count; i++)
        {
            stages[i] = 0 == i ? RingStage.followingCursor(ringBuffer) : RingStage.following(stages[i - 1]);
        }
        ringBuffer.addGatingSequences(stages[count - 1].sequence());

        return stages;
    }

    /**
     * Whether an event can be claimed now. Called by the producer only.
     *
     * @return false if the ring is full.
     */
    public boolean hasRoom()
    {
        return ringBuffer.hasAvailableCapacity(1);
    }

    /**
     * Claim the next event of the ring for filling; {@link #hasRoom()} must have returned true since the last claim.
     * Only the ring's producer may call this. If the producer has claimed an event but failed before publishing it,
     * that same event is returned again.
     *
     * @return the event, which still has the values of its last use.
     */
    public E claim()
    {
        if (!isClaimed)
        {
            isClaimed = true;
            claimedSequence = ringBuffer.next();
        }
        return ringBuffer.get(claimedSequence);
    }

    /**
     * Pass the claimed event to the first stage. Called by the producer only.
     */
    public void publish()
    {
        isClaimed = false;
        ringBuffer.publish(claimedSequence);
    }

    /**
     * Get the event at a sequence number, which must be one that the calling stage may read.
     *
     * @param sequence of the event.
     * @return the event.
     */
    public E get(final long sequence)
    {
        return ringBuffer.get(sequence);
    }

    /**
     * The number of ring slots in use. Any thread may call this, but the value is only a snapshot.
     *
     * @return events that are claimed and not yet passed by the last stage.
     */
    public long used()
    {
        return ringBuffer.getBufferSize() - ringBuffer.remainingCapacity();
    }
}
