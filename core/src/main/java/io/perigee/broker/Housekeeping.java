package io.perigee.broker;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.delivery.pull.DamagedRecordReporter;
import io.perigee.broker.request.BrokerEvent;
import io.perigee.broker.state.BrokerPositions;
import io.perigee.broker.state.DeferredReporter;
import io.perigee.broker.state.ProtocolNotices;
import io.perigee.broker.state.ReplicaState;
import io.perigee.broker.state.Term;
import io.perigee.broker.state.TimerBaseFile;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.log.DamageListener;
import io.perigee.journal.log.LogRetention;
import io.perigee.journal.log.LogScrub;
import io.perigee.journal.queue.ConsumeQueueStore;
import io.perigee.journal.storage.JournalException;
import io.perigee.pipeline.Duty;
import io.perigee.pipeline.EventRing;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ReplicaRole;
import io.perigee.transport.BrokerAddress;
import io.perigee.transport.TransportException;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.status.AtomicCounter;

import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import static io.perigee.broker.config.BrokerContext.FULL_DISK_PAUSE_NS;
import static io.perigee.platform.idle.WaitPlan.TICK_NS;

/**
 * Removes old segments, writes pages of consume queues and checks the log for damage, so that the data path never waits
 * for a file. Runs on a thread that may wait for the disk.
 */
public final class Housekeeping implements Duty
{
    private static final long GAUGE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private final LogRetention retention;
    private final LogScrub scrub;
    private final DamageListener damageListener;
    private final ConsumeQueueStore consumeQueues;
    private final EventRing<BrokerEvent> ring;
    private final AtomicCounter ringUsed;
    private final AtomicCounter repairedBlocks;
    private final ThreadAllocations allocations;
    private final DeferredReporter<String> slowClients;
    private final PartNotices partNotices;
    private final ProtocolNotices protocolNotices;
    private final StorageNotices storageNotices;
    private final TimerBaseFile timerBase;
    private final ReplicaState replica;
    private final BrokerPositions positions;
    private final DamagedRecordReporter damaged;
    private final ErrorHandler errorHandler;
    private final Consumer<String> noticeHandler;
    private boolean hasReportedMissing;
    private long nextGaugeNs;
    private long fullUntilNs;
    private volatile boolean isFull;

    Housekeeping(
        final BrokerContext ctx,
        final CommitLog commitLog,
        final ConsumeQueueStore consumeQueues,
        final EventRing<BrokerEvent> ring,
        final ThreadAllocations allocations,
        final DeferredReporter<String> slowClients,
        final PartNotices partNotices,
        final DamagedRecordReporter damaged)
    {
        this.retention = commitLog.retention();
        this.scrub = commitLog.scrub();
        final AtomicCounter segmentsRemoved = ctx.counters().segmentsRemoved();
        retention.listener((minPosition) -> isTrimmed(minPosition, segmentsRemoved));
        this.consumeQueues = consumeQueues;
        this.ring = ring;
        this.ringUsed = ctx.counters().ringUsed();
        this.repairedBlocks = ctx.counters().repairedBlocks();
        this.allocations = allocations;
        this.slowClients = slowClients;
        this.partNotices = partNotices;
        this.protocolNotices = ctx.protocolNotices();
        this.storageNotices = new StorageNotices(ctx, commitLog);
        final BrokerAddress address = ctx.transport().address();
        this.timerBase =
            new TimerBaseFile(ctx.journal(), address.bootIdHigh() ^ address.bootIdLow() << 1, ctx.replica());
        this.replica = ctx.replica();
        this.positions = ctx.positions();
        this.damaged = damaged;
        this.errorHandler = ctx.errorHandler();
        this.noticeHandler = ctx.noticeHandler();
        this.damageListener =
            (position, fileName, defect) -> damaged.found(position, fileName, defect, errorHandler);
    }

