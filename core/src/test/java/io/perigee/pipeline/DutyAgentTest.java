package io.perigee.pipeline;

import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;
import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;

import static io.perigee.platform.idle.WaitPlan.FOREVER;
import static io.perigee.platform.idle.WaitPlan.MAX_WAIT_NS;
import static io.perigee.platform.idle.WaitPlan.NAP_NS;
import static io.perigee.platform.idle.WaitPlan.REST_NS;
import static io.perigee.platform.idle.WaitPlan.TICK_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;

class DutyAgentTest
{
    private long clockNs;

    @Test
    void shouldBeDueWithItsFirstDutyAlsoIfTheDeadlinePassesDuringTheCycle()
    {
        final DutyAgent agent = new DutyAgent(
            "test", () -> clockNs, new AtomicCounter(new UnsafeBuffer(ByteBuffer.allocateDirect(128)), 0),
            new Timed(MAX_WAIT_NS), new Timed(REST_NS));
        agent.doWork();
        assertEquals(REST_NS, agent.dueInNs());

        clockNs += TICK_NS;
        assertEquals(REST_NS - TICK_NS, agent.dueInNs());
        clockNs += REST_NS;
        assertEquals(NAP_NS, agent.dueInNs());

        agent.doWork();
        assertEquals(MAX_WAIT_NS - clockNs, agent.dueInNs());
    }

    private record Timed(long deadlineNs) implements Duty
    {
        @Override
        public int perform(final long nowNs)
        {
            return 0;
        }

        @Override
        public long dueInNs(final long nowNs)
        {
            return nowNs < deadlineNs ? deadlineNs - nowNs : FOREVER;
        }

        @Override
        public String roleName()
        {
            return "timed";
        }
    }
}
