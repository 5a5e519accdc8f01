package io.perigee.client.internal.lowlatency.subscribe.delivery;

import io.perigee.client.internal.shared.WindowCopies;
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
 * thread that closes a subscriber during another thread's poll must not crash the process. No page is touched here:
 * the {@link WindowReader} does that while it waits.
 */
final class FileWindowMapper implements WindowMapper
{
    /** No other file gets the key of one that is still mapped. */
    private static final Map<List<Object>, WeakReference<Mapping>> MAPPINGS = new ConcurrentHashMap<>();

    private record Mapping(ByteBuffer bytes, WindowCopies copies)
    {
    }

    /** Keeps the entry of the table while the subscriber reads. */
    private Mapping mapped;

    @Override
    public UnsafeBuffer map(final String path, final int lengthBytes)
    {
        // An interrupt would close the channel.
        final boolean isInterrupted = Thread.interrupted();
        try
        {
            final Path file = Path.of(path);
            final BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
            mapped = attributes.isRegularFile() && attributes.size() >= lengthBytes ?
                share(file, attributes.fileKey(), lengthBytes) : null;
            return null == mapped ? null : new UnsafeBuffer(mapped.bytes);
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
    public WindowCopies copies()
    {
        return mapped.copies;
    }

    @Override
    public void unmap(final UnsafeBuffer mapping)
    {
        mapped = null;
    }

    private static Mapping share(final Path file, final Object fileKey, final int lengthBytes) throws IOException
    {
        // Opened in any case, because the permission may have been withdrawn.
        try (FileChannel channel = FileChannel.open(file))
        {
            MAPPINGS.values().removeIf((mapping) -> null == mapping.get());
            final List<Object> key = List.of(null == fileKey ? new Object() : fileKey, lengthBytes);
            final WeakReference<Mapping> known = MAPPINGS.get(key);
            Mapping mapping = null == known ? null : known.get();
            if (null == mapping)
            {
                mapping = new Mapping(channel.map(FileChannel.MapMode.READ_ONLY, 0, lengthBytes), new WindowCopies());
                MAPPINGS.put(key, new WeakReference<>(mapping));
            }

            return mapping;
        }
    }
}
