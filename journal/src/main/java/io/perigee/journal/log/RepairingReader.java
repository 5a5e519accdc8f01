package io.perigee.journal.log;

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
    /** Of the record at the cursor whose repair is open, and the repairs' result count before its request. */
    private long awaitedPosition = -1;
    private long awaitedCount;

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
        if (length > 0 && reader.isInWindow(position) && position < log.prefetchLimit())
        {
            // It leaves the window soon, and direct I/O has not put it into the page cache.
            reader.prefetch(position, length);
            // That has moved the reader to the segment, which may not be written yet.
            return resultOf(reader.verifiedAt(position), position);
        }

        return resultOf(length, position);
    }

    /**
     * {@link LogReader#next(long)} for a cursor after the last checkpoint, which must not skip a record. Only records
     * that have left the tail window are verified.
     *
     * @return its length, {@link LogReader#NO_RECORD}, or {@link #REPAIRING}: the cursor stays at that record.
     * @throws JournalException of kind CORRUPT if no replica has the record. A start refuses such a log too.
     */
    public int next(final long limit)
    {
        if (isRepairing() && awaitedCount == log.repairs().resultCount())
        {
            return REPAIRING;
        }
        final int length = reader.next(limit, true);
        if (LogReader.DAMAGED != length)
        {
            return length;
        }

        awaitedPosition = reader.cursor();
        awaitedCount = log.repairs().resultCount();
        if (!log.repairs().request(awaitedPosition))
        {
            throw reader.damageAfterCheckpoint(awaitedPosition, "no replica has it");
        }
        return REPAIRING;
    }

    /** Whether {@link #next(long)} has stopped at a damaged record. */
    public boolean isRepairing()
    {
        return awaitedPosition == reader.cursor();
    }

    /** {@link #read} the record that contains a visible position, such as one that a client has named. */
    public int readAround(final long position)
    {
        return read(reader.startAround(position));
    }

    /**
     * The report of the last read, whose result was {@link #LOST}.
     *
     * @param effect such as "a delayed message is lost".
     * @param fix    such as "send the message again".
     */
    public JournalException loss(final String effect, final String fix, final long position)
    {
        return new JournalException(JournalException.Kind.INVALID, effect + ": the record at position " + position +
            " in " + reader.fileName(position) + " " + reader.defect() + ", and no replica has it: check the device, " +
            "and " + fix + "; 'journal dump' shows the record in a backup");
    }

    private int resultOf(final int length, final long position)
    {
        if (LogReader.DAMAGED != length)
        {
            return length;
        }

        // The damaged copy may have been that of the tail window, which has moved on since.
        return log.repairs().request(position) ? REPAIRING : reader.verifiedAt(position);
    }
}
