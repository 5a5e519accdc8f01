package io.perigee.perf.report;

import io.perigee.perf.scenario.LatencySummary;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.workload.WorkloadFile;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Each directory of {@code released} has a workload file, and the result that this release has saved for it. */
class ReleasedFilesTest
{
    private static final Path RELEASED = Path.of("src", "test", "resources", "released");

    @ParameterizedTest
    @ValueSource(strings = {"0.5", "0.6"})
    void shouldReadSameLoadsFromWorkloadOfRelease(final String version)
    {
        final List<List<LoadResult>> saved = List.copyOf(Results.read(RELEASED.resolve(version)).runsByLoad().values());
        final List<LoadSettings> loads = loads(version);

        assertEquals(saved.size(), loads.size());
        for (int i = 0; i < loads.size(); i++)
        {
            final JsonNode settings = loads.get(i).toJson();
            // The run adds the size of the heap to the flags.
            ((ObjectNode)saved.get(i).get(0).json().path("settings")).without("flags")
                .forEachEntry((key, value) -> assertEquals(value.toString(), settings.path(key).toString(), key));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"0.5 | 17,200 (10,900-21,600)", "0.6 | 8,700 (6,900-8,990)"})
    void shouldCompareResultOfReleaseWithNewOne(final String version, final String throughput)
    {
        final ObjectNode json = JsonNodeFactory.instance.objectNode();
        for (final LoadSettings load : loads(version))
        {
            json.withArray("/runs").add(new LoadResult("e2e").settings(load.toJson())
                .rates(load.get(LoadKey.RATE), 1_000).latency(new LatencySummary(Map.of("p50", 50.0, "p99", 100.0)))
                .judge().json());
        }

        final Report report = Report.ofSaved(Results.read(RELEASED.resolve(version)), new Results("new", json));

        assertEquals(List.of(), report.failures());
        for (final String text : List.of(report.text(), report.html()))
        {
            assertTrue(text.contains("1,000 messages/s") && text.contains(throughput), text);
        }
    }

    private static List<LoadSettings> loads(final String version)
    {
        return WorkloadFile.read(RELEASED.resolve(version).resolve("workload.yaml")).get(0).loads("");
    }
}
