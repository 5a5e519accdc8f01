package io.perigee.client.internal.lowlatency.processor;

import io.perigee.client.ProcessorListener;
import io.perigee.client.internal.lowlatency.subscribe.queue.StepInput;

import java.util.List;

/**
 * The unanswered steps of a session in their order, with a row for each of their input queues.
 */
final class InFlightSteps
{
    private static final int MAX_ROWS = 2048;
    private static final int MASK = MAX_ROWS - 1;

    private final long[] sequences = new long[MAX_ROWS];
    private final long[] nextOffsets = new long[MAX_ROWS];
    private final StepInput[] inputs = new StepInput[MAX_ROWS];
    private int head;
    private int tail;
    private int stepCount;

    int size()
    {
        return stepCount;
    }

    boolean hasRoom(final int rowCount)
    {
        return tail - head + rowCount <= MAX_ROWS;
    }

    /** @param rows at least one. */
    void add(final long sequence, final List<StepInput> rows)
    {
        for (int i = 0; i < rows.size(); i++)
        {
            final int slot = tail++ & MASK;
            sequences[slot] = sequence;
            inputs[slot] = rows.get(i);
            nextOffsets[slot] = inputs[slot].handledOffset();
            inputs[slot].onSent();
        }
        stepCount++;
    }

    boolean contains(final long sequence)
    {
        for (int i = head; i != tail; i++)
        {
            if (sequence == sequences[i & MASK])
            {
                return true;
            }
        }
        return false;
    }

    /** A step is stored, and so are all before it. */
    void onStored(final long sequence, final ProcessorListener listener)
    {
        while (head != tail && sequences[head & MASK] <= sequence)
        {
            final int slot = head++ & MASK;
            stepCount -= head == tail || sequences[head & MASK] != sequences[slot] ? 1 : 0;
            inputs[slot].onStored(nextOffsets[slot], listener);
        }
    }

    /** The inputs of a refused step become suspects. */
    void onRefused(final long sequence)
    {
        for (int i = head; i != tail; i++)
        {
            if (sequence == sequences[i & MASK])
            {
                inputs[i & MASK].suspectBefore(nextOffsets[i & MASK]);
            }
        }
    }

    void clear()
    {
        head = tail;
        stepCount = 0;
    }
}
