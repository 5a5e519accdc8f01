package io.perigee.transport.aeron;

import io.aeron.Aeron;
import io.aeron.CncFileDescriptor;
import io.aeron.exceptions.DriverTimeoutException;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;

import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Times out the driver of another process, in the place of Aeron. Aeron compares the heartbeat with the wall clock, so
 * a step of that clock would end all connections of a host. This only checks that the heartbeat changes.
 */
final class DriverHeartbeat
{
    static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);

    private final LongSupplier heartbeat;
    private long lastHeartbeatMs;
    private long silenceNs;

    DriverHeartbeat(final LongSupplier heartbeat)
    {
        this.heartbeat = heartbeat;
    }

    /**
     * Connect a client whose own timeout for the driver never ends.
     *
     * @throws DriverTimeoutException if the driver ends while Aeron waits for its files.
     */
    static Aeron connect(final Aeron.Context context)
    {
        final long startNs = System.nanoTime();
        final EpochClock clock = () ->
        {
            if (null == context.countersValuesBuffer() && System.nanoTime() - startNs > TIMEOUT_NS)
            {
                throw new DriverTimeoutException("no media driver is alive in " + context.aeronDirectoryName());
            }
            return System.currentTimeMillis();
        };
        return Aeron.connect(context.epochClock(clock));
    }

    /** Must not be used after the client is closed. */
    static DriverHeartbeat of(final Aeron aeron)
    {
        final ByteBuffer file = aeron.context().countersValuesBuffer().byteBuffer();
        return new DriverHeartbeat(new ManyToOneRingBuffer(CncFileDescriptor.createToDriverBuffer(
            file, CncFileDescriptor.createMetaDataBuffer(file)))::consumerHeartbeatTime);
    }

    /** @param intervalNs at which this is called; a pause of this process must not count. */
    boolean hasEnded(final long intervalNs)
    {
        final long heartbeatMs = heartbeat.getAsLong();
        silenceNs = heartbeatMs == lastHeartbeatMs ? silenceNs + intervalNs : 0;
        lastHeartbeatMs = heartbeatMs;
        return Aeron.NULL_VALUE == heartbeatMs || silenceNs >= TIMEOUT_NS;
    }
}
