package io.perigee.broker.placement;

import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.config.RowCost;
import io.perigee.broker.request.Feature;
import io.perigee.broker.request.RequestTable;
import io.perigee.journal.record.RecordType;
import io.perigee.nameserver.Placement;
import io.perigee.nameserver.PlacementStore;
import io.perigee.nameserver.Placements;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Appends the placements that the registration has fetched from the NameServers. They wait while the disk or the heap
 * has no room for them; the NameServers and the other brokers still have them then. Part of the sequencer.
 */
public final class PlacementCoordinator implements Feature.Timed
{
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final RecordWriter writer;
    private final PlacementStore store;
    private boolean isPausing;
    private long retryNs;

    public PlacementCoordinator(final RecordWriter writer, final PlacementTable table)
    {
        this.writer = writer;
        this.store = table.store();
    }

    @Override
    public void addRequests(final RequestTable requests)
    {
        requests.add(() -> new BrokerRemoveRequest(this));
    }

    @Override
    public boolean isDue(final long nowNs)
    {
        return null != store.fetched().peek() && (!isPausing || nowNs - retryNs >= 0);
    }

    @Override
    public int perform(final long nowNs)
    {
        if (!isDue(nowNs))
        {
            return 0;
        }

        final List<Placement> news = store.fetched().peek().stream().filter(committed()::isNews).toList();
        isPausing = !news.isEmpty() && (!hasRoom(news) || append(news) < 0);
        if (isPausing)
        {
            retryNs = nowNs + RETRY_NS;
            return 0;
        }
        store.fetched().remove();
        return 1;
    }

    Placements committed()
    {
        return store.committed();
    }

    /** Returns the result of the writer. */
    long append(final List<Placement> placements)
    {
        final UnsafeBuffer body = new UnsafeBuffer(Placement.encode(placements));
        return writer.appendMetadata(RecordType.PLACEMENTS, 0, body, body.capacity());
    }

    /** On a full disk they share a part of the reserve with waiting messages. */
    private boolean hasRoom(final List<Placement> news)
    {
        return writer.hasRoomForWaiting(Placement.encode(news).length) && writer.hasWindow() &&
            writer.tableSpace().hasRoom(RowCost.TOPIC,
            news.stream().filter((each) -> null == committed().get(each.brokerName(), each.topicName())).count());
    }
}
