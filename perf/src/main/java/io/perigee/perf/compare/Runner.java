package io.perigee.perf.compare;

import io.perigee.perf.scenario.LoadResult;

import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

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
     * Run the rounds from one index to before another.
     *
     * @param rig     does one run of a side.
     * @param onRound gets the results of each round in the order of the sides, and returns whether to go on.
     */
    public static <S> void run(
        final List<S> sides,
        final int firstRound,
        final int rounds,
        final Function<S, LoadResult> rig,
        final Predicate<List<LoadResult>> onRound)
    {
        boolean isGoingOn = true;
        for (int round = firstRound; round < rounds && isGoingOn; round++)
        {
            final LoadResult[] results = new LoadResult[sides.size()];
            for (int i = 0; i < results.length; i++)
            {
                final int side = 0 == round % 2 ? i : results.length - 1 - i;
                results[side] = rig.apply(sides.get(side));
            }
            isGoingOn = onRound.test(List.of(results));
        }
    }
}
