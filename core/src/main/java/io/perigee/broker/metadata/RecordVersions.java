package io.perigee.broker.metadata;

import io.perigee.journal.record.RecordFormat;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import io.perigee.journal.storage.JournalException;

import java.util.List;

/**
 * The version of the records in a log, and the version that its slaves support. Any thread reads; the owner of the
 * metadata writes, unless a method says otherwise.
 * <pre>
 *   row VERSION   id: the version; the first row, and left out for version 1
 * </pre>
 */
public final class RecordVersions implements ReplicatedTable
{
    private final RecordFormat format;
    private volatile int committed = RecordFormat.FIRST_VERSION;
    private volatile int appended = RecordFormat.FIRST_VERSION;
    private volatile int ofSlaves;
    private volatile boolean hasPackedRecords;

    public RecordVersions(final RecordFormat format)
    {
        this.format = format;
        ofSlaves = format.version();
    }

    /** The records that this broker supports. */
    public RecordFormat format()
    {
        return format;
    }

    /** The version that the log uses. Every replica that is served supports its records and frames. */
    public int committed()
    {
        return committed;
    }

    /** Whether every version that opens the log reads packed blocks of consume queues. */
    public boolean allowsPacking()
    {
        return committed >= RecordFormat.PACKED_VERSION;
    }

    /** Whether a packed batch record was dispatched since the start. */
    public boolean hasPackedRecords()
    {
        return hasPackedRecords;
    }

    /** Called by the dispatcher. */
    public void onPackedRecord()
    {
        if (!hasPackedRecords)
        {
            hasPackedRecords = true;
        }
    }

    /** The version that a replica needs for the whole log. It rises before the record that raises it can be read. */
    public int required()
    {
        return Math.max(appended, committed);
    }

    /** The highest version that this broker and all known slaves and mirrors support, absent ones too. */
    public int ofSlaves()
    {
        return ofSlaves;
    }

    /** Written by the thread of the prefetcher. */
    public void ofSlaves(final int version)
    {
        ofSlaves = version;
    }

    /** A record that raises the version is about to be published. */
    public void onAppend(final int version)
    {
        appended = version;
    }

    /**
     * A committed record or a snapshot raises the version.
     *
     * @throws JournalException of kind INVALID if this broker does not support it.
     */
    public void onCommit(final int version)
    {
        if (version > format.version())
        {
            throw new JournalException(JournalException.Kind.INVALID, format.refusal(version));
        }
        committed = Math.max(committed, version);
    }

    @Override
    public void apply(final RecordView record, final long position)
    {
        if (RecordType.VERSION == record.type())
        {
            onCommit(RecordFormat.raisedVersion(record.buffer(), record.offset()));
        }
    }

    @Override
    public void revert(final RecordView record, final long position)
    {
        if (RecordType.VERSION == record.type())
        {
            appended = committed;
        }
    }

    @Override
    public void writeRows(final RowWriter rows)
    {
        if (committed > RecordFormat.FIRST_VERSION)
        {
            rows.add(List.of(committed), (version) -> rows.row(RowType.VERSION, version));
        }
    }

    @Override
    public boolean readRow(final RowReader row)
    {
        if (RowType.VERSION == row.type())
        {
            row.check(row.id() > RecordFormat.FIRST_VERSION);
            onCommit(row.id());
        }
        return RowType.VERSION == row.type();
    }
}
