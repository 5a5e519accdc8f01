package io.perigee.broker;

import io.perigee.broker.access.AccessQueryRequest;
import io.perigee.broker.access.PolicyApplyRequest;
import io.perigee.broker.access.PolicyReadRequest;
import io.perigee.broker.access.PolicyWithdrawal;
import io.perigee.broker.append.RecordLoader;
import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.append.UncommittedMetadata;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.connection.ConnectionTable;
import io.perigee.broker.feed.FeedCoordinator;
import io.perigee.broker.group.GroupCoordinator;
import io.perigee.broker.group.StepOffsets;
import io.perigee.broker.lastvalue.LastValuesRequest;
import io.perigee.broker.member.MemberRequest;
import io.perigee.broker.placement.PlacementCoordinator;
import io.perigee.broker.request.Feature;
import io.perigee.broker.request.RequestTable;
import io.perigee.broker.request.SendKind;
import io.perigee.broker.request.StepInputs;
import io.perigee.broker.retry.OldRetryDrain;
import io.perigee.broker.retry.RetryCoordinator;
import io.perigee.broker.search.SearchRequestPool;
import io.perigee.broker.sequencer.LogSequencer;
import io.perigee.broker.service.SnapshotAppender;
import io.perigee.broker.service.SnapshotRetention;
import io.perigee.broker.status.LatencyQueryRequest;
import io.perigee.broker.status.ReaderGaps;
import io.perigee.broker.status.ReplicaRequest;
import io.perigee.broker.status.SettingsQueryRequest;
import io.perigee.broker.status.WaitQueryRequest;
import io.perigee.broker.timer.TimerCoordinator;
import io.perigee.broker.timer.TimerLoader;
import io.perigee.broker.timer.WaitingTimers;
import io.perigee.broker.topic.TopicCoordinator;
import io.perigee.broker.transaction.TransactionCoordinator;
import io.perigee.journal.log.CommitLog;

import java.util.List;
import java.util.stream.Stream;

/** The features of a broker: their parts of the sequencer, and their requests. */
final class Features
{
    final SearchRequestPool searches;
    final ServiceMonitor services;
    final SnapshotRetention serviceSnapshots;
    final RecordLoader loader;
    final TimerLoader timerLoader;
    final TimerCoordinator timers;
    final TransactionCoordinator transactions;
    final StepInputs stepInputs;
    final ConnectionTable connections;
    final ReaderGaps gaps;
    /** In the order in which they start a term. */
    final List<Feature> all;
    private final BrokerContext ctx;
    private final CommitLog log;
    private final Tables tables;
    private final RecordWriter writer;
    private final UncommittedMetadata uncommitted;

    Features(
        final BrokerContext ctx,
        final CommitLog log,
        final Tables tables,
        final RecordWriter writer,
        final UncommittedMetadata uncommitted)
    {
        this.ctx = ctx;
        this.log = log;
        this.tables = tables;
        this.writer = writer;
        this.uncommitted = uncommitted;
        tables.lastValues.commitPosition(ctx.positions().commit()::get);
        tables.feeds.commitPosition(ctx.positions().commit()::get);
        writer.tableSpace().rowCounts(tables::rowCount);
        loader = new RecordLoader(ctx, log);
        timerLoader = new TimerLoader(ctx, log, tables.timers);
        searches = new SearchRequestPool(ctx.get(BrokerContext.MAX_SEARCHES), tables.topics,
            (topicId, fromMs, position) -> new WaitingTimers(tables.timers, timerLoader, topicId, fromMs, position),
            writer, ctx.signals());
        timers = new TimerCoordinator(ctx, log, writer, tables.topics, tables.timers, timerLoader, loader);
        final GroupCoordinator groups = new GroupCoordinator(
            ctx, writer, tables.groups, tables::waiting, tables.placements::hasLostBroker, uncommitted, log.logId());
        stepInputs = new StepOffsets(groups);
        final TopicCoordinator topics = new TopicCoordinator(
            ctx, writer, tables.topics, uncommitted, groups, (topicId) -> null != tables.lastValues.topic(topicId));
        services = new ServiceMonitor(ctx, tables, groups::memberCount, log);
        final SnapshotAppender snapshotCopies = new SnapshotAppender(writer);
        serviceSnapshots = new SnapshotRetention(ctx, log, tables.topics, snapshotCopies);
        final RetryCoordinator retries =
            new RetryCoordinator(ctx, writer, groups, tables.oldRetries, timers, topics, loader);
        transactions = new TransactionCoordinator(ctx, log, writer, tables.transactions, tables.topics, topics, loader);
        final OldRetryDrain drain = new OldRetryDrain(ctx, writer, tables.topics, tables.oldRetries, loader);
        Stream.of(drain, timers, transactions).forEach(writer.waiting()::add);
        gaps = new ReaderGaps(tables.groups);
        connections = new ConnectionTable(tables.groups, ctx.epochClock());
        all = List.of(new PolicyWithdrawal(ctx, log, writer),
            groups, topics, retries, drain, searches, timers, transactions, snapshotCopies, connections,
            new PlacementCoordinator(ctx, writer, tables.placements, topics, log.logId()),
            new FeedCoordinator(writer, uncommitted, tables.feeds, tables.topics, topics, tables.lastValues));
    }

    SendKind.All sendKinds()
    {
        return new SendKind.All(timers.delayedSends(), timers.recalls(), transactions.halves());
    }

    RequestTable newRequests(final BrokerRole role, final LogSequencer sequencer)
    {
        final RequestTable requests = new RequestTable();
        all.forEach((feature) -> feature.addRequests(requests));
        requests.add(() -> new ReplicaRequest(ctx, log, tables::waiting));
        requests.add(() -> new LastValuesRequest(
            tables.topics, tables.lastValues, writer, uncommitted, ctx.get(BrokerContext.MAX_LAST_VALUES_LENGTH)));
        requests.add(() -> new WaitQueryRequest(gaps));
        requests.add(() -> new LatencyQueryRequest(ctx));
        requests.add(() -> new SettingsQueryRequest(ctx.get(BrokerContext.SHOWN_SETTINGS)));
        requests.add(() -> new MemberRequest(ctx, role.raft(), sequencer::flush));

        requests.add(() -> new AccessQueryRequest(ctx, writer.waiting()));
        requests.add(() -> new PolicyReadRequest(ctx.access()));
        requests.add(() -> new PolicyApplyRequest(ctx, writer, uncommitted));
        return requests;
    }
}
