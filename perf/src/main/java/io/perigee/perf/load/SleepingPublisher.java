package io.perigee.perf.load;

import io.perigee.testkit.process.RunException;
import org.agrona.DirectBuffer;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * Publishes through a client that has threads of its own, and sleeps between messages to leave them the cores.
 */
abstract class SleepingPublisher implements LoadPublisher
{
    /** For each message of a full window; far less than the client takes to send it. */
    private static final long WINDOW_PAUSE_NS = 250;
    /** Linux ends a sleep about this late. */
    private static final long TIMER_SLACK_NS = TimeUnit.MICROSECONDS.toNanos(60);

    private final AtomicInteger stored = new AtomicInteger();
    private final AckListener ackListener;
    private final int window;
    private boolean hasSent;
    private volatile Throwable failure;

    SleepingPublisher(final AckListener ackListener, final int window)
    {
        this.ackListener = ackListener;
        this.window = window;
    }

    /** Start a send, which ends with {@link #onAnswer}. */
    abstract void send(long sequence, byte[] body);

    /**
     * Any thread.
     *
     * @param error null if the message is stored.
     */
    final void onAnswer(final Throwable error)
    {
        if (null == error)
        {
            stored.incrementAndGet();
        }
        else
        {
            failure = error;
        }
    }

    @Override
    public boolean offer(final DirectBuffer buffer, final int offset, final int length)
    {
        final byte[] body = new byte[length];
        buffer.getBytes(offset, body);
        send(buffer.getLong(offset + MessageCheck.SEQUENCE_OFFSET), body);
        hasSent = true;
        return true;
    }

    @Override
    public int poll()
    {
        return settleAfter(hasSent ? 0 : window * WINDOW_PAUSE_NS);
    }

    @Override
    public int pollBefore(final long dueNs)
    {
        return settleAfter(dueNs - TIMER_SLACK_NS - System.nanoTime());
    }

    @Override
    public void close()
    {
    }

    private int settleAfter(final long pauseNs)
    {
        LockSupport.parkNanos(pauseNs);
        if (null != failure)
        {
            throw new RunException("a send failed: " + failure.getMessage(), failure);
        }
        ackListener.onSettled(stored.getAndSet(0), true);
        hasSent = false;

        // A yield of the caller after the pause would delay the next message.
        return 1;
    }
}
