package io.perigee.broker.member;

import io.perigee.broker.metadata.ReplicatedTable;
import io.perigee.broker.metadata.RowReader;
import io.perigee.broker.metadata.RowType;
import io.perigee.broker.metadata.RowWriter;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;

import java.util.List;

/**
 * The body of the last committed record of a Raft group's members.
 * <pre>
 *   row MEMBERS   id 0, that body
 * </pre>
 */
public final class MembersTable implements ReplicatedTable
{
    private byte[] body = {};

    /** Empty without such a record. */
    public byte[] body()
    {
        return body;
    }

    @Override
    public void apply(final RecordView record, final long position)
    {
        if (RecordType.MEMBERS == record.type())
        {
            body = new byte[record.bodyLength()];
            record.buffer().getBytes(record.bodyOffset(), body);
        }
    }

    @Override
    public void writeRows(final RowWriter rows)
    {
        if (body.length > 0)
        {
            rows.add(List.of(body), (bytes) -> rows.row(RowType.MEMBERS, 0).putBytes(bytes));
        }
    }

    @Override
    public boolean readRow(final RowReader row)
    {
        body = RowType.MEMBERS == row.type() ? row.getBytes() : body;
        return RowType.MEMBERS == row.type();
    }
}
