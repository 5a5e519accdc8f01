package io.perigee.perf.load;

import io.perigee.process.RunException;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;
import java.util.List;

/**
 * A subscription whose consumers have threads of their own. A poll only counts their messages.
 */
final class ThreadedSubscriber implements LoadSubscriber
{
    private final List<AutoCloseable> consumers = new ArrayList<>();
    private final UnsafeBuffer body = new UnsafeBuffer();
    private final LoadHandler handler;

    private int count;
    private volatile Throwable failure;

    ThreadedSubscriber(final LoadHandler handler)
    {
        this.handler = handler;
    }

    /** Opens a consumer of one topic. */
    @FunctionalInterface
    interface Opener
    {
        /** @param member of the subscription. It reads the queues whose ids leave this remainder. */
        AutoCloseable open(int topic, int member) throws Exception;
    }

    /** Open the consumers of all topics. */
    ThreadedSubscriber open(final int topics, final int members, final Opener opener)
    {
        try
        {
            for (int i = 0; i < topics * members; i++)
            {
                consumers.add(opener.open(i / members, i % members));
            }
            return this;
        }
        catch (final Exception ex)
        {
            close();
            throw new RunException("a consumer did not start: " + ex.getMessage(), ex);
        }
    }

    /** Any thread. */
    synchronized void deliver(final int stream, final byte[] bytes)
    {
        body.wrap(bytes);
        handler.onMessage(stream, body, 0, bytes.length);
        count++;
    }

    /** The same as {@link LoadHandler#onStored}. Any thread. */
    synchronized boolean deliver(final int stream, final long queueOffset, final byte[] bytes)
    {
        body.wrap(bytes);
        count++;
        return handler.onStored(stream, queueOffset, body, 0, bytes.length);
    }

    /** Any thread. */
    synchronized void onWrongLabels()
    {
        handler.onWrongLabels();
        count++;
    }

    /** Any thread. */
    void failed(final Throwable cause)
    {
        failure = cause;
    }

    @Override
    public synchronized int poll(final int limit)
    {
        if (null != failure)
        {
            throw new RunException("a consumer failed: " + failure.getMessage(), failure);
        }
        final int delivered = count;
        count = 0;
        return delivered;
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(consumers);
    }
}
