package io.perigee.client.internal.shared.thread;

import io.perigee.client.ClientContext;
import io.perigee.platform.idle.WaitPlan;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.I_Result;

import java.util.concurrent.atomic.AtomicInteger;

/** A close and an I/O thread end the same turn, and two workers then try to take the next one. */
@JCStressTest
@Outcome(id = "0", expect = Expect.ACCEPTABLE, desc = "Each turn has ended once.")
@Outcome(expect = Expect.FORBIDDEN, desc = "A turn has ended twice, or never.")
@State
public class PollingTurnRace
{
    private static final ClientContext CONTEXT = new ClientContext();

    private final PollingTurn turn = new SharedRunner(null, CONTEXT, () -> false).pollingTurn();
    private final AtomicInteger openCount = new AtomicInteger();

    public PollingTurnRace()
    {
        take();
    }

    @Actor
    public void close()
    {
        turn.end();
        take();
    }

    @Actor
    public void takeBack()
    {
        turn.isServed(WaitPlan.REST_NS);
        take();
    }

    @Arbiter
    public void judge(final I_Result result)
    {
        turn.end();
        result.r1 = openCount.get();
    }

    private void take()
    {
        if (turn.tryTake(0, openCount::decrementAndGet))
        {
            openCount.incrementAndGet();
        }
    }
}
