package io.perigee.journal.upgrade;

import io.perigee.journal.log.LogIdentity;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.StorageFile;
import io.perigee.journal.storage.StorageIo;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/**
 * The directory in which an upgrade builds the new files, and the steps that put them in the place of the old ones. The
 * place of two files is the state: {@code identity} is there until the upgrade is committed, and {@code checkpoint}
 * until the old files are deleted. After a crash, {@link #discard()} or {@link #install()} can be repeated. The caller
 * has locked the data directory.
 */
final class UpgradeDirectory
{
    private static final List<String> PARTS = List.of(DirectoryLayout.COMMIT_LOG, DirectoryLayout.SNAPSHOTS,
        DirectoryLayout.KEY_INDEX, DirectoryLayout.CONSUME_QUEUES);
    /** Topic, queue, file. */
    private static final int QUEUE_DEPTH = 3;

    private final StorageIo storageIo;
    private final Path dataDirectory;
    private final Path path;

    UpgradeDirectory(final StorageIo storageIo, final Path dataDirectory)
    {
        this.storageIo = storageIo;
        this.dataDirectory = dataDirectory;
        path = dataDirectory.resolve(DirectoryLayout.UNFINISHED_UPGRADE);
    }

    /** Copy a file from a position on, and force the copy. */
    static void copy(final StorageFile from, final StorageFile to, final long fromPosition)
    {
        final long length = from.lengthBytes();
        final ByteBuffer chunk = ByteBuffer.allocate((int)Math.min(SegmentReader.CHUNK_LENGTH, length));
        for (long position = fromPosition; position < length; position += chunk.capacity())
        {
            from.read(position, chunk.clear());
            to.write(position, chunk.flip());
        }
        to.force(0, length);
    }

    Path path()
    {
        return path;
    }

    boolean exists()
    {
        return storageIo.exists(path);
    }

    /** Whether the new files count, also if the identity of the data directory was lost. */
    boolean isCommitted()
    {
        final int format = OldDirectory.formatOf(storageIo, dataDirectory);
        return exists() && (0 == format ?
            !storageIo.exists(path.resolve(DirectoryLayout.IDENTITY_FILE)) : LogIdentity.FORMAT_VERSION == format);
    }

    void create(final LogIdentity identity)
    {
        storageIo.createDirectories(path, true);
        identity.write(storageIo, path);
        PARTS.forEach((part) -> storageIo.createDirectories(path.resolve(part), true));
    }

    /** Delete all that is left here. */
    void discard()
    {
        if (exists())
        {
            for (final String part : PARTS)
            {
                clear(path.resolve(part), depthOf(part));
                storageIo.delete(path.resolve(part));
            }
            storageIo.delete(path.resolve(DirectoryLayout.CHECKPOINT_FILE));
            storageIo.forceDirectory(path);
            storageIo.delete(path.resolve(DirectoryLayout.IDENTITY_FILE));
            storageIo.forceDirectory(path);
            storageIo.delete(path);
            storageIo.forceDirectory(dataDirectory);
        }
    }

    /** Give the data directory the new format. All new files are verified and forced. */
    void commit()
    {
        PARTS.forEach((part) -> storageIo.forceDirectory(path.resolve(part)));
        storageIo.forceDirectory(path);
        moveUp(DirectoryLayout.IDENTITY_FILE);
    }

    /** Replace the old files of an upgrade that is committed. */
    void install()
    {
        // The last rename may be in the page cache only.
        forceNames();
        if (storageIo.exists(path.resolve(DirectoryLayout.CHECKPOINT_FILE)))
        {
            PARTS.forEach((part) -> clear(dataDirectory.resolve(part), depthOf(part)));
            moveUp(DirectoryLayout.CHECKPOINT_FILE);
            forceNames();
        }
        for (final String part : PARTS)
        {
            if (storageIo.exists(path.resolve(part)))
            {
                move(path.resolve(part), dataDirectory.resolve(part), depthOf(part));
            }
        }
        storageIo.forceDirectory(dataDirectory);
        discard();
    }

    private static int depthOf(final String part)
    {
        return DirectoryLayout.CONSUME_QUEUES.equals(part) ? QUEUE_DEPTH : 1;
    }

    private void moveUp(final String name)
    {
        storageIo.rename(path.resolve(name), dataDirectory.resolve(name));
    }

    private void forceNames()
    {
        storageIo.forceDirectory(dataDirectory);
        storageIo.forceDirectory(path);
    }

    private void move(final Path from, final Path to, final int depth)
    {
        storageIo.createDirectories(to, true);
        for (final String name : storageIo.list(from))
        {
            if (depth > 1)
            {
                move(from.resolve(name), to.resolve(name), depth - 1);
            }
            else
            {
                moveFile(from.resolve(name), to.resolve(name));
            }
        }
        storageIo.forceDirectory(to);
    }

    private void moveFile(final Path from, final Path to)
    {
        try
        {
            storageIo.rename(from, to);
        }
        catch (final JournalException ex)
        {
            // The target may be another mount, such as a disk for the log alone. Any other failure comes again.
            try (StorageFile source = storageIo.openForReading(from))
            {
                storageIo.delete(to);
                try (StorageFile target = storageIo.create(to))
                {
                    copy(source, target, 0);
                }
            }
        }
    }

    private void clear(final Path parent, final int depth)
    {
        if (depth > 0 && storageIo.exists(parent))
        {
            for (final String name : storageIo.list(parent))
            {
                clear(parent.resolve(name), depth - 1);
                storageIo.delete(parent.resolve(name));
            }
            storageIo.forceDirectory(parent);
        }
    }
}
