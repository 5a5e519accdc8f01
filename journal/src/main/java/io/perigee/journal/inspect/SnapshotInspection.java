package io.perigee.journal.inspect;

import io.perigee.journal.checkpoint.SnapshotStore;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.PositionName;
import io.perigee.journal.storage.StorageFile;
import io.perigee.journal.storage.StorageIo;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Checks the snapshots of a data directory that another process may own.
 */
final class SnapshotInspection
{
    /** The owner may replace all that there are while they are read, which takes two checkpoints. */
    private static final int MAX_LOOKS = 5;

    private final StorageIo storageIo;
    private final Path dataDirectory;
    private final SnapshotStore store;
    private final List<JournalDefect> defects;
    private long[] readable = new long[0];

    SnapshotInspection(final StorageIo storageIo, final Path dataDirectory, final List<JournalDefect> defects)
    {
        this.storageIo = storageIo;
        this.dataDirectory = dataDirectory;
        this.store = new SnapshotStore(storageIo, dataDirectory);
        this.defects = defects;
    }

    /** Look which can be read. Before the log is read, so that it reaches beyond them. */
    void look()
    {
        for (int i = 0; i < MAX_LOOKS && 0 == readable.length; i++)
        {
            readable = Arrays.stream(store.positions()).filter(this::isReadable).toArray();
        }
    }

    /**
     * Check that a start has a snapshot if the start of the log was deleted.
     *
     * @param minPosition start of the log when {@link #look()} was called, or before.
     * @param endPosition end of the log.
     */
    void checkBegin(final long minPosition, final long endPosition)
    {
        if (minPosition > 0 &&
            Arrays.stream(readable).noneMatch((position) -> position >= minPosition && position <= endPosition))
        {
            defects.add(new JournalDefect(DirectoryLayout.SNAPSHOTS, 0, 0, "the log starts at position " +
                minPosition + ", and no snapshot covers the part before it"));
        }
    }

    /**
     * Check them.
     *
     * @param checkpointPosition position that the checkpoint has named before the log was read, where there must be one
     *                           unless it names another one now; 0 if it has named none.
     */
    void run(final long checkpointPosition)
    {
        for (final long position : store.positions())
        {
            check(position);
        }
        long named = checkpointPosition;
        while (named > 0 && !storageIo.exists(store.file(named)))
        {
            // The owner makes a snapshot, then the checkpoint that names it, and deletes the one before only then.
            final long before = named;
            named = CheckpointInspection.read(storageIo, dataDirectory, new ArrayList<>()).checkpointPosition();
            if (named <= before)
            {
                defects.add(
                    new JournalDefect(name(before), 0, 0, "the snapshot that the checkpoint names is missing"));
                return;
            }
        }
    }

    private boolean isReadable(final long position)
    {
        // The check reports a damaged one, if it still exists then.
        try (StorageFile file = store.tryOpen(position))
        {
            return null != file;
        }
    }

    private void check(final long position)
    {
        try
        {
            store.read(position);
        }
        catch (final JournalException ex)
        {
            // The owner keeps the newest two, and deletes the others when it pleases.
            if (storageIo.exists(store.file(position)))
            {
                final String path = store.file(position) + " ";
                defects.add(new JournalDefect(name(position), 0, 0, ex.getMessage().startsWith(path) ?
                    "the snapshot " + ex.getMessage().substring(path.length()) : ex.getMessage()));
            }
        }
    }

    private static String name(final long position)
    {
        return DirectoryLayout.SNAPSHOTS + "/" + PositionName.of(position);
    }
}
