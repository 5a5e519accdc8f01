package io.perigee.journal.inspect;

import io.perigee.journal.checkpoint.SnapshotStore;
import io.perigee.journal.queue.ConsumeQueueEntry;
import io.perigee.journal.queue.ConsumeQueueFile;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.PositionName;
import io.perigee.journal.storage.StorageIo;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Lists the files of a data directory with their purpose. Reads only names and lengths and opens no file, as
 * closing a lock file would give the lock back.
 */
public final class JournalListing
{
    /** Not files of the journal: the server's own log, logs kept aside, and the directory that mkfs creates. */
    private static final Set<String> NOT_OURS = Set.of(
        DirectoryLayout.SERVER_LOGS, DirectoryLayout.ASIDE, DirectoryLayout.LOST_AND_FOUND);

    private final StorageIo storageIo;
    private final Path directory;
    private final List<JournalFile> files = new ArrayList<>();

    private JournalListing(final StorageIo storageIo, final Path directory)
    {
        this.storageIo = storageIo;
        this.directory = directory;
    }

    public static List<JournalFile> list(final StorageIo storageIo, final Path directory)
    {
        final JournalListing listing = new JournalListing(storageIo, directory);
        storageIo.list(directory).forEach(listing::addTop);
        return listing.files;
    }

    private void addTop(final String name)
    {
        switch (name)
        {
            case DirectoryLayout.LOCK_FILE -> add(JournalFile.Kind.LOCK, name, -1);
            case DirectoryLayout.NEW_ROLE_FILE -> add(JournalFile.Kind.TEMPORARY, name, -1);
            case DirectoryLayout.IDENTITY_FILE, DirectoryLayout.ROLE_FILE -> add(JournalFile.Kind.IDENTITY, name, -1);
            case DirectoryLayout.RETENTION_FILE, DirectoryLayout.CLOCK_FILE ->
                add(JournalFile.Kind.CHECKPOINT, name, -1);
            case DirectoryLayout.VOTE_FILE -> add(JournalFile.Kind.IDENTITY, name, -1);
            case DirectoryLayout.CHECKPOINT_FILE -> add(JournalFile.Kind.CHECKPOINT, name, -1);
            case DirectoryLayout.WINDOW_FILE -> add(JournalFile.Kind.WINDOW, name, -1);
            case DirectoryLayout.COMMIT_LOG -> addNumbered(JournalFile.Kind.SEGMENT, name, 1);
            case DirectoryLayout.SNAPSHOTS -> addNumbered(JournalFile.Kind.SNAPSHOT, name, 1);
            case DirectoryLayout.KEY_INDEX -> addNumbered(JournalFile.Kind.KEY_INDEX, name, 1);
            case DirectoryLayout.TIMERS -> addNumbered(JournalFile.Kind.TIMER_INDEX, name, 1);
            case DirectoryLayout.CONSUME_QUEUES ->
                storageIo.list(directory.resolve(name)).forEach((topic) -> addTopic(name + "/" + topic));
            default ->
            {
                if (!NOT_OURS.contains(name))
                {
                    files.add(new JournalFile(JournalFile.Kind.FOREIGN, name, 0, -1));
                }
            }
        }
    }

    private void addTopic(final String topic)
    {
        for (final String queue : storageIo.list(directory.resolve(topic)))
        {
            addNumbered(JournalFile.Kind.CONSUME_QUEUE, topic + "/" + queue, ConsumeQueueEntry.LENGTH);
        }
    }

    private void addNumbered(final JournalFile.Kind kind, final String parent, final int unit)
    {
        for (final String name : storageIo.list(directory.resolve(parent)))
        {
            final boolean isChecks = JournalFile.Kind.CONSUME_QUEUE == kind &&
                name.endsWith(ConsumeQueueFile.CHECKS_SUFFIX);
            final boolean isSpare = JournalFile.Kind.SNAPSHOT == kind && name.endsWith(SnapshotStore.SPARE_SUFFIX);
            final long number =
                PositionName.parse(isChecks || isSpare ? name.substring(0, name.lastIndexOf('.')) : name);
            final JournalFile.Kind kindOfOurs = isChecks ? JournalFile.Kind.CONSUME_QUEUE_CHECKS : kind;
            add(number < 0 ? kindOfStranger(kind, name) : kindOfOurs,
                parent + "/" + name, number < 0 ? -1 : number / unit);
        }
    }

    private static JournalFile.Kind kindOfStranger(final JournalFile.Kind kind, final String name)
    {
        return JournalFile.Kind.SNAPSHOT == kind && name.endsWith(SnapshotStore.TEMPORARY_SUFFIX) ?
            JournalFile.Kind.TEMPORARY : JournalFile.Kind.FOREIGN;
    }

    private void add(final JournalFile.Kind kind, final String name, final long position)
    {
        final Path path = directory.resolve(name);
        try
        {
            files.add(new JournalFile(kind, name, storageIo.lengthBytes(path), position));
        }
        catch (final JournalException ex)
        {
            // Deleted since it was listed; whatever else is in the way is for the user to know.
            if (storageIo.exists(path))
            {
                throw ex;
            }
        }
    }
}
