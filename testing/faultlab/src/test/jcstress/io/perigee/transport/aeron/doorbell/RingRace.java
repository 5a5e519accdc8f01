package io.perigee.transport.aeron.doorbell;

import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.ZZ_Result;

import java.util.concurrent.atomic.AtomicIntegerArray;

/** A thread of the same process rings while the sleeper arms its doorbell and checks for work. */
@JCStressTest
@Outcome(id = "false, false", expect = Expect.FORBIDDEN, desc = "The ring is lost.")
@Outcome(expect = Expect.ACCEPTABLE, desc = "The sleeper has seen the work, or is woken.")
@State
public class RingRace
{
    /** The work has a cache line of its own. */
    private static final int WORK = 16;

    private final AtomicIntegerArray work = new AtomicIntegerArray(2 * WORK);
    private final SilentDoorbell doorbell = new SilentDoorbell();

    @Actor
    public void ring(final ZZ_Result result)
    {
        work.setRelease(WORK, 1);
        doorbell.ring();
        result.r1 = doorbell.isWoken;
    }

    @Actor
    public void arm(final ZZ_Result result)
    {
        doorbell.tryArm();
        result.r2 = 1 == work.getAcquire(WORK);
    }
}
