package io.perigee.broker.everything;

import org.junit.jupiter.api.Test;

import java.util.List;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

class RestoredProcessorTest
{
    /** A restore brings back an earlier topic of the same name, whose group is past a step that was never stored. */
    @Test
    void shouldNotReportAStepAsStoredByTheOffsetOfAnotherLog()
    {
        assertDoesNotThrow(new EverythingRun(Plan.draw(263, List.of(), false), null)::run);
    }
}
