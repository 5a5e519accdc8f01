package io.perigee.journal.log;

import io.perigee.journal.JournalContext;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.StorageIo;
import io.perigee.journal.storage.StorageLock;
import io.perigee.settings.ShellWord;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

import static io.perigee.journal.JournalContext.BROKER_NAME;
import static io.perigee.journal.JournalContext.DIRECTORY;
import static io.perigee.journal.JournalContext.SEGMENT_LENGTH;

/**
 * Rejects a data directory on a file system that cannot keep the guarantees, with unknown files, or of another broker
 * or format. Reads only.
 */
public final class DataDirectoryCheck
{
    /** Reason why a directory with {@link DirectoryLayout#UNFINISHED_BACKUP_FILE} is rejected. */
    public static final String UNFINISHED_BACKUP_REASON =
        "this backup is incomplete: delete the directory and copy again";

    private static final Set<String> KNOWN_NAMES = Set.of(
        DirectoryLayout.LOCK_FILE, DirectoryLayout.IDENTITY_FILE, DirectoryLayout.CHECKPOINT_FILE,
        DirectoryLayout.WINDOW_FILE, DirectoryLayout.COMMIT_LOG, DirectoryLayout.CONSUME_QUEUES,
        DirectoryLayout.SNAPSHOTS, DirectoryLayout.KEY_INDEX, DirectoryLayout.SERVER_LOGS,
        DirectoryLayout.LOST_AND_FOUND, DirectoryLayout.RETENTION_FILE, DirectoryLayout.CLOCK_FILE,
        DirectoryLayout.ROLE_FILE, DirectoryLayout.NEW_ROLE_FILE, DirectoryLayout.ASIDE,
        DirectoryLayout.VOTE_FILE, DirectoryLayout.UNFINISHED_UPGRADE, DirectoryLayout.TIMERS);
    /** There, space can run out although it was filled with zeros, or a force may not reach the disk. */
    private static final Set<String> REFUSED_FILE_SYSTEMS = Set.of("btrfs", "zfs");
    private static final String NETWORK_FILE_SYSTEM_PREFIX = "nfs";
    private static final Set<String> TESTED_FILE_SYSTEMS = Set.of("ext4", "xfs");
    private static final String FIX = ": name a directory on ext4 or xfs";

    private final StorageIo storageIo;
    private final Path directory;
    private final int segmentLength;
    private final String brokerName;
    private final boolean isTrial;
    private final List<String> warnings = new ArrayList<>();

    public DataDirectoryCheck(final JournalContext context)
    {
        storageIo = context.storageIo();
        directory = context.get(DIRECTORY);
        segmentLength = context.get(SEGMENT_LENGTH);
        brokerName = context.get(BROKER_NAME);
        isTrial = context.get(JournalContext.IS_TRIAL);
    }

    /** Sentences for an operator. */
    public List<String> warnings()
    {
        return warnings;
    }

    /**
     * Reject a file system that cannot keep the guarantees, and warn about one that is not known to keep them. The
     * directory need not exist.
     */
    public void checkFileSystem()
    {
        final String type = storageIo.fileSystemType(directory).toLowerCase(Locale.ROOT);
        final String place = directory + " lies on " + type;
        if (REFUSED_FILE_SYSTEMS.contains(type) || type.startsWith(NETWORK_FILE_SYSTEM_PREFIX))
        {
            final String reason = place + ", which guarantees neither preallocated space nor durable forces" + FIX;
            if (!isTrial)
            {
                throw new JournalException(JournalException.Kind.UNSUPPORTED, reason);
            }
            warnings.add(reason);
        }
        else if (!TESTED_FILE_SYSTEMS.contains(type))
        {
            warnings.add(place + switch (type)
            {
                case "tmpfs", "ramfs" -> ": a power loss deletes all data, even if it was forced";
                case "overlay" -> ": the data is deleted with the container, so mount a volume there";
                default -> ", where the guarantees for a power loss and a full disk are not tested" + FIX;
            });
        }
    }

    /** Check, then lock. If there is a lock file, lock first, so that an error names its owner. */
    public StorageLock lock()
    {
        final Path lockFile = directory.resolve(DirectoryLayout.LOCK_FILE);
        checkFileSystem();
        if (!storageIo.exists(lockFile))
        {
            checkContent();
            storageIo.createDirectories(directory, true);
        }
        return storageIo.lock(lockFile);
    }

    /** Reject unknown files, and the directory of another broker or format. */
    public void checkContent()
    {
        checkNames();
        final LogIdentity identity = LogIdentity.read(storageIo, directory);
        if (storageIo.exists(directory.resolve(DirectoryLayout.UNFINISHED_UPGRADE)))
        {
            throw new JournalException(JournalException.Kind.INVALID, directory + " has an unfinished upgrade: run " +
                "'perigee journal upgrade " + ShellWord.of(directory) + "', or start a broker with it");
        }
        checkIdentity(identity);
    }

    /** Reject unknown files. */
    public void checkNames()
    {
        for (final String name : storageIo.list(directory))
        {
            if (DirectoryLayout.UNFINISHED_BACKUP_FILE.equals(name))
            {
                throw new JournalException(JournalException.Kind.INVALID,
                    directory.resolve(name) + " is there: " + DataDirectoryCheck.UNFINISHED_BACKUP_REASON);
            }
            if (!KNOWN_NAMES.contains(name))
            {
                throw new JournalException(JournalException.Kind.INVALID, directory.resolve(name) +
                    " is not a file of Perigee: move it elsewhere, or name another directory");
            }
            if (storageIo.isLink(directory.resolve(name)) && !DirectoryLayout.SERVER_LOGS.equals(name))
            {
                // A copy of the directory would have the same link, and two brokers would write one log.
                throw new JournalException(JournalException.Kind.INVALID, directory.resolve(name) +
                    " is a link: only the whole data directory can be one. Move the files here, or mount their disk");
            }
        }
    }

    /** Reject the identity of another broker or segment length; null passes. */
    public void checkIdentity(final LogIdentity identity)
    {
        if (null == identity)
        {
            return;
        }
        if (!identity.brokerName().isEmpty() && !brokerName.isEmpty() && !identity.brokerName().equals(brokerName))
        {
            throw new JournalException(JournalException.Kind.INVALID, directory + " belongs to the broker " +
                identity.brokerName() + " and this one is " + brokerName +
                ": name the directory of this broker, or set perigee.broker.name=" + identity.brokerName());
        }
        if (identity.segmentLength() != segmentLength)
        {
            throw new JournalException(JournalException.Kind.INVALID, directory + " has segments of " +
                identity.segmentLength() + " bytes and not of " + segmentLength + ": set " +
                SEGMENT_LENGTH + "=" + identity.segmentLength());
        }
    }
}
