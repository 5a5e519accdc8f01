package io.perigee.client.consumer;

import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.internal.classic.consumer.RunningConsumer;
import io.perigee.client.internal.classic.consumer.dispatch.ConsumeThreads;
import io.perigee.client.internal.shared.thread.TaskThreads;

import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * A {@link DefaultMQPushConsumer} without threads: its user steps the I/O part and the listener.
 */
public final class SteppedConsumer
{
    /** Its warnings of lost connections would be most of the output. */
    private static final Logger LOGGER = Logger.getLogger("io.perigee.client");

    private final TaskThreads calls;
    private final ConsumeThreads threads;
    private final RunningConsumer consumer;

    /**
     * @param settings with a subscription and a listener; not started.
     */
    public SteppedConsumer(final PerigeeClient client, final DefaultMQPushConsumer settings)
    {
        LOGGER.setLevel(Level.OFF);
        final ClientContext context = client.context();
        calls = new TaskThreads(0, Integer::toString, context.nanoClock());
        threads = new ConsumeThreads(settings, context.epochClock(), context.nanoClock(), calls);
        try
        {
            consumer = settings.prepare(client, threads);
        }
        catch (final MQClientException ex)
        {
            throw new AssertionError(ex);
        }
    }

    /** One duty cycle of the I/O part. */
    public int step()
    {
        return consumer.step();
    }

    /** Whether {@link DefaultMQPushConsumer#start()} would have returned. */
    public boolean isStarted()
    {
        return consumer.isStarted();
    }

    /** Run a task of the listener, most of which call it once; returns false if there is none. */
    public boolean call()
    {
        return calls.runNext();
    }

    /** Call the listener no more. Further steps commit what it has done. */
    public void suspend()
    {
        threads.close();
        consumer.suspend(true);
    }

    /** End all sessions. */
    public void close()
    {
        consumer.onClose();
    }
}