    @Override
    public void onStart(final long nowNs)
    {
        nextGaugeNs = nowNs + GAUGE_INTERVAL_NS;
        fullUntilNs = nowNs;
        storageNotices.onStart(nowNs);
        partNotices.onStart(nowNs);
    }

    @Override
    public int perform(final long nowNs)
    {
        // Retention first: it frees space that the others need.
        int workCount = retention.doWork(nowNs);
        timerBase.update(nowNs);
        workCount += nowNs - fullUntilNs >= 0 ? writeQueues(nowNs) : 0;
        if (0 == workCount)
        {
            scrub.doWork(nowNs, damageListener);
        }
        if (nowNs - nextGaugeNs >= 0)
        {
            nextGaugeNs = nowNs + GAUGE_INTERVAL_NS;
            ringUsed.setRelease(ring.used());
            workCount += slowClients.report(this::reportSlowClient) + damaged.report(errorHandler) + reportRepairs();
            workCount += partNotices.report(nowNs);
            protocolNotices.report(noticeHandler, nowNs);
            publishShortLog();
            storageNotices.report(nowNs);
            allocations.publish();
        }

        return workCount;
    }

    @Override
    public long dueInNs(final long nowNs)
    {
        return consumeQueues.isShortOfPages() ? TICK_NS : Math.max(TICK_NS, scrub.dueInNs());
    }

    /** Whether pages of consume queues found no space in the file system. Any agent. */
    boolean isFull()
    {
        return isFull;
    }

    /** An operator has accepted the short log of a master, but an election asks no operator. */
    private void publishShortLog()
    {
        final Term term = positions.term();
        if (term.hasBegun() && !term.isFollowing() && !(term.isElected() && retention.lacksMessages()))
        {
            retention.leader().forget();
        }
        replica.isLogShort = retention.lacksMessages() && ReplicaRole.MIRROR != replica.role();
    }

    private void reportSlowClient(final String clientId)
    {
        errorHandler.onError(new TransportException(
            ErrorCode.SESSION_TOO_SLOW, ErrorCode.SESSION_TOO_SLOW.label() + " " +
            ErrorCode.SESSION_TOO_SLOW.sentence() + ", and its session was ended: " +
            clientId.replaceAll("\\p{Cc}", "?")));
    }

    private int reportRepairs()
    {
        final long rebuiltBlocks = consumeQueues.repairedBlocks();
        final long damagedBlocks = consumeQueues.damagedBlocks();
        if (rebuiltBlocks > damagedBlocks && !hasReportedMissing)
        {
            hasReportedMissing = true;
            noticeHandler.accept("consume queues are missing, as after a copy of the log, and are rebuilt from it");
        }

        final long blocks = Math.min(rebuiltBlocks, damagedBlocks);
        if (blocks == repairedBlocks.get())
        {
            return 0;
        }
        repairedBlocks.setRelease(blocks);
        errorHandler.onError(new JournalException(JournalException.Kind.INVALID,
            "blocks of consume queues were damaged and have been built again from the log, nothing is lost: " +
            "check the device, and watch the counter \"consume queue blocks repaired\""));
        return 1;
    }

    private int writeQueues(final long nowNs)
    {
        try
        {
            final int workCount = consumeQueues.doWork(nowNs);
            isFull = false;
            return workCount;
        }
        catch (final JournalException ex)
        {
            if (JournalException.Kind.FULL != ex.kind())
            {
                throw ex;
            }
            if (!isFull)
            {
                errorHandler.onError(ex);
            }
            isFull = true;
            fullUntilNs = nowNs + FULL_DISK_PAUSE_NS;
            return 0;
        }
    }

    /** Before a segment is removed, its messages leave their queues. */
    private boolean isTrimmed(final long minPosition, final AtomicCounter segmentsRemoved)
    {
        final boolean isTrimmed = consumeQueues.trim(minPosition);
        if (isTrimmed)
        {
            segmentsRemoved.increment();
        }
        return isTrimmed;
    }

    @Override
    public String roleName()
    {
        return "housekeeping";
    }
}
