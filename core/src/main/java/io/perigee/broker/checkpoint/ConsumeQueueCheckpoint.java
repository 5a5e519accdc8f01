package io.perigee.broker.checkpoint;

import io.perigee.journal.queue.ConsumeQueueStore;

/**
 * Makes the consume queues durable for a checkpoint: all pages are written, also those that are not full, and the files
 * are forced. The dispatcher has entered all messages before the checkpoint. Part of housekeeping.
 */
public final class ConsumeQueueCheckpoint
{
    private static final int QUEUES_PER_CYCLE = 256;
    private static final long NONE = -1;

    private final ConsumeQueueStore consumeQueues;
    /** Position of the checkpoint that the current round belongs to. */
    private long roundPosition = NONE;
    private boolean isWritten;

    public ConsumeQueueCheckpoint(final ConsumeQueueStore consumeQueues)
    {
        this.consumeQueues = consumeQueues;
    }

    /**
     * Make entries of records before a position durable. Called again in each duty cycle until that is done, so that
     * no cycle takes long.
     *
     * @param position of the checkpoint.
     * @return true once there is nothing left to do.
     */
    boolean force(final long position)
    {
        if (NONE == roundPosition)
        {
            roundPosition = position;
        }
        if (!isWritten)
        {
            isWritten = consumeQueues.writeOpenPages(QUEUES_PER_CYCLE);
            return false;
        }
        // One file in a cycle: while the disk is busy with it, the dispatcher fills the pages that are free.
        if (!consumeQueues.force())
        {
            return false;
        }

        // A round that was begun for an abandoned checkpoint lacks later entries: it takes another one.
        final boolean isOfThisCheckpoint = roundPosition == position;
        roundPosition = NONE;
        isWritten = false;

        return isOfThisCheckpoint;
    }
}
