package io.perigee.perf.compare;

import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.RateSearch;
import io.perigee.perf.scenario.RateSearch.Probe;
import io.perigee.perf.scenario.Spread;

import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/**
 * The p99 by rate of both sides of a sweep, as SVG with logarithmic axes.
 */
final class SweepPlot
{
    private static final int WIDTH = 800;
    private static final int HEIGHT = 500;
    private static final double LEFT = 80;
    private static final double RIGHT = WIDTH - 50;
    private static final double TOP = 76;
    private static final double BOTTOM = HEIGHT - 76;
    /** Distinct with any colour vision. */
    private static final List<String> COLOURS = List.of("#0072b2", "#d55e00");
    private static final String INK = "#222222";
    private static final String GRID = "#e4e4e4";
    private static final String SOLID = "none";

    private final StringBuilder svg = new StringBuilder();
    private final RowResult result;
    private final double limitUs;
    private final Axis rates;
    private final Axis times;

    private SweepPlot(final RowResult result)
    {
        this.result = result;
        this.limitUs = RateSearch.of(result.row().subject().settings()).limitUs();
        final List<Probe> all = result.row().sides().stream().flatMap((side) -> probes(side).stream()).toList();
        this.rates = Axis.around(all.stream().mapToDouble(Probe::rate), LEFT, RIGHT);
        this.times = Axis.around(
            DoubleStream.concat(all.stream().mapToDouble(Probe::p99Us), DoubleStream.of(limitUs)), BOTTOM, TOP);
    }

    /** @param result with at least one pair. */
    static String svg(final RowResult result)
    {
        return new SweepPlot(result).draw();
    }

    private String draw()
    {
        add("<svg xmlns='http://www.w3.org/2000/svg' width='%d' height='%d' viewBox='0 0 %1$d %2$d' " +
            "font-family='sans-serif' font-size='12'>", WIDTH, HEIGHT);
        add("<rect width='100%%' height='100%%' fill='white'/>");
        add("<text x='%.1f' y='28' font-size='15' font-weight='bold'>%s</text>", LEFT, result.row().load());
        drawAxes();
        IntStream.range(0, COLOURS.size()).forEach(this::drawSide);
        text(LEFT, HEIGHT - 12, "start", INK,
            "Dots: all probes. Curves: their medians. Dotted: the median of the runs' highest rates. Pairs of runs: " +
            result.pairCount() + ".");
        add("</svg>");
        return svg.toString();
    }

    private void drawAxes()
    {
        for (final double rate : rates.ticks())
        {
            line(rates.pixel(rate), TOP, rates.pixel(rate), BOTTOM, GRID, SOLID);
            text(rates.pixel(rate), BOTTOM + 18, "middle", INK, ComparisonTable.scaled(rate, "", "k", "M"));
        }
        for (final double micros : times.ticks())
        {
            line(LEFT, times.pixel(micros), RIGHT, times.pixel(micros), GRID, SOLID);
            text(LEFT - 8, times.pixel(micros) + 4, "end", INK, ComparisonTable.exactTime(micros));
        }
        line(LEFT, TOP, LEFT, BOTTOM, INK, SOLID);
        line(LEFT, BOTTOM, RIGHT, BOTTOM, INK, SOLID);
        text(LEFT - 8, TOP - 12, "end", INK, "p99");
        text((LEFT + RIGHT) / 2, BOTTOM + 38, "middle", INK, "messages per second");
        line(LEFT, times.pixel(limitUs), RIGHT, times.pixel(limitUs), INK, "6 4");
        text(RIGHT + 6, times.pixel(limitUs) + 4, "start", INK, "limit");
    }

    private void drawSide(final int index)
    {
        final Side side = result.row().sides().get(index);
        final String colour = COLOURS.get(index);
        final List<Probe> probes = probes(side);
        probes.forEach((probe) -> add("<circle cx='%.1f' cy='%.1f' r='2.5' fill='%s' fill-opacity='0.4'/>",
            rates.pixel(probe.rate()), times.pixel(probe.p99Us()), colour));

        add("<polyline fill='none' stroke='%s' stroke-width='2' stroke-linejoin='round' points='", colour);
        for (final long rate : probes.stream().mapToLong(Probe::rate).distinct().sorted().toArray())
        {
            final Spread p99 =
                Spread.of(probes.stream().filter((probe) -> rate == probe.rate()).mapToDouble(Probe::p99Us).toArray());
            add("%.1f,%.1f", rates.pixel(rate), times.pixel(p99.median()));
        }
        add("'/>");

        final Spread highest = result.highestRate(side);
        if (highest.median() >= rates.min)
        {
            line(rates.pixel(highest.median()), TOP, rates.pixel(highest.median()), BOTTOM, colour, "2 3");
        }
        final double legendX = LEFT + index * (RIGHT - LEFT) / 2;
        add("<rect x='%.1f' y='46' width='18' height='4' fill='%s'/>", legendX, colour);
        text(legendX + 24, 52, "start", colour, side.title() + ": " +
            (0 == highest.max() ? "no rate passed" : ComparisonTable.spread(highest) + " /s"));
    }

    private List<Probe> probes(final Side side)
    {
        return result.runs(side).stream().flatMap((run) -> run.steps().stream()).map(LoadResult::probe).toList();
    }

    private void line(
        final double x1, final double y1, final double x2, final double y2, final String colour, final String dashes)
    {
        add("<path d='M%.1f %.1fL%.1f %.1f' stroke='%s' stroke-dasharray='%s'/>", x1, y1, x2, y2, colour, dashes);
    }

    private void text(final double x, final double y, final String anchor, final String colour, final String text)
    {
        add("<text x='%.1f' y='%.1f' text-anchor='%s' fill='%s'>%s</text>", x, y, anchor, colour, text);
    }

    private void add(final String format, final Object... values)
    {
        svg.append(String.format(Locale.ROOT, format, values)).append('\n');
    }

    private record Axis(double min, double max, double minPixel, double maxPixel)
    {
        /** A factor at both ends, wide enough that even a single value has a tick. */
        private static final double MARGIN = 1.6;
        private static final double MAX_FINE_SPAN = 1e5;

        static Axis around(final DoubleStream values, final double minPixel, final double maxPixel)
        {
            final DoubleSummaryStatistics range = values.map((value) -> Math.max(1, value)).summaryStatistics();
            return new Axis(range.getMin() / MARGIN, range.getMax() * MARGIN, minPixel, maxPixel);
        }

        double pixel(final double value)
        {
            return minPixel + (maxPixel - minPixel) * Math.log(Math.max(min, value) / min) / Math.log(max / min);
        }

        double[] ticks()
        {
            return DoubleStream.iterate(1, (decade) -> decade <= max, (decade) -> 10 * decade)
                .flatMap((decade) -> max / min > MAX_FINE_SPAN ?
                    DoubleStream.of(decade) : DoubleStream.of(decade, 2 * decade, 5 * decade))
                .filter((tick) -> tick >= min && tick <= max).toArray();
        }
    }
}
