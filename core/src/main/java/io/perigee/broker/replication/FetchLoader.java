package io.perigee.broker.replication;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.state.ReplicaDisks;
import io.perigee.broker.state.Signals;
import io.perigee.broker.state.Term;
import io.perigee.journal.JournalContext;
import io.perigee.journal.checkpoint.SnapshotStore;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.log.LogReader;
import io.perigee.journal.log.RepairingReader;
import io.perigee.journal.record.RecordLayout;
import io.perigee.pipeline.Duty;
import io.perigee.pipeline.Position;
import io.perigee.protocol.ErrorCode;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import static io.perigee.platform.idle.WaitPlan.FOREVER;
import static io.perigee.platform.idle.WaitPlan.MAX_WAIT_NS;
import static io.perigee.platform.idle.WaitPlan.TICK_NS;

/**
 * Waits for the disk on behalf of the shipper: compares the logs at the start of a fetch, reads snapshots, and
 * prefetches for slaves that are far behind. Runs on the thread of the prefetcher.
 */
final class FetchLoader implements Duty
{
    private static final int STRETCH_LENGTH = 1024 * 1024;
    private static final int AHEAD_LENGTH = 8 * STRETCH_LENGTH;
    private static final long EXPIRY_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private final List<SnapshotUpload> uploads = new ArrayList<>();
    private final Supplier<FetchSession[]> fetches;
    private final CommitLog log;
    private final FetchRule rule;
    private final LogReader reader;
    private final RepairingReader repairing;
    private final ServedSnapshots snapshots;
    private final Position durable;
    private final Position shipped;
    private final int segmentLength;
    private final long copyRate;
    private final ReplicaDisks disks;
    private final long absenceNs;
    private final Signals signals;
    private long seenPosition;
    /** Whether the durable position has moved between the last two cycles, so that a replica may fall behind. */
    private boolean isGrowing;

    FetchLoader(
        final BrokerContext ctx, final CommitLog log, final FetchRule rule, final Supplier<FetchSession[]> fetches)
    {
        this.fetches = fetches;
        this.log = log;
        this.rule = rule;
        this.signals = ctx.signals();
        this.disks = rule.disks(ctx.replica());
        this.absenceNs = ctx.get(BrokerContext.SLAVE_ABSENCE);
        this.shipped = rule.shipped();
        this.copyRate = ctx.get(BrokerContext.SLAVE_COPY_RATE);
        this.reader = log.newReader();
        this.repairing = new RepairingReader(log, reader);
        this.snapshots = new ServedSnapshots(
            new SnapshotStore(ctx.journal().storageIo(), ctx.journal().get(JournalContext.DIRECTORY)));
        this.durable = ctx.positions().durable();
        this.segmentLength = ctx.journal().get(JournalContext.SEGMENT_LENGTH);
    }

    /** The open fetches have changed. */
    void wake()
    {
        signals.wakePrefetcher();
    }

    @Override
    public int perform(final long nowNs)
    {
        final long position = durable.get();
        isGrowing = position != seenPosition;
        seenPosition = position;
        int workCount = 0;
        final FetchSession[] open = fetches.get();
        for (final FetchSession fetch : open)
        {
            if (null == fetch.status && null == fetch.start)
            {
                uploads.add(new SnapshotUpload(fetch, log.identity().encode().byteArray(), snapshots));
                workCount++;
            }
            else if (null == fetch.status)
            {
                fetch.status = startsAtDamage(fetch) ? ErrorCode.CORRUPT : compare(fetch.start, fetch.session.term);
                workCount++;
            }
            else if (ErrorCode.OK == fetch.status && null != fetch.start)
            {
                workCount += prefetch(fetch, nowNs);
            }
        }
        reader.release();
        rule.onLoaded(open, nowNs);
        noteDisks(open, nowNs);
        return workCount + upload(open, nowNs);
    }

    @Override
    public long dueInNs(final long nowNs)
    {
        long dueInNs = snapshots.isEmpty() ? FOREVER : EXPIRY_INTERVAL_NS;
        for (final FetchSession fetch : fetches.get())
        {
            final boolean isBehind = null == fetch.start || fetch.sentPosition < log.prefetchLimit();
            dueInNs = Math.min(dueInNs, isBehind ? TICK_NS : isGrowing ? MAX_WAIT_NS : FOREVER);
        }
        return dueInNs;
    }

