package io.perigee.faultlab.group;

import io.perigee.broker.history.LogComparison;
import io.perigee.client.Admin;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.faultlab.process.BrokerCluster;
import io.perigee.journal.storage.FileStorageIo;
import io.perigee.perf.process.Impairment;
import io.perigee.perf.process.RigCredentials;
import io.perigee.perf.process.Topology;
import io.perigee.process.ChildProcess;
import io.perigee.process.Deadline;
import io.perigee.process.Shell;
import io.perigee.process.Shutdown;
import io.perigee.process.TemporaryDirectory;
import io.perigee.protocol.access.Principal.Kind;
import io.perigee.transport.aeron.AeronClientContext;
import io.perigee.transport.aeron.ChannelPreference;
import org.agrona.CloseHelper;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * A broker, a master with required slaves, or a Raft group, with each replica on a host of its own. The client and the
 * NameServer share a further host. All settings of the network have their defaults.
 */
final class LinkRig implements AutoCloseable
{
    static final int MAX_BODY_LENGTH = 4 << 20;

    private static final int SEGMENT_LENGTH = 64 * 1024 * 1024;
    private static final String TOKEN = UUID.randomUUID().toString();

    private final TemporaryDirectory directory = new TemporaryDirectory("links");
    private GroupNetwork network;
    /** Null without TLS. */
    private RigCredentials credentials;
    private BrokerCluster cluster;
    private PerigeeClient client;

    /**
     * Start the servers. The caller closes the rig also after a failure.
     *
     * @param nodes members of a Raft group; 1 for a master.
     */
    void start(final int nodes, final int slaves, final boolean isSecure, final Impairment impairment)
    {
        final int count = nodes + slaves;
        network = new GroupNetwork(directory.path(), count, impairment);
        // Clean links pass the delay line too, which counts their packets.
        network.impair(impairment);
        credentials = isSecure ? new RigCredentials(directory.resolve("access"), GroupRig.NAME) : null;
        final Topology topology = new Topology(
            1, count, (id) -> network.host(Topology.CLIENTS == id ? GroupNetwork.CLIENTS : id), credentials);
        cluster = new BrokerCluster(directory.path(), topology, List.of());
        IntStream.rangeClosed(1, count).forEach((id) -> cluster.add((all) -> role(all, id, nodes), (broker) -> broker
            .prefix(network.prefix(id))
            .property("perigee.broker.admin.token", TOKEN)
            .property("perigee.broker.required.slaves", 1 == id ? slaves : 0)
            .property("perigee.broker.max.message.length", MAX_BODY_LENGTH)
            .property("perigee.journal.segment.length", SEGMENT_LENGTH)));
        cluster.awaitReady();
    }

    /** Create a topic, and return the client of a user who may write and read it. */
    PerigeeClient connect(final String topic, final int queueCount)
    {
        try (PerigeeClient operator = PerigeeClient.connect(context(Kind.ADMIN).set(ClientContext.ADMIN_TOKEN, TOKEN)))
        {
            await(() -> hasCreated(operator, topic, queueCount), "the topic cannot be created");
        }
        if (null != credentials)
        {
            credentials.applyPolicy(cluster.nameServers(), "*");
        }
        client = PerigeeClient.connect(context(Kind.USER));
        return client;
    }

    GroupNetwork network()
    {
        return network;
    }

    /** Returns the bytes per second of one TCP connection from the first broker's host to that of the client. */
    double measureTcp(final long durationNs)
    {
        final String host = network.host(GroupNetwork.CLIENTS);
        final int timeoutMs = (int)GroupRig.TIMEOUT.toMillis();
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName(host));
            ChildProcess sender = new ChildProcess("the TCP sender", Topology.with(network.prefix(1),
                Shell.path("bash"), "-c", "exec cat /dev/zero > /dev/tcp/" + host + "/" + server.getLocalPort()),
                directory.resolve("tcp.out")))
        {
            server.setSoTimeout(timeoutMs);
            try (Socket socket = server.accept())
            {
                socket.setSoTimeout(timeoutMs);
                final byte[] bytes = new byte[64 * 1024];
                final long startNs = System.nanoTime();
                long count = 0;
                while (System.nanoTime() - startNs < durationNs)
                {
                    sender.checkAlive();
                    Shutdown.check();
                    count += Math.max(0, socket.getInputStream().read(bytes));
                }
                return 1e9 * count / (System.nanoTime() - startNs);
            }
        }
        catch (final SocketTimeoutException ignored)
        {
            return 0; // TCP does not get through a path that drops its segments without an error.
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    void checkAlive()
    {
        Shutdown.check();
        IntStream.range(0, cluster.brokerCount()).forEach((index) -> cluster.broker(index).checkAlive());
    }

    /** Wait until all replicas have written the same log up to a position. */
    void awaitEqualLogs(final long position)
    {
        IntStream.range(1, cluster.brokerCount()).forEach((index) -> await(
            () -> log(0).compare(log(index), position) > 0, "the logs of replicas 1 and " + (index + 1) + " differ"));
    }

    Path keep()
    {
        return directory.keep();
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(client, cluster, network, directory);
    }

    private static List<String> role(final Topology topology, final int id, final int nodes)
    {
        if (nodes > 1)
        {
            return topology.member(id, GroupRig.NAME, "durable");
        }
        return 1 == id ? topology.broker(id, GroupRig.NAME) : topology.slave(id, GroupRig.NAME);
    }

    private ClientContext context(final Kind kind)
    {
        return new ClientContext().nameServers(cluster.nameServers())
            .set(ClientContext.LOGS_FAULTS, Kind.USER == kind)
            .credentials(null == credentials ? null : credentials.file(kind))
            .aeronContext(new AeronClientContext().set(AeronClientContext.CHANNEL, ChannelPreference.UDP));
    }

    private boolean hasCreated(final PerigeeClient operator, final String topic, final int queueCount)
    {
        try (Admin lookup = operator.admin(); Admin admin = operator.admin(GroupRig.NAME))
        {
            return lookup.replicas("").size() == cluster.brokerCount() && null != admin.createTopic(topic, queueCount);
        }
        catch (final PerigeeException ignored)
        {
            return false; // A replica is not registered yet, or the group has no leader.
        }
    }

    private LogComparison log(final int index)
    {
        return new LogComparison(new FileStorageIo(), cluster.data(index), SEGMENT_LENGTH);
    }

    private void await(final BooleanSupplier isDone, final String complaint)
    {
        final BooleanSupplier check = () ->
        {
            checkAlive();
            return isDone.getAsBoolean();
        };
        if (!Deadline.after(GroupRig.TIMEOUT).await(check))
        {
            throw new AssertionError(complaint + " after " + GroupRig.TIMEOUT.toSeconds() + " s");
        }
    }
}
