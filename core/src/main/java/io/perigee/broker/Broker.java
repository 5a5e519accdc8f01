package io.perigee.broker;

import io.perigee.broker.access.AuditReporter;
import io.perigee.broker.ack.AckStage;
import io.perigee.broker.append.AppendBudget;
import io.perigee.broker.append.FlushGate;
import io.perigee.broker.append.Flusher;
import io.perigee.broker.append.GroupCommit;
import io.perigee.broker.append.Preparer;
import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.append.UncommittedMetadata;
import io.perigee.broker.checkpoint.BrokerRecovery;
import io.perigee.broker.checkpoint.CheckpointTask;
import io.perigee.broker.checkpoint.Checkpointer;
import io.perigee.broker.checkpoint.ConsumeQueueCheckpoint;
import io.perigee.broker.checkpoint.DurableMarks;
import io.perigee.broker.checkpoint.LogFollower;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.FailureCode;
import io.perigee.broker.delivery.Delivery;
import io.perigee.broker.delivery.Dispatcher;
import io.perigee.broker.delivery.pull.DamagedRecordReporter;
import io.perigee.broker.delivery.queue.WakeQueue;
import io.perigee.broker.ingress.Ingress;
import io.perigee.broker.ingress.SendAdapter;
import io.perigee.broker.lastvalue.LastValueFeed;
import io.perigee.broker.member.RaftReplica;
import io.perigee.broker.metadata.Metadata;
import io.perigee.broker.metadata.RecordVersions;
import io.perigee.broker.replication.LogShipper;
import io.perigee.broker.request.BrokerEvent;
import io.perigee.broker.request.LargePayloadPool;
import io.perigee.broker.request.ReplyPool;
import io.perigee.broker.search.LastValueSearcher;
import io.perigee.broker.search.Searcher;
import io.perigee.broker.sequencer.LogSequencer;
import io.perigee.broker.sequencer.SendAdmission;
import io.perigee.broker.sequencer.SendAppenders;
import io.perigee.broker.sequencer.SendPayloads;
import io.perigee.broker.service.SnapshotRetention;
import io.perigee.broker.session.SessionPublisher;
import io.perigee.broker.state.BrokerPositions;
import io.perigee.broker.state.DeferredReporter;
import io.perigee.broker.state.Term;
import io.perigee.broker.topic.TopicTable;
import io.perigee.journal.JournalContext;
import io.perigee.journal.checkpoint.CheckpointWriter;
import io.perigee.journal.checkpoint.SnapshotStore;
import io.perigee.journal.index.KeyIndex;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.log.LogReader;
import io.perigee.journal.queue.ConsumeQueueStore;
import io.perigee.journal.replica.StoredRole;
import io.perigee.journal.storage.JournalException;
import io.perigee.nameserver.Lineage;
import io.perigee.nameserver.RegistrationContext;
import io.perigee.pipeline.AgentScheduler;
import io.perigee.pipeline.Duty;
import io.perigee.pipeline.EventRing;
import io.perigee.pipeline.PayloadSlab;
import io.perigee.pipeline.RingStage;
import io.perigee.pipeline.ThreadingMode;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ReplicaRole;
import io.perigee.protocol.access.EncodedPolicy;
import io.perigee.transport.Lane;
import io.perigee.transport.LinkAcceptor;
import io.perigee.transport.ServerTransport;
import io.perigee.transport.mux.MuxAcceptor;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.EpochClock;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import static io.perigee.broker.config.BrokerContext.THREADING;

/**
 * A master, slave or member of a Raft group:
 * one log with its topics, groups and sessions. {@link #launch(BrokerContext)} recovers the log
 * and starts the agents; {@link #close()} stops them and forces what is left.
 * <p>
 * Thread-safe unless a method says otherwise.
 */
public final class Broker implements AutoCloseable
{
    private static final int MAX_TRIM_STEPS = 1000;
    private static final long EPOCH_2026_MS = 1_767_225_600_000L;

