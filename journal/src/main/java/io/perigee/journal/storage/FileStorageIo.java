package io.perigee.journal.storage;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NotDirectoryException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static io.perigee.journal.storage.MappedStorageFile.openChannel;

/**
 * The file system of the operating system.
 */
public final class FileStorageIo implements StorageIo
{
    private static final FileAttribute<Set<PosixFilePermission>> FILE_ATTRIBUTE =
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
    private static final FileAttribute<Set<PosixFilePermission>> DIRECTORY_ATTRIBUTE =
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));
    private static final Set<OpenOption> CREATE_OPTIONS =
        Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE);
    private static final Set<OpenOption> LOCK_OPTIONS =
        Set.of(StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
    private static final int MAX_OWNER_LENGTH = 32;
    private static final String OWNER_ATTRIBUTE = "unix:uid";
    private static final int ROOT = 0;
    /**
     * Files that this process has locked. Closing any other descriptor of such a file releases its lock, so they are
     * not opened again: reads and writes go through the channel of the lock.
     */
    private static final Map<Path, FileStorageLock> LOCKS = new ConcurrentHashMap<>();
    /** Block lengths of directories: to read one parses all mounts. */
    private final Map<Path, Long> blockLengths = new ConcurrentHashMap<>();

    @Override
    public void createDirectories(final Path directory, final boolean isForced)
    {
        final Deque<Path> missing = new ArrayDeque<>();
        for (Path path = directory.toAbsolutePath(); null != path && !Files.exists(path); path = path.getParent())
        {
            missing.push(path);
        }

        for (final Path path : missing)
        {
            try
            {
                Files.createDirectory(path, DIRECTORY_ATTRIBUTE);
            }
            catch (final IOException ex)
            {
                throw StorageErrors.translate("create the directory", path, ex);
            }
            if (isForced)
            {
                forceDirectory(path.getParent());
            }
        }

        if (!Files.isDirectory(directory))
        {
            throw new JournalException(JournalException.Kind.NOT_WRITABLE,
                directory + " is not a directory: name another one");
        }
    }

    @Override
    public boolean exists(final Path path)
    {
        return Files.exists(path);
    }

    @Override
    public boolean isLink(final Path path)
    {
        return Files.isSymbolicLink(path);
    }

    @Override
    public List<String> list(final Path directory)
    {
        if (!Files.exists(directory))
        {
            return List.of();
        }

        try (Stream<Path> paths = Files.list(directory))
        {
            return paths.map((path) -> path.getFileName().toString()).sorted().collect(Collectors.toList());
        }
        catch (final NotDirectoryException ex)
        {
            throw new JournalException(JournalException.Kind.NOT_WRITABLE,
                directory + " is not a directory: name another one", ex);
        }
        catch (final IOException ex)
        {
            throw StorageErrors.translate("list", directory, ex);
        }
    }

    @Override
    public StorageFile create(final Path file)
    {
        try
        {
            return new MappedStorageFile(file, openChannel(file, CREATE_OPTIONS, FILE_ATTRIBUTE));
        }
        catch (final IOException ex)
        {
            throw StorageErrors.translate("create", file, ex);
        }
    }

    @Override
    public boolean reserve(final Path file, final long lengthBytes)
    {
        // Java has no such call, but each Linux distribution has this program.
        final ProcessBuilder fallocate = new ProcessBuilder(
            "fallocate", "-l", Long.toString(lengthBytes), file.toAbsolutePath().toString());
        try
        {
            return 0 == fallocate.redirectErrorStream(true).redirectOutput(Redirect.DISCARD).start().waitFor();
        }
        catch (final IOException ignore)
        {
            return false;
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Override
    public StorageFile open(final Path file)
    {
        return open(file, StandardOpenOption.READ, StandardOpenOption.WRITE);
    }

    @Override
    public StorageFile openForReading(final Path file)
    {
        return open(file, StandardOpenOption.READ);
    }

    @Override
    public StorageFile openForPages(final Path file)
    {
        final FileChannel channel = openDirect(file);
        return null == channel ? open(file) : new MappedStorageFile(file, channel);
    }

    /** Whether {@link #openForPages(Path)} writes past the page cache. */
    public boolean allowsDirectWrites(final Path file)
    {
        final FileChannel channel = openDirect(file);
        StorageErrors.closeQuietly(channel);
        return null != channel;
    }

    @Override
    public long lengthBytes(final Path file)
    {
        try
        {
            return Files.size(file);
        }
        catch (final IOException ex)
        {
            throw StorageErrors.translate("read the length of", file, ex);
        }
    }

    @Override
    public void delete(final Path path)
    {
        try
        {
            checkLinks(path);
            Files.deleteIfExists(path);
        }
        catch (final IOException ex)
        {
            throw StorageErrors.translate("delete", path, ex);
        }
    }

    @Override
    public void rename(final Path from, final Path to)
    {
        try
        {
            Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        }
        catch (final IOException ex)
        {
            throw StorageErrors.translate("rename", from, ex);
        }
    }

    @Override
    public void forceDirectory(final Path directory)
    {
        try (FileChannel channel = openChannel(directory, Set.of(StandardOpenOption.READ)))
        {
            channel.force(true);
        }
        catch (final IOException ex)
        {
            throw StorageErrors.translate("force the directory", directory, ex);
        }
    }

    @Override
    public StorageLock lock(final Path lockFile)
    {
        final Path realFile = realPath(lockFile);
        final FileStorageLock lock = new FileStorageLock(lockFile, realFile);
        if (null != LOCKS.putIfAbsent(realFile, lock))
        {
            throw inUse(lockFile, Long.toString(ProcessHandle.current().pid()));
        }

        try
        {
            lock.channel = openLocked(lockFile);
            return lock;
        }
        finally
        {
            if (null == lock.channel)
            {
                LOCKS.remove(realFile);
            }
        }
    }

    @Override
    public String fileSystemType(final Path directory)
    {
        Path path = directory.toAbsolutePath();
        while (!Files.exists(path) && null != path.getParent())
        {
            path = path.getParent();
        }

        try
        {
            return Files.getFileStore(path).type();
        }
        catch (final IOException ignore)
        {
            // A chroot or a sandbox may hide the mounts.
            return UNKNOWN_FILE_SYSTEM;
        }
    }

    @Override
    public long openFileLimit()
    {
        return StorageErrors.openFileLimit();
    }

    @Override
    public void runBeside(final Runnable task)
    {
        new Thread(task, "storage-task").start();
    }

    @Override
    public long usableSpaceBytes(final Path directory)
    {
        // Asked of the file system itself: Files.getFileStore fails in containers whose mounts cannot be seen.
        return directory.toFile().getUsableSpace();
    }

    @Override
    public long usedSpaceBytes(final Path directory)
    {
        final File file = directory.toFile();
        return file.getTotalSpace() - file.getFreeSpace();
    }

    /** Returns null if the file system has no such access, or for an error that the next access reports. */
    private FileChannel openDirect(final Path file)
    {
        try
        {
            Long blockLength = blockLengths.get(file.getParent());
            if (null == blockLength)
            {
                blockLength = Files.getFileStore(file).getBlockSize();
                blockLengths.put(file.getParent(), blockLength);
            }
            // With larger blocks the file can be opened, but each write of a page fails.
            return blockLength > StoragePages.PAGE_LENGTH ? null :
                openChannel(file, Set.of(StandardOpenOption.WRITE, directOption()));
        }
        catch (final IOException | UnsupportedOperationException ignore)
        {
            return null;
        }
    }

    /** By name, because the compiler warns of each use of that class, and no annotation suppresses the warning. */
    private static OpenOption directOption()
    {
        try
        {
            return (OpenOption)Class.forName("com.sun.nio.file.ExtendedOpenOption").getField("DIRECT").get(null);
        }
        catch (final ReflectiveOperationException missing)
        {
            throw new UnsupportedOperationException(missing);
        }
    }

    private StorageFile open(final Path file, final OpenOption... options)
    {
        if (Files.exists(file) && !Files.isRegularFile(file))
        {
            // To open a named pipe would block until another process does.
            throw new JournalException(JournalException.Kind.INVALID,
                file + " is not a regular file: move it elsewhere, or restore the directory from a backup");
        }

        final FileChannel lockedChannel = lockedChannel(file);
        try
        {
            return null == lockedChannel ?
                new MappedStorageFile(file, openChannel(file, Set.of(options))) :
                MappedStorageFile.ofLocked(file, lockedChannel);
        }
        catch (final IOException ex)
        {
            throw StorageErrors.translate("open", file, ex);
        }
    }

    /** The channel through which this process has locked a file, null if it has not. */
    private static FileChannel lockedChannel(final Path file)
    {
        for (final FileStorageLock lock : LOCKS.values())
        {
            if (lock.file.getFileName().equals(file.getFileName()) && lock.realFile.equals(realPath(file)))
            {
                return lock.channel;
            }
        }

        return null;
    }

    /** Directories may be links of the operator. A link of another user could lead to any file and get it deleted. */
    private static void checkLinks(final Path file) throws IOException
    {
        for (Path path = file.toAbsolutePath().getParent(); null != path; path = path.getParent())
        {
            if (Files.isSymbolicLink(path))
            {
                final int owner = (int)Files.getAttribute(path, OWNER_ATTRIBUTE, LinkOption.NOFOLLOW_LINKS);
                if (ROOT != owner && !Files.getAttribute(path, OWNER_ATTRIBUTE).equals(owner))
                {
                    throw new JournalException(JournalException.Kind.NOT_WRITABLE,
                        path + " is a link that another user created: delete it, or name another data directory");
                }
            }
        }
    }

    private static FileChannel openLocked(final Path lockFile)
    {
        FileChannel channel = null;
        try
        {
            channel = openChannel(lockFile, LOCK_OPTIONS, FILE_ATTRIBUTE);
            final FileLock lock = tryLock(channel);
            if (null == lock)
            {
                final String owner = readOwner(channel);
                channel.close();
                throw inUse(lockFile, owner);
            }
            return channel;
        }
        catch (final IOException ex)
        {
            StorageErrors.closeQuietly(channel);
            throw StorageErrors.translate("lock", lockFile, ex);
        }
    }

    private static JournalException inUse(final Path lockFile, final String owner)
    {
        return new JournalException(JournalException.Kind.IN_USE,
            lockFile.getParent() + " is in use by " + (owner.isEmpty() ? "another process" : "process " + owner));
    }

    /** Real path of a file that need not exist, in a directory that does. */
    private static Path realPath(final Path file)
    {
        final Path directory = file.toAbsolutePath().getParent();
        try
        {
            return directory.toRealPath().resolve(file.getFileName());
        }
        catch (final IOException ex)
        {
            throw StorageErrors.translate("lock", file, ex);
        }
    }

    private static FileLock tryLock(final FileChannel channel) throws IOException
    {
        try
        {
            return channel.tryLock();
        }
        catch (final OverlappingFileLockException ex)
        {
            return null;
        }
    }

    private static String readOwner(final FileChannel channel) throws IOException
    {
        final ByteBuffer buffer = ByteBuffer.allocate(MAX_OWNER_LENGTH);
        channel.read(buffer, 0);
        final String owner = new String(buffer.array(), 0, buffer.position(), StandardCharsets.US_ASCII).trim();
        return owner.matches("[0-9]+") ? owner : "";
    }

    /** A lock that lives as long as its channel. */
    private static final class FileStorageLock implements StorageLock
    {
        private final Path file;
        private final Path realFile;
        private final AtomicBoolean isClosed = new AtomicBoolean();
        private volatile FileChannel channel;

        FileStorageLock(final Path file, final Path realFile)
        {
            this.file = file;
            this.realFile = realFile;
        }

        @Override
        public void sign()
        {
            try
            {
                // The file keeps its block, which a full disk would not give back.
                final byte[] owner = Long.toString(ProcessHandle.current().pid()).getBytes(StandardCharsets.US_ASCII);
                channel.write(ByteBuffer.wrap(owner), 0);
                channel.truncate(owner.length);
            }
            catch (final IOException ex)
            {
                throw StorageErrors.translate("write", file, ex);
            }
        }

        @Override
        public void close()
        {
            if (isClosed.compareAndSet(false, true))
            {
                try
                {
                    channel.close();
                }
                catch (final IOException ex)
                {
                    throw StorageErrors.translate("unlock", file, ex);
                }
                finally
                {
                    LOCKS.remove(realFile);
                }
            }
        }
    }
}
