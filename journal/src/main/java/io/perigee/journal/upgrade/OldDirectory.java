package io.perigee.journal.upgrade;

import io.perigee.journal.JournalContext;
import io.perigee.journal.checkpoint.SnapshotStore;
import io.perigee.journal.inspect.InspectionListener;
import io.perigee.journal.inspect.JournalDefect;
import io.perigee.journal.inspect.JournalFile;
import io.perigee.journal.inspect.JournalListing;
import io.perigee.journal.inspect.JournalReport;
import io.perigee.journal.inspect.LogReport;
import io.perigee.journal.log.DataDirectoryCheck;
import io.perigee.journal.log.LogIdentity;
import io.perigee.journal.queue.ConsumeQueueEntry;
import io.perigee.journal.record.RecordDefect;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordVerifier;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.PositionName;
import io.perigee.journal.storage.StorageFile;
import io.perigee.journal.storage.StorageIo;
import io.perigee.journal.storage.StoragePages;
import io.perigee.journal.storage.TwoSlotFile;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * A data directory of format 1 or 2. Takes no lock and writes nothing.
 */
public final class OldDirectory
{
    static final long MIB = 1024 * 1024;

    private static final int NAME_OFFSET = 8;
    private static final int RECORDS_PER_PROGRESS = 1024;

    private final StorageIo storageIo;
    private final Path directory;
    private final int format;
    private final int segmentLength;
    private final String brokerName;

    private OldDirectory(
        final JournalContext context, final int format, final int segmentLength, final String brokerName)
    {
        storageIo = context.storageIo();
        directory = context.get(JournalContext.DIRECTORY);
        this.format = format;
        this.segmentLength = segmentLength;
        this.brokerName = brokerName;
        if (segmentLength < StoragePages.PAGE_LENGTH || 1 != Integer.bitCount(segmentLength))
        {
            throw new JournalException(JournalException.Kind.INVALID, directory + " has format " + format +
                " and an impossible segment length of " + segmentLength + ": restore it from a backup");
        }
    }

    /**
     * Recognise the directory of a context by its identity or, if that is lost, by its records.
     *
     * @return null if it is empty, has another format, or an upgrade has only to move its files.
     * @throws JournalException of kind INVALID if the files that an upgrade has to move are missing.
     */
    public static OldDirectory find(final JournalContext context)
    {
        final StorageIo storageIo = context.storageIo();
        final Path directory = context.get(JournalContext.DIRECTORY);
        final int format = formatOf(storageIo, directory);
        if (format > LogIdentity.FORMAT_VERSION || new UpgradeDirectory(storageIo, directory).isCommitted())
        {
            return null;
        }
        if (LogIdentity.FORMAT_VERSION == format)
        {
            checkNoOldRecords(context, directory);
            return null;
        }
        if (0 == format)
        {
            return findByRecords(context, directory.resolve(DirectoryLayout.COMMIT_LOG));
        }

        try (TwoSlotFile file = openIdentity(storageIo, directory))
        {
            // Both formats start with the length of a segment, the length of the broker's name, and the name.
            final DirectBuffer payload = file.payload();
            final int nameLength = Math.min(payload.getInt(4, LITTLE_ENDIAN), file.payloadLength() - NAME_OFFSET);
            return new OldDirectory(context, format, payload.getInt(0, LITTLE_ENDIAN),
                payload.getStringWithoutLengthUtf8(NAME_OFFSET, Math.max(0, nameLength)));
        }
    }

    /** 1 or 2; 1 without an identity, as both have the same records. */
    public int format()
    {
        return format;
    }

    public int segmentLength()
    {
        return segmentLength;
    }

    /**
     * Check what an upgrade checks before it writes: names, identity, the end of the log, and space.
     *
     * @param context of the broker.
     * @return bytes that the upgrade needs while it runs.
     * @throws JournalException with the reason why it would be refused.
     */
    public long checkUpgrade(final JournalContext context)
    {
        try (OldLog log = newLog())
        {
            return checkUpgrade(context, log);
        }
    }

    /**
     * Check every record and the metadata, as an upgrade does. Stops at the first defect. The derived files are not
     * checked.
     */
    public JournalReport verify(final InspectionListener listener)
    {
        final List<JournalFile> files = JournalListing.list(storageIo, directory);
        final List<JournalDefect> defects = new ArrayList<>();
        long records = 0;
        long term = 0;
        long storeTimestampMs = 0;
        boolean isComplete = true;
        try (OldLog log = newLog())
        {
            try
            {
                checkNames(files);
                log.open(-1);
                final OldMetadata metadata = new OldMetadata(log, new SnapshotStore(storageIo, directory));
                while (log.hasNext() && isComplete)
                {
                    final OldRecord record = log.next();
                    metadata.apply(record);
                    term = record.term();
                    storeTimestampMs = record.storeTimestampMs();
                    isComplete = 0 != ++records % RECORDS_PER_PROGRESS ||
                        listener.onProgress(log.position() - log.minPosition(), log.endPosition() - log.minPosition());
                }
            }
            catch (final JournalException ex)
            {
                final Path file = ex.position() < 0 ? directory : log.fileOf(ex.position());
                defects.add(new JournalDefect(
                    directory.relativize(file).toString(), Math.max(0, ex.position()), 0, ex.getMessage()));
            }
            return new JournalReport(files.size(), files.stream().mapToLong(JournalFile::lengthBytes).sum(),
                new LogReport(log.minPosition(), log.minPosition(), Math.max(log.endPosition(), log.position()),
                    log.checkpoint().durablePosition(), records, 0, term, storeTimestampMs),
                List.copyOf(defects), isComplete);
        }
    }

