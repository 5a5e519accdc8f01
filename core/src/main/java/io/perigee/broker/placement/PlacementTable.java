package io.perigee.broker.placement;

import io.perigee.broker.metadata.ReplicatedTable;
import io.perigee.broker.metadata.RowReader;
import io.perigee.broker.metadata.RowType;
import io.perigee.broker.metadata.RowWriter;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import io.perigee.nameserver.Placement;
import io.perigee.nameserver.PlacementStore;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The committed placements. One owner.
 * <pre>
 *   record PLACEMENTS   placements in the layout of {@link Placement}, which are merged
 *   row PLACEMENT       id 0; one placement
 * </pre>
 */
public final class PlacementTable implements ReplicatedTable
{
    /** For this time after the removal of a broker, a group that looks new may have had its offsets there. */
    private static final long DOUBT_MS = TimeUnit.HOURS.toMillis(1);

    private final PlacementStore store = new PlacementStore();
    /** By topic, the store time of the last removal of one of its brokers. A snapshot does not have it. */
    private final Map<String, Long> removalsMs = new HashMap<>();

    public PlacementStore store()
    {
        return store;
    }

    /** Whether a broker of a topic was removed a short time ago, and with it the offsets that groups had there. */
    public boolean hasLostBroker(final String topic, final long nowMs)
    {
        final Long removalMs = removalsMs.get(topic);
        return null != removalMs && nowMs - removalMs < DOUBT_MS;
    }

    @Override
    public void apply(final RecordView record, final long position)
    {
        if (RecordType.PLACEMENTS == record.type())
        {
            final byte[] body = new byte[record.bodyLength()];
            record.buffer().getBytes(record.bodyOffset(), body);
            Placement.decode(body).forEach((placement) -> merge(placement, record.storeTimestampMs()));
        }
    }

    private void merge(final Placement placement, final long timeMs)
    {
        if (placement.isMembership() && placement.hasEnded() && store.committed().isNews(placement))
        {
            removalsMs.values().removeIf((removalMs) -> timeMs - removalMs >= DOUBT_MS);
            store.committed().all().stream()
                .filter((held) -> held.brokerName().equals(placement.brokerName()) && !held.hasEnded())
                .forEach((held) -> removalsMs.put(held.topicName(), timeMs));
        }
        store.committed().merge(placement);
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
