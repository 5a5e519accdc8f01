package io.perigee.faultlab.mutants;

import io.perigee.faultlab.FaultlabCommand;
import io.perigee.faultlab.experiment.Counts;
import io.perigee.process.Shell;
import io.perigee.server.terminal.ExitCode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Checks when a planted bug counts as caught.
 */
class FindingTest
{
    private static final String FAILED = "rot  seed 1\nFAILED run 3: java.lang.AssertionError: lost\n";

    @Test
    void shouldCountAFailedRunAsAFinding()
    {
        final Finding finding = Finding.of("rot", new Shell.Result(ExitCode.FAILED, FAILED));
        assertEquals("caught by rot: FAILED run 3: java.lang.AssertionError: lost", finding.toString());
    }

    @Test
    void shouldReplayOnlyTheFailedRunAndTest()
    {
        final Shell.Result child = new Shell.Result(ExitCode.FAILED,
            FAILED + "  test: [engine:e]/[method:m(int, int)]\n  replay: scripts/faultlab rot --seed 1 --only 3\n");

        assertEquals(List.of("rot", "--only", "3"), Finding.replay(List.of("rot"), child));
        assertEquals(List.of("simulation", "--test", "[engine:e]/[method:m(int, int)]", "--only", "3"),
            Finding.replay(List.of("simulation", "--test", "RunTest"), child));
    }

    @Test
    void shouldFindNothingInPassedOrUnfinishedRuns()
    {
        assertNull(Finding.of("rot", new Shell.Result(ExitCode.OK, "1 passed, 0 failed")));
        assertNull(Finding.of("rot", new Shell.Result(Shell.TIMED_OUT, "")));
    }

    @Test
    void shouldNotCountTheEndOfAProcessAsAFinding()
    {
        for (final int exitCode : new int[] {ExitCode.FAILED, ExitCode.USAGE, ExitCode.UNFIT, 127})
        {
            final Shell.Result child = new Shell.Result(exitCode, "no JVM");
            assertThrows(AssertionError.class, () -> Finding.of("rot", child), child.toString());
        }
        assertThrows(AssertionError.class, () -> Finding.of("rot", new Shell.Result(ExitCode.UNFIT, FAILED)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"NoSuchMethodError", "NoClassDefFoundError", "OutOfMemoryError", "VerifyError"})
    void shouldNotCountCodeThatCannotRunAsAFinding(final String error)
    {
        final String asCause = FAILED + "\tat x\nCaused by: java.lang." + error + ": y\n";
        assertThrows(AssertionError.class, () -> Finding.of("rot", new Shell.Result(ExitCode.FAILED, asCause)));
        final String before = "java.lang." + error + " was met before\n" + FAILED;
        assertEquals("rot", Finding.of("rot", new Shell.Result(ExitCode.FAILED, before)).experiment());
    }

    @Test
    void shouldReportAnUnexpectedExperiment()
    {
        final Counts counts = new Counts();
        final Mutant mutant = new Mutant("slab-wrap", Path.of("x"), "it", "simulation");
        assertEquals("", Mutants.differenceFrom(mutant, new Finding("simulation", ""), counts));
        final String difference = Mutants.differenceFrom(mutant, new Finding("rot", ""), counts);
        assertTrue(difference.contains("its patch names simulation"), difference);
        assertEquals(1, counts.get("caught by another experiment than the patch names"));
    }

    @Test
    void shouldRejectAFilterWithoutMatches()
    {
        final StringWriter err = new StringWriter();
        final int exitCode = FaultlabCommand.newCommandLine()
            .setOut(new PrintWriter(new StringWriter()))
            .setErr(new PrintWriter(err, true))
            .execute("mutants", "--patch", "no-such-patch");
        assertEquals(ExitCode.USAGE, exitCode);
        assertTrue(err.toString().contains("no-such-patch"), err.toString());
    }
}
