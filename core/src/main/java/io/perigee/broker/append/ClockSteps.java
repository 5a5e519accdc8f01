package io.perigee.broker.append;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The places where the store times of a log may have advanced by more than the elapsed time. With them an age converts
 * to a store time that is never too late. Immutable.
 *
 * @param forward  the oldest first.
 * @param backMs   sum of the steps back; only its differences have a meaning.
 * @param gapEndMs the store time after the last gap that no clock has measured, less the steps back since; 0 for none.
 */
public record ClockSteps(List<Step> forward, long backMs, long gapEndMs)
{
    static final int MAX_COUNT = 8;
    static final ClockSteps NONE = new ClockSteps(List.of(), 0, 0);

    /**
     * A step forward.
     *
     * @param endMs  the store time after it.
     * @param sizeMs more than 0.
     */
    public record Step(long endMs, long sizeMs)
    {
    }

    /** The sum of the steps forward after a store time. */
    public long forwardSinceMs(final long storeTimestampMs)
    {
        return forward.stream().filter((step) -> step.endMs > storeTimestampMs).mapToLong(Step::sizeMs).sum();
    }

    ClockSteps withGap(final long endMs)
    {
        return new ClockSteps(forward, backMs, endMs);
    }

    /** Add a step, which goes back if its size is negative. */
    ClockSteps with(final long endMs, final long sizeMs)
    {
        if (sizeMs <= 0)
        {
            final long fallMs = Math.max(0, -sizeMs - RecordWriter.MAX_HOLD_MS);
            return new ClockSteps(
                forward.stream().map((step) -> new Step(step.endMs - fallMs, step.sizeMs)).toList(), backMs - sizeMs,
                Math.max(0, gapEndMs + sizeMs));
        }

        final List<Step> steps = new ArrayList<>(forward);
        steps.add(new Step(endMs, sizeMs));
        if (steps.size() > MAX_COUNT)
        {
            mergeClosest(steps);
        }

        return new ClockSteps(List.copyOf(steps), backMs, gapEndMs);
    }

    /** A moment between the two steps then converts to an earlier time than necessary. */
    private static void mergeClosest(final List<Step> steps)
    {
        final int index = IntStream.range(1, steps.size()).boxed()
            .min(Comparator.comparingLong((i) -> steps.get(i).endMs - steps.get(i).sizeMs - steps.get(i - 1).endMs))
            .orElseThrow();
        final Step later = steps.remove(index);
        final Step earlier = steps.get(index - 1);
        steps.set(index - 1, new Step(Math.max(earlier.endMs, later.endMs), earlier.sizeMs + later.sizeMs));
    }
}
