package io.perigee.gateway.consume;

import io.perigee.client.ClientContext;
import io.perigee.client.GapPolicy;
import io.perigee.client.PerigeeException;
import io.perigee.gateway.client.ClientTable;
import io.perigee.gateway.client.Member;
import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.loop.Reports;
import io.perigee.gateway.remoting.Budget;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.remoting.RemotingConnection;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.gateway.request.Refusals;
import io.perigee.gateway.request.Request;
import io.perigee.gateway.session.Futures;
import io.perigee.gateway.session.GroupOffset;
import io.perigee.gateway.session.GroupSession;
import io.perigee.gateway.session.QueueName;
import io.perigee.gateway.session.QueueReaders;
import io.perigee.gateway.session.ReadAhead;
import io.perigee.protocol.ErrorCode;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import static io.perigee.gateway.session.GroupOffset.NONE;
import static java.util.concurrent.CompletableFuture.completedFuture;

/**
 * The groups that the gateway serves at one broker, and the sessions that they share. It joins a group at its first
 * pull or commit, and leaves when the group has no more clients, so that native members can take over.
 */
public final class BrokerGroups
{
    private static final long COMMIT_INTERVAL_MS = 100;
    private static final long FILTER_SCAN_INTERVAL_MS = 1000;
    private static final long YOUNG_QUEUE_MS = TimeUnit.MINUTES.toMillis(10);
    private static final long SOURCE_INTERVAL_MS = 100;
    private static final int MAX_QUEUES = 64 * 1024;

    private final Loop loop;
    private final Broker broker;
    private final ClientTable clients;
    private final NewGroups newGroups;
    private final GroupSession session;
    private final QueueReaders readers;
    private final StaleOffsets staleOffsets;
    private final Reports losses;
    private final Reports failures;
    private final boolean skipsGaps;
    private final RetryCounts retryCounts = new RetryCounts();
    private final Map<String, Map<QueueName, GroupQueue>> groups = new HashMap<>();
    private final Budget budget = new Budget(MAX_QUEUES);
    private ErrorCode sourceFault = ErrorCode.OK;

    BrokerGroups(
        final Loop loop,
        final ClientContext context,
        final Broker broker,
        final ClientTable clients,
        final ReadAhead memory,
        final NewGroups newGroups)
    {
        this.loop = loop;
        this.broker = broker;
        this.clients = clients;
        this.newGroups = newGroups;
        session = new GroupSession(context, broker.name(), this::onSessionOpen);
        losses = new Reports(loop);
        failures = new Reports(loop);
        skipsGaps = GapPolicy.SKIP == context.get(ClientContext.GAPS);
        readers = new QueueReaders(context, session, memory, this::reportLoss);
        staleOffsets = new StaleOffsets(loop, session, readers);
        loop.add((nowNs) -> readers.poll(nowNs) + session.poll(nowNs));
        loop.every(COMMIT_INTERVAL_MS, this::commitAndLeave);
        loop.every(FILTER_SCAN_INTERVAL_MS, readers::closeUnusedFilters);
        loop.every(SOURCE_INTERVAL_MS, this::reportSource);
        loop.beforeClose(() -> 0 == groups.values().stream().flatMap((queues) -> queues.values().stream())
            .filter((queue) -> !queue.flush()).count());
        loop.onClose(readers::close);
        loop.onClose(session::close);
    }

    public GroupSession session()
    {
        return session;
    }

    public QueueReaders readers()
    {
        return readers;
    }

    /** Log that consumers miss messages, unless the subject was logged lately. */
    private void reportLoss(final String subject, final String line)
    {
        losses.add(subject, broker.name() + ": " + line);
    }

    /** Log the failure of a request that the gateway has made for a group, and for which no client waits. */
    public void reportFailure(final String group, final String action, final Throwable failure)
    {
        final RuntimeException cause = Futures.cause(failure);
        failures.add(group + ' ' + action + ' ' + Futures.code(failure),
            broker.name() + ": group " + group + " cannot " + action + ": " +
            (cause instanceof final PerigeeException error ? Refusals.of(error) : cause).getMessage());
    }

    public GroupQueue queue(final Object owner, final String group, final QueueName name)
    {
        GroupQueue queue = find(group, name);
        if (null == queue)
        {
            if (!budget.hasRoom(owner))
            {
                throw new Refusal(ResultCode.SYSTEM_BUSY,
                    "this client has its share of the " + MAX_QUEUES + " queues that the gateway's groups consume");
            }
            queue = new GroupQueue(owner, session, group, name);
            queue.onFailedAdvance((failure) -> reportFailure(group, "commit in " + name.topic(), failure));
            groups.computeIfAbsent(group, (ignored) -> new HashMap<>()).put(name, queue);
            budget.take(owner, 1);
        }
        return queue;
    }

