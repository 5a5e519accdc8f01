package io.perigee.transport.aeron.driver;

import io.aeron.CncFileDescriptor;
import io.aeron.CommonContext;
import io.perigee.platform.host.Linux;
import io.perigee.platform.host.PrivateDirectory;
import io.perigee.protocol.ErrorCode;
import io.perigee.transport.TransportException;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;

import java.io.File;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The directories of embedded media drivers. Each driver has a new one, below a directory of its user, so that clients
 * can distinguish a restarted driver from the old one. The next driver deletes the directories of killed ones.
 */
public final class DriverDirectories
{
    /** Drivers write a heartbeat at least once a second. */
    static final long LIVE_AGE_MS = 3_000;
    private static final long BEAT_WAIT_MS = 1_200;
    private static final long LOCK_WAIT_MS = 300;
    private static final long CHECK_INTERVAL_MS = 50;
    private static final long UNKNOWN = -1;
    private static final int ROOT = 0;
    /** The account that the package creates for servers. */
    private static final String SERVICE_USER = "perigee";
    /** Other users can open the directory of a driver if it gives them access, but cannot list all directories. */
    private static final Set<PosixFilePermission> PARENT_PERMISSIONS = PosixFilePermissions.fromString("rwx--x--x");

    private DriverDirectories()
    {
    }

    /** Create a unique name. */
    public static String newDirectory(final ErrorHandler errorHandler)
    {
        try
        {
            return parent(errorHandler).resolve(ProcessHandle.current().pid() + "-" + randomName()).toString();
        }
        catch (final IOException ex)
        {
            throw notCreated("", ex);
        }
    }

    public static boolean isLive(final String directory)
    {
        final CncHeader header = CncHeader.read(directory);
        return null != header && System.currentTimeMillis() - header.heartbeatMs() <= LIVE_AGE_MS;
    }

    /** Whether the driver has not ended. Its heartbeat may be old: during and after a pause, or after a clock step. */
    public static boolean isPresent(final String directory)
    {
        return isLive(directory) ||
            null != CncHeader.read(directory) && Linux.isLocked(directory + DirectoryLock.SUFFIX);
    }

    /** Distinguishes successive drivers of one directory. */
    public static long startTimestampMs(final String directory)
    {
        final CncHeader header = CncHeader.read(directory);
        return null == header ? UNKNOWN : header.startMs();
    }

    /** Equal as long as the CnC file of a driver is the same; different from all others if there is none. */
    public static Object cncFileKey(final String directory)
    {
        try
        {
            return fileKey(CommonContext.newCncFile(directory).toPath());
        }
        catch (final IOException ex)
        {
            return ex;
        }
    }

