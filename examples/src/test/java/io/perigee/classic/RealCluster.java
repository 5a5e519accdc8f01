package io.perigee.classic;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.FlushMode;
import io.perigee.client.Admin;
import io.perigee.client.PerigeeClient;
import io.perigee.journal.JournalContext;
import io.perigee.pipeline.IdleStrategyKind;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Policy;
import io.perigee.protocol.access.Principal.Kind;
import io.perigee.server.FreePorts;
import io.perigee.server.NameServerProcess;
import io.perigee.server.PerigeeServer;
import io.perigee.server.PerigeeServerContext;
import io.perigee.server.terminal.CommandException;
import io.perigee.transport.aeron.AeronClientContext;
import io.perigee.transport.aeron.ChannelPreference;
import io.perigee.transport.tls.TestAuthority;

import java.io.Writer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Servers with real Aeron and real files, in the test's process.
 */
public final class RealCluster implements TestCluster, AutoCloseable
{
    private static final String HOST = "127.0.0.1";
    private static final int PORTS_OF_A_BROKER = 2;

    private final Topology topology;
    private final ChannelPreference channel;
    private final Path directory;
    private final int firstPort;
    private final List<Node> nodes = new ArrayList<>();
    private final Map<String, Path> files = new ConcurrentHashMap<>();
    /** Null without TLS. */
    private final TestAuthority authority;
    private NameServerProcess nameServer;

    /** Returns when all brokers are ready. */
    public RealCluster(final Topology topology, final ChannelPreference channel, final Path directory)
    {
        this(topology, channel, directory, null);
    }

    /** With an authority, the servers require TLS and have the policy of the {@link Users}. */
    RealCluster(
        final Topology topology, final ChannelPreference channel, final Path directory, final TestAuthority authority)
    {
        this.authority = authority;
        this.topology = topology;
        this.channel = channel;
        this.directory = directory;
        firstPort = FreePorts.find(HOST, 1 + PORTS_OF_A_BROKER * topology.processNames().size());
        startNameServer();
        IntStream.range(0, topology.processNames().size()).forEach((index) -> nodes.add(new Node(index)));
        try
        {
            awaitReady();
            if (null != authority)
            {
                applyPolicy(Users.policy(null));
            }
        }
        catch (final AssertionError | RuntimeException error)
        {
            close();
            throw error;
        }
    }

    @Override
    public Topology topology()
    {
        return topology;
    }

    @Override
    public String nameServers()
    {
        return HOST + ":" + firstPort;
    }

    @Override
    public Path credentials(final String user)
    {
        return null == authority ? null : file(Users.ADMIN.equals(user) ? Kind.ADMIN : Kind.USER, user);
    }

    @Override
    public void applyPolicy(final Policy policy)
    {
        try (PerigeeClient client = PerigeeClient.connect(newContext(Users.ADMIN)))
        {
            for (final String broker : topology.brokerNames())
            {
                try (Admin admin = client.admin(broker))
                {
                    admin.timeout(Duration.ofMillis(Application.TIMEOUT_MS)).applyPolicy(policy);
                }
            }
        }
    }

    @Override
    public long nowMs()
    {
        return System.currentTimeMillis();
    }

    @Override
    public void pause()
    {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
    }

    @Override
    public void restartNameServers()
    {
        nameServer.close();
        startNameServer();
    }

    @Override
    public void restartBroker()
    {
        awaitReady();
        final int index = Topology.RAFT_GROUP == topology ?
            Math.max(0, nodes.get(0).server.broker().leaderId() - 1) : topology.processNames().indexOf("b0");
        nodes.get(index).close();
        System.clearProperty(AeronClientContext.CHANNEL.name());
        nodes.set(index, new Node(index));
        awaitReady();
    }

    /** Throw if a server has failed. */
    void check()
    {
        for (final Node node : nodes)
        {
            if (node.end.isDone())
            {
                throw new AssertionError(
                    "broker " + node.index + " has ended", node.end.handle((none, failure) -> failure).join());
            }
        }
    }

