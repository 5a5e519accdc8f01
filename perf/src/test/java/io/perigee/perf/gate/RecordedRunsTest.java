package io.perigee.perf.gate;

import io.perigee.perf.gate.Calibration.Case;
import io.perigee.perf.gate.Recording.Kind;
import org.junit.jupiter.api.Test;

import java.nio.file.Path;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * The decision rule against real runs of a virtual machine with 2 shared cores.
 */
class RecordedRunsTest
{
    @Test
    void shouldFindThePlantedDelayAndNotAccuseIdenticalBuilds()
    {
        final Recording recording = new Recording(Path.of("gate", "recording.jsonl"));
        assertEquals(200, recording.samples(Kind.IDENTICAL).size());
        assertEquals(200, recording.samples(Kind.DELAYED).size());

        final Calibration calibration = new Calibration(recording);
        final String table = calibration.table();
        assertEquals(1.1, calibration.delayedRatio(), 0.025, table);
        assertTrue(calibration.share(Kind.DELAYED, Verdict.REGRESSION) >= 0.9, table);
        assertTrue(calibration.share(Kind.IDENTICAL, Verdict.REGRESSION) <= 0.01, table);
        assertTrue(calibration.share(new Case(Kind.IDENTICAL, true), Verdict.REGRESSION) <= 0.01, table);
    }
}