    /**
     * Where a group starts in a queue in which it has no offset; NONE if its client chooses that.
     *
     * @param needsAll whether the client waits at gaps, and so also for a broker that may prove one.
     */
    public CompletableFuture<Long> startOffset(
        final Object owner, final String group, final QueueName queue, final boolean isPop, final boolean needsAll)
    {
        return (queue.holdsRetries() ?
            completedFuture(true) : newGroups.mayChooseStart(group, broker.name(), queue, isPop))
            .thenCompose((isNew) -> isNew ? isYoung(queue).thenApply((isYoung) -> isYoung ? 0L : NONE) :
            firstOwedOffset(owner, group, queue, isPop, needsAll));
    }

    /** A consuming group that has missed the removed messages gets the offset 0 stored, so that they are a gap. */
    private CompletableFuture<Long> firstOwedOffset(
        final Object owner, final String group, final QueueName queue, final boolean isPop, final boolean needsAll)
    {
        final boolean consumes = isPop || newGroups.members(group).stream().anyMatch((it) -> !it.isBroadcasting());
        return session.range(queue).thenCompose((range) -> 0 == range.minOffset() || !consumes ?
            completedFuture(range.minOffset()) :
            queue(owner, group, queue).load()
            .thenCompose((joined) -> newGroups.isOlderThanRemoved(
            group, broker, queue.topic(), (silent) -> onSilent(silent, group, queue.topic(), needsAll)))
            .thenCompose((isOlder) ->
            isOlder ? queue(owner, group, queue).startAt(0) : startAfterRemoved(group, queue, range.minOffset())));
    }

    private CompletableFuture<Long> startAfterRemoved(final String group, final QueueName queue, final long offset)
    {
        reportLoss(group + " starts in " + queue, "group " + group + " starts at offset " + offset + " in " + queue +
            ": retention has removed the earlier messages");
        return completedFuture(offset);
    }

    private void onSilent(final String silent, final String group, final String topic, final boolean needsAll)
    {
        final boolean isNamed = !NewGroups.UNKNOWN_BROKER.equals(silent);
        final ErrorCode code = isNamed ? ErrorCode.BROKER_AWAY : ErrorCode.ROUTE_INCOMPLETE;
        final boolean waits = needsAll && !skipsGaps;
        final String line = "group " + group + (waits ? " waits at" : " continues after") + " removed messages of " +
            topic + ", and " + (isNamed ? "broker " + silent : "another broker") + " may have earlier offsets of it (" +
            code.label() + ").";
        if (waits)
        {
            final String refusal = line + " " + code.hint().replace("NAME", silent);
            failures.add(group + ' ' + topic, broker.name() + ": " + refusal);
            throw new Refusal(ResultCode.SERVICE_NOT_AVAILABLE, refusal);
        }
        reportLoss(group + ' ' + topic, line + " The group may have missed them.");
    }

    /**
     * Whether a new group reads a queue from offset 0 whatever its settings. A client finds a new topic up to 30 s
     * late, and would skip its first messages. RocketMQ does the same while the first message is in memory. Retries
     * always start there, because a commit in their queue is not stored until the first of them creates it.
     */
    private CompletableFuture<Boolean> isYoung(final QueueName queue)
    {
        return queue.holdsRetries() ? completedFuture(true) :
            session.offsetAt(queue, loop.epochMs() - YOUNG_QUEUE_MS).thenApply((offset) -> 0 == offset);
    }

    /**
     * The queue of a pull or commit whose offset may be from before this gateway served the group. A consumer that
     * follows its group and could skip messages returns to the committed offset, or without one to 0.
     */
    GroupQueue resume(
        final Request request, final String group, final QueueName name, final long offset, final boolean isPull)
    {
        final GroupQueue queue = queue(request.caller().owner(), group, name);
        final RemotingConnection connection = request.connection();
        final ClientOffsets client = staleOffsets.of(connection, group, name);
        if (NONE != client.returnOffset && hasPushConsumer(group))
        {
            queue.onCut(client.returnOffset);
            client.returnOffset = NONE;
        }
        queue.check(connection, offset, isPull,
            (stored, isAhead) -> isStale(new HeldPulls.Key(connection, group, name), queue, stored, offset, isAhead));
        return queue;
    }

    StaleOffsets staleOffsets()
    {
        return staleOffsets;
    }

    RetryCounts retryCounts()
    {
        return retryCounts;
    }

    boolean hasPushConsumer(final String group)
    {
        return clients.hasPushConsumer(broker, group);
    }

    /** Null unless the gateway serves the group in this queue. */
    GroupQueue find(final String group, final QueueName name)
    {
        return groups.getOrDefault(group, Map.of()).get(name);
    }

    /** Completes when the broker has answered the commits that a group has made so far. */
    public CompletableFuture<?> settle(final String group)
    {
        return CompletableFuture.allOf(groups.getOrDefault(group, Map.of()).values().stream()
            .map(GroupQueue::settle).toArray(CompletableFuture<?>[]::new));
    }

