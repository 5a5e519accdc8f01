package io.perigee.perf.cost;

import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.nio.file.Path;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;

class TailMeterTest
{
    private static final long SERVER = -1;

    @Test
    void shouldNotBlameSleepingThreadsThatCarryMessages(@TempDir final Path directory)
    {
        final ObjectNode json = JsonNodeFactory.instance.objectNode();
        final TailMeter meter = new TailMeter(new LoadSettings().with(LoadKey.SERVER_PIDS, List.of(SERVER))
            .with(LoadKey.FLUSH, "async").with(LoadKey.RESULT_DIRECTORY, directory));

        meter.addTo(json, List.of(
            thread(SERVER, "C2 CompilerThre", 500), thread(SERVER, "perigee-hot", 50),
            thread(SERVER, "perigee-flusher", 7), thread(CostMeter.SELF, "perf-publisher", 40),
            thread(CostMeter.SELF, "perf-subscriber", 30), thread(CostMeter.SELF, "aeron-client", 2)),
            0, 1_000_000_000);

        assertEquals(7, json.at("/tail/servers/threadsMs").asDouble());
        assertEquals(2, json.at("/tail/load/threadsMs").asDouble());
    }

    private static ThreadCosts thread(final long pid, final String name, final long cpuMs)
    {
        return new ThreadCosts(pid, name, cpuMs * 1_000_000, 1, 1);
    }
}
