package io.perigee.faultlab.group;

import io.perigee.broker.history.LogComparison;
import io.perigee.client.Admin;
import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.faultlab.load.LoadSetup;
import io.perigee.faultlab.process.BrokerCluster;
import io.perigee.faultlab.process.BrokerProcess;
import io.perigee.journal.storage.FileStorageIo;
import io.perigee.perf.process.RigCredentials;
import io.perigee.perf.process.Topology;
import io.perigee.process.Deadline;
import io.perigee.process.Shutdown;
import io.perigee.process.TemporaryDirectory;
import io.perigee.protocol.MemberState;
import io.perigee.protocol.ReplicaAction;
import io.perigee.protocol.access.Principal.Kind;
import io.perigee.transport.aeron.AeronClientContext;
import io.perigee.transport.aeron.ChannelPreference;
import org.agrona.CloseHelper;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.SleepingIdleStrategy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * A NameServer and the members of a Raft group, each in its own JVM, under a {@link GroupLoad}. Member ids start at 1.
 */
final class GroupRig implements AutoCloseable
{
    static final String NAME = "b1";
    static final Duration TIMEOUT = Duration.ofSeconds(40);
    static final long ELECTION_TIMEOUT_MS = 250;

    private static final int SEGMENT_LENGTH = 64 * 1024 * 1024;
    private static final String TOKEN = UUID.randomUUID().toString();
    private static final long RETRY_MS = 100;
    /** Clients reopen their standby sessions within this time. */
    private static final long SETTLE_MS = 1_500;
    private static final long IDLE_NS = 500_000;

    private final TemporaryDirectory directory = new TemporaryDirectory("group");
    private final Map<Integer, MemberState> states = new TreeMap<>();
    private final List<AutoCloseable> additions = new ArrayList<>();
    private GroupNetwork network;
    private Topology topology;
    private BrokerCluster cluster;
    /** Null without TLS. */
    private RigCredentials credentials;
    private PerigeeClient client;
    /** Of the load. */
    private PerigeeClient user;
    private GroupLoad load;
    private AgentRunner runner;

    /** Start the servers and the load. The caller closes the rig also after a failure. */
    void start(final GroupOptions options, final GroupFault fault)
    {
        final int nodes = options.nodes(fault.minNodes());
        network = fault.needsNetwork() || options.links().isImpaired() ?
            new GroupNetwork(directory.path(), nodes, options.links().impairment()) : null;
        credentials = options.isSecure() ? new RigCredentials(directory.resolve("access"), NAME) : null;
        topology = new Topology(1, nodes, this::host, credentials);
        cluster = new BrokerCluster(directory.path(), topology, fault.jvmOptions());
        IntStream.rangeClosed(1, nodes).forEach((id) -> cluster.add((all) -> all.member(id, NAME, options.level()),
            (member) -> member.prefix(null == network ? List.of() : network.prefix(id))
            .property("perigee.broker.admin.token", TOKEN)
            .property("perigee.raft.election.timeout", ELECTION_TIMEOUT_MS + "ms")
            .property("perigee.journal.segment.length", SEGMENT_LENGTH)
            .property("perigee.journal.retention.length", "1g")
            .property("perigee.journal.retention.interval", "100ms")));
        cluster.awaitReady();

        client = PerigeeClient.connect(
            newContext(Kind.ADMIN, new AeronClientContext()).set(ClientContext.ADMIN_TOKEN, TOKEN));
        await(this::isHealthy, "the group does not form");
        if (null != credentials)
        {
            credentials.applyPolicy(nameServers(), "*");
        }
        user = PerigeeClient.connect(newContext(Kind.USER, new AeronClientContext()));
        try (Admin admin = client.admin(NAME).timeout(TIMEOUT))
        {
            load = new GroupLoad(user, admin.createTopic(LoadSetup.TOPIC, LoadSetup.QUEUE_COUNT), options.rate());
        }
        runner = new AgentRunner(new SleepingIdleStrategy(IDLE_NS), load::onError, null, load);
        AgentRunner.startOnThread(runner);
        awaitRecovery();
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(additions);
        CloseHelper.quietCloseAll(runner, user, client, cluster, network, directory);
    }

    /** The addition is closed with the rig, before earlier ones. */
    <T extends AutoCloseable> T own(final T addition)
    {
        additions.add(0, addition);
        return addition;
    }

    Path keep()
    {
        return directory.keep();
    }

    /** In the directory of the rig. */
    Path file(final String name)
    {
        return directory.resolve(name);
    }

    String nameServers()
    {
        return topology.nameServers();
    }

    /** FIRST-LAST of the ports of all servers. */
    String portRange()
    {
        return topology.firstPort() + "-" + topology.lastPort();
    }

    PerigeeClient client()
    {
        return client;
    }

