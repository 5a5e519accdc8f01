package io.perigee.client.internal.classic.producer;

import io.perigee.client.internal.shared.thread.ClientRuntime;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Bounds the sends in flight, by number and by bytes. One send always fits, however long it is. Only a thread that
 * has to wait takes the lock.
 */
final class InFlightLimit
{
    /** One send, in a number whose lower bits are the bytes. */
    private static final long SEND = 1L << 40;
    /** Shorter sends are not worth a write to a shared field. */
    private static final int LONG_SEND_BYTES = 64 * 1024;

    private final AtomicLong inFlight = new AtomicLong();
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition released = lock.newCondition();
    private final int maxSends;
    private final long maxBytes;
    /** Set by a thread before it checks and waits; cleared with the signal. */
    private volatile boolean isAwaited;
    /** The longest of the long sends in flight, or less. A race between threads only affects the pace. */
    private volatile int longestBytes;

    InFlightLimit(final int maxSends, final long maxBytes)
    {
        this.maxSends = maxSends;
        this.maxBytes = maxBytes;
    }

    /** Take room if there is some. */
    boolean tryAcquire(final int lengthBytes)
    {
        return tryAcquire(lengthBytes, maxBytes);
    }

    /**
     * Take room if there is some below a further limit of bytes. The longest send does not count for that limit, so a
     * long send and a stream of short ones do not lock each other out.
     */
    boolean tryAcquire(final int lengthBytes, final long pacedBytes)
    {
        final int longest = lengthBytes < LONG_SEND_BYTES ? longestBytes : Math.max(longestBytes, lengthBytes);
        if (!tryAcquire(lengthBytes, maxSends, Math.min(maxBytes - longest, pacedBytes) + longest))
        {
            return false;
        }
        if (longest == lengthBytes && 0 != longest)
        {
            longestBytes = longest;
        }
        return true;
    }

    /** Take room in a reserve, which is as large as the limits. */
    boolean tryAcquireReserve(final int lengthBytes)
    {
        return tryAcquire(lengthBytes, 2 * maxSends, 2 * maxBytes);
    }

    private boolean tryAcquire(final int lengthBytes, final int sendLimit, final long byteLimit)
    {
        long current;
        do
        {
            current = inFlight.get();
            if (current / SEND >= sendLimit || 0 != current && current % SEND + lengthBytes > byteLimit)
            {
                return false;
            }
        }
        while (!inFlight.compareAndSet(current, current + SEND + lengthBytes));
        return true;
    }

    /**
     * Wait until there is room, and take it.
     */
    boolean acquire(final int lengthBytes, final long timeoutNs) throws InterruptedException
    {
        return acquire(lengthBytes, maxBytes, timeoutNs);
    }

    boolean acquire(final int lengthBytes, final long byteLimit, final long timeoutNs) throws InterruptedException
    {
        long remainingNs = timeoutNs;
        lock.lockInterruptibly();
        try
        {
            for (isAwaited = true; !tryAcquire(lengthBytes, byteLimit); isAwaited = true)
            {
                if (remainingNs <= 0)
                {
                    return false;
                }
                remainingNs = ClientRuntime.current().awaitNanos(released, remainingNs);
            }
            return true;
        }
        finally
        {
            lock.unlock();
        }
    }

    void release(final int lengthBytes)
    {
        if (lengthBytes >= LONG_SEND_BYTES && lengthBytes == longestBytes)
        {
            longestBytes = 0;
        }
        inFlight.addAndGet(-SEND - lengthBytes);
        if (isAwaited)
        {
            signal();
        }
    }

    private void signal()
    {
        lock.lock();
        try
        {
            isAwaited = false;
            released.signalAll();
        }
        finally
        {
            lock.unlock();
        }
    }

    /**
     * Wait until no send is in flight. An interrupt does not end the wait, and stays set.
     */
    boolean awaitEmpty(final long timeoutMs)
    {
        boolean isInterrupted = false;
        long remainingNs = TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        lock.lock();
        try
        {
            for (isAwaited = true; sends() > 0 && remainingNs > 0; isAwaited = true)
            {
                try
                {
                    remainingNs = ClientRuntime.current().awaitNanos(released, remainingNs);
                }
                catch (final InterruptedException ex)
                {
                    isInterrupted = true;
                }
            }
            return 0 == sends();
        }
        finally
        {
            lock.unlock();
            if (isInterrupted)
            {
                Thread.currentThread().interrupt();
            }
        }
    }

    int sends()
    {
        return (int)(inFlight.get() / SEND);
    }
}
