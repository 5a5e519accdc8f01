package io.perigee.broker.simulation;

import io.perigee.broker.history.History;

import java.util.Arrays;

/**
 * The offsets of a group, committed by its members in turn. The next member must resume between the stored and the
 * requested offset.
 */
final class GroupOffsets
{
    private final History history;
    private final long[] asked;
    private final long[] stored;
    private final int[] storedEras;
    private final long[] storedNs;

    GroupOffsets(final History history, final int queueCount)
    {
        this.history = history;
        asked = new long[queueCount];
        stored = new long[queueCount];
        storedEras = new int[queueCount];
        storedNs = new long[queueCount];
    }

    void onAsked(final int queue, final long nextOffset)
    {
        asked[queue] = Math.max(asked[queue], nextOffset);
    }

    /** Messages below an offset were removed; a group before it continues there. */
    void onRemoved(final int queue, final long minOffset)
    {
        asked[queue] = Math.max(asked[queue], minOffset);
    }

    /** Whether an offset is possible only for a group without one, at the first message that is left. */
    boolean isNewAt(final int queue, final long offset)
    {
        return (0 == stored[queue] || history.mayForget(storedEras[queue])) && offset > asked[queue];
    }

    /** All commits of a member are stored. */
    void onStored(final long[] committed, final int ofEra, final long nowNs)
    {
        for (int queue = 0; queue < committed.length; queue++)
        {
            if (committed[queue] > stored[queue])
            {
                stored[queue] = committed[queue];
                storedEras[queue] = ofEra;
                storedNs[queue] = nowNs;
            }
        }
    }

    /**
     * A member got its first message of a queue.
     *
     * @param queue       of the message.
     * @param offset      of the message.
     * @param connectedNs when the member was connected. If it paused, another member may have read on since, and the
     *                    first messages that it got are still to be read.
     */
    void onResumed(final int queue, final long offset, final long connectedNs)
    {
        final boolean isLost = history.mayForget(storedEras[queue]);
        final boolean isOvertaken = storedNs[queue] > connectedNs;
        if (offset > asked[queue] || (offset < stored[queue] && !isLost && !isOvertaken))
        {
            throw new AssertionError("a group resumes in queue " + queue + " at offset " + offset +
                ", but stored " + stored[queue] + " of " + asked[queue]);
        }

        if (isLost)
        {
            stored[queue] = offset;
            storedEras[queue] = history.era();
        }
    }

    @Override
    public String toString()
    {
        return "stored " + Arrays.toString(stored) + " of " + Arrays.toString(asked);
    }
}
