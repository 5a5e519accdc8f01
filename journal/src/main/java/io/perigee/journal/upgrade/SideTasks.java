package io.perigee.journal.upgrade;

import io.perigee.journal.storage.StorageIo;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

import static org.agrona.LangUtil.rethrowUnchecked;

/**
 * Tasks that run beside the conversion, so that it also uses the disk and a second core. For one thread.
 */
final class SideTasks
{
    private final StorageIo storageIo;
    private final Queue<FutureTask<Void>> running = new ArrayDeque<>();

    SideTasks(final StorageIo storageIo)
    {
        this.storageIo = storageIo;
    }

    void start(final Runnable task)
    {
        final FutureTask<Void> future = new FutureTask<>(task, null);
        storageIo.runBeside(future);
        running.add(future);
    }

    /** Wait for all tasks, also if the thread is interrupted, and throw what the first that failed has thrown. */
    void await()
    {
        Throwable failure = null;
        boolean isInterrupted = false;
        while (!running.isEmpty())
        {
            try
            {
                running.peek().get();
            }
            catch (final InterruptedException ex)
            {
                isInterrupted = true;
                continue;
            }
            catch (final ExecutionException ex)
            {
                failure = null == failure ? ex.getCause() : failure;
            }
            running.remove();
        }
        if (isInterrupted)
        {
            Thread.currentThread().interrupt();
        }
        if (null != failure)
        {
            rethrowUnchecked(failure);
        }
    }
}
