package io.perigee.broker.placement;

import io.perigee.broker.metadata.ReplicatedTable;
import io.perigee.broker.metadata.RowReader;
import io.perigee.broker.metadata.RowType;
import io.perigee.broker.metadata.RowWriter;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import io.perigee.nameserver.Placement;
import io.perigee.nameserver.PlacementStore;

import java.util.List;

/**
 * The committed placements. One owner.
 * <pre>
 *   record PLACEMENTS   placements in the layout of {@link Placement}, which are merged
 *   row PLACEMENT       id 0; one placement
 * </pre>
 */
public final class PlacementTable implements ReplicatedTable
{
    private final PlacementStore store = new PlacementStore();

    public PlacementStore store()
    {
        return store;
    }

    @Override
    public void apply(final RecordView record, final long position)
    {
        if (RecordType.PLACEMENTS == record.type())
        {
            final byte[] body = new byte[record.bodyLength()];
            record.buffer().getBytes(record.bodyOffset(), body);
            Placement.decode(body).forEach(store.committed()::merge);
        }
    }

    @Override
    public void writeRows(final RowWriter rows)
    {
        rows.add(store.committed().all(),
            (placement) -> rows.row(RowType.PLACEMENT, 0).putBytes(Placement.encode(List.of(placement))));
    }

    @Override
    public boolean readRow(final RowReader row)
    {
        if (RowType.PLACEMENT == row.type())
        {
            final List<Placement> placements = Placement.decode(row.getBytes());
            row.check(null != placements);
            placements.forEach(store.committed()::merge);
        }
        return RowType.PLACEMENT == row.type();
    }
}
