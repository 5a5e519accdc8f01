package io.perigee.journal.inspect;

import io.perigee.journal.JournalContext;
import io.perigee.journal.checkpoint.Checkpoint;
import io.perigee.journal.index.KeyIndex;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.log.LogIdentity;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.PositionName;
import io.perigee.journal.storage.StorageIo;

import java.nio.file.Path;
import java.util.ArrayList;

/**
 * Rebuilds the files of a stopped broker's key index, which a start would do while it serves. Locks the data directory,
 * and recovers its log as a start does.
 */
public final class KeyIndexRebuild
{
    private final StorageIo storageIo;
    private final Path directory;
    private final InspectionListener listener;

    /**
     * The result of a rebuild.
     *
     * @param files            that the index has now. The last segment has none: each start indexes it in memory.
     * @param firstPosition    start of the log.
     * @param indexedPosition  up to which the log was read.
     * @param damagedStretches of the log, which were left out.
     * @param isComplete       false if the listener has ended it; the files written so far stay.
     */
    public record Report(int files, long firstPosition, long indexedPosition, long damagedStretches, boolean isComplete)
    {
    }

    public KeyIndexRebuild(final StorageIo storageIo, final Path directory, final InspectionListener listener)
    {
        this.storageIo = storageIo;
        this.directory = directory;
        this.listener = listener;
    }

    /**
     * Delete the files of the index, and write new ones.
     *
     * @throws JournalException of kind IN_USE if the broker runs, or another if the log cannot be recovered or the
     *                          index cannot be written.
     */
    public Report run()
    {
        final LogIdentity identity = LogIdentity.read(storageIo, directory);
        final Checkpoint checkpoint = CheckpointInspection.read(storageIo, directory, new ArrayList<>());
        // Both depend on the role of the broker.
        if (null == identity || Checkpoint.NO_TRUNCATION != checkpoint.truncatePosition())
        {
            throw new JournalException(JournalException.Kind.INVALID, directory +
                " has no identity, or a cut of its log is unfinished: start its broker, which rebuilds the index");
        }

        final JournalContext context = new JournalContext().storageIo(storageIo)
            .set(JournalContext.DIRECTORY, directory)
            .set(JournalContext.SEGMENT_LENGTH, identity.segmentLength())
            .set(JournalContext.MAX_PAYLOAD_LENGTH, identity.segmentLength() / 2)
            .set(JournalContext.IS_TRIAL, true);
        try (CommitLog log = CommitLog.open(context, (verifiedFrom, minPosition, endPosition) -> endPosition))
        {
            try
            {
                // The end of a Raft member's log may still be cut.
                return rebuild(log, storageIo.exists(directory.resolve(DirectoryLayout.VOTE_FILE)) ?
                    checkpoint.checkpointPosition() : log.recoveredPosition());
            }
            finally
            {
                // A backup stays one, so that each broker that is restored from it gets a log id of its own.
                identity.write(storageIo, directory);
            }
        }
    }

    private Report rebuild(final CommitLog log, final long end)
    {
        final Path indexDirectory = directory.resolve(DirectoryLayout.KEY_INDEX);
        storageIo.list(indexDirectory).stream().filter((name) -> PositionName.parse(name) >= 0)
            .forEach((name) -> storageIo.delete(indexDirectory.resolve(name)));
        try (KeyIndex index = new KeyIndex(log))
        {
            boolean isWanted = true;
            while (isWanted && index.doWork(end, end, end) > 0)
            {
                isWanted = listener.onProgress(index.indexedPosition() - log.minPosition(), end - log.minPosition());
            }
            return new Report(storageIo.list(indexDirectory).size(), log.minPosition(), index.indexedPosition(),
                index.damagedStretches(), isWanted);
        }
    }
}
