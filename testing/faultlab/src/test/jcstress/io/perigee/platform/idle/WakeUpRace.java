package io.perigee.platform.idle;

import io.perigee.platform.host.CpuBudget;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.ZZ_Result;

import java.util.concurrent.atomic.AtomicBoolean;

/** A wake-up meets a thread that clears an earlier one, has a duty cycle, and goes to sleep. All doorbells use this. */
@JCStressTest
@Outcome(id = "false, true", expect = Expect.FORBIDDEN, desc = "The thread sleeps on its work.")
@Outcome(expect = Expect.ACCEPTABLE, desc = "The thread has seen the work, or does not sleep.")
@State
public class WakeUpRace implements Blocker
{
    private static final WaitPlan UNTIL_WOKEN = WaitPlan.every(WaitPlan.FOREVER);
    private static final CpuBudget CORES = CpuBudget.ofCores(2);

    private final AtomicBoolean hasWork = new AtomicBoolean();
    /** Keeps the work out of the cache lines of the waiter. */
    private final long[] padding = new long[16];
    private final Waiter waiter = new Waiter(null, this, () -> padding[0], CORES);
    private boolean isAsleep;
    private boolean isWoken;

    public WakeUpRace()
    {
        waiter.wake();
    }

    @Actor
    public void publish()
    {
        hasWork.setRelease(true);
        waiter.wake();
    }

    @Actor
    public void cycle(final ZZ_Result result)
    {
        waiter.idle(1, UNTIL_WOKEN);
        result.r1 = hasWork.getAcquire();
    }

    @Arbiter
    public void sleep(final ZZ_Result result)
    {
        waiter.idle(0, UNTIL_WOKEN);
        result.r2 = isAsleep && !isWoken;
    }

    @Override
    public boolean await(final long timeoutNs)
    {
        isAsleep = true;
        return false;
    }

    @Override
    public void wakeUp()
    {
        isWoken = true;
    }
}