    /** A copy of how far a group has pulled each queue, while it has members. */
    public Map<QueueName, Long> pulledOffsets(final String group)
    {
        final Map<QueueName, Long> offsets = new HashMap<>();
        groups.getOrDefault(group, Map.of()).forEach((name, queue) -> offsets.put(name, queue.pulledOffset()));
        offsets.values().removeIf((offset) -> offset < 0);

        return offsets;
    }

    public Collection<Member> members(final String group)
    {
        return clients.consumers(broker, group);
    }

    void refreshSubscriptions(final String group, final RemotingConnection connection)
    {
        clients.refresh(broker, group, connection);
    }

    /** Whether the group has members that share its offsets. Broadcasting members keep their own. */
    boolean isClustering(final String group)
    {
        for (final Member member : members(group))
        {
            if (!member.isBroadcasting())
            {
                return true;
            }
        }
        return false;
    }

    CompletableFuture<?> reload(final String group)
    {
        return CompletableFuture.allOf(groups.getOrDefault(group, Map.of()).values().stream()
            .map(GroupQueue::reload).toArray(CompletableFuture<?>[]::new));
    }

    /** Leave a group in which only a tool has set offsets. */
    CompletableFuture<?> releaseIfIdle(final String group)
    {
        final Collection<GroupQueue> queues = groups.getOrDefault(group, Map.of()).values();

        return queues.stream().anyMatch((queue) -> queue.isInUse() || NONE != queue.pulledOffset()) ?
            completedFuture(null) : release(group);
    }

    CompletableFuture<?> release(final String group)
    {
        if (!groups.containsKey(group) || isClustering(group))
        {
            return completedFuture(null);
        }
        final Collection<GroupQueue> queues = groups.remove(group).values();
        queues.forEach(this::refund);
        return CompletableFuture.allOf(queues.stream().map(GroupQueue::close).toArray(CompletableFuture<?>[]::new))
            .thenCompose((ignored) -> groups.containsKey(group) ? completedFuture(null) : session.leave(group));
    }

    private CompletableFuture<Boolean> isStale(
        final HeldPulls.Key key,
        final GroupQueue queue,
        final GroupOffset stored,
        final long offset,
        final boolean isAhead)
    {
        final ClientOffsets client = staleOffsets.of(key.connection(), key.group(), key.queue());
        if (client.hasStartedHere() && !isAhead)
        {
            if (NONE == stored.queueOffset())
            {
                // Without an offset, the next gateway would take the topic for a recreated one.
                followsGroup(key, client).thenAccept((follows) -> queue.advance(follows ? client.startOffset() : NONE));
            }
            return completedFuture(false);
        }

        return (isAhead ? completedFuture(true) : staleOffsets.isSuspect(queue.owner, key.queue(), stored, offset))
            .thenCompose((isSuspect) -> !isSuspect ? completedFuture(false) : followsGroup(key, client)
            .thenApply((follows) ->
            {
                final long committed = Math.max(0, stored.queueOffset());
                if (!follows && offset > committed)
                {
                    staleOffsets.report(key.connection(), key.group(), key.queue(), offset);
                    if (NONE == client.returnOffset && members(key.group()).isEmpty())
                    {
                        client.returnOffset = committed;
                    }
                }
                return follows;
            }));
    }

    private CompletableFuture<Boolean> followsGroup(final HeldPulls.Key key, final ClientOffsets client)
    {
        if (client.isChoosing || staleOffsets.hasSought(key.connection(), key.queue()))
        {
            return completedFuture(hasPushConsumer(key.group()));
        }
        return clients.followsGroup(broker, key.group(), key.connection()).thenApply((follows) ->
        {
            client.isChoosing = !follows;
            return follows;
        });
    }

    private void refund(final GroupQueue queue)
    {
        budget.take(queue.owner, -1);
    }

    /** A reset ends the session too. */
    private void onSessionOpen()
    {
        groups.values().forEach((queues) -> queues.values().forEach(GroupQueue::reload));
    }

    /** RocketMQ's protocol cannot pass this on: its pulls just stay empty. */
    private void reportSource()
    {
        final ErrorCode fault = session.source().fault();
        if (ErrorCode.OK == fault && ErrorCode.OK != sourceFault)
        {
            loop.notice(broker.name() + ": consumers read from a current replica again");
        }
        else if (fault != sourceFault && (ErrorCode.OK == sourceFault || ErrorCode.REPLICA_STALE == fault))
        {
            loop.notice(broker.name() + ": consumers may be missing new messages: " +
                new PerigeeException(fault, session.source().explanation()).describe());
        }
        sourceFault = fault;
    }

    private void commitAndLeave()
    {
        for (final String group : List.copyOf(groups.keySet()))
        {
            final Collection<GroupQueue> queues = groups.get(group).values();
            queues.forEach(GroupQueue::flush);
            queues.stream().filter(GroupQueue::isRefused).forEach(this::refund);
            queues.removeIf(GroupQueue::isRefused);
            if (broker.isServedElsewhere() || queues.stream().noneMatch(GroupQueue::isInUse))
            {
                release(group);
            }
        }
    }
}
