package io.perigee.journal.storage;

import java.nio.file.Path;
import java.util.List;

/**
 * The file system of the journal. Nothing else in the journal accesses files, so that a simulation can replace it.
 * Every method throws {@link JournalException}.
 */
public interface StorageIo
{
    /** Type of a file system whose mount cannot be found. */
    String UNKNOWN_FILE_SYSTEM = "an unknown file system";

    /**
     * Create a directory and its missing parents, readable by the owner only.
     *
     * @param directory to create.
     * @param isForced  true to make created directories durable, with one force for each.
     */
    void createDirectories(Path directory, boolean isForced);

    /** Whether there is a file or directory with this path. */
    boolean exists(Path path);

    /** Whether the path itself is a symbolic link. */
    default boolean isLink(final Path path)
    {
        return false;
    }

    /**
     * Names of files and directories in a directory.
     *
     * @param directory to list; may be missing.
     * @return the names, sorted; empty if the directory does not exist.
     */
    List<String> list(Path directory);

    /**
     * Create a file that does not exist, readable by the owner only. Its name is durable only after
     * {@link #forceDirectory(Path)}.
     *
     * @param file to create.
     * @return the open file, empty.
     */
    StorageFile create(Path file);

    /**
     * Reserve the disk space of a new, empty file without writing it: later writes need no more space, and the rest
     * reads as zeros.
     *
     * @param file        to extend.
     * @param lengthBytes of the file from now on.
     * @return false if this is not possible, or there is not enough space; part of it may then be reserved.
     */
    boolean reserve(Path file, long lengthBytes);

    /** Open a file that exists. */
    StorageFile open(Path file);

    /**
     * Open a file that exists, to write whole pages past the page cache where the file system can do that. Positions,
     * lengths and addresses of writes are multiples of {@link StoragePages#PAGE_LENGTH}; nothing is read or mapped.
     */
    default StorageFile openForPages(final Path file)
    {
        return open(file);
    }

    /** Open a file for reading only, which needs no other permission. */
    default StorageFile openForReading(final Path file)
    {
        return open(file);
    }

    /** Length of a file in bytes. Does not open it, so that a lock on it stays. */
    default long lengthBytes(final Path file)
    {
        try (StorageFile opened = openForReading(file))
        {
            return opened.lengthBytes();
        }
    }

    /**
     * Delete a file or an empty directory. Durable only after {@link #forceDirectory(Path)}.
     *
     * @param path to delete; nothing happens if it does not exist.
     */
    void delete(Path path);

    /**
     * Rename a file within its file system, and replace the file with that name, if there is one. After a crash either
     * the old or the new state is there; durable only after {@link #forceDirectory(Path)}.
     */
    void rename(Path from, Path to);

    /** Make created and deleted names in a directory durable. */
    void forceDirectory(Path directory);

    /**
     * Take an exclusive lock, which ends with the process at the latest. A file that exists keeps its content until
     * {@link StorageLock#sign()}.
     *
     * @param lockFile created if it does not exist; its directory exists.
     * @return the lock.
     * @throws JournalException of kind IN_USE if another process has it.
     */
    StorageLock lock(Path lockFile);

    /** Type of the file system of a directory, which need not exist, for instance {@code ext4}. */
    String fileSystemType(Path directory);

    /** Files that this process may have open at once, sockets included; {@link Long#MAX_VALUE} if unknown. */
    default long openFileLimit()
    {
        return Long.MAX_VALUE;
    }

    /** Run a task that uses this storage: on a new thread if the storage allows that, otherwise at once. */
    default void runBeside(final Runnable task)
    {
        task.run();
    }

    /** Bytes that this process can still write, 0 if unknown. */
    long usableSpaceBytes(Path directory);

    /**
     * Used bytes. With {@link #usableSpaceBytes(Path)} it may be less than the size of the file system, which keeps a
     * reserve; 0 if unknown.
     */
    long usedSpaceBytes(Path directory);
}
