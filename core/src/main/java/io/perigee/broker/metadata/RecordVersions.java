package io.perigee.broker.metadata;

import io.perigee.journal.record.RecordFormat;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import io.perigee.journal.storage.JournalException;

import java.util.List;

/**
 * The version of the records in a log. Any thread reads; the owner of the metadata writes.
 * <pre>
 *   row VERSION   id: the version; the first row, and left out for version 1
 * </pre>
 */
public final class RecordVersions implements ReplicatedTable
{
    private final RecordFormat format;
    private volatile int committed = RecordFormat.FIRST_VERSION;

    public RecordVersions(final RecordFormat format)
    {
        this.format = format;
    }

    /** The records that this broker supports. */
    public RecordFormat format()
    {
        return format;
    }

    /** The version of the committed records. It is that of {@link #format()} once this broker has led a term. */
    public int committed()
    {
        return committed;
    }

    /**
     * A committed record or a snapshot raises the version.
     *
     * @throws JournalException of kind INVALID if this broker does not support it.
     */
    private void onCommit(final int version)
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