    @Override
    public void onClose()
    {
        snapshots.close();
        uploads.clear();
    }

    @Override
    public String roleName()
    {
        return "fetch-loader";
    }

    /**
     * Logs cannot be compared at a damaged record. A slave's repair is refused until this broker has tried all its
     * replicas; it then gets the record or the damage.
     */
    private boolean startsAtDamage(final FetchSession fetch)
    {
        final FetchSession.Start start = fetch.start;
        if (log.lastSharedTerm(start.logId()) < Math.max(1, start.lastTerm()) || start.position() >= shipped.get() ||
            0 == start.lastTerm() && (KnownSlaves.MEMBER == fetch.replicaId || fetch.session.isCopying))
        {
            return false;
        }

        final int length = repairing.readAround(start.position());
        return RepairingReader.REPAIRING == length || RepairingReader.LOST == length && start.lastTerm() > 0;
    }

    /** Same position, term and CRC mean the same log before it. */
    private ErrorCode compare(final FetchSession.Start start, final Term term)
    {
        final long lastSharedTerm = log.lastSharedTerm(start.logId());
        final long endPosition = RecordLayout.nextPosition(shipped.get(), segmentLength);
        if (0 == lastSharedTerm)
        {
            return ErrorCode.LOG_CHANGED;
        }

        final boolean isSame = start.position() <= endPosition && start.lastTerm() <= lastSharedTerm &&
            (0 == start.lastTerm() ||
                (start.position() == endPosition ? start.lastTerm() == term.number() : continues(start)));
        if (reader.isRemoved(start.position()))
        {
            return ErrorCode.OFFSET_TOO_SMALL;
        }
        return !isSame ? ErrorCode.LOG_DIVERGED : start.logId() == log.logId() ? ErrorCode.OK : ErrorCode.LOG_BRANCHED;
    }

    private boolean continues(final FetchSession.Start start)
    {
        return reader.verifiedAt(start.position()) > 0 &&
            start.lastCrc() == RecordLayout.prevCrc(reader.buffer(), reader.offset());
    }

    private void noteDisks(final FetchSession[] open, final long nowNs)
    {
        long wantedPosition = 0;
        disks.forgetBefore(nowNs - absenceNs);
        for (final FetchSession fetch : open)
        {
            if (fetch.diskLengthBytes > 0)
            {
                wantedPosition = Math.max(wantedPosition, Math.min(fetch.wantedPosition, fetch.sentPosition));
                disks.onDisk(Math.max(fetch.brokerId, fetch.replicaId), fetch.diskLengthBytes, nowNs);
            }
        }
        disks.wantedPosition = wantedPosition;
    }

    /** Continue the uploads, and remove those whose fetches have ended. */
    private int upload(final FetchSession[] open, final long nowNs)
    {
        int workCount = 0;
        for (int i = uploads.size() - 1; i >= 0; i--)
        {
            if (List.of(open).contains(uploads.get(i).fetch))
            {
                workCount += uploads.get(i).doWork();
            }
            else
            {
                snapshots.release(uploads.remove(i).served, nowNs);
            }
        }
        snapshots.expire(nowNs, log.retention().isDiskLow());
        return workCount;
    }

    private int prefetch(final FetchSession fetch, final long nowNs)
    {
        final long sentPosition = fetch.sentPosition;
        final long from = Math.max(sentPosition, fetch.loadedPosition);
        final long to = Math.min(Math.min(from + STRETCH_LENGTH, (from | segmentLength - 1) + 1),
            Math.min(log.prefetchLimit(), durable.get()));
        if (from >= to || from - sentPosition >= AHEAD_LENGTH || nowNs < fetch.nextLoadNs)
        {
            return 0;
        }

        reader.prefetch(from, (int)(to - from));
        fetch.loadedPosition = to;
        fetch.nextLoadNs = 0 == copyRate ? nowNs : nowNs + TimeUnit.SECONDS.toNanos(to - from) / copyRate;
        return 1;
    }
}
