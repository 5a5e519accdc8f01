package io.perigee.sim;

import java.util.stream.LongStream;

/**
 * The seeds of a simulation test: a given one to replay, or the first N.
 */
public final class Seeds
{
    /** Names a single seed. */
    public static final String SEED_PROP_NAME = "perigee.sim.seed";
    /** Names the number of seeds. */
    public static final String SEEDS_PROP_NAME = "perigee.sim.seeds";
    /** Names the first seed, so that a soak does not repeat earlier seeds. */
    public static final String FIRST_SEED_PROP_NAME = "perigee.sim.first.seed";

    private Seeds()
    {
    }

    /** Whether a single seed is replayed, without statistics. */
    public static boolean isReplay()
    {
        return null != Long.getLong(SEED_PROP_NAME);
    }

    /** The number of seeds or rounds of a test: {@code full} in {@code scripts/test --long}, otherwise {@code few}. */
    public static int count(final int few, final int full)
    {
        return Boolean.getBoolean("test.long") ? full : few;
    }

    /**
     * The seeds to run.
     *
     * @param count of seeds, unless a property sets another one.
     */
    public static LongStream all(final int count)
    {
        final Long seed = Long.getLong(SEED_PROP_NAME);
        if (null != seed)
        {
            return LongStream.of(seed);
        }

        final long first = Long.getLong(FIRST_SEED_PROP_NAME, 1);
        return LongStream.range(first, first + Integer.getInteger(SEEDS_PROP_NAME, count));
    }

    /**
     * Command that replays one seed.
     *
     * @param test class of the test.
     * @param seed to run.
     */
    public static String replayCommand(final Class<?> test, final long seed)
    {
        return "mvn -q -pl core -am test -Dtest=" + test.getSimpleName() +
            " -Dsurefire.failIfNoSpecifiedTests=false -D" + SEED_PROP_NAME + '=' + seed;
    }
}
