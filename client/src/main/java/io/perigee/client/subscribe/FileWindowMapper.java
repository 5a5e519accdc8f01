package io.perigee.client.subscribe;

import io.perigee.client.WindowMapper;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;

/**
 * Maps a file of the operating system, for one subscriber. A released mapping stays until the next one is made, or
 * until it is garbage: a thread that closes the subscriber during another thread's poll must not crash the process.
 */
final class FileWindowMapper implements WindowMapper
{
    private ByteBuffer released;

    @Override
    public UnsafeBuffer map(final String path, final int lengthBytes)
    {
        IoUtil.unmap(released);
        released = null;
        // An interrupt would close the channel.
        final boolean isInterrupted = Thread.interrupted();
        try
        {
            final Path file = Path.of(path);
            return Files.isRegularFile(file) && Files.size(file) >= lengthBytes ? load(file, lengthBytes) : null;
        }
        catch (final IOException | InvalidPathException ignore)
        {
            return null;
        }
        finally
        {
            if (isInterrupted)
            {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public void unmap(final UnsafeBuffer mapping)
    {
        released = mapping.byteBuffer();
    }

    /** All pages are touched now, so that no message waits for a page fault. */
    private static UnsafeBuffer load(final Path file, final int lengthBytes) throws IOException
    {
        try (FileChannel channel = FileChannel.open(file))
        {
            final MappedByteBuffer bytes = channel.map(FileChannel.MapMode.READ_ONLY, 0, lengthBytes);
            return new UnsafeBuffer(bytes.load());
        }
    }
}
