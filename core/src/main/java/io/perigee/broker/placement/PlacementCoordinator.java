package io.perigee.broker.placement;

import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.RowCost;
import io.perigee.broker.request.Feature;
import io.perigee.broker.request.RequestTable;
import io.perigee.broker.topic.TopicCoordinator;
import io.perigee.journal.record.RecordType;
import io.perigee.nameserver.Placement;
import io.perigee.nameserver.PlacementStore;
import io.perigee.nameserver.Placements;
import io.perigee.protocol.Obstacle;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Appends the placements that the registration has fetched from the NameServers. They wait while the disk or the heap
 * has no room for them; the NameServers and the other brokers still have them then. Part of the sequencer.
 * <p>
 * A broker that fetches its own removal has outdated messages, so it drains itself before it appends that page. A
 * removed broker that is not drained appends its readmission: an operator has resumed it, or its log is a new one.
 */
public final class PlacementCoordinator implements Feature.Timed
{
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final BrokerContext ctx;
    private final RecordWriter writer;
    private final TopicCoordinator topics;
    private final String ownName;
    private final long logId;
    private final PlacementStore store;
    /** Of the committed placements, when the broker's own membership was read. */
    private long readVersion;
    private boolean isRemoved;
    private boolean isPausing;
    private long retryNs;

    public PlacementCoordinator(
        final BrokerContext ctx,
        final RecordWriter writer,
        final PlacementTable table,
        final TopicCoordinator topics,
        final long logId)
    {
        this.ctx = ctx;
        this.writer = writer;
        this.topics = topics;
        this.ownName = ctx.get(BrokerContext.NAME);
        this.logId = logId;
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
        return (null != store.fetched().peek() || readVersion != committed().version() || isReadmissionDue()) &&
            (!isPausing || nowNs - retryNs >= 0);
    }

    @Override
    public int perform(final long nowNs)
    {
        if (!isDue(nowNs))
        {
            return 0;
        }

        readMembership();
        if (isReadmissionDue())
        {
            // It is repeated until one is committed, and a repetition changes nothing.
            append(List.of(committed().get(ownName, "").readmission()));
            isPausing = true;
        }
        else
        {
            isPausing = null != store.fetched().peek() && !tryAppendPage();
        }
        retryNs = nowNs + RETRY_NS;
        return isPausing ? 0 : 1;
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

    private void readMembership()
    {
        readVersion = committed().version();
        if (isRemoved != committed().isRemoved(ownName))
        {
            isRemoved = !isRemoved;
            if (isRemoved && topics.isDrained())
            {
                ctx.noticeHandler().accept(Obstacle.REMOVED.sentence());
            }
        }
        ctx.replica().isRemoved = isRemoved;
    }

    private boolean isReadmissionDue()
    {
        return isRemoved && !topics.isDrained();
    }

    private boolean tryAppendPage()
    {
        final List<Placement> news = store.fetched().peek().stream().filter(committed()::isNews).toList();
        if (news.stream().anyMatch(this::removesThisLog) && !topics.tryDrain() ||
            !news.isEmpty() && (!hasRoom(news) || append(news) < 0))
        {
            return false;
        }
        store.fetched().remove();
        return true;
    }

    /** A restore or a promotion changes the id of a log, but not the membership in it. */
    private boolean removesThisLog(final Placement placement)
    {
        return placement.isMembership() && placement.hasEnded() && ownName.equals(placement.brokerName()) &&
            (logId == placement.logId() || null != committed().get(ownName, ""));
    }

    /** On a full disk they share a part of the reserve with waiting messages. */
    private boolean hasRoom(final List<Placement> news)
    {
        return writer.hasRoomForWaiting(Placement.encode(news).length) && writer.hasWindow() &&
            writer.tableSpace().hasRoom(RowCost.TOPIC,
            news.stream().filter((each) -> null == committed().get(each.brokerName(), each.topicName())).count());
    }
}
