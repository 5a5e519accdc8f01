package io.perigee.server.command.print;

import io.perigee.client.StageLatency;
import io.perigee.server.terminal.Table;

import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The percentiles of each stage of some brokers.
 */
public final class LatencyTable
{
    private static final double[] PERCENTS = {50, 90, 99, 99.9, 100};
    private static final double NS_PER_US = 1e3;
    private static final double NS_PER_MS = 1e6;

    private LatencyTable()
    {
    }

    /**
     * @param brokerColumn head and name of the first column.
     */
    public static String text(
        final Map<String, List<StageLatency>> byBroker, final String brokerColumn, final boolean isJson)
    {
        final Table table = new Table(brokerColumn, "STAGE", "SAMPLES",
            "P50=p50Ns", "P90=p90Ns", "P99=p99Ns", "P99.9=p999Ns", "MAX=maxNs");
        byBroker.forEach((broker, stages) -> stages.forEach((stage) -> table.row(cells(broker, stage, isJson))));

        return table.text(isJson);
    }

    private static Object[] cells(final String broker, final StageLatency stage, final boolean isJson)
    {
        final Object[] cells = {broker, stage.stage(), stage.count(), null, null, null, null, null};
        for (int i = 0; i < PERCENTS.length && stage.count() > 0; i++)
        {
            final long latencyNs = stage.valueAtPercentile(PERCENTS[i]);
            cells[cells.length - PERCENTS.length + i] = isJson ? (Object)latencyNs : text(latencyNs);
        }

        return cells;
    }

    private static String text(final long latencyNs)
    {
        return latencyNs < NS_PER_MS ? String.format(Locale.ROOT, "%.2f us", latencyNs / NS_PER_US) :
            String.format(Locale.ROOT, "%.2f ms", latencyNs / NS_PER_MS);
    }
}
