package io.perigee.client.internal.shared.thread;

import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.I_Result;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;

/** A task comes while the only worker ends its visit, its search and its life. A closed client lets it end at once. */
@JCStressTest
@Outcome(id = "2", expect = Expect.ACCEPTABLE, desc = "Both tasks have run.")
@Outcome(expect = Expect.FORBIDDEN, desc = "A task has got no worker.")
@State
public class LastWorkerRace
{
    private static final int MAX_SPINS = 32;

    private final Queue<Runnable> started = new ConcurrentLinkedQueue<>();
    private final TaskThreads client = new TaskThreads(new Workers(() -> 0, started::add), 1, this::onBegin, () -> 0);
    private volatile boolean hasBegun;
    private int taskCount;

    public LastWorkerRace()
    {
        client.close();
        client.execute(() -> taskCount++);
    }

    @Actor
    public void work()
    {
        started.remove().run();
    }

    @Actor
    public void add()
    {
        while (!hasBegun)
        {
            Thread.onSpinWait();
        }
        for (int i = ThreadLocalRandom.current().nextInt(MAX_SPINS); i > 0; i--)
        {
            Thread.onSpinWait();
        }
        client.execute(() -> taskCount++);
    }

    @Arbiter
    public void judge(final I_Result result)
    {
        while (!started.isEmpty())
        {
            started.remove().run();
        }
        result.r1 = taskCount;
    }

    private String onBegin(final int number)
    {
        hasBegun = true;
        return "worker";
    }
}
