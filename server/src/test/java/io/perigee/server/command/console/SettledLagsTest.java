package io.perigee.server.command.console;

import io.perigee.client.Admin;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A queue gets one message in each millisecond. */
class SettledLagsTest
{
    private final SettledLags lags = new SettledLags();

    @ParameterizedTest
    @ValueSource(longs = {500, 1_000, 5_000, 5_130})
    void shouldShowNoLagWhileAMemberKeepsUp(final long commitIntervalMs)
    {
        for (long nowMs = 0; nowMs < 120_000; nowMs += 1_010)
        {
            assertEquals(0, lag(nowMs, nowMs - nowMs % commitIntervalMs, "member"), "at " + nowMs);
        }
    }

    @Test
    void shouldShowASteadyLagOfAMemberThatStaysBehind()
    {
        for (long nowMs = 5_000; nowMs < 60_000; nowMs += 1_000)
        {
            final long lag = lag(nowMs, nowMs - nowMs % 5_000 - 3_000, "member");
            assertTrue(lag >= 2_000 && lag <= 3_000, lag + " at " + nowMs);
        }
    }

    @Test
    void shouldShowTheWholeLagOnceACommitIsOverdue()
    {
        assertEquals(0, lag(0, 0, "member"));
        assertEquals(0, lag(SettledLags.OVERDUE_MS, 0, "member"));
        assertEquals(8_000, lag(8_000, 0, "member"));
    }

    @Test
    void shouldShowTheWholeLagWithoutAnOwner()
    {
        assertEquals(0, lag(0, 0, "member"));
        assertEquals(1_000, lag(1_000, 0, ""));
    }

    private long lag(final long nowMs, final long committed, final String owner)
    {
        final Admin.GroupQueue queue = new Admin.GroupQueue(1, 0, committed, nowMs, nowMs - committed, 1_000, owner);
        final Admin.Group group = new Admin.Group("risk", List.of(owner), List.of(queue), List.of(), 0, 0, "");
        return lags.settle(List.of(group), nowMs).get(0).queues().get(0).lag();
    }
}
