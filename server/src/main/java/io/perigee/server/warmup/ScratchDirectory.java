package io.perigee.server.warmup;

import io.perigee.journal.storage.FileStorageIo;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.StorageIo;
import io.perigee.journal.storage.StorageLock;
import io.perigee.platform.host.PrivateDirectory;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The directory of one warm-up. Its process holds a lock in it, so that a later one can tell what a kill has left.
 */
final class ScratchDirectory implements AutoCloseable
{
    static final String PREFIX = "perigee-warm-up-";
    static final String LOCK_FILE = "lock";

    private static final StorageIo STORAGE = new FileStorageIo();

    private final Path path;
    private final StorageLock lock;

    /** Create a directory, and delete those of processes that have ended. */
    ScratchDirectory(final Path parent) throws IOException
    {
        deleteAbandoned(parent);
        path = Files.createTempDirectory(parent, PREFIX);
        // The file gets its name when it is locked.
        final Path file = path.resolve(LOCK_FILE + ".new");
        lock = STORAGE.lock(file);
        try
        {
            Files.move(file, path.resolve(LOCK_FILE));
        }
        catch (final IOException ex)
        {
            close();
            throw ex;
        }
    }

    Path path()
    {
        return path;
    }

    @Override
    public void close() throws IOException
    {
        try (lock)
        {
            PrivateDirectory.delete(path);
        }
    }

    private static void deleteAbandoned(final Path parent) throws IOException
    {
        try (DirectoryStream<Path> directories = Files.newDirectoryStream(parent, PREFIX + "*"))
        {
            for (final Path directory : directories)
            {
                if (PrivateDirectory.isPrivate(directory) && Files.exists(directory.resolve(LOCK_FILE)))
                {
                    deleteIfAbandoned(directory);
                }
            }
        }
    }

    private static void deleteIfAbandoned(final Path directory)
    {
        try
        {
            STORAGE.lock(directory.resolve(LOCK_FILE)).close();
            PrivateDirectory.delete(directory);
        }
        catch (final IOException | JournalException ignore)
        {
            // Another process uses or deletes it.
        }
    }
}
