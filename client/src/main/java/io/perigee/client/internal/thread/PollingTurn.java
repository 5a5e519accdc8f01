package io.perigee.client.internal.thread;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Lets one of the {@link TaskThreads} run the cycles of an agent, and between them the callbacks or listeners that they
 * bring. The I/O threads leave the agent alone meanwhile, and take it back when the cycles stop coming. They never run
 * code of the application, so that code may block.
 */
public final class PollingTurn
{
    /** Time without a cycle after which the next visit of an I/O thread ends the turn. */
    static final long ABSENCE_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private record Holder(Thread thread, Runnable whenEnded)
    {
    }

    private final AtomicReference<Holder> holder = new AtomicReference<>();
    private final AtomicLong polledNs = new AtomicLong();
    private final SharedAgent agent;

    PollingTurn(final SharedAgent agent)
    {
        this.agent = agent;
    }

    /** End the turn if the caller has it, as before a wait for the agent. */
    public void leave()
    {
        final Holder current = holder.get();
        if (null != current && Thread.currentThread() == current.thread)
        {
            end(current);
        }
    }

    /** End the turn, whichever thread has it. */
    void end()
    {
        final Holder current = holder.get();
        if (null != current)
        {
            end(current);
        }
    }

    /**
     * Take the turn for the calling thread, unless another one has it.
     *
     * @param whenEnded runs once, in the thread that ends the turn.
     */
    boolean tryTake(final long nowNs, final Runnable whenEnded)
    {
        if (isTaken())
        {
            return false;
        }
        polledNs.set(nowNs);
        return holder.compareAndSet(null, new Holder(Thread.currentThread(), whenEnded));
    }

    boolean isTaken()
    {
        return null != holder.get();
    }

    boolean isHeldByCaller()
    {
        final Holder current = holder.get();
        return null != current && Thread.currentThread() == current.thread;
    }

    /** One cycle of the agent, for the thread that has the turn. */
    int poll(final long nowNs)
    {
        polledNs.setRelease(nowNs);
        return Math.max(0, agent.tryCycle());
    }

    /** Whether an I/O thread may skip its cycle. Ends the turn of a thread that is absent. */
    boolean isServed(final long nowNs)
    {
        final Holder current = holder.get();
        if (null == current)
        {
            return false;
        }
        if (nowNs - polledNs.get() < ABSENCE_NS)
        {
            return true;
        }
        end(current);
        return false;
    }

    private void end(final Holder current)
    {
        if (holder.compareAndSet(current, null))
        {
            agent.wake();
            current.whenEnded.run();
        }
    }
}