    /** The format that the identity of a directory names, 0 if it has none that can be read. */
    static int formatOf(final StorageIo storageIo, final Path directory)
    {
        if (!storageIo.exists(directory.resolve(DirectoryLayout.IDENTITY_FILE)))
        {
            return 0;
        }
        try (TwoSlotFile file = openIdentity(storageIo, directory))
        {
            return file.version();
        }
    }

    OldLog newLog()
    {
        return new OldLog(storageIo, directory, segmentLength);
    }

    /** The converted log has other bytes, so it is a new one, without ancestors. */
    LogIdentity newIdentity(final JournalContext context)
    {
        return new LogIdentity(segmentLength, brokerName, context.get(JournalContext.NEW_LOG_ID));
    }

    /** The same check, which leaves the log open. */
    long checkUpgrade(final JournalContext context, final OldLog log)
    {
        final DataDirectoryCheck check = new DataDirectoryCheck(context);
        check.checkNames();
        check.checkIdentity(newIdentity(context));
        final List<JournalFile> files = JournalListing.list(storageIo, directory);
        checkNames(files);
        log.open(context.get(JournalContext.ACCEPT_LOSS_FROM));

        // At most one entry of a consume queue for each header, and some pages for each of their files.
        final long logLength = log.endPosition() - log.minPosition();
        long needed = MIB + logLength + logLength / OldRecord.HEADER_LENGTH * ConsumeQueueEntry.LENGTH;
        for (final JournalFile file : files)
        {
            needed += JournalFile.Kind.KEY_INDEX == file.kind() || JournalFile.Kind.SNAPSHOT == file.kind() ?
                file.lengthBytes() : StoragePages.PAGE_LENGTH;
        }
        final long usable = storageIo.usableSpaceBytes(directory);
        final boolean isSpaceKnown = usable > 0 || storageIo.usedSpaceBytes(directory) > 0;
        if (isSpaceKnown && usable < needed)
        {
            throw new JournalException(JournalException.Kind.FULL, directory + " has format " + format +
                ", and its upgrade needs " + mibText(needed) + " of free space where there are " + usable / MIB +
                " MiB: free some, or move the directory to a larger disk");
        }
        return needed;
    }

    /** Rounded up. */
    static String mibText(final long bytes)
    {
        return (bytes + MIB - 1) / MIB + " MiB";
    }

    private static TwoSlotFile openIdentity(final StorageIo storageIo, final Path directory)
    {
        return TwoSlotFile.openForReading(
            storageIo, directory.resolve(DirectoryLayout.IDENTITY_FILE), LogIdentity.MAGIC);
    }

    /** The old versions reject the directory of an upgrade, and advise to move it elsewhere. */
    private static void checkNoOldRecords(final JournalContext context, final Path directory)
    {
        final OldDirectory old;
        try
        {
            old = findByRecords(context, directory.resolve(DirectoryLayout.COMMIT_LOG));
        }
        catch (final JournalException ignore)
        {
            // A running broker has deleted the segment, or it is damaged, which the reader of the log reports.
            return;
        }
        if (null != old)
        {
            throw new JournalException(JournalException.Kind.INVALID, directory + " has old records, and the new " +
                "files of its interrupted upgrade are missing: put " + DirectoryLayout.UNFINISHED_UPGRADE + " back " +
                "into it or, if that is lost, delete " + directory.resolve(DirectoryLayout.IDENTITY_FILE) +
                " to repeat the upgrade");
        }
    }

    private static OldDirectory findByRecords(final JournalContext context, final Path segments)
    {
        final long[] starts = context.storageIo().list(segments).stream().mapToLong(PositionName::parse)
            .filter((start) -> start >= 0).toArray();
        for (final long start : starts)
        {
            final ByteBuffer bytes = ByteBuffer.allocate(RecordLayout.HEADER_LENGTH);
            try (StorageFile file = context.storageIo().openForReading(segments.resolve(PositionName.of(start))))
            {
                file.read(0, bytes);
            }
            final UnsafeBuffer header = new UnsafeBuffer(bytes.array());
            if (new OldRecord().wrap(header, 0).hasMagic())
            {
                return new OldDirectory(context, 1,
                    starts.length > 1 ? (int)(starts[1] - starts[0]) : context.get(JournalContext.SEGMENT_LENGTH), "");
            }
            if (RecordDefect.NONE == RecordVerifier.verifyHeader(header, 0, Integer.MAX_VALUE))
            {
                break;
            }
        }
        return null;
    }

    /** An upgrade deletes all in the directories of the journal. */
    private void checkNames(final List<JournalFile> files)
    {
        for (final JournalFile file : files)
        {
            if (JournalFile.Kind.FOREIGN == file.kind() && !DirectoryLayout.UNFINISHED_UPGRADE.equals(file.name()))
            {
                throw new JournalException(JournalException.Kind.INVALID,
                    directory.resolve(file.name()) + " is not a file of the journal: move it elsewhere");
            }
        }
    }
}
