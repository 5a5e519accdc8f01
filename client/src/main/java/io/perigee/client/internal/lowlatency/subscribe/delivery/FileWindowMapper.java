package io.perigee.client.internal.lowlatency.subscribe.delivery;

import io.perigee.client.internal.shared.WindowMapper;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Maps a file of the operating system, once for all subscribers of the process. A mapping stays until it is garbage: a
 * thread that closes a subscriber during another thread's poll must not crash the process.
 */
final class FileWindowMapper implements WindowMapper
{
    /** No other file gets the key of one that is still mapped. */
    private static final Map<List<Object>, WeakReference<ByteBuffer>> MAPPINGS = new ConcurrentHashMap<>();

    @Override
    public UnsafeBuffer map(final String path, final int lengthBytes)
    {
        // An interrupt would close the channel.
        final boolean isInterrupted = Thread.interrupted();
        try
        {
            final Path file = Path.of(path);
            final BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
            return attributes.isRegularFile() && attributes.size() >= lengthBytes ?
                new UnsafeBuffer(share(file, attributes.fileKey(), lengthBytes)) : null;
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
        // The garbage collector does.
    }

    private static ByteBuffer share(final Path file, final Object fileKey, final int lengthBytes) throws IOException
    {
        // Opened in any case, because the permission may have been withdrawn.
        try (FileChannel channel = FileChannel.open(file))
        {
            MAPPINGS.values().removeIf((mapping) -> null == mapping.get());
            final List<Object> key = List.of(null == fileKey ? new Object() : fileKey, lengthBytes);
            final WeakReference<ByteBuffer> known = MAPPINGS.get(key);
            ByteBuffer bytes = null == known ? null : known.get();
            if (null == bytes)
            {
                // All pages are touched now, so that no message waits for a page fault.
                bytes = channel.map(FileChannel.MapMode.READ_ONLY, 0, lengthBytes).load();
                MAPPINGS.put(key, new WeakReference<>(bytes));
            }

            return bytes;
        }
    }
}
