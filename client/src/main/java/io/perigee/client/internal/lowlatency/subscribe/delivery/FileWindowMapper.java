package io.perigee.client.internal.lowlatency.subscribe.delivery;

import io.perigee.client.internal.shared.WindowCopies;
import io.perigee.client.internal.shared.WindowMapper;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Maps a file of the operating system, once for all subscribers of the process. No page is touched here: the
 * {@link WindowReader} does that while it waits.
 * <p>
 * A mapping outlasts its last user: the broker may offer the window again, and a thread that closes a subscriber during
 * another thread's poll must not crash the process. It ends with {@link #freeUnused()}, or as garbage. A process that
 * allocates nothing collects no garbage, and would keep the disk space of every deleted window.
 */
final class FileWindowMapper implements WindowMapper
{
    /** No other file gets the key of one that is still mapped. */
    private static final Map<List<Object>, WeakReference<Mapping>> MAPPINGS = new ConcurrentHashMap<>();

    private record Mapping(MappedByteBuffer bytes, WindowCopies copies, AtomicInteger users)
    {
        private static final int FREED = -1;

        boolean tryUse()
        {
            return FREED != users.updateAndGet((count) -> FREED == count ? FREED : count + 1);
        }

        boolean tryFree()
        {
            final boolean isUnused = users.compareAndSet(0, FREED);
            if (isUnused)
            {
                IoUtil.unmap(bytes);
            }
            return isUnused;
        }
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
        if (null != mapped)
        {
            mapped.users.decrementAndGet();
        }
        mapped = null;
    }

    @Override
    public void freeUnused()
    {
        MAPPINGS.values().removeIf(
            (reference) ->
            {
                final Mapping mapping = reference.get();
                return null == mapping || mapping.tryFree();
            });
    }

    private static Mapping share(final Path file, final Object fileKey, final int lengthBytes) throws IOException
    {
        // Opened in any case, because the permission may have been withdrawn.
        try (FileChannel channel = FileChannel.open(file))
        {
            final List<Object> key = List.of(null == fileKey ? new Object() : fileKey, lengthBytes);
            final WeakReference<Mapping> known = MAPPINGS.get(key);
            Mapping mapping = null == known ? null : known.get();
            if (null == mapping || !mapping.tryUse())
            {
                final MappedByteBuffer bytes = channel.map(FileChannel.MapMode.READ_ONLY, 0, lengthBytes);
                mapping = new Mapping(bytes, new WindowCopies(), new AtomicInteger(1));
                final WeakReference<Mapping> added = new WeakReference<>(mapping);
                if (null == known ? null != MAPPINGS.putIfAbsent(key, added) : !MAPPINGS.replace(key, known, added))
                {
                    // Another thread has changed the entry meanwhile.
                    IoUtil.unmap(bytes);
                    return share(file, fileKey, lengthBytes);
                }
            }

            return mapping;
        }
    }
}
