package io.perigee.transport.tls;

import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;

import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * The native memory in which a thread encrypts or decrypts one record. Links keep their own bytes on the heap, so that
 * they need little memory and leave none behind. It is borrowed from a fixed pool, because an application may send from
 * any number of threads.
 */
final class Scratch implements AutoCloseable
{
    /** The JDK refuses to encrypt into less than 16,709 bytes. */
    static final int LENGTH = 17 * 1024;
    static final int POOL_SIZE = Math.max(32, 2 * Runtime.getRuntime().availableProcessors());

    /** Gives each flag a cache line of its own. */
    private static final int STRIDE = BitUtil.CACHE_LINE_LENGTH / Integer.BYTES;
    private static final int NO_SLOT = -1;
    private static final AtomicIntegerArray BORROWED = new AtomicIntegerArray(POOL_SIZE * STRIDE);
    /** Filled on demand; a slot is guarded by its flag. */
    private static final Scratch[] POOL = new Scratch[POOL_SIZE];

    private final UnsafeBuffer plain = new UnsafeBuffer(ByteBuffer.allocateDirect(LENGTH));
    private final UnsafeBuffer cipher = new UnsafeBuffer(ByteBuffer.allocateDirect(LENGTH));
    private final int slot;

    private Scratch(final int slot)
    {
        this.slot = slot;
    }

    /** Never waits. A thread gets the same memory each time, unless another one has it. */
    @SuppressWarnings("deprecation")
    static Scratch borrow()
    {
        final long threadId = Thread.currentThread().getId();
        for (int i = 0; i < POOL_SIZE; i++)
        {
            final int slot = (int)((threadId + i) % POOL_SIZE);
            if (BORROWED.compareAndSet(slot * STRIDE, 0, 1))
            {
                if (null == POOL[slot])
                {
                    POOL[slot] = new Scratch(slot);
                }
                return POOL[slot];
            }
        }
        return new Scratch(NO_SLOT);
    }

    /** Holds the plaintext of one record. */
    UnsafeBuffer plain()
    {
        return plain;
    }

    /** Holds one record or flight. */
    UnsafeBuffer cipher()
    {
        return cipher;
    }

    @Override
    public void close()
    {
        if (NO_SLOT != slot)
        {
            BORROWED.setRelease(slot * STRIDE, 0);
        }
        Reference.reachabilityFence(this); // Native code has only the addresses.
    }
}
