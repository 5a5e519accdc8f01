package io.perigee.faultlab.live;

import io.perigee.faultlab.experiment.ExperimentRun;
import io.perigee.faultlab.process.CrashTrap;
import io.perigee.faultlab.process.LoopImage;
import io.perigee.process.RunException;
import org.agrona.IoUtil;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.File;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

@Tag("system")
@Timeout(180)
class LifeExperimentTest
{
    private static final Pattern KEPT = Pattern.compile("kept in (\\S+)");
    private static final long SEED = 20;

    @Test
    void shouldLoseNothingWhenTheBrokerIsKilled() throws Exception
    {
        assumeTrue(CrashTrap.isPossible());
        final ExperimentRun run = new ExperimentRun(SEED, 0);
        try (Kill9Experiment experiment = new Kill9Experiment(SEED))
        {
            experiment.run(run);
        }

        assertTrue(run.counts().get("sends acknowledged") > 0);
        assertTrue(run.counts().get("messages read") > 0);
    }

    @Test
    @Tag("long")
    void shouldServeClientsDuringHostileDatagrams() throws Exception
    {
        final ExperimentRun run = new ExperimentRun(SEED, 0);
        try (HostileExperiment experiment = new HostileExperiment(SEED, 3_000, false))
        {
            experiment.run(run);
        }

        assertTrue(run.counts().get("datagrams counted as invalid by the broker") > 0);
        assertTrue(run.counts().get("messages read") > 0);
    }

    @Test
    @Tag("long")
    void shouldFindMessagesThatAsyncFlushLoses()
    {
        assumeTrue(null == LoopImage.missing(List.of("ext4")) && null == LoopImage.missingForPowerOff());
        try (PowerLossExperiment experiment = new PowerLossExperiment(List.of("ext4"), "async", 1, SEED))
        {
            final RunException failure = assertThrows(
                RunException.class, () -> experiment.run(new ExperimentRun(SEED, 0)));
            deleteWhatWasKept(failure.getMessage());

            assertTrue(failure.getMessage().contains("queue"), failure.getMessage());
        }
    }

    static void deleteWhatWasKept(final String message)
    {
        final Matcher matcher = KEPT.matcher(message);
        assertTrue(matcher.find(), message);
        final File directory = new File(matcher.group(1));
        IoUtil.delete(directory, false);
        assertFalse(directory.exists());
    }
}
