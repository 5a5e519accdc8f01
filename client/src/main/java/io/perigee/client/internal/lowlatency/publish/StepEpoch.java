package io.perigee.client.internal.lowlatency.publish;

import org.agrona.collections.LongHashSet;

/**
 * The steps of a publisher between two rewinds. Once one has failed, no later one may be stored. The broker enforces
 * that within a session; this class carries it into the next one.
 */
final class StepEpoch
{
    /** Public sequences of the unanswered steps of this epoch, until one fails. */
    private final LongHashSet unanswered = new LongHashSet();
    private int number;
    private boolean hasFailed;

    int number()
    {
        return number;
    }

    boolean hasFailed()
    {
        return hasFailed;
    }

    /** Whether the steps of an epoch may still be stored. Each earlier epoch has ended with a failure. */
    boolean isOpen(final int epoch)
    {
        return number == epoch && !hasFailed;
    }

    void onSent(final long sequence)
    {
        unanswered.add(sequence);
    }

    /** Consecutive sends of any kind are answered. */
    void onAnswer(final long sequence, final int count, final boolean isStored)
    {
        for (int i = 0; i < count && !unanswered.isEmpty(); i++)
        {
            if (unanswered.remove(sequence + i) && !isStored)
            {
                hasFailed = true;
                unanswered.clear();
            }
        }
    }

    void rewind()
    {
        if (hasFailed)
        {
            hasFailed = false;
            number = number + 1 & Integer.MAX_VALUE;
        }
    }
}
