package io.perigee.perf.scenario;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The lengths of the bodies of a load: ranges, each with a weight.
 *
 * @param ranges at least one.
 */
public record Sizes(List<Range> ranges)
{
    /**
     * Lengths that are equally frequent.
     *
     * @param min    in bytes.
     * @param max    in bytes, inclusive.
     * @param weight of the whole range beside the others.
     */
    public record Range(int min, int max, int weight)
    {
    }

    public static Sizes of(final LoadSettings settings)
    {
        if (settings.get(LoadKey.SIZES).isEmpty())
        {
            final int size = settings.get(LoadKey.SIZE_BYTES);
            return new Sizes(List.of(settings.has(LoadKey.MIXED) ? new Range(40, 400, 1) : new Range(size, size, 1)));
        }
        return new Sizes(Stream.of(settings.get(LoadKey.SIZES).split(" "))
            .map((range) -> Stream.of(range.split("[-:]")).mapToInt(Integer::parseInt).toArray())
            .map((parts) -> new Range(parts[0], parts[1], parts[2])).toList());
    }

    public LoadSettings applyTo(final LoadSettings settings)
    {
        return settings.with(LoadKey.SIZE_BYTES, mean()).with(LoadKey.SIZES, ranges.stream()
            .map((range) -> range.min + "-" + range.max + ":" + range.weight).collect(Collectors.joining(" ")));
    }

    public int min()
    {
        return ranges.stream().mapToInt(Range::min).min().orElseThrow();
    }

    public int max()
    {
        return ranges.stream().mapToInt(Range::max).max().orElseThrow();
    }

    public int mean()
    {
        return (int)(ranges.stream().mapToDouble((it) -> (it.min + it.max) / 2.0 * it.weight).sum() / totalWeight());
    }

    /** The length that a share of the bodies, from 0 to less than 1, comes before. */
    public int at(final double share)
    {
        double rest = share * totalWeight();
        for (final Range range : ranges)
        {
            if (rest < range.weight)
            {
                return range.min + (int)(rest / range.weight * (range.max - range.min + 1));
            }
            rest -= range.weight;
        }
        return max();
    }

    private long totalWeight()
    {
        return ranges.stream().mapToLong(Range::weight).sum();
    }
}
