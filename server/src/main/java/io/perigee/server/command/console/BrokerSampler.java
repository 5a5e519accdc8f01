package io.perigee.server.command.console;

import io.perigee.client.Admin;
import io.perigee.client.BrokerInfo;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ReplicaAction;
import io.perigee.protocol.WaitingQueue;
import io.perigee.server.command.cluster.RaftGroup;
import io.perigee.server.command.print.ClusterTable;
import io.perigee.server.terminal.Failures;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Samples one broker and its replicas each second, over sessions that stay open. It has a thread of its own, so that a
 * silent broker does not delay the others.
 */
final class BrokerSampler implements Agent
{
    static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(2);
    /** The timeouts of several replicas add up, so a sample is old before the next one reports their silence. */
    private static final Duration MAX_AGE = Duration.ofSeconds(3);
    /** Reading many topics and groups takes at most a fifth of the time. */
    private static final int PAUSE_FACTOR = 4;
    private static final int SHOWN_WAITS = 5;

    private final PerigeeClient client;
    private final String name;
    private final Map<Integer, Admin> admins = new HashMap<>();
    private final LatencyHistory latency;
    private final SettledLags lags = new SettledLags();
    private volatile List<BrokerInfo> registered;
    private volatile BrokerSample sample;
    private volatile long sampledNs;
    private volatile long changedMs;
    private BrokerSample.Content content = BrokerSample.Content.NONE;
    private List<WaitingQueue> waits = List.of();
    private long sampleDueNs = System.nanoTime();
    private long contentDueNs = sampleDueNs;

    BrokerSampler(final PerigeeClient client, final List<BrokerInfo> replicas)
    {
        this.client = client;
        this.name = replicas.get(0).name();
        this.latency = new LatencyHistory(name);
        this.registered = replicas;
        this.sample =
            new BrokerSample(name, new ClusterTable(), Map.of(), List.of(name + ": connecting"), content, true);
    }

    /** Set the replicas that the NameServers list, the master first. Any thread. */
    void onRoute(final List<BrokerInfo> replicas)
    {
        registered = replicas;
    }

    /** Have the next sample read the topics and groups, also if they are many. Any thread. */
    void onChange(final long nowMs)
    {
        changedMs = nowMs;
    }

    /** Any thread. */
    BrokerSample sample()
    {
        final BrokerSample last = sample;
        return last.isStale() || System.nanoTime() - sampledNs < MAX_AGE.toNanos() ? last : last.staleFor(
            Stream.concat(Stream.of(name + ": no new figures for " + MAX_AGE.toSeconds() + " s"),
                last.faults().stream()).toList());
    }

    LatencyHistory latency()
    {
        return latency;
    }

    @Override
    public int doWork()
    {
        admins.values().forEach(Admin::poll);
        final long nowNs = System.nanoTime();
        if (nowNs - sampleDueNs >= 0)
        {
            sampleDueNs = nowNs - sampleDueNs > INTERVAL_NS ? nowNs + INTERVAL_NS : sampleDueNs + INTERVAL_NS;
            final BrokerSample next = read(registered);
            sampledNs = System.nanoTime();
            sample = next;
        }

        return 0;
    }

    /** An error that is not the silence of a replica. Called by the thread of this sampler. */
    void onError(final Throwable error)
    {
        sample = sample.staleFor(List.of(name + ": " + Failures.translate(error).getMessage()));
        onClose();
    }

    @Override
    public void onClose()
    {
        CloseHelper.quietCloseAll(admins.values());
        admins.clear();
    }

    @Override
    public String roleName()
    {
        return "perigee-console-" + name;
    }

    private BrokerSample read(final List<BrokerInfo> replicas)
    {
        new ArrayList<>(admins.keySet()).stream()
            .filter((id) -> replicas.stream().noneMatch((replica) -> id == replica.replicaId()))
            .forEach((id) -> admins.remove(id).close());

        return 0 == replicas.get(0).memberId() ? readMaster(replicas) : readRaftGroup(replicas);
    }

