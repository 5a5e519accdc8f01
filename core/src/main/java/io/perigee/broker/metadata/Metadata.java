package io.perigee.broker.metadata;

import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import org.agrona.DirectBuffer;

import java.util.stream.Stream;

/**
 * The replicated tables of a broker as one: a start, the running broker and a snapshot all pass their records and rows
 * through here. One owner.
 */
public final class Metadata
{
    private final RecordVersions versions;
    private final ReplicatedTable[] tables;
    private final ReplicatedTable[] messageTables;
    private final RecordView record = new RecordView();

    /**
     * @param tables each after those that it builds on, which is their order in a snapshot.
     */
    public Metadata(final RecordVersions versions, final ReplicatedTable... tables)
    {
        this.versions = versions;
        this.tables = Stream.concat(Stream.of(versions), Stream.of(tables)).toArray(ReplicatedTable[]::new);
        messageTables = Stream.of(tables).filter(ReplicatedTable::appliesMessages).toArray(ReplicatedTable[]::new);
    }

    /** Apply the committed record at an offset of a buffer, which has this position in the log. */
    public void apply(final DirectBuffer buffer, final int offset, final long position)
    {
        final int type = record.wrap(buffer, offset).type();
        if (RecordType.MESSAGE != type && RecordType.VERSION != type &&
            versions.format().versionOf(type) > versions.committed())
        {
            throw new IllegalStateException("a record has the type " + type + ", unknown to the version of the log");
        }

        final ReplicatedTable[] concerned = RecordType.isOfQueues(type) ? messageTables : tables;
        for (int i = concerned.length - 1; i >= 0; i--)
        {
            concerned[i].apply(record, position);
        }
    }

    /** Whether a table needs the body of the record at an offset of a buffer. Only messages with keys are kept. */
    public boolean needsBody(final DirectBuffer buffer, final int offset)
    {
        boolean isNeeded = false;
        if (RecordType.MESSAGE == record.wrap(buffer, offset).type() && record.keysLength() > 0)
        {
            for (final ReplicatedTable table : messageTables)
            {
                isNeeded |= table.needsBody(record);
            }
        }
        return isNeeded;
    }

    /** Sum of {@link ReplicatedTable#copyCount()}. */
    public long copyCount()
    {
        long count = 0;
        for (final ReplicatedTable table : messageTables)
        {
            count += table.copyCount();
        }
        return count;
    }

    /** Take back a record that will not be committed, or only in another term. */
    public void revert(final DirectBuffer buffer, final int offset, final long position)
    {
        record.wrap(buffer, offset);
        for (final ReplicatedTable table : tables)
        {
            table.revert(record, position);
        }
    }

    /** Start of the first record that a table needs; the largest number if none does. */
    public long oldestPosition()
    {
        long position = Long.MAX_VALUE;
        for (final ReplicatedTable table : tables)
        {
            position = Math.min(position, table.oldestPosition());
        }

        return position;
    }

    /** Do a step towards a snapshot at a position; true once its rows can be written. */
    public boolean prepareRows(final long position)
    {
        return Stream.of(tables).allMatch((table) -> table.prepareRows(position));
    }

    void writeRows(final RowWriter rows)
    {
        Stream.of(tables).forEach((table) -> table.writeRows(rows));
    }

    boolean readRow(final RowReader row)
    {
        for (final ReplicatedTable table : tables)
        {
            if (table.readRow(row))
            {
                return true;
            }
        }

        return false;
    }
}
