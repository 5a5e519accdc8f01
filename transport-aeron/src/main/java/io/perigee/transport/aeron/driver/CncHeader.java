package io.perigee.transport.aeron.driver;

import io.aeron.CncFileDescriptor;
import io.aeron.CommonContext;
import io.perigee.platform.thread.Uninterruptible;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Times in the command file of a media driver. Safe for arbitrary files: they are read and not mapped, because
 * a mapping faults when another process truncates the file.
 *
 * @param startMs     distinguishes successive drivers of one directory.
 * @param heartbeatMs time of the driver's last heartbeat.
 */
public record CncHeader(long startMs, long heartbeatMs)
{
    /** Returns null if the file does not belong to a started media driver. */
    public static CncHeader read(final String directory)
    {
        final Path file = CommonContext.newCncFile(directory).toPath();
        if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))
        {
            return null; // Opening a pipe would block.
        }

        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS))
        {
            final UnsafeBuffer metaData = read(channel, 0, CncFileDescriptor.META_DATA_LENGTH);
            if (!isValid(metaData, channel.size()))
            {
                return null;
            }

            final long commandsEnd = CncFileDescriptor.META_DATA_LENGTH +
                metaData.getInt(CncFileDescriptor.toDriverBufferLengthOffset(0));
            final UnsafeBuffer heartbeat = read(
                channel,
                commandsEnd - RingBufferDescriptor.TRAILER_LENGTH + RingBufferDescriptor.CONSUMER_HEARTBEAT_OFFSET,
                BitUtil.SIZE_OF_LONG);
            return new CncHeader(CncFileDescriptor.startTimestampMs(metaData), heartbeat.getLong(0));
        }
        catch (final ClosedByInterruptException ignore)
        {
            return Uninterruptible.call(() -> read(directory));
        }
        catch (final IOException ignore)
        {
            return null;
        }
    }

    /** Whether all sections are within the file. */
    public static boolean isValid(final UnsafeBuffer metaData, final long fileLength)
    {
        final int commandsLength = metaData.getInt(CncFileDescriptor.toDriverBufferLengthOffset(0));
        final int[] lengths =
        {
            commandsLength,
            metaData.getInt(CncFileDescriptor.toClientsBufferLengthOffset(0)),
            metaData.getInt(CncFileDescriptor.countersMetaDataBufferLengthOffset(0)),
            metaData.getInt(CncFileDescriptor.countersValuesBufferLengthOffset(0)),
            metaData.getInt(CncFileDescriptor.errorLogBufferLengthOffset(0))
        };
        long endOffset = CncFileDescriptor.META_DATA_LENGTH;
        for (final int length : lengths)
        {
            if (length <= 0)
            {
                return false;
            }
            endOffset += length;
        }

        return 0 != metaData.getIntVolatile(CncFileDescriptor.cncVersionOffset(0)) &&
            endOffset <= fileLength &&
            BitUtil.isPowerOfTwo(commandsLength - RingBufferDescriptor.TRAILER_LENGTH);
    }

    /** Missing bytes are read as zeros. */
    private static UnsafeBuffer read(final FileChannel channel, final long position, final int length)
        throws IOException
    {
        final ByteBuffer bytes = ByteBuffer.allocateDirect(length);
        while (bytes.hasRemaining() && channel.read(bytes, position + bytes.position()) > 0)
        {
            continue;
        }
        return new UnsafeBuffer(bytes, 0, length);
    }
}
