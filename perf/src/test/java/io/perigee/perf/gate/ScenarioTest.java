package io.perigee.perf.gate;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;

class ScenarioTest
{
    private final List<String> loads = new ArrayList<>();

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"[p50, cpu]", "[CPU, P50]", "p50, cpu", "\"p50 cpu\"", "['p50', 'cpu']", "p50;cpu",
        "\"[p50, cpu]\""})
    void shouldReadMetricsInAnyForm(final String metrics) throws IOException
    {
        assertEquals(List.of("p50", "cpu"), read("rig = ack\rMetrics = " + metrics + "\r").metrics());
    }

    @ParameterizedTest
    @ValueSource(strings = {"[0, 2-3]", "0,2-3", "\"0, 2 - 3\"", "'0 2-3'"})
    void shouldReadCoresInAnyForm(final String cpus) throws IOException
    {
        read("rig = 'ack --jvm-options=-XX:+A'\r\ncontrol = None\r\ncpus = " + cpus);

        assertEquals(List.of("ack --jvm-options=-XX:+A on 0,2-3"), loads);
    }

    @Test
    void shouldKeepTheDefinitionThatRecordingsHave() throws IOException
    {
        assertEquals("{\"command\":\"run\",\"metrics\":[\"p50\"],\"timeout\":60000}",
            read("timeout = 60000\nmetrics = [p50]\ncommand = run # it").definition());
    }

    @Test
    void shouldReadABudgetForEachMetric() throws IOException
    {
        final Budgets budgets =
            read("command = run\nbudget = 20%\nbudget.p99 = 50 %\nbudget.p99.9 = \"200%\"").budgets().with("cpu=5%");

        assertEquals(List.of(0.2, 0.5, 2.0, 0.05),
            Stream.of(Metric.P50, Metric.P99, Metric.P999, Metric.CPU).map(budgets::of).toList());
    }

    private Scenario read(final String text) throws IOException
    {
        final Path file = Files.write(directory.resolve("a.conf"), text.getBytes(StandardCharsets.UTF_16));
        return Scenario.read(file, (arguments, launcher, isControl) ->
        {
            loads.add(arguments + (launcher.isEmpty() ? "" : " on " + launcher.get(launcher.size() - 1)));
            return null;
        });
    }
}