    private final BrokerContext ctx;
    private final CommitLog commitLog;
    private final ConsumeQueueStore consumeQueues;
    private final Tables tables;
    private final AgentScheduler scheduler;
    private final AtomicBoolean hasFailed = new AtomicBoolean();
    private final SnapshotStore snapshots;
    private final AuditReporter audit;
    private BrokerRole role;
    private RecordWriter writer;
    private Ingress ingress;
    private Dispatcher dispatcher;
    private LastValueFeed lastValues;
    private Checkpointer checkpointer;
    private KeyIndex keyIndex;
    private BrokerMonitor monitor;
    private LinkAcceptor requestAcceptor;
    private LinkAcceptor deliveryAcceptor;
    private final long startPosition;
    private boolean isClosed;

    Broker(final BrokerContext ctx)
    {
        this.ctx = ctx;
        audit = new AuditReporter(ctx);
        final JournalContext journal = ctx.journal();
        scheduler = new AgentScheduler(
            ctx.get(THREADING), ctx.get(BrokerContext.THREAD_FACTORY), failStop());
        consumeQueues = ConsumeQueueStore.open(journal);
        consumeQueues.onRequest(ctx.signals()::wakeHousekeeping);
        final int segmentLength = journal.get(JournalContext.SEGMENT_LENGTH);
        final double share = ctx.get(BrokerContext.PRODUCERS_SHARE);
        tables = new Tables(consumeQueues, ctx.versions(), segmentLength, share, true);
        final Metadata checkpointed =
            new Tables(consumeQueues, new RecordVersions(ctx.versions().format()), segmentLength, share, false).all;
        snapshots = new SnapshotStore(journal.storageIo(), journal.get(JournalContext.DIRECTORY));
        final BrokerRecovery recovery = new BrokerRecovery(snapshots, checkpointed, ctx.errorHandler());
        commitLog = CommitLog.open(journal, recovery);
        ctx.counters().snapshotPosition().setRelease(recovery.startPosition());
        recovery.restore(tables.all);
        consumeQueues.log(commitLog);
        startPosition = commitLog.recoveredPosition();
        ctx.positions().term(new Term(Math.max(commitLog.lastTerm() + 1, secondsSince2026(ctx.epochClock()))));
        try
        {
            if (StoredRole.State.PROMOTED == ctx.roleFile().state())
            {
                ctx.roleFile().store(StoredRole.State.MASTER);
            }
            snapshots.deleteAbove(startPosition);
            trimQueues();
            tables.policy.enforce(ctx, commitLog, recovery.startPosition());
            requestAcceptor = listen(Lane.REQUEST);
            deliveryAcceptor = listen(Lane.DELIVERY);
            start(recovery, checkpointed);
        }
        catch (final RuntimeException ex)
        {
            close();
            throw ex;
        }
    }

    /**
     * Recover the log of a data directory and serve it. A slave needs a {@link BrokerLauncher} instead.
     *
     * @param ctx that is concluded here.
     * @return the running broker.
     * @throws JournalException         if the directory cannot be used; its kind and message say why.
     * @throws IllegalArgumentException if a setting is not valid; the message names it.
     */
    public static Broker launch(final BrokerContext ctx)
    {
        return new Broker(ctx.conclude());
    }

    /**
     * Step every agent once. In {@link ThreadingMode#INVOKER} only, and by one thread at a time.
     *
     * @return how much was done.
     */
    public int invoke()
    {
        return scheduler.invoke();
    }

    /**
     * How many agents there are to step. In {@link ThreadingMode#INVOKER} only.
     *
     * @return as many as have a thread of their own in {@link ThreadingMode#DEDICATED}.
     */
    public int agentCount()
    {
        return scheduler.invokerCount();
    }

    /**
     * Step one agent once, so that agents can be stepped in any order, as threads would. In
     * {@link ThreadingMode#INVOKER} only, and by one thread at a time.
     *
     * @param agent from 0 to {@link #agentCount()} less one.
     * @return how much was done.
     */
    public int invoke(final int agent)
    {
        return scheduler.invoke(agent);
    }

    /**
     * Whether the term has begun and its first records are committed: from now on clients are served.
     *
     * @return true once the broker is ready.
     */
    public boolean isReady()
    {
        return role.isReady();
    }

    /**
     * The term in which the broker leads: higher than all before it in the log.
     *
     * @return 1 or more.
     */
    public long term()
    {
        return ctx.positions().term().number();
    }

    /**
     * End the term and begin another one, as an election would. Records that are not committed are cut off, requests
     * that wait for them are answered "outcome unknown", and clients connect again. The leader of a Raft group
     * hands over instead, now and after any further election.
     */
    public void endTerm()
    {
        role.endTerm();
    }

