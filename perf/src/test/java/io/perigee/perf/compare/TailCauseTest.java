package io.perigee.perf.compare;

import io.perigee.perf.scenario.LoadResult;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;

import static org.junit.jupiter.api.Assertions.assertTrue;

class TailCauseTest
{
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        # p99 | placed | compilers | pauses | threads | machine | stolen | the text has
        50    | false  | 90        | 0      | 0       | 0       | 0      | none
        900   | false  | 40        | 0      | 30      | 10      | 0      | compilers, with 40.0 of the 80.0 ms
        900   | false  | 40        | 0      | 30      | 10      | 0      | --warmup auto
        900   | false  | 0         | 50     | 30      | 10      | 0      | allocate less
        900   | false  | 10        | 0      | 30      | 10      | 0      | --placed
        900   | false  | 0         | 0      | 5       | 30      | 0      | --placed
        900   | false  | 0         | 0      | 5       | 30      | 0.02   | not shared with other guests
        900   | true   | 90        | 0      | 90      | 10      | 0      | off the hot cores
        900   | true   | 90        | 0      | 90      | 1       | 0      | check the disk
        """)
    void shouldNameTheLargestCauseAndItsStep(final double p99, final boolean isPlaced, final double compilers,
        final double pauses, final double threads, final double machine, final double stolen, final String part)
    {
        final ObjectNode json = JsonNodeFactory.instance.objectNode().put("failed", false).put("stolenCores", stolen);
        json.putObject("latencyUs").put("p50", 10).put("p99", p99);
        json.putObject("settings").put("placed", isPlaced);
        final ObjectNode tail = json.putObject("tail").put("machineMs", machine);
        // A server that is no JVM has only threads.
        tail.putObject("servers").put("threadsMs", threads);
        tail.putObject("load").put("threadsMs", 0).put("compilersMs", compilers).put("pausesMs", pauses);

        final String text = TailCause.of(List.of(new LoadResult(json))).map(TailCause::toString).orElse("none");
        assertTrue(text.contains(part), text);
    }
}
