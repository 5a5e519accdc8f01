package io.perigee.server.warmup;

import io.perigee.transport.PrivateDirectory;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * The directory of one warm-up. Its process holds a lock in it, so that a later one can tell what a kill has left.
 */
final class ScratchDirectory implements AutoCloseable
{
    static final String PREFIX = "perigee-warm-up-";
    static final String LOCK_FILE = "lock";

    private final Path path;
    private final FileChannel lock;

    /** Create a directory, and delete those of processes that have ended. */
    ScratchDirectory(final Path parent) throws IOException
    {
        deleteAbandoned(parent);
        path = Files.createTempDirectory(parent, PREFIX);
        // The file gets its name when it is locked.
        final Path file = path.resolve(LOCK_FILE + ".new");
        lock = FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        try
        {
            lock.lock();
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
                if (PrivateDirectory.isPrivate(directory))
                {
                    deleteIfAbandoned(directory);
                }
            }
        }
    }

    private static void deleteIfAbandoned(final Path directory)
    {
        try (FileChannel channel = FileChannel.open(directory.resolve(LOCK_FILE), StandardOpenOption.WRITE))
        {
            if (null != channel.tryLock())
            {
                PrivateDirectory.delete(directory);
            }
        }
        catch (final IOException ignore)
        {
            // Another process is creating or deleting it.
        }
    }
}