    /**
     * Identity of the broker's log.
     *
     * @return a number more than 0, which stays the same over restarts.
     */
    public long logId()
    {
        return commitLog.logId();
    }

    /**
     * The topics as they are registered with NameServers.
     *
     * @return a view that always shows the topics of the moment.
     */
    public BrokerTopics topics()
    {
        return new BrokerTopics(tables);
    }

    /** The policy in force; {@link EncodedPolicy#EMPTY} without one. */
    public EncodedPolicy policy()
    {
        return ctx.access().policy().policy();
    }

    public BrokerMonitor monitor()
    {
        return monitor;
    }

    /** The registration of this broker; the caller adds the transport and the NameServers. */
    public RegistrationContext registration()
    {
        // With a token, a stranger cannot claim that a slave was promoted.
        final String secret = commitLog.identity().originId() + " " + ctx.get(BrokerContext.ADMIN_TOKEN);
        final long lineage = UUID.nameUUIDFromBytes(secret.getBytes(StandardCharsets.UTF_8)).getMostSignificantBits();
        return new RegistrationContext()
            .nanoClock(ctx.nanoClock())
            .topics(topics())
            .address(ctx.transport().address())
            .term(() -> isReady() ? term() : 0)
            .logId(this::logId)
            .leaderTerm(role::leaderTerm)
            .lineage(new Lineage(lineage, commitLog.identity().epoch()))
            .replacedHandler(this::onReplaced)
            .brokerName(ctx.get(BrokerContext.NAME))
            .brokerId(ctx.replica().brokerId());
    }

    /** The leader of the broker's Raft group; 0 if none is known. */
    public int leaderId()
    {
        return ctx.replica().leaderId;
    }

    public ReplicaRole role()
    {
        return ctx.replica().role();
    }

    /**
     * Warnings about the data directory that did not prevent the start.
     *
     * @return sentences for an operator, empty if there is nothing to say.
     */
    public List<String> warnings()
    {
        return commitLog.warnings();
    }

    /** Position up to which the log is committed. */
    public long commitPosition()
    {
        return ctx.positions().commit().get();
    }

    /** Position up to which messages can be read. */
    public long dispatchPosition()
    {
        return ctx.positions().dispatch().get();
    }

    /**
     * Changes while messages of applications wait for this process. A slave counts the records that it copies, because
     * its master may wait for it. A follower in a Raft group counts none: the other members can form the majority.
     */
    public long trafficCount()
    {
        return role.canLead() ? ingress.sendCount() : dispatcher.messageCount();
    }

