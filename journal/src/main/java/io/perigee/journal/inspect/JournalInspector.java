package io.perigee.journal.inspect;

import io.perigee.journal.log.LogScanner;
import io.perigee.journal.record.RecordDefect;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.StorageIo;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Inspects a data directory without owning it: takes no lock, writes nothing and maps nothing. The directory may be in
 * use or damaged. For one thread.
 */
public final class JournalInspector
{
    private final StorageIo storageIo;
    private final Path directory;

    /**
     * Create for a data directory.
     *
     * @param storageIo to read with.
     * @param directory the data directory.
     */
    public JournalInspector(final StorageIo storageIo, final Path directory)
    {
        this.storageIo = storageIo;
        this.directory = directory;
    }

    /**
     * Whether this looks like a data directory.
     *
     * @return true if there is a log in it.
     */
    public boolean isDataDirectory()
    {
        return storageIo.exists(directory.resolve(DirectoryLayout.COMMIT_LOG));
    }

    /**
     * Which files there are.
     *
     * @return the files, sorted by name within each directory.
     * @throws JournalException if a directory or the length of a file cannot be read.
     */
    public List<JournalFile> files()
    {
        return JournalListing.list(storageIo, directory);
    }

    /**
     * Check the data directory for damage.
     *
     * @param isDeep   true to check every record; false to check the log as a start does.
     * @param listener hears how far the check is, and can end it.
     * @return the report.
     * @throws JournalException if the directory cannot be read at all.
     */
    public JournalReport verify(final boolean isDeep, final InspectionListener listener)
    {
        return new JournalVerification(storageIo, directory, isDeep, listener).run();
    }

    /**
     * Read the record or message at a position of the log.
     *
     * @param position in the log.
     * @return the record there, or the bytes there if it is none.
     * @throws OutsideLogException if it lies before the first segment or after the last one.
     * @throws JournalException    of kind INVALID if the segment is missing that should hold it.
     */
    public InspectedRecord record(final long position)
    {
        try (LogFiles logFiles = LogFiles.openAll(storageIo, directory))
        {
            return InspectedRecord.read(logFiles, new LogScanner(logFiles), position);
        }
    }

    /**
     * Read the records from a position to the end of the log.
     *
     * @param position start of a record or message, or end of the log.
     * @param handler  gets each record, after a batch record also its messages, and returns false to stop. If there are
     *                 bytes that are no record before the durable position, it gets those last.
     * @throws OutsideLogException if the position lies before the first segment or after the last one.
     */
    public void records(final long position, final Predicate<InspectedRecord> handler)
    {
        final long mark = CheckpointInspection.read(storageIo, directory, new ArrayList<>()).durablePosition();
        try (LogFiles logFiles = LogFiles.openAll(storageIo, directory))
        {
            final LogScanner scanner = new LogScanner(logFiles);
            scanner.seek(startOfRecord(logFiles, scanner, position));
            boolean isWanted = true;
            while (isWanted && RecordDefect.NONE == scanner.next())
            {
                final InspectedRecord record = InspectedRecord.read(logFiles, scanner, scanner.position());
                isWanted = Stream.concat(Stream.of(record), record.messages().stream())
                    .allMatch((it) -> it.position() < position || handler.test(it));
            }
            if (isWanted && (scanner.position() < mark || position > logFiles.endPosition()))
            {
                handler.test(InspectedRecord.read(logFiles, scanner, scanner.position()));
            }
        }
    }

    /** Start of the batch record that has a message at a position; otherwise that position. */
    private static long startOfRecord(final LogFiles logFiles, final LogScanner scanner, final long position)
    {
        final InspectedRecord record =
            logFiles.segmentOf(position) < 0 ? null : InspectedRecord.read(logFiles, scanner, position);
        return null != record && record.isValid() ? record.enclosingPosition() : position;
    }
}
