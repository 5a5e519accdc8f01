package io.perigee.transport.tls;

import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;

/**
 * The native memory in which a thread encrypts and decrypts. Links keep their own bytes on the heap, so that they need
 * little memory and leave none behind.
 *
 * @param plain  holds the plaintext of one record.
 * @param cipher holds one record or flight.
 */
record Scratch(UnsafeBuffer plain, UnsafeBuffer cipher)
{
    /** The JDK refuses to encrypt into less than 16,709 bytes. */
    static final int LENGTH = 17 * 1024;

    private static final ThreadLocal<Scratch> OF_THREAD = ThreadLocal.withInitial(() -> new Scratch(
        new UnsafeBuffer(ByteBuffer.allocateDirect(LENGTH)), new UnsafeBuffer(ByteBuffer.allocateDirect(LENGTH))));

    static Scratch ofThread()
    {
        return OF_THREAD.get();
    }
}