    private BrokerSample readMaster(final List<BrokerInfo> replicas)
    {
        final Map<BrokerInfo, Admin.Replica> states = new LinkedHashMap<>();
        replicas.forEach((replica) -> states.put(replica, request(replica, Admin::describeReplica)));
        final BrokerInfo source = replicas.stream().filter((other) -> null != states.get(other)).findFirst()
            .orElse(null);
        final boolean isCurrent = readContent(source);
        final ClusterTable table = new ClusterTable();
        table.add(states, null == source ? replicas.get(0) : source, isCurrent ? content.totals() : null);

        return sample(table, states, ClusterTable.faults(states), isCurrent);
    }

    private BrokerSample readRaftGroup(final List<BrokerInfo> members)
    {
        final RaftGroup group = new RaftGroup(members,
            (member, timeout) -> request(member, (admin) -> admin.members(ReplicaAction.QUERY, 0, "")));
        final boolean isCurrent = readContent(members.stream()
            .filter((member) -> null != group.leader() && group.leader().memberId() == member.memberId())
            .findFirst().orElse(null));
        final ClusterTable table = new ClusterTable();
        table.add(group, members.get(0).cluster(), isCurrent ? content.totals() : null);
        final Map<BrokerInfo, Admin.Replica> states = new HashMap<>();
        members.stream().filter((member) -> null != group.state(member.memberId()))
            .forEach((member) -> states.put(member, request(member, Admin::describeReplica)));

        return sample(table, states, group.faults(), isCurrent);
    }

    private BrokerSample sample(
        final ClusterTable table,
        final Map<BrokerInfo, Admin.Replica> states,
        final List<String> faults,
        final boolean isCurrent)
    {
        final Map<Integer, Admin.Storage> storage = new TreeMap<>();
        states.forEach((replica, state) ->
        {
            if (null != state && null != state.storage())
            {
                storage.put(replica.replicaId(), state.storage());
            }
        });

        final List<String> lines =
            new ArrayList<>(isCurrent || !faults.isEmpty() ? faults : List.of(name + ": silent"));
        waits.stream().limit(isCurrent ? SHOWN_WAITS : 0).forEach((wait) -> lines.add(name + ": " + wait.describe()));
        content.expired().forEach((expired) -> lines.add(name + ": " + expired.describe()));
        content.services().values().stream().filter((service) -> null != service.fault())
            .forEach((service) -> lines.add(name + ": " + service.fault()));
        return new BrokerSample(name, table, storage, lines, content, !isCurrent);
    }

    /** Returns whether the replica has answered; it is null if none can. */
    private boolean readContent(final BrokerInfo source)
    {
        return null != source && null != request(source, (admin) ->
        {
            latency.add(System.currentTimeMillis(), source.replicaId(), admin.stageLatencies());
            waits = admin.listWaitingQueues();
            final long startNs = System.nanoTime();
            if (startNs - contentDueNs >= 0 || content.asOfMs() <= changedMs)
            {
                content = BrokerSample.Content.read(admin, content, lags);
                final long endNs = System.nanoTime();
                contentDueNs = endNs + PAUSE_FACTOR * (endNs - startNs);
            }

            return content;
        });
    }

    /** Returns null if the replica is silent. */
    private <T> T request(final BrokerInfo replica, final Function<Admin, T> request)
    {
        try
        {
            return request.apply(admins.computeIfAbsent(
                replica.replicaId(), (id) -> client.admin(replica).timeout(ANSWER_TIMEOUT)));
        }
        catch (final PerigeeException ex)
        {
            if (ErrorCode.VERSION_UNSUPPORTED == ex.code() || Failures.isRefusal(ex.code()))
            {
                throw ex;
            }
            // An admin would keep the request, and send it when the replica is back.
            CloseHelper.close(admins.remove(replica.replicaId()));

            return null;
        }
    }
}
