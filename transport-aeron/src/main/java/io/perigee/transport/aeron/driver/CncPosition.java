package io.perigee.transport.aeron.driver;

import io.aeron.CncFileDescriptor;
import io.aeron.driver.MediaDriver;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.broadcast.BroadcastBufferDescriptor;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;

import java.nio.ByteBuffer;
import java.util.function.LongSupplier;

/**
 * The bytes that were written to one of the two buffers between a launched media driver and its clients. Any thread may
 * read it until the driver is closed.
 *
 * @param buffer in the driver's file {@code cnc.dat}.
 * @param offset of the position in that buffer.
 */
record CncPosition(UnsafeBuffer buffer, int offset) implements LongSupplier
{
    /** Moves with each command of a client. */
    static CncPosition ofCommands(final MediaDriver.Context driver)
    {
        final ByteBuffer cnc = driver.countersValuesBuffer().byteBuffer();
        final UnsafeBuffer ring =
            CncFileDescriptor.createToDriverBuffer(cnc, CncFileDescriptor.createMetaDataBuffer(cnc));
        return new CncPosition(
            ring, ring.capacity() - RingBufferDescriptor.TRAILER_LENGTH + RingBufferDescriptor.TAIL_POSITION_OFFSET);
    }

    /** Moves with each answer to a command, and each notice of an image. */
    static CncPosition ofAnswers(final MediaDriver.Context driver)
    {
        final ByteBuffer cnc = driver.countersValuesBuffer().byteBuffer();
        final UnsafeBuffer broadcast =
            CncFileDescriptor.createToClientsBuffer(cnc, CncFileDescriptor.createMetaDataBuffer(cnc));
        return new CncPosition(broadcast, broadcast.capacity() - BroadcastBufferDescriptor.TRAILER_LENGTH +
            BroadcastBufferDescriptor.TAIL_COUNTER_OFFSET);
    }

    @Override
    public long getAsLong()
    {
        return buffer.getLongVolatile(offset);
    }
}
