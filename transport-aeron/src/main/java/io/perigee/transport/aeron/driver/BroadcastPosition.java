package io.perigee.transport.aeron.driver;

import io.aeron.CncFileDescriptor;
import io.aeron.driver.MediaDriver;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;
import java.util.function.LongSupplier;

import static org.agrona.concurrent.broadcast.BroadcastBufferDescriptor.TAIL_COUNTER_OFFSET;
import static org.agrona.concurrent.broadcast.BroadcastBufferDescriptor.TRAILER_LENGTH;

/**
 * Bytes that a media driver has broadcast to its clients: answers to their commands, and notices of images. For one
 * thread of that driver, which starts after the context has mapped its file.
 */
final class BroadcastPosition implements LongSupplier
{
    private final MediaDriver.Context driver;
    private UnsafeBuffer broadcast;

    BroadcastPosition(final MediaDriver.Context driver)
    {
        this.driver = driver;
    }

    @Override
    public long getAsLong()
    {
        if (null == broadcast)
        {
            final ByteBuffer cnc = driver.countersValuesBuffer().byteBuffer();
            broadcast = CncFileDescriptor.createToClientsBuffer(cnc, CncFileDescriptor.createMetaDataBuffer(cnc));
        }

        return broadcast.getLongVolatile(broadcast.capacity() - TRAILER_LENGTH + TAIL_COUNTER_OFFSET);
    }
}
