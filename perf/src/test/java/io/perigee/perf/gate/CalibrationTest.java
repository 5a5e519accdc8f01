package io.perigee.perf.gate;

import io.perigee.perf.gate.Recording.Kind;
import io.perigee.process.RunException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.node.JsonNodeFactory;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Random;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * All runs here are synthetic: log-normal noise from a seed.
 */
class CalibrationTest
{
    private final Random random = new Random(1);
    private int runsUntilFailure = Integer.MAX_VALUE;

    @TempDir
    private Path directory;

    @Test
    void shouldFindSteadyMachineFit()
    {
        final Calibration calibration = new Calibration(record(0.03, 0.1, 200));

        assertTrue(calibration.isFit(), calibration.table());
        assertEquals(1.1, calibration.delayedRatio(), 0.01);
    }

    @Test
    void shouldFindNoisyMachineUnfit()
    {
        final Calibration calibration = new Calibration(record(0.2, 0.1, 200));

        assertFalse(calibration.isFit(), calibration.table());
        assertTrue(calibration.share(Kind.DELAYED, Verdict.INCONCLUSIVE) > 0.5, calibration.table());
    }

    @Test
    void shouldContinueAfterAFailedRun()
    {
        runsUntilFailure = 2;
        assertThrows(RunException.class, () -> record(0, 0.1, 12));
        final Recording recording = record(0, 0.1, 12);

        assertEquals(12, recording.samples(Kind.IDENTICAL).size());
        assertEquals(2, recording.samples(Kind.CONTROL).size());
        assertEquals(6, recording.pairs(Kind.IDENTICAL, Kind.DELAYED, true).size());
        assertEquals(6, recording.pairs(Kind.IDENTICAL, Kind.DELAYED, false).size());
        assertEquals(5, recording.pairs(Kind.IDENTICAL, Kind.IDENTICAL, true).size());
    }

    @Test
    void shouldRefuseOtherBudgetAndDamagedLine() throws IOException
    {
        record(0, 0.1, 1);
        assertThrows(IllegalArgumentException.class, () -> new Calibration(new Recording(file())));
        assertThrows(IllegalArgumentException.class, () -> record(0, 0.2, 2));

        Files.writeString(file(), "{\"kind\":\"del", StandardOpenOption.APPEND);
        final String message = assertThrows(IllegalArgumentException.class, () -> new Recording(file())).getMessage();
        assertTrue(message.startsWith("line 4 of "), message);
    }

    private Recording record(final double noise, final double budget, final int count)
    {
        final Load load = (build, delayNs) ->
        {
            if (0 == runsUntilFailure--)
            {
                throw new RunException("planned");
            }
            return new Sample().with(Metric.P50, (10 + delayNs / 1000.0) * Math.exp(noise * random.nextGaussian()));
        };
        final Scenario scenario = new Scenario(
            "synthetic", "{}", "", List.of("p50"), Budgets.DEFAULT, null, load,
            (build, delayNs) -> new Sample().with(Metric.P50, 3));
        Recording.open(file(), scenario, budget, JsonNodeFactory.instance.objectNode())
            .record(scenario, new Build("candidate", "", directory), count, new PrintWriter(Writer.nullWriter()));
        return new Recording(file());
    }

    private Path file()
    {
        return directory.resolve("recording.jsonl");
    }
}