    static Object fileKey(final Path file) throws IOException
    {
        return Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS).fileKey();
    }

    /** Where the directories of drivers are unless a setting names another one. */
    public static Path sharedMemory()
    {
        return new File(CommonContext.AERON_DIR_PROP_DEFAULT).getAbsoluteFile().getParentFile().toPath();
    }

    /** Size of the file system that has or will have a driver's directory, which is empty for the default one. */
    public static long totalBytes(final String directory)
    {
        File existing = directory.isEmpty() ? sharedMemory().toFile() : new File(directory).getAbsoluteFile();
        while (!existing.exists() && null != existing.getParentFile())
        {
            existing = existing.getParentFile();
        }
        return existing.getTotalSpace();
    }

    /** Free bytes in the file system of a directory. */
    public static long usableBytes(final String directory)
    {
        return new File(directory).getUsableSpace();
    }

    /**
     * Delete the directories of drivers whose process has ended.
     *
     * @param newDirectory of the new driver.
     */
    public static void sweep(final String newDirectory)
    {
        try (DirectoryStream<Path> locks = Files.newDirectoryStream(
            Path.of(newDirectory).getParent(), "*" + DirectoryLock.SUFFIX))
        {
            for (final Path file : locks)
            {
                final String name = file.getFileName().toString();
                deleteIfAbandoned(
                    file.resolveSibling(name.substring(0, name.length() - DirectoryLock.SUFFIX.length())));
            }
        }
        catch (final IOException ignore)
        {
            // The next driver tries again.
        }
    }

    /**
     * Prepare an empty directory for a new driver.
     *
     * @throws TransportException if a driver uses it, or if it contains other files than a driver's.
     */
    static DirectoryLock claim(final String name)
    {
        final Path path = Path.of(name).toAbsolutePath().normalize();
        check(path);
        DirectoryLock lock = null;
        try
        {
            Files.createDirectories(path.getParent());
            final Path directory = path.getParent().toRealPath().resolve(path.getFileName());
            lock = acquire(directory);
            if (null == lock || isBeating(name))
            {
                throw new TransportException(
                    ErrorCode.ADDRESS_IN_USE, "the media driver of another process uses the directory " + name);
            }

            deleteIfPrivate(directory);
            // Aeron deletes an existing directory of this name and follows links, so its owner must be this user.
            Files.createDirectory(
                directory, PosixFilePermissions.asFileAttribute(DriverAccess.OWNER.directoryPermissions()));
            return lock;
        }
        catch (final IOException | TransportException ex)
        {
            CloseHelper.quietClose(lock);
            throw notCreated(" " + name, ex);
        }
    }

    private static TransportException notCreated(final String name, final Exception cause)
    {
        final ErrorCode code = ErrorCode.DRIVER_DIRECTORY_NOT_WRITABLE;
        final TransportException failure = AeronFailures.translate(code.sentence() + name, cause);
        // Java reports EMFILE only in the text of the exception.
        final boolean isLasting = cause instanceof IOException && !failure.getMessage().contains("Too many open files");
        return isLasting && ErrorCode.CONFIGURATION_INVALID == failure.code() ?
            new TransportException(code, failure.getMessage(), cause) : failure;
    }

    /** Delete the directory of a driver that has ended, and release its lock. */
    static void release(final DirectoryLock lock) throws IOException
    {
        try (lock)
        {
            deleteIfPrivate(lock.directory());
        }
    }

    /**
     * Set the permissions of a driver's directory for exactly those users that may share its memory.
     *
     * @throws TransportException if the permissions of the driver's files exclude them, or the directory was replaced.
     */
    public static void open(final Path directory, final DriverAccess access) throws IOException
    {
        for (final Path path : new Path[]{directory, directory.resolve("publications"), directory.resolve("images")})
        {
            Files.getFileAttributeView(path, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                .setPermissions(access.directoryPermissions());
        }

        if (!PrivateDirectory.isPrivate(directory))
        {
            throw notPrivate(directory);
        }

        final Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(
            directory.resolve(CncFileDescriptor.CNC_FILE), LinkOption.NOFOLLOW_LINKS);
        if (!permissions.containsAll(access.filePermissions()))
        {
            throw new TransportException(ErrorCode.CONFIGURATION_INVALID,
                MediaDriverContext.ACCESS + "=" + access + " needs the umask " + access.umask() +
                ", but this process creates files with " + PosixFilePermissions.toString(permissions) +
                ": set the variable PERIGEE_ACCESS instead, and scripts/perigee sets both");
        }
    }

    /**
     * Why this process does not share memory with the media driver of a directory that a route names. Any host can
     * register a route, and an Aeron client writes to all files that its driver names. So the driver must belong to
     * this user, to root, or to the service account and a group of this process, unless the user trusts all drivers.
     *
     * @return null if it shares memory.
     */
    public static String obstacle(final String directory, final boolean isAnyOwnerTrusted)
    {
        final Map<String, Object> attributes;
        try
        {
            final Path path = Path.of(directory);
            if (!path.isAbsolute() || !path.equals(path.toRealPath()))
            {
                return "the path " + directory + " is relative or has a link in it";
            }
            attributes = Files.readAttributes(path, "unix:*", LinkOption.NOFOLLOW_LINKS);
        }
        catch (final IOException | InvalidPathException ignore)
        {
            return "this process finds no media driver in " + directory;
        }

        final File file = CommonContext.newCncFile(directory);
        final String owner = directory + " belongs to the user " + attributes.get("owner");
        if (!file.getParentFile().canExecute() || file.exists() && !file.canWrite())
        {
            final boolean isForGroup =
                ((Set<?>)attributes.get("permissions")).contains(PosixFilePermission.GROUP_EXECUTE);
            return owner + " and is open to " + (isForGroup ? "the group " + attributes.get("group") : "its owner") +
                " only";
        }

        if (!isAnyOwnerTrusted &&
            !isTrusted((int)attributes.get("uid"), attributes.get("owner").toString(), (int)attributes.get("gid")))
        {
            return owner + ", who is trusted only with perigee.client.transport=ipc";
        }

        return isPresent(directory) ? null : "no media driver is alive in " + directory;
    }

    /** Only root can create the service account and add users to its group. A shared group alone proves nothing. */
    static boolean isTrusted(final int userId, final String userName, final int groupId)
    {
        return ROOT == userId || Linux.userId() == userId ||
            SERVICE_USER.equals(userName) && Linux.isInGroup(groupId);
    }

    private static void deleteIfAbandoned(final Path directory)
    {
        try
        {
            final DirectoryLock lock = DirectoryLock.tryAcquire(directory);
            if (null != lock)
            {
                release(lock);
            }
        }
        catch (final IOException ignore)
        {
            // The next driver tries again.
        }
    }

    private static void check(final Path directory)
    {
        final String[] files = directory.toFile().list();
        final boolean isThere = Files.exists(directory, LinkOption.NOFOLLOW_LINKS);
        if (null != files && 0 != files.length && !CommonContext.newCncFile(directory.toString()).exists())
        {
            throw new TransportException(
                ErrorCode.CONFIGURATION_INVALID, directory + " holds files that are not those of a media driver");
        }

        if (isThere && !PrivateDirectory.isPrivate(directory))
        {
            throw notPrivate(directory);
        }
    }

    private static TransportException notPrivate(final Path directory)
    {
        return new TransportException(ErrorCode.CONFIGURATION_INVALID, directory +
            " is no directory that only this user can write to: delete it, or name another one");
    }

    private static void deleteIfPrivate(final Path directory) throws IOException
    {
        if (PrivateDirectory.isPrivate(directory))
        {
            PrivateDirectory.delete(directory);
        }
    }

    /** Retries, because another driver that starts checks for abandoned directories and has the lock for an instant. */
    private static DirectoryLock acquire(final Path directory) throws IOException
    {
        final long deadlineMs = System.currentTimeMillis() + LOCK_WAIT_MS;
        DirectoryLock lock = DirectoryLock.tryAcquire(directory);
        while (null == lock && System.currentTimeMillis() < deadlineMs)
        {
            sleep();
            lock = DirectoryLock.tryAcquire(directory);
        }

        return lock;
    }

    /** Whether a driver without a lock uses the directory: one heartbeat may be the last of an ended driver. */
    private static boolean isBeating(final String directory)
    {
        final CncHeader first = CncHeader.read(directory);
        final long deadlineMs = System.currentTimeMillis() + BEAT_WAIT_MS;
        while (System.currentTimeMillis() < deadlineMs && isLive(directory))
        {
            final CncHeader now = CncHeader.read(directory);
            if (null != now && !now.equals(first))
            {
                return true;
            }

            sleep();
        }

        return false;
    }

    /** The directory of this user's drivers; another name if a different user has created that directory. */
    private static Path parent(final ErrorHandler errorHandler) throws IOException
    {
        final Path base = sharedMemory().toRealPath();
        final String name = "perigee-" + System.getProperty("user.name", "default");
        final Path usual = base.resolve(name);
        if (isUsable(usual))
        {
            return usual;
        }

        final Path other = otherParent(base, name + ".");
        errorHandler.onError(new TransportException(ErrorCode.CONFIGURATION_INVALID,
            usual + " is not private to this user, so the media driver uses " + other));
        return other;
    }

    private static Path otherParent(final Path base, final String prefix) throws IOException
    {
        try (DirectoryStream<Path> paths = Files.newDirectoryStream(
            base, (path) -> path.getFileName().toString().startsWith(prefix) && PrivateDirectory.isPrivate(path)))
        {
            for (final Path path : paths)
            {
                return path;
            }
        }

        final Path path = base.resolve(prefix + randomName());
        if (!isUsable(path))
        {
            throw new FileAlreadyExistsException(path.toString());
        }
        return path;
    }

    private static boolean isUsable(final Path parent) throws IOException
    {
        try
        {
            Files.createDirectory(parent, PosixFilePermissions.asFileAttribute(PARENT_PERMISSIONS));
        }
        catch (final FileAlreadyExistsException ignore)
        {
            // It belongs to an earlier driver or another user.
        }

        if (!PrivateDirectory.isPrivate(parent))
        {
            return false;
        }

        // The umask may have removed some of them.
        Files.setPosixFilePermissions(parent, PARENT_PERMISSIONS);
        return true;
    }

    private static String randomName()
    {
        return Integer.toHexString(ThreadLocalRandom.current().nextInt());
    }

    private static void sleep()
    {
        try
        {
            Thread.sleep(CHECK_INTERVAL_MS);
        }
        catch (final InterruptedException ignore)
        {
            Thread.currentThread().interrupt();
        }
    }
}
