package io.perigee.perf.load;

import io.perigee.process.RunException;
import org.agrona.DirectBuffer;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Publishes through a client that has threads of its own, and answers on them.
 */
abstract class ThreadedPublisher implements LoadPublisher
{
    private final AtomicInteger stored = new AtomicInteger();
    private final AckListener ackListener;

    private volatile Throwable failure;

    ThreadedPublisher(final AckListener ackListener)
    {
        this.ackListener = ackListener;
    }

    /** Start a send, which ends with {@link #onStored} or {@link #onFailed}. */
    abstract void send(long sequence, byte[] body, long stampNs) throws Exception;

    /**
     * Any thread.
     *
     * @param stampNs as the send got it.
     * @param offset  as in {@link OffsetCheck}.
     */
    final void onStored(final long sequence, final long stampNs, final int queue, final long offset)
    {
        ackListener.onOffset(sequence, queue, offset);
        if (0 != stampNs)
        {
            ackListener.onStored(stampNs);
        }
        stored.incrementAndGet();
    }

    /** Any thread. */
    final void onFailed(final Throwable error)
    {
        failure = error;
    }

    @Override
    public boolean offer(final DirectBuffer buffer, final int offset, final int length)
    {
        final byte[] body = new byte[length];
        buffer.getBytes(offset, body);
        try
        {
            send(buffer.getLong(offset + Traffic.SEQUENCE_OFFSET), body, buffer.getLong(offset));
            return true;
        }
        catch (final Exception ex)
        {
            throw failed(ex);
        }
    }

    @Override
    public int poll()
    {
        if (null != failure)
        {
            throw failed(failure);
        }
        final int count = 0 == stored.get() ? 0 : stored.getAndSet(0);
        ackListener.onSettled(count, true);
        return count;
    }

    @Override
    public boolean timesAcks()
    {
        return true;
    }

    private static RunException failed(final Throwable cause)
    {
        return new RunException("a send failed: " + cause.getMessage(), cause);
    }
}
