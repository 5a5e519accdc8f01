package io.perigee.perf.compare;

import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadResult;
import org.junit.jupiter.api.Test;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;

class UseCaseRowsTest
{
    private static final Method METHOD = new Method(5, 1, "a");

    private final List<Row> rows =
        Stream.of("steps", "watch", "compare").flatMap((it) -> Rows.read(it, (side) -> side).stream()).toList();

    @Test
    void shouldShareADirectoryWithTheOtherRows()
    {
        final List<String> ids = rows.stream().map(Row::id).toList();

        assertEquals(ids.stream().distinct().toList(), ids);
    }

    @Test
    void shouldGiveKafkaItsOwnWarmUp()
    {
        final Map<String, Long> warmUps = new HashMap<>();
        final Comparison comparison = new Comparison(rows, null, "", (side, settings) ->
        {
            warmUps.put(side.title(), settings.get(LoadKey.WARMUP_NS));
            return new LoadResult("e2e").judge();
        }, new PrintWriter(new StringWriter()));

        comparison.measure(rows.stream().filter((row) -> "kafka".equals(row.name())).toList(), METHOD, 1);

        assertEquals(Map.of("Perigee", 5L, "Kafka", 120_000_000_000L), warmUps);
    }
}
