package io.perigee.perf.scenario;

import java.util.List;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * The search for the highest rate whose p99 stays below a limit, as a function of the probes so far. It doubles the
 * rate, and then bisects between the highest rate that has passed and the next one.
 * <p>
 * Two of three probes decide about a rate, so one stall or one lucky probe changes nothing. A p99 need not grow with
 * the rate, so the doubling ends only at saturation, or at the second failed rate in a row after one that has passed.
 *
 * @param limitNs of the p99.
 * @param minRate that is tried first, in messages per second; at least 1.
 * @param maxRate that is tried; at least the first.
 */
public record RateSearch(long limitNs, long minRate, long maxRate)
{
    private static final int MAJORITY = 2;
    private static final int MAX_FAILED_RATES = 2;
    /** They narrow a factor of 2 to 9 %. */
    private static final int BISECTIONS = 3;
    private static final double MIN_SUSTAINED_SHARE = 0.9;
    private static final double NANOS_PER_MICRO = 1_000;

    /**
     * One measurement.
     *
     * @param rate         of the schedule.
     * @param achievedRate of the publisher.
     * @param p99Us        from the intended send times.
     */
    public record Probe(long rate, double achievedRate, double p99Us)
    {
        boolean isSaturated()
        {
            return achievedRate < MIN_SUSTAINED_SHARE * rate;
        }
    }

    /** The search of a run; null if it has none. */
    public static RateSearch of(final LoadSettings settings)
    {
        final String[] parts = settings.get(LoadKey.RATE_SEARCH).split(" ");
        return parts[0].isEmpty() ? null :
            new RateSearch(Long.parseLong(parts[0]), Long.parseLong(parts[1]), Long.parseLong(parts[2]));
    }

    /** The settings of a run whose steps this search chooses. */
    public LoadSettings applyTo(final LoadSettings settings)
    {
        return settings.copy().with(LoadKey.RATE, minRate)
            .with(LoadKey.RATE_SEARCH, limitNs + " " + minRate + " " + maxRate);
    }

    public double limitUs()
    {
        return limitNs / NANOS_PER_MICRO;
    }

    /** No search needs more probes. */
    public int maxProbes()
    {
        final int doublings = Long.SIZE - Long.numberOfLeadingZeros(maxRate / minRate);
        return (2 * MAJORITY - 1) * (1 + doublings + BISECTIONS);
    }

    /** The rate of the next probe; empty at the end of the search. */
    public OptionalLong nextRate(final List<Probe> probes)
    {
        long passed = 0;
        int failedRates = 0;
        for (long rate = minRate; isDecided(probes, rate); rate = above(rate))
        {
            passed = passes(probes, rate) ? rate : passed;
            failedRates = 0 == passed || rate == passed ? 0 : failedRates + 1;
            if (maxRate == rate || MAX_FAILED_RATES == failedRates || hasMajority(probes, rate, Probe::isSaturated))
            {
                return 0 == passed ? OptionalLong.empty() : bisect(probes, passed);
            }
        }

        final long last = probes.isEmpty() ? minRate : probes.get(probes.size() - 1).rate;
        return OptionalLong.of(isDecided(probes, last) ? above(last) : last);
    }

    /** The highest rate that has passed; 0 if none has. */
    public long highestRate(final List<Probe> probes)
    {
        return probes.stream().mapToLong(Probe::rate).filter((rate) -> passes(probes, rate)).max().orElse(0);
    }

    private OptionalLong bisect(final List<Probe> probes, final long passed)
    {
        long low = passed;
        long high = above(passed);
        for (int i = 0; i < BISECTIONS; i++)
        {
            final long middle = Math.round(Math.sqrt((double)low * high));
            if (!isDecided(probes, middle))
            {
                return OptionalLong.of(middle);
            }

            if (passes(probes, middle))
            {
                low = middle;
            }
            else
            {
                high = middle;
            }
        }

        return OptionalLong.empty();
    }

    private long above(final long rate)
    {
        return Math.min(2 * rate, maxRate);
    }

    private boolean isDecided(final List<Probe> probes, final long rate)
    {
        return passes(probes, rate) || hasMajority(probes, rate, Predicate.not(this::isGood));
    }

    private boolean passes(final List<Probe> probes, final long rate)
    {
        return hasMajority(probes, rate, this::isGood);
    }

    private boolean isGood(final Probe probe)
    {
        return probe.p99Us < limitUs() && !probe.isSaturated();
    }

    private static boolean hasMajority(final List<Probe> probes, final long rate, final Predicate<Probe> condition)
    {
        return probes.stream().filter((probe) -> rate == probe.rate).filter(condition).count() >= MAJORITY;
    }
}