    /** Stop the agents, close the sessions, force the log, and release the data directory. Idempotent. */
    @Override
    public void close()
    {
        if (!isClosed)
        {
            isClosed = true;
            // An interrupted thread would not wait for the agents, and would close each file that it writes to.
            final boolean wasInterrupted = Thread.interrupted();
            CloseHelper.closeAll(ctx.errorHandler(), scheduler, requestAcceptor, deliveryAcceptor, role,
                audit::finish, (AutoCloseable)this::makeLastCheckpoint, keyIndex, consumeQueues, commitLog);
            if (wasInterrupted)
            {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Null without a Raft group. */
    RaftReplica raft()
    {
        return role.raft();
    }

    RecordWriter writer()
    {
        return writer;
    }

    CommitLog log()
    {
        return commitLog;
    }

    private void onReplaced()
    {
        if (role.canLead() && StoredRole.State.REPLACED != ctx.roleFile().state())
        {
            try
            {
                ctx.roleFile().store(StoredRole.State.REPLACED);
                ctx.noticeHandler().accept(ErrorCode.MASTER_REPLACED.sentence() + ": this broker becomes its slave");
                ctx.terminationHook().accept(ErrorCode.ROLE_CHANGED);
            }
            catch (final JournalException ex)
            {
                failStop().onError(ex);
            }
        }
    }

    /**
     * Terms that follow the clock are higher than those that a plain copy of a log lacks, so consumers notice it.
     * Records have 32 bits for a term: a clock that is decades ahead is not followed.
     */
    private static long secondsSince2026(final EpochClock clock)
    {
        final long seconds = TimeUnit.MILLISECONDS.toSeconds(clock.time() - EPOCH_2026_MS);
        return seconds <= Integer.MAX_VALUE ? seconds : 0;
    }

    /**
     * Checkpoint the end of the log, so that the next start has nothing to read. All agents have stopped and the log is
     * forced, unless an agent has failed: then the log may end with half a record.
     */
    private void makeLastCheckpoint()
    {
        if (hasFailed.get())
        {
            commitLog.abandon();
            return;
        }

        final BrokerPositions positions = ctx.positions();
        if (null != checkpointer && isReady() && role.finalPosition() <= positions.durable().get())
        {
            final long end = role.finalPosition();
            positions.commit().set(end);
            lastValues.close();
            while (positions.dispatch().get() < Math.min(end, ctx.replica().visiblePosition) &&
                !dispatcher.isRepairing())
            {
                dispatcher.perform(ctx.nanoClock().nanoTime());
                consumeQueues.doWork();
            }
            checkpointer.finish();
        }
    }

    /** A client's link can be a branch of a trunk. */
    private LinkAcceptor listen(final Lane lane)
    {
        final ServerTransport transport = ctx.transport();
        return new MuxAcceptor(transport.listen(lane), transport.maxLinks(), ctx.nanoClock(), ctx.errorHandler());
    }

    /**
     * Remove entries of messages that have left the log since the snapshot. Housekeeping completes what takes long;
     * readers of those queues wait.
     */
    private void trimQueues()
    {
        boolean isOver = consumeQueues.trim(commitLog.minPosition());
        for (int step = 0; !isOver && step < MAX_TRIM_STEPS; step++)
        {
            isOver = !hasRoomForQueues() || consumeQueues.trim(commitLog.minPosition());
        }
    }

    private boolean hasRoomForQueues()
    {
        try
        {
            consumeQueues.doWork();
            return true;
        }
        catch (final JournalException ex)
        {
            if (JournalException.Kind.FULL != ex.kind())
            {
                throw ex;
            }
            return false;
        }
    }

    private void start(final BrokerRecovery recovery, final Metadata checkpointed)
    {
        final TopicTable topics = tables.topics;
        final EventRing<BrokerEvent> ring = new EventRing<>(BrokerEvent::new, ctx.get(BrokerContext.RING_CAPACITY));
        final RingStage[] stages = ring.chain(2);
        final PayloadSlab slab = new PayloadSlab(ctx.get(BrokerContext.SLAB_LENGTH), ctx.counters().slabReleased());
        final LargePayloadPool largePayloads = new LargePayloadPool(ctx);
        final WakeQueue wakeQueue = new WakeQueue(ctx.get(BrokerContext.MAX_QUEUES), topics);
        final AppendBudget space = new AppendBudget();
        final BrokerThreads threads = new BrokerThreads(ctx, scheduler);
        final FlushGate flushGate = threads.flushGate();
        final Flusher flusher = new Flusher(ctx, commitLog.flusher(), flushGate);
        threads.followGrowth(flusher::isUrgent);
        final LogReader replay = commitLog.newReader();
        replay.seek(recovery.startPosition());
        final UncommittedMetadata uncommitted = new UncommittedMetadata(tables.all, replay);
        writer = new RecordWriter(ctx, commitLog, space, uncommitted, tables.clock);
        final Features features = new Features(ctx, commitLog, tables, writer, uncommitted);
        final SendPayloads payloads = new SendPayloads(slab, largePayloads);
        final SendAdmission sends = new SendAdmission(
            writer, topics, tables.producers, tables.feeds, tables.lastValues, payloads,
            commitLog.retention()::spareBytes);
        final LogSequencer sequencer = new LogSequencer(ctx, stages[0], ring, writer,
            new SendAppenders(ctx.counters(), writer, sends, payloads, features.stepInputs, commitLog.logId()),
            uncommitted, new GroupCommit(flushGate), features.all);
        role = BrokerRole.of(ctx, commitLog, sequencer, flushGate, tables.members);
        monitor = new BrokerMonitor(ctx, role, tables, features, commitLog, space);
        final ReplyPool replyPool = new ReplyPool();
        final DeferredReporter<String> stalledClients = new DeferredReporter<>(ctx.counters().slowClients());
        ingress = new Ingress(ctx, requestAcceptor, ring,
            new SendAdapter(ctx, slab, largePayloads, features.sendKinds()), features.newRequests(role, sequencer),
            replyPool, stalledClients);
        lastValues = new LastValueFeed(tables.lastValues.restoredValues());
        dispatcher = new Dispatcher(ctx, commitLog, topics, wakeQueue, lastValues, recovery.startPosition());
        final DamagedRecordReporter damaged = new DamagedRecordReporter(ctx.counters().corruptRecords(), role.repairs);
        final LogShipper shipper = role.newShipper(commitLog);
        final Delivery delivery = new Delivery(
            ctx, deliveryAcceptor, tables.groups, commitLog, consumeQueues, dispatcher, damaged, shipper);
        delivery.gaps(features.gaps);
        final DeferredReporter<String> slowClients = new DeferredReporter<>(ctx.counters().slowClients());
        final SessionPublisher sessions = new SessionPublisher(
            ctx, logId(), commitLog.identity().ancestorIds(), tables.producers::window);
        final Duty ack = new AckStage(ctx, stages[1], ring, role.ackPolicy(), sessions, replyPool, slowClients);
        final ThreadAllocations allocations = new ThreadAllocations(ctx.counters());
        final Housekeeping housekeeping = new Housekeeping(ctx, commitLog, consumeQueues, ring, allocations,
            slowClients, new PartNotices(ctx, stalledClients, largePayloads), damaged);
        final Duty preparer = new Preparer(
            ctx, commitLog.preparer(), space, commitLog.retention()::refusesMessages, housekeeping::isFull);
        keyIndex = new KeyIndex(commitLog);
        checkpointer = newCheckpointer(recovery, checkpointed, features.serviceSnapshots);

        final Duty prefetcher = delivery.prefetcher(ctx.signals()::wakePrefetcher);
        final Duty evaluator = delivery.evaluator(threads::signalEvaluator);
        delivery.searcher(new LastValueSearcher(ctx, features.searches, lastValues));

        ingress.listIn(features.connections.sessions());
        delivery.listIn(features.connections.sessions());
        // Delivery comes before ack: a consumer gets the message first, its producer the answer.
        threads.startHot(role, commitLog.appender()::touch, features.timers, delivery,
            List.of(ingress, role.sequencer()), List.of(dispatcher, delivery, ack));
        final Duty searcher = new Searcher(ctx, features.searches, keyIndex,
            checkpointer::followedPosition, commitLog, topics, startPosition);
        role.start(threads, flusher, housekeeping, checkpointer, searcher,
            features.timerLoader, features.transactions.reporter(), features.serviceSnapshots, audit);
        threads.startPrefetcher(prefetcher, shipper.loader(), features.loader);
        threads.startPreparer(preparer);
        threads.startEvaluator(evaluator);
        allocations.watch(threads.byName());
    }

    private Checkpointer newCheckpointer(
        final BrokerRecovery recovery, final Metadata checkpointed, final SnapshotRetention services)
    {
        final LogFollower follower = new LogFollower(commitLog, ctx.positions(), checkpointed, keyIndex);
        recovery.begin(follower);
        commitLog.keepInWindow(ctx.nanoClock(),
            () -> ctx.positions().plainMessages().neededPosition(checkpointer.followedPosition()),
            () -> ctx.positions().plainMessages().neededPosition(keyIndex.indexedPosition()));
        final CheckpointWriter checkpoints = commitLog.checkpoints();
        final CheckpointTask task = new CheckpointTask(checkpointed, follower,
            new ConsumeQueueCheckpoint(consumeQueues), snapshots, checkpoints, recovery.snapshotPosition());
        commitLog.retention().limit(() -> Math.min(task.removablePosition(), services.oldestPosition()));

        return new Checkpointer(ctx, follower, task,
            new DurableMarks(checkpoints, ctx.positions().durable(), ctx.counters().durableMarks()),
            commitLog.retention(), checkpoints.current().checkpointPosition());
    }

    /**
     * An exception that ends an agent is never a client's fault: the storage has failed, or an invariant is broken. The
     * broker must not go on.
     */
    private ErrorHandler failStop()
    {
        return (throwable) ->
        {
            ctx.errorHandler().onError(throwable);
            if (hasFailed.compareAndSet(false, true))
            {
                ctx.terminationHook().accept(FailureCode.of(throwable));
            }
        };
    }
}
