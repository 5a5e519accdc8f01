package io.perigee.client.internal.shared.thread;

import io.perigee.client.ClientContext;
import io.perigee.platform.idle.WaitPlan;
import io.perigee.platform.idle.Waiter;
import org.agrona.concurrent.Agent;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.ZZ_Result;

/** Work for an agent meets its cycle. Without a further cycle, unseen work would wait for the end of a rest. */
@JCStressTest
@Outcome(id = "false, false", expect = Expect.FORBIDDEN, desc = "The wake-up is lost.")
@Outcome(expect = Expect.ACCEPTABLE, desc = "The cycle has seen the work, or another one is due.")
@State
public class RunnerWakeRace implements Agent
{
    private static final ClientContext CONTEXT = new ClientContext();
    private static final Waiter OF_LOOP = new Waiter(WaitPlan.CLIENT);

    private final SharedRunner runner = new SharedRunner(this, CONTEXT, () -> false);
    private volatile boolean hasWork;
    private boolean hasSeenWork;

    public RunnerWakeRace()
    {
        runner.onAdded(null, OF_LOOP);
    }

    @Actor
    public void publish()
    {
        hasWork = true;
        runner.wake();
    }

    @Actor
    public void cycle()
    {
        runner.doWork(0, false);
    }

    @Arbiter
    public void judge(final ZZ_Result result)
    {
        result.r1 = hasSeenWork;
        result.r2 = runner.wantsCycle();
    }

    @Override
    public int doWork()
    {
        hasSeenWork = hasWork;
        return 0;
    }

    @Override
    public String roleName()
    {
        return "probe";
    }
}
