package io.perigee.transport.aeron.driver;

import io.perigee.platform.idle.WaitPlan;
import io.perigee.platform.idle.Waiter;
import org.agrona.concurrent.Agent;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.IZ_Result;

/** Two threads step the sender of a shared driver, and one of them then stops it. */
@JCStressTest
@Outcome(id = "0, false", expect = Expect.ACCEPTABLE, desc = "Each step was alone, and before the stop.")
@Outcome(expect = Expect.FORBIDDEN, desc = "Steps have overlapped, or one has outlasted the stop.")
@State
public class SocketsRace implements Agent
{
    private static final ConductorRest REST = new ConductorRest(() -> 0, () -> 0, 0, new Waiter(WaitPlan.NAP));

    private final DriverSockets sockets = new DriverSockets(this, this, null, () -> false, REST, (error) -> {});
    private volatile boolean isStopped;
    private boolean isLate;
    private int stepCount;
    private boolean hasCallerSent;
    private boolean hasCloserSent;

    @Actor
    public void call()
    {
        hasCallerSent = sockets.trySend() >= 0;
    }

    @Actor
    public void close()
    {
        hasCloserSent = sockets.trySend() >= 0;
        sockets.stop();
        isStopped = true;
    }

    @Arbiter
    public void judge(final IZ_Result result)
    {
        result.r1 = (hasCallerSent ? 1 : 0) + (hasCloserSent ? 1 : 0) - stepCount;
        result.r2 = isLate;
    }

    @Override
    public int doWork()
    {
        final int before = stepCount;
        isLate |= isStopped;
        stepCount = before + 1;
        return 0;
    }

    @Override
    public String roleName()
    {
        return "sender";
    }
}
