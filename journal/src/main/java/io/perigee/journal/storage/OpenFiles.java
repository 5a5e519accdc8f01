package io.perigee.journal.storage;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * A bounded cache of open files: opening one more closes the one that was used least recently. Callers keep the path,
 * not the file. One owner.
 */
public final class OpenFiles implements AutoCloseable
{
    /** Files that are open at once. Owners read one after the other, so a few are enough. */
    public static final int CAPACITY = 16;

    private final StorageIo storageIo;
    private final Function<Path, StorageFile> opener;
    private final Map<Path, StorageFile> files = new LinkedHashMap<>(2 * CAPACITY, 0.75f, true);
    private final Set<Path> written = new HashSet<>();

    /** The opener is one of the methods of the file system that open a file. */
    public OpenFiles(final StorageIo storageIo, final Function<Path, StorageFile> opener)
    {
        this.storageIo = storageIo;
        this.opener = opener;
    }

    /** The open file, for reading. */
    public StorageFile get(final Path path)
    {
        StorageFile file = files.get(path);
        if (null == file)
        {
            if (CAPACITY == files.size())
            {
                evict(files.keySet().iterator().next());
            }
            file = opener.apply(path);
            files.put(path, file);
        }
        return file;
    }

    /** The open file, for reading; null if it does not exist. Any other failure to open it throws. */
    public StorageFile find(final Path path)
    {
        return files.containsKey(path) || storageIo.exists(path) ? get(path) : null;
    }

    /**
     * The open file, for writing. The cache forces it before it makes room for another one: the kernel may forget a
     * failed write-back of a closed file, and a later force would then succeed without the data.
     */
    public StorageFile getForWriting(final Path path)
    {
        final StorageFile file = get(path);
        written.add(path);
        return file;
    }

    /** Close a file without a force, if it is open. */
    public void close(final Path path)
    {
        written.remove(path);
        final StorageFile file = files.remove(path);
        if (null != file)
        {
            file.close();
        }
    }

    @Override
    public void close()
    {
        List.copyOf(files.keySet()).forEach(this::close);
    }

    private void evict(final Path path)
    {
        if (written.contains(path))
        {
            final StorageFile file = files.get(path);
            file.force(0, file.lengthBytes());
        }
        close(path);
    }
}