    /** For a further client over UDP. */
    ClientContext newContext(final Kind kind, final AeronClientContext aeron)
    {
        return new ClientContext().set(ClientContext.LOGS_FAULTS, false)
            .nameServers(nameServers()).credentials(credentials(kind))
            .aeronContext(aeron.set(AeronClientContext.CHANNEL, ChannelPreference.UDP));
    }

    /** Null without TLS. */
    Path credentials(final Kind kind)
    {
        return null == credentials ? null : credentials.file(kind);
    }

    GroupLoad load()
    {
        return load;
    }

    GroupNetwork network()
    {
        return network;
    }

    BrokerProcess member(final int id)
    {
        return cluster.broker(id - 1);
    }

    Path data(final int id)
    {
        return cluster.data(id - 1);
    }

    /** The leader at the end of the last recovery. */
    MemberState leader()
    {
        return states.values().stream().filter(MemberState::isLeader).findAny().orElse(null);
    }

    /** All member ids: the leader, then the followers in random order. */
    List<Integer> ids(final RandomGenerator random)
    {
        final List<Integer> ids = new ArrayList<>(IntStream.rangeClosed(1, cluster.brokerCount()).boxed().toList());
        Collections.shuffle(ids, new Random(random.nextLong()));
        Collections.swap(ids, 0, ids.indexOf(leader().memberId()));
        return ids;
    }

    void restart(final int id)
    {
        cluster.startBroker(id - 1);
    }

    void transferLeader(final int id)
    {
        final long term = load.term();
        try (Admin admin = client.admin(NAME))
        {
            // Opening the session must not add to the gap.
            admin.members(ReplicaAction.QUERY, 0, "");
            hold(ELECTION_TIMEOUT_MS);
            admin.members(ReplicaAction.TRANSFER_LEADER, id, "");
            await(() -> load.term() > term, "member " + id + " does not take over");
        }
    }

    /** Let the load run for a time. */
    void hold(final long durationMs)
    {
        await(Duration.ofMillis(durationMs), () -> false);
    }

    void awaitProgress(final String situation)
    {
        await(load.progress(), "the clients make no progress " + situation);
    }

    /** Returns the id of the leader, once all members follow it. The clients may not have recovered yet. */
    int awaitLeader()
    {
        cluster.awaitReady();
        await(this::isHealthy, "the group does not recover");
        return leader().memberId();
    }

    void awaitRecovery()
    {
        cluster.awaitReady();
        awaitProgress("without a fault");
        hold(SETTLE_MS);
        await(this::isHealthy, "the group does not recover");
    }

    /** End the load, and return the number of bytes that are equal in all logs. */
    long compareLogs()
    {
        load.stopSending();
        hold(SETTLE_MS);
        await(() -> load.isDrained() && isHealthy(), "the load does not end");
        final long end = leader().commitPosition();
        await(() -> isHealthy() && states.values().stream().allMatch((state) -> state.durablePosition() >= end),
            "position " + end + " is not durable at all members");
        long equal = end;
        for (int id = 2; id <= cluster.brokerCount(); id++)
        {
            equal = Math.min(equal, log(1).compare(log(id), end));
            if (equal <= 0)
            {
                throw new AssertionError("the logs of members 1 and " + id +
                    (0 == equal ? " have no segment in common" : " differ at position " + ~equal));
            }
        }
        return equal;
    }

    private LogComparison log(final int id)
    {
        return new LogComparison(new FileStorageIo(), data(id), SEGMENT_LENGTH);
    }

    private String host(final int id)
    {
        return null == network ? Topology.HOST : network.host(Topology.CLIENTS == id ? GroupNetwork.CLIENTS : id);
    }

    private boolean isHealthy()
    {
        final long position = null == load ? 0 : load.position();
        hold(RETRY_MS);
        IntStream.range(0, cluster.brokerCount()).forEach((index) -> cluster.broker(index).checkAlive());
        try (Admin admin = client.admin())
        {
            states.clear();
            for (final BrokerInfo replica : admin.replicas(""))
            {
                try (Admin member = client.admin(replica))
                {
                    states.put(replica.memberId(), member.members(ReplicaAction.QUERY, 0, ""));
                }
            }
            final MemberState leader = leader();
            return null != leader && states.size() == cluster.brokerCount() &&
                states.values().stream().allMatch((state) ->
                state.leaderId() == leader.memberId() && !state.isRecovering() && state.appendPosition() >= position);
        }
        catch (final PerigeeException ignored)
        {
            return false; // A member is not registered yet, or is silent.
        }
    }

    void await(final BooleanSupplier isDone, final String complaint)
    {
        if (!await(TIMEOUT, isDone))
        {
            throw new AssertionError(complaint + " within " + TIMEOUT.toSeconds() + " s: " + load +
                "; last states " + states.values());
        }
    }

    /** Returns false after the timeout; throws if the load has failed. */
    boolean await(final Duration timeout, final BooleanSupplier isDone)
    {
        return Deadline.after(timeout).await(() ->
        {
            Shutdown.check();
            if (null != load)
            {
                load.check();
            }
            return isDone.getAsBoolean();
        });
    }
}
