package io.perigee.perf.gate;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * The ratios of the pairs on a logarithmic axis, as text, because the summary of a CI job cannot include local images.
 */
final class PairPlot
{
    private static final int COLUMNS_PER_BUDGET = 10;
    private static final int CENTRE = 3 * COLUMNS_PER_BUDGET;
    private static final int WIDTH = 2 * CENTRE + 1;

    private final double logPerColumn;
    private final int limitColumn;

    private PairPlot(final double limit)
    {
        logPerColumn = Math.abs(Math.log(limit)) / COLUMNS_PER_BUDGET;
        limitColumn = column(limit);
    }

    static List<String> lines(final List<Pair> pairs, final Metric metric, final Estimate estimate, final double limit)
    {
        final PairPlot plot = new PairPlot(limit);
        final List<String> lines = new ArrayList<>(List.of(
            String.format(Locale.ROOT, "%s, candidate / baseline    | is 1.00    : is %.2f", metric.label(), limit)));
        for (int i = 0; i < pairs.size(); i++)
        {
            final double ratio = pairs.get(i).ratio(metric);
            lines.add(plot.line("pair " + (i + 1), ratio, ratio, ratio));
        }
        lines.add(plot.line("all", estimate.ratio(), estimate.low(), estimate.high()));
        return lines;
    }

    private String line(final String label, final double ratio, final double low, final double high)
    {
        final char[] row = " ".repeat(WIDTH).toCharArray();
        Arrays.fill(row, column(low), column(high) + 1, '=');
        row[CENTRE] = '|';
        row[limitColumn] = ':';
        final int column = column(ratio);
        row[column] = 0 == column ? '<' : WIDTH - 1 == column ? '>' : 'o';
        return String.format(Locale.ROOT, "%-7s %6.3f  %s", label, ratio, new String(row)).stripTrailing();
    }

    private int column(final double ratio)
    {
        return (int)Math.max(0, Math.min(WIDTH - 1, CENTRE + Math.round(Math.log(ratio) / logPerColumn)));
    }
}
