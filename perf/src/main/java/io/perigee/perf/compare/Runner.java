package io.perigee.perf.compare;

import io.perigee.perf.scenario.LoadResult;

import java.util.List;
import java.util.function.Function;

/**
 * Repeats the runs of all commands except the gate. It runs the sides in turn, so that changes of the machine affect
 * all of them. Every other round is in reverse order, so that no side always follows the same one.
 */
public final class Runner
{
    private Runner()
    {
    }

    /**
     * Run each side once.
     *
     * @param index of the round.
     * @param rig   does one run of a side.
     * @return the results in the order of the sides.
     */
    public static <S> List<LoadResult> round(final List<S> sides, final int index, final Function<S, LoadResult> rig)
    {
        final LoadResult[] results = new LoadResult[sides.size()];
        for (int i = 0; i < results.length; i++)
        {
            final int side = 0 == index % 2 ? i : results.length - 1 - i;
            results[side] = rig.apply(sides.get(side));
        }
        return List.of(results);
    }
}
