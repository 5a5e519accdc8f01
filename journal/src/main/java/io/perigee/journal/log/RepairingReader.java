package io.perigee.journal.log;

import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.storage.JournalException;

/** Reads old records into memory, and requests the repair of damaged ones. For one agent that may wait for the disk. */
public final class RepairingReader
{
    /** The record is damaged, and no replica has it. */
    public static final int LOST = LogReader.DAMAGED;
    /** The record is damaged, and a replica may have it. */
    public static final int REPAIRING = LOST - 1;

    private final CommitLog log;
    private final LogReader reader;

    /** @param reader that is at the record after a successful read. The caller releases it. */
    public RepairingReader(final CommitLog log, final LogReader reader)
    {
        this.log = log;
        this.reader = reader;
    }

    /**
     * Read the record that starts at a position.
     *
     * @return its length, {@link LogReader#NO_RECORD} if it was removed, {@link #LOST} or {@link #REPAIRING}.
     */
    public int read(final long position)
    {
        final int length = reader.verifiedAt(position);
        if (length > 0 && reader.isInWindow(position) && reader.prefetch(position, length) > 0)
        {
            // It leaves the window soon, and direct I/O has not put it into the page cache.
            return resultOf(reader.verifiedAt(position), position);
        }

        return resultOf(length, position);
    }

    /** The same for the record that contains a visible position, such as one that a client has named. */
    public int readAround(final long position)
    {
        final int segmentLength = log.segments().segmentLength();
        final long segmentStart = position & -segmentLength;
        for (long start = position & -RecordLayout.ALIGNMENT; start >= segmentStart; start -= RecordLayout.ALIGNMENT)
        {
            final int length = reader.verifiedAt(start);
            if (LogReader.DAMAGED != length)
            {
                final long next = RecordLayout.nextPosition(start + length, segmentLength);
                return read(next > position ? start : next);
            }
        }

        return read(segmentStart);
    }

    /**
     * The report of the last read, whose result was {@link #LOST}.
     *
     * @param effect such as "a delayed message is lost".
     */
    public JournalException loss(final String effect, final long position)
    {
        return new JournalException(JournalException.Kind.INVALID, effect + ": the record at position " + position +
            " in " + reader.fileName(position) + " " + reader.defect() + ", and no replica has it: check the device, " +
            "and send the message again; 'journal dump' shows it in a backup");
    }

    private int resultOf(final int length, final long position)
    {
        return LogReader.DAMAGED == length && log.repairs().request(position) ? REPAIRING : length;
    }
}
