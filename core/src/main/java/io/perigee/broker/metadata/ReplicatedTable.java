package io.perigee.broker.metadata;

import io.perigee.journal.record.RecordView;

/**
 * State that the committed records of the log make up, and that snapshots hold. A broker has two instances of each
 * table, with one owner each: the sequencer serves from one, and the other follows the log for the next snapshot.
 */
public interface ReplicatedTable
{
    /**
     * Apply a committed record; other tables' records are ignored. Tables apply it in reverse order, so that one still
     * finds a deleted topic or group in the table that it builds on. A leader's table does not get the messages that
     * its sequencer has entered when it appended them.
     */
    void apply(RecordView record, long position);

    /** Take back what the sequencer has entered for an uncommitted record. All later records are reverted, too. */
    default void revert(final RecordView record, final long position)
    {
    }

    /** Name the rows of a snapshot. The table does not change until they are written. */
    void writeRows(RowWriter rows);

    /** Read a row of a snapshot; false if its type belongs to another table. */
    boolean readRow(RowReader row);

    /** Start of the first record that retention must keep for this table. */
    default long oldestPosition()
    {
        return Long.MAX_VALUE;
    }

    /** Whether {@link #apply} needs messages and batch records. A snapshot's table may miss plain ones. */
    default boolean appliesMessages()
    {
        return false;
    }

    /** Whether {@link #apply} needs the body of this message. A reader of the log leaves it out by default. */
    default boolean needsBody(final RecordView message)
    {
        return false;
    }

    /** How many messages {@link #apply} has copied so far, which takes far longer than to read them. */
    default long copyCount()
    {
        return 0;
    }

    /** Do a bounded step before {@link #writeRows}; true once the table is exact at the position of the snapshot. */
    default boolean prepareRows(final long position)
    {
        return true;
    }
}
