package io.perigee.broker.slave;

import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.replication.Fetch;
import io.perigee.broker.replication.RecordCopier;
import io.perigee.broker.state.Freshness;
import io.perigee.broker.state.ReplicaState;
import io.perigee.journal.JournalContext;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.log.LogAppender;
import io.perigee.journal.log.LogRetention;
import io.perigee.journal.record.RecordLayout;
import io.perigee.pipeline.Position;
import io.perigee.protocol.Obstacle;
import io.perigee.protocol.ReplicaRole;
import io.perigee.protocol.Staleness;
import org.agrona.concurrent.status.AtomicCounter;

/**
 * Appends the records of the master to the log of a slave. Part of the slave's sequencer, which stays the only writer
 * of the log. It borrows the fetch from the {@link SlaveConductor} for as long as a session lasts.
 */
public final class LogFetcher
{
    private final Fetch fetch;
    private final RecordCopier copier;
    private final RecordWriter writer;
    private final LogAppender appender;
    private final LogRetention retention;
    private final ReplicaState replica;
    private final Freshness freshness;
    private final Position append;
    private final AtomicCounter lagBytes;
    private final long logId;
    private final int segmentLength;
    private volatile boolean isFetching;

    public LogFetcher(final BrokerContext ctx, final CommitLog log, final RecordWriter writer)
    {
        this.fetch = new Fetch(ctx);
        this.copier = new RecordCopier(ctx, log, writer, true, (buffer, offset, position) -> {});
        this.writer = writer;
        this.retention = log.retention();
        this.appender = writer.appender();
        this.replica = ctx.replica();
        this.append = ctx.positions().append();
        this.lagBytes = ctx.counters().slaveLagBytes();
        this.logId = log.logId();
        this.segmentLength = ctx.journal().get(JournalContext.SEGMENT_LENGTH);
        this.freshness =
            new Freshness(ctx.positions().dispatch(), segmentLength, Staleness.NO_MASTER, ctx.nanoClock().nanoTime());
        replica.freshness = freshness;
    }

    /**
     * Receive, append and acknowledge, a bounded amount.
     *
     * @param limitPosition from which on no batch may start now.
     */
    public int doWork(final long nowNs, final long limitPosition)
    {
        final int obstacles = Obstacle.DISK_FULL.bit(writer.isStorageLimited());
        if (obstacles != replica.obstacles)
        {
            replica.obstacles = obstacles;
        }
        if (!isFetching)
        {
            return 0;
        }

        final int workCount = fetch.poll(nowNs) + copier.copy(fetch, limitPosition);
        fetch.exchangeState(retention);
        fetch.acknowledge(RecordLayout.nextPosition(append.get(), segmentLength));
        if (freshness.isDue(nowNs) && fetch.session().isOpen() && fetch.isAccepted())
        {
            freshness.sample(
                fetch.session().lastReceivedNs(), Math.min(fetch.masterPosition(), fetch.visiblePosition()), nowNs);
        }
        if (!fetch.session().isOpen())
        {
            takeBack();
            replica.peerCount = 0;
            isFetching = false;
        }
        else if (workCount > 0 && fetch.isAccepted())
        {
            replica.peerCount = 1;
            lagBytes.setRelease(Math.max(0, fetch.masterPosition() - append.get()));
        }
        if (workCount > 0 && fetch.isAccepted())
        {
            replica.visiblePosition = fetch.visiblePosition();
        }
        return workCount;
    }

    /** Term of the last record; 0 in an empty log. */
    public long lastTerm()
    {
        return copier.lastTerm();
    }

    /** Take back the first part of a batch. */
    public void takeBack()
    {
        copier.takeBack();
    }

    Fetch fetch()
    {
        return fetch;
    }

    boolean isFetching()
    {
        return isFetching;
    }

    /** Go on at the end of the log, in a session that has just been opened. For the slave's conductor. */
    void start()
    {
        fetch.requestLog(logId, append.get(), lastTerm(), appender.lastCrc(),
            ReplicaRole.SLAVE == replica.role() ? replica.brokerId() : 0);
        isFetching = true;
    }
}