    @Override
    public void close()
    {
        System.clearProperty(AeronClientContext.CHANNEL.name());
        nodes.forEach((node) -> node.isClosed = true);
        nodes.forEach(Node::close);
        nameServer.close();
    }

    private void startNameServer()
    {
        nameServer = NameServerProcess.launch(
            serverContext(Kind.NAMESERVER, "ns").set(PerigeeServerContext.PORT, firstPort), Writer.nullWriter());
    }

    /** Only then is the channel of clients set, because the links between members would take it, too. */
    private void awaitReady()
    {
        await("all brokers are ready", () ->
        {
            check();
            return nodes.stream().allMatch(Node::isReady);
        });
        System.setProperty(AeronClientContext.CHANNEL.name(), AeronClientContext.CHANNEL.format(channel));
    }

    private Path file(final Kind kind, final String name)
    {
        return files.computeIfAbsent(name, (key) -> authority.issue(directory, kind, name));
    }

    private PerigeeServerContext serverContext(final Kind kind, final String name)
    {
        final PerigeeServerContext context = new PerigeeServerContext();
        return null == authority ? context : context.set(PerigeeServerContext.CREDENTIALS, file(kind, name).toString());
    }

    private int port(final int index)
    {
        return firstPort + 1 + PORTS_OF_A_BROKER * index;
    }

    private PerigeeServerContext context(final int index)
    {
        final PerigeeServerContext context = serverContext(Kind.BROKER, topology.processNames().get(index))
            .set(JournalContext.DIRECTORY, directory.resolve("broker-" + index))
            .set(JournalContext.SEGMENT_LENGTH, 16 * 1024 * 1024)
            .set(PerigeeServerContext.NAMESERVERS, nameServers())
            .set(PerigeeServerContext.BROKER_PORT, port(index))
            .set(BrokerContext.NAME, topology.processNames().get(index))
            .set(BrokerContext.IDLE_STRATEGY, IdleStrategyKind.BACKOFF)
            .set(BrokerContext.DELAY_LEVELS, List.of(TimeUnit.MILLISECONDS.toNanos(10)));
        if (Topology.RAFT_GROUP != topology)
        {
            return context.set(BrokerContext.FLUSH_MODE, FlushMode.ASYNC);
        }

        return context
            .set(BrokerContext.MEMBER_ID, index + 1)
            .set(BrokerContext.MEMBERS, IntStream.range(0, topology.processNames().size())
                .mapToObj((member) -> (member + 1) + "=" + HOST + ":" + port(member)).collect(Collectors.joining(",")))
            .set(BrokerContext.ELECTION_TIMEOUT, TimeUnit.SECONDS.toNanos(1));
    }

    /** Runs a broker as its command does: a new member starts once more, with the log of its leader. */
    private final class Node
    {
        private final int index;
        private final CompletableFuture<Void> end;
        private volatile PerigeeServer server;
        private volatile boolean isClosed;

        private Node(final int index)
        {
            this.index = index;
            end = CompletableFuture.runAsync(this::run, (task) -> new Thread(task, "broker-" + index).start());
        }

        private boolean isReady()
        {
            final PerigeeServer current = server;

            return null != current && null == current.fault() && current.isReady() &&
                (!current.isMember() || 0 != current.broker().leaderId());
        }

        private void close()
        {
            isClosed = true;
            end.exceptionally((failure) -> null).join();
        }

        private void run()
        {
            while (!isClosed)
            {
                try (PerigeeServer launched = PerigeeServer.launch(context(index).cancellation(() -> isClosed)))
                {
                    server = launched;
                    while (!isClosed)
                    {
                        if (null != launched.fault())
                        {
                            throw launched.fault();
                        }
                        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
                    }
                }
                catch (final CommandException ex)
                {
                    if (ErrorCode.ROLE_CHANGED != ex.code())
                    {
                        throw ex;
                    }
                }
            }
        }
    }
}
