package io.perigee.perf.compare;

import io.perigee.perf.scenario.MedianInterval;
import io.perigee.perf.scenario.Spread;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Locale;

/**
 * Formats results as JSON, with the content of the {@link ComparisonTable} and without the single runs.
 */
final class ComparisonJson
{
    private ComparisonJson()
    {
    }

    static JsonNode of(final List<RowResult> results, final JsonNode environment)
    {
        final ObjectNode json = JsonNodeFactory.instance.objectNode().set("environment", environment);
        final ArrayNode rows = json.putArray("rows");
        results.forEach((result) -> add(rows.addObject(), result));
        ComparisonTable.methods(results).forEach(json.putArray("notes")::add);
        return json;
    }

    private static void add(final ObjectNode json, final RowResult result)
    {
        final Row row = result.row();
        json.put("row", row.name())
            .put("load", row.load())
            .put("rate", row.step().rate())
            .put("figure", row.figure().name().toLowerCase(Locale.ROOT))
            .put("pairs", result.pairCount())
            .put("method", result.method().isInTurns() ? "turns" : "separate")
            .put("result", ComparisonTable.verdict(result));
        if (result.pairCount() > 0)
        {
            put(json.putObject("perigee"), result.subject());
        }
        if (result.pairCount() > 0 && null != row.reference())
        {
            put(json.putObject("peer").put("name", row.reference().title()), result.reference());
            final MedianInterval ratio = result.ratio();
            final ObjectNode fields = json.putObject("ratio");
            put(fields, "median", ratio.median());
            put(fields, "low", ratio.low());
            put(fields, "high", ratio.high());
        }
    }

    private static void put(final ObjectNode json, final Spread spread)
    {
        put(json, "median", spread.median());
        put(json, "min", spread.min());
        put(json, "max", spread.max());
    }

    private static void put(final ObjectNode json, final String key, final double value)
    {
        if (Double.isFinite(value))
        {
            json.put(key, value);
        }
    }
}
