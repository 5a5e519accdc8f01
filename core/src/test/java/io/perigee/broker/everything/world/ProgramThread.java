package io.perigee.broker.everything.world;

import java.util.concurrent.Semaphore;

/**
 * A stack for calls in which virtual time passes, so that they can end in any order. It runs only while the thread of
 * the run waits for it, which keeps the run deterministic.
 */
final class ProgramThread extends WorldThread
{
    private final Semaphore resumed = new Semaphore(0);
    private final Semaphore suspended = new Semaphore(0);
    private Application process;
    private Runnable task;

    ProgramThread(final World world)
    {
        super(world, null);
        setDaemon(true);
    }

    @Override
    public void run()
    {
        resumed.acquireUninterruptibly();
        while (null != task)
        {
            try
            {
                task.run();
            }
            catch (final RuntimeException | Error ex)
            {
                world.fail(ex);
            }
            task = null;
            Thread.interrupted();
            leave();
        }
    }

    boolean isIdle()
    {
        return null == task;
    }

    /** Returns when the task ends or sleeps. */
    void execute(final Application owner, final Runnable next)
    {
        process = owner;
        task = next;
        enter();
    }

    /** Called by the task. In a killed process it sleeps until the run ends, and then throws. */
    void sleepNs(final long durationNs)
    {
        if (!world.isEnded)
        {
            process.schedule(durationNs, this::enter);
            leave();
        }
        if (world.isEnded)
        {
            throw new ProgramFailure();
        }
    }

    /** After the run: unwind a task that sleeps, and end the thread. */
    void end()
    {
        if (!isIdle())
        {
            enter();
        }
        resumed.release();
    }

    private void enter()
    {
        resumed.release();
        suspended.acquireUninterruptibly();
    }

    private void leave()
    {
        suspended.release();
        resumed.acquireUninterruptibly();
    }
}
