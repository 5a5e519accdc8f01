package io.perigee.transport.aeron.driver;

import org.agrona.CloseHelper;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The right to a media driver's directory: a lock on a file beside it. The kernel gives it back when the process ends,
 * and keeps it while the process is stopped or runs in another PID namespace.
 */
final class DirectoryLock implements AutoCloseable
{
    static final String SUFFIX = ".lock";

    /**
     * Files that this process has locked. Closing any other descriptor of one would release its lock, so they are
     * not opened again.
     */
    private static final Set<Path> HELD_FILES = ConcurrentHashMap.newKeySet();

    private final Path directory;
    private final Path file;
    private final FileChannel channel;

    private DirectoryLock(final Path directory, final Path file, final FileChannel channel)
    {
        this.directory = directory;
        this.file = file;
        this.channel = channel;
    }

    /**
     * @param directory without links in its path; need not exist.
     * @return null if a process that runs has the lock.
     */
    static DirectoryLock tryAcquire(final Path directory) throws IOException
    {
        final Path file = directory.resolveSibling(directory.getFileName() + SUFFIX);
        if (!HELD_FILES.add(file))
        {
            return null;
        }

        FileChannel channel = null;
        boolean isAcquired = false;
        try
        {
            create(file);
            final Object fileKey = DriverDirectories.fileKey(file);
            channel = FileChannel.open(
                file, StandardOpenOption.READ, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
            // The last owner deletes the file, and the next may have created another before we got the lock.
            isAcquired = null != channel.tryLock() && fileKey.equals(DriverDirectories.fileKey(file));
            return isAcquired ? new DirectoryLock(directory, file, channel) : null;
        }
        catch (final NoSuchFileException ignore)
        {
            return null;
        }
        finally
        {
            if (!isAcquired)
            {
                CloseHelper.quietClose(channel);
                HELD_FILES.remove(file);
            }
        }
    }

    /**
     * Whether a process has the lock of a directory, as far as the kernel shows it to this PID namespace. The file is
     * not opened: it may belong to another user, and a close would release a lock of this process.
     */
    static boolean isHeld(final String directory)
    {
        try
        {
            final Map<String, Object> file =
                Files.readAttributes(Path.of(directory + SUFFIX), "unix:dev,ino", LinkOption.NOFOLLOW_LINKS);
            final long device = (long)file.get("dev");
            final String id = String.format(Locale.ROOT, " %02x:%02x:%d ",
                device >> 8 & 0xfff, device & 0xff | device >> 12 & 0xfff00, (long)file.get("ino"));
            try (InputStream locks = new FileInputStream("/proc/locks"))
            {
                return new String(locks.readAllBytes(), StandardCharsets.US_ASCII).contains(id);
            }
        }
        catch (final IOException | InvalidPathException ignore)
        {
            return false;
        }
    }

    Path directory()
    {
        return directory;
    }

    @Override
    public void close() throws IOException
    {
        try (channel)
        {
            Files.deleteIfExists(file);
        }
        finally
        {
            HELD_FILES.remove(file);
        }
    }

    private static void create(final Path file) throws IOException
    {
        try
        {
            Files.createFile(
                file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        }
        catch (final FileAlreadyExistsException ignore)
        {
            // Of a driver that runs, or that was killed.
        }
    }
}
