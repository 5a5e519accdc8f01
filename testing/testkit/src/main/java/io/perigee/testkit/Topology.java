package io.perigee.testkit;

import io.perigee.client.Admin;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.internal.shared.testing.ClientObserver;
import io.perigee.protocol.access.Policy;
import io.perigee.protocol.access.Principal;
import io.perigee.sim.NetworkSettings;
import io.perigee.sim.SimulatedNetwork;
import io.perigee.sim.server.SimulatedNameServer;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** The processes of a simulated cluster, and the network between them. */
final class Topology
{
    final List<SimulatedMember> members = new ArrayList<>();
    final Node nameServerNode;

    private final VirtualTime time;
    private final SimulatedNetwork network;
    private final List<SimulatedClient> clients = new ArrayList<>();
    private final List<Node> nodes = new ArrayList<>();
    private final List<Node> isolated = new ArrayList<>();
    private final OpenClients started;
    private final String nameServerAddress;
    private final int replicas;
    private boolean hasPolicy;

    Topology(final VirtualTime time, final Setup setup, final Supplier<Path> directory)
    {
        this.time = time;
        replicas = setup.replicas;
        network = new SimulatedNetwork(time.simulation, NetworkSettings.calm());
        network.makeHostsRemote();

        final SimulatedNameServer nameServer = new SimulatedNameServer(time.simulation, network, 1);
        nameServerAddress = nameServer.address() + ":" + nameServer.socketAddress().getPort();
        nameServerNode = new Node(
            "the NameServer", nameServer.address(), nameServer.actor(), nameServer::kill, nameServer::start);
        nodes.add(nameServerNode);
        for (int number = 1; number <= setup.brokers * setup.replicas; number++)
        {
            members.add(new SimulatedMember(time, network, number, nameServer.socketAddress(), setup));
            nodes.add(members.get(number - 1).node);
        }

        final Thread thread = Thread.currentThread();
        started = new OpenClients((context) -> thread == Thread.currentThread(), directory);
        time.follow(this::checkClients, this::nextTimerNs);
    }

    /** Run until every member has the log of a leader, and the NameServer's routes are complete. */
    void start()
    {
        time.keepBusy(VirtualTime.SETTLE_NS);
        time.await(() -> members.stream().allMatch(this::hasCaughtUp), VirtualTime.DEFAULT_LIMIT,
            "The simulated cluster did not start", "check the settings of the test");
        time.advance(VirtualTime.QUIET_NS, false);
    }

    /** The member that leads with a majority that it can reach; null if there is none. */
    Node leader(final String brokerName)
    {
        for (final SimulatedMember member : members)
        {
            if (brokerName.equals(member.brokerName) && member.node.isRunning() && member.isLeading() &&
                members.stream().filter((other) -> follows(other, member)).count() >= replicas / 2)
            {
                return member.node;
            }
        }

        return null;
    }

    void connect(final ClientContext context)
    {
        final SimulatedClient client = new SimulatedClient(time, network, clients.size() + 1);
        client.configure(context, nameServerAddress);
        if (hasPolicy && null != context.credentials())
        {
            final String name = context.credentials().getFileName().toString().replaceFirst("\\.pem$", "");
            final Principal.Kind kind = "admin".equals(name) ? Principal.Kind.ADMIN : Principal.Kind.USER;
            network.identify(client.node.address, Setup.identity(kind, name));
        }
        clients.add(client);
        nodes.add(client.node);
        isolated.forEach((node) -> partition(node, client.node));
        time.onChange(client.node + " starts");
    }

    void applyPolicy(final Policy policy)
    {
        hasPolicy = true;
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext().credentials(Path.of("admin.pem"))))
        {
            for (int i = 0; i < members.size(); i += replicas)
            {
                try (Admin admin = client.admin(members.get(i).brokerName))
                {
                    admin.timeout(VirtualTime.DEFAULT_LIMIT).applyPolicy(policy);
                }
            }
        }
    }

    SimulatedClient processOf(final Object client)
    {
        final ClientContext context = started.contextOf(client);
        if (null == context || !(context.nanoClock() instanceof SimulatedClient process))
        {
            throw new IllegalArgumentException(
                "this " + client.getClass().getSimpleName() + " was not started in this simulation: start it first");
        }

        return process;
    }

    Node checked(final Node node)
    {
        if (!nodes.contains(node))
        {
            throw new IllegalArgumentException(node + " is no node of this simulation");
        }

        return node;
    }

    void limitRate(final Node node, final long bytesPerSecond)
    {
        network.limitRate(node.address, bytesPerSecond);
    }

    void partition(final Node one, final Node other)
    {
        network.partition(one.address, other.address, VirtualTime.FOREVER_NS);
    }

    void isolate(final Node node)
    {
        nodes.stream().filter((other) -> node != other).forEach((other) -> partition(node, other));
        isolated.add(node);
    }

    void heal()
    {
        isolated.clear();
        network.heal();
    }

    /** Shut the remaining clients down, and throw if one of them was neither closed nor killed. */
    void closeClients(final boolean areLeaksExcused)
    {
        final TestkitError leak = started.close((context) ->
            areLeaksExcused || context.nanoClock() instanceof SimulatedClient client && client.node.isKilled());
        if (null != leak)
        {
            throw leak;
        }
    }

    /** Any thread. */
    void stopObserving()
    {
        ClientObserver.ALL.remove(started);
    }

    private boolean hasCaughtUp(final SimulatedMember member)
    {
        return member.isReady() && null != leader(member.brokerName) &&
            (1 == replicas || 0 != member.broker().leaderId());
    }

    private boolean follows(final SimulatedMember follower, final SimulatedMember leader)
    {
        return follower != leader && follower.brokerName.equals(leader.brokerName) && follower.node.isRunning() &&
            follower.isReady() && leader.id == follower.broker().leaderId() &&
            !network.isPartitioned(follower.address(), leader.address());
    }

    private void checkClients()
    {
        for (int i = 0; i < clients.size(); i++)
        {
            clients.get(i).check();
        }
    }

    private long nextTimerNs()
    {
        long nextNs = Long.MAX_VALUE;
        for (final SimulatedMember member : members)
        {
            nextNs = Math.min(nextNs, member.nextTimerNs());
        }

        return nextNs;
    }
}
