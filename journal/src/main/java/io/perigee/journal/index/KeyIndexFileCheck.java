package io.perigee.journal.index;

import io.perigee.journal.log.LogScanner;
import io.perigee.journal.record.RecordDefect;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.OpenFiles;
import io.perigee.journal.storage.StorageIo;

import java.nio.file.Path;

/**
 * Checks files of the key index without owning them. For one thread.
 */
public final class KeyIndexFileCheck
{
    private final StorageIo storageIo;
    private final LogScanner scanner;
    private final int segmentLength;
    private final KeyIndexBlock block = new KeyIndexBlock();

    /**
     * Damage in a file.
     *
     * @param position    of its first byte in the file.
     * @param lengthBytes 0 if that is not known.
     * @param reason      as a sentence.
     */
    public record Damage(long position, int lengthBytes, String reason)
    {
    }

    public KeyIndexFileCheck(final StorageIo storageIo, final LogScanner scanner, final int segmentLength)
    {
        this.storageIo = storageIo;
        this.scanner = scanner;
        this.segmentLength = segmentLength;
    }

    /** The first damage of a file; null if it is whole, is still being written, or was deleted. */
    public Damage check(final Path path)
    {
        try (OpenFiles files = new OpenFiles(storageIo, storageIo::openForReading))
        {
            return SortedRun.isUnfinished(storageIo, path) ?
                null : check(SortedRun.open(files, path, segmentLength, block));
        }
        catch (final JournalException ex)
        {
            return storageIo.exists(path) ? new Damage(0, 0, "the file cannot be read") : null;
        }
    }

    private Damage check(final SortedRun run)
    {
        if (null == run)
        {
            return new Damage(0, KeyIndexBlock.LENGTH, "the header is damaged, or does not match the file's length");
        }
        final long damagedBlock = run.firstDamagedBlock();
        if (damagedBlock >= 0)
        {
            return new Damage(
                KeyIndexBlock.position(damagedBlock), KeyIndexBlock.LENGTH, "the block does not match its checksum");
        }
        // A damaged record is reported by the check of the log.
        final boolean isOfOtherLog = run.lastRecordPosition >= 0 && run.lastRecordPosition < run.endPosition &&
            RecordDefect.NONE == scanner.verify(run.lastRecordPosition) && scanner.crc() != run.lastRecordCrc;
        return isOfOtherLog ? new Damage(0, 0, "the file was built from another log") : null;
    }
}
