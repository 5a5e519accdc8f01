package io.perigee.transport.aeron;

import io.aeron.CncFileDescriptor;
import io.aeron.CommonContext;
import io.perigee.protocol.ErrorCode;
import io.perigee.transport.CounterVisitor;
import io.perigee.transport.TransportException;
import io.perigee.transport.aeron.driver.CncHeader;
import io.perigee.transport.aeron.driver.DriverDirectories;
import org.agrona.IoUtil;
import org.agrona.collections.MutableInteger;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.CountersReader;

import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.util.function.LongSupplier;

/**
 * Reads the counters of Aeron and Perigee from the files of a media driver, without an Aeron client.
 */
public final class AeronCounters
{
    private AeronCounters()
    {
    }

    /**
     * Visit all counters that are in use.
     *
     * @param driverDirectory of the media driver, which may have ended.
     * @param visitor         for each counter.
     * @throws TransportException if there is no media driver.
     */
    public static void forEach(final String driverDirectory, final CounterVisitor visitor)
    {
        final MappedByteBuffer bytes = map(driverDirectory);
        try
        {
            final CountersReader reader = reader(bytes, driverDirectory);
            reader.forEach((counterId, typeId, keyBuffer, label) ->
                visitor.onCounter(typeId, label, reader.getCounterValue(counterId)));
        }
        finally
        {
            IoUtil.unmap(bytes);
        }
    }

    /**
     * The value of the counter of a type, to be read often. The file stays mapped while the result is in use.
     *
     * @throws TransportException if there is no media driver.
     */
    public static LongSupplier watch(final String driverDirectory, final int typeId)
    {
        final CountersReader reader = reader(map(driverDirectory), driverDirectory);
        final MutableInteger id = new MutableInteger(CountersReader.NULL_COUNTER_ID);
        reader.forEach((counterId, type, keyBuffer, label) -> id.set(typeId == type ? counterId : id.get()));
        return () -> reader.getCounterValue(id.get());
    }

    /**
     * Whether a media driver is alive.
     *
     * @param driverDirectory of the media driver.
     * @return true if its last heartbeat is at most three seconds old.
     */
    public static boolean isDriverLive(final String driverDirectory)
    {
        return DriverDirectories.isLive(driverDirectory);
    }

    private static MappedByteBuffer map(final String driverDirectory)
    {
        if (null == CncHeader.read(driverDirectory))
        {
            throw new TransportException(ErrorCode.DRIVER_LOST, "there is no media driver in " + driverDirectory);
        }

        return IoUtil.mapExistingFile(
            CommonContext.newCncFile(driverDirectory), FileChannel.MapMode.READ_ONLY, CncFileDescriptor.CNC_FILE);
    }

    private static CountersReader reader(final MappedByteBuffer bytes, final String driverDirectory)
    {
        final UnsafeBuffer metaData = CncFileDescriptor.createMetaDataBuffer(bytes);
        if (!CncHeader.isValid(metaData, bytes.capacity()))
        {
            throw new TransportException(
                ErrorCode.DRIVER_LOST, "the media driver in " + driverDirectory + " has not started yet");
        }

        return new CountersReader(
            CncFileDescriptor.createCountersMetaDataBuffer(bytes, metaData),
            CncFileDescriptor.createCountersValuesBuffer(bytes, metaData),
            StandardCharsets.US_ASCII);
    }
}
