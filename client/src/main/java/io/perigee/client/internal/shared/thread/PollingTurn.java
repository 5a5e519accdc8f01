package io.perigee.client.internal.shared.thread;

import io.perigee.platform.idle.WaitPlan;
import io.perigee.protocol.ErrorCode;

import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Lets one of the {@link TaskThreads} run the cycles of an agent, and between them the callbacks or listeners that they
 * bring. The I/O threads leave the agent alone, and take it back when the cycles stop coming. So code of the
 * application may block, which is reported once.
 */
public final class PollingTurn
{
    private static final System.Logger LOGGER = System.getLogger("io.perigee.client");

    private enum Delay
    {
        TASK("a listener or callback blocks the polling thread (" + ErrorCode.LISTENER_SLOW.label() + "), which " +
            "delays other messages by up to 60 ms. Turn setListenerOnPollingThread or setCallbackOnPollingThread " +
            "off for calls that block; perigee.cores turns them on by default."),
        OWN_WORK("the polling thread is held up in the client's own work, which delays messages. Check whether the " +
            "machine is overloaded.");

        private final String text;

        Delay(final String text)
        {
            this.text = text;
        }
    }

    private record Holder(Thread thread, Runnable whenEnded, AtomicBoolean isInTask)
    {
    }

    private final AtomicReference<Holder> holder = new AtomicReference<>();
    private final AtomicLong polledNs = new AtomicLong();
    /** Has lost its turn, and has not returned from its call. */
    private final AtomicReference<Thread> absent = new AtomicReference<>();
    private final SharedRunner agent;
    private final Set<Delay> reported = EnumSet.noneOf(Delay.class);
    private long absentSinceNs;
    private AtomicBoolean isAbsentInTask;

    PollingTurn(final SharedRunner agent)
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

    /** The caller has stopped polling. */
    void onReturned()
    {
        leave();
        absent.compareAndSet(Thread.currentThread(), null);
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
        return holder.compareAndSet(null, new Holder(Thread.currentThread(), whenEnded, new AtomicBoolean()));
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

    /** The mark that the caller sets while it runs a task of the application. Without the turn it has no effect. */
    AtomicBoolean taskMark()
    {
        final Holder current = holder.get();
        return null != current && Thread.currentThread() == current.thread ? current.isInTask : new AtomicBoolean();
    }

    /** Whether an I/O thread may skip its cycle. Ends the turn of a thread that is absent. */
    boolean isServed(final long nowNs)
    {
        reportIfBlocked(nowNs);
        final Holder current = holder.get();
        if (null == current)
        {
            return false;
        }
        if (nowNs - polledNs.get() < WaitPlan.REST_NS)
        {
            return true;
        }
        if (absent.compareAndSet(null, current.thread))
        {
            absentSinceNs = nowNs;
            isAbsentInTask = current.isInTask;
            if (current != holder.get())
            {
                absent.set(null);
            }
        }
        end(current);
        return false;
    }

    /** The loss of a turn alone is not reported, because a pause of the process causes it too. */
    private void reportIfBlocked(final long nowNs)
    {
        final Thread thread = absent.get();
        if (null == thread || nowNs - absentSinceNs < WaitPlan.LULL_NS)
        {
            return;
        }

        final Delay delay = isAbsentInTask.get() ? Delay.TASK : Delay.OWN_WORK;
        if (reported.add(delay))
        {
            final Throwable stack = new Throwable("the stack of " + thread.getName());
            stack.setStackTrace(thread.getStackTrace());
            LOGGER.log(System.Logger.Level.WARNING, agent.roleName() + ": " + delay.text, stack);
        }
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
