package io.perigee.gateway.remoting;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ServerChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.loop.Reports;

import java.nio.channels.ServerSocketChannel;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

/**
 * Accepts connections on any number of ports, and limits their number and their memory together.
 */
public final class RemotingServer
{
    /** Four heartbeats, as in RocketMQ. */
    private static final long IDLE_TIMEOUT_NS = SECONDS.toNanos(120);
    private static final int TURN_CLASSES = 3;
    private static final int SHORTEST_CLASS_BYTES = 192 * 1024;
    private static final int MIDDLE_CLASS_BYTES = 1536 * 1024;
    private static final long IDLE_CHECK_INTERVAL_MS = 10_000;

    /** A frame waits only for frames of a similar length, so slow senders of long ones delay no shorter ones. */
    private final Turns[] turns = new Turns[TURN_CLASSES];

    private final Set<RemotingConnection> connections = new HashSet<>();
    private final Loop loop;
    private final Reports drops;
    private final int maxConnections;
    private final long maxHeldBytes;
    private long heldBytes;

    /**
     * Create without ports.
     *
     * @param maxHeldBytes of partial frames, unanswered requests and unsent responses.
     */
    public RemotingServer(final Loop loop, final int maxConnections, final long maxHeldBytes)
    {
        this.loop = loop;
        this.maxConnections = maxConnections;
        this.maxHeldBytes = maxHeldBytes;
        this.drops = new Reports(loop);
        Arrays.setAll(turns, (i) -> new Turns(loop));
        loop.every(IDLE_CHECK_INTERVAL_MS, this::closeIdle);
    }

    /**
     * Serve a bound socket, until the loop closes it.
     *
     * @param initializer adds the handlers that come before the frames, such as TLS.
     */
    public void listen(
        final ServerSocketChannel socket,
        final Consumer<ChannelPipeline> initializer,
        final BiConsumer<RemotingConnection, Command> handler)
    {
        final ChannelFactory<ServerChannel> factory = () -> new NioServerSocketChannel(socket);
        final ChannelInitializer<Channel> acceptor = new ChannelInitializer<>()
        {
            @Override
            protected void initChannel(final Channel channel)
            {
                initializer.accept(channel.pipeline());
                add(new RemotingConnection(RemotingServer.this, loop, channel, handler));
            }
        };
        new ServerBootstrap().group(loop.sockets()).channelFactory(factory).childHandler(acceptor)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
            .register();
    }

    public int connectionCount()
    {
        return connections.size();
    }

    Turns turns(final int frameLength)
    {
        if (frameLength <= SHORTEST_CLASS_BYTES)
        {
            return turns[0];
        }
        return frameLength <= MIDDLE_CLASS_BYTES ? turns[1] : turns[2];
    }

    void remove(final RemotingConnection connection)
    {
        connections.remove(connection);
    }

    /**
     * Leaves room for each input buffer to double, and for the longest frame with its copy.
     */
    public boolean isShortOfMemory()
    {
        return heldBytes > maxHeldBytes / 4;
    }

    /**
     * Above the limit, closes the connections that have held the most memory for the longest time.
     */
    void hold(final long bytes)
    {
        heldBytes += bytes;
        while (bytes > 0 && heldBytes > maxHeldBytes)
        {
            final long nowNs = loop.nowNs();
            final Comparator<RemotingConnection> byBurden = Comparator.comparingDouble((connection) ->
                connection.heldBytes() * (double)(SECONDS.toNanos(1) + nowNs - connection.lastActiveNs()));
            drop(Collections.max(connections, byBurden),
                "all connections hold more than " + maxHeldBytes + " bytes (perigee.gateway.max.buffered)");
        }
    }

    void drop(final RemotingConnection connection, final String reason)
    {
        final String host = connection.remoteAddress().getHostString();
        drops.add(host + ' ' + reason.replaceAll("-?\\d+", ""), "closed a connection from " + host + ": " + reason);
        connection.close();
    }

    private void add(final RemotingConnection connection)
    {
        connections.add(connection);
        if (connections.size() > maxConnections)
        {
            drop(connection, "there are " + maxConnections + " others (perigee.gateway.max.connections)");
        }
    }

    private void closeIdle()
    {
        final long nowNs = loop.nowNs();
        connections.stream().filter((connection) -> nowNs - connection.lastActiveNs() > IDLE_TIMEOUT_NS).toList()
            .forEach(this::expire);
    }

    private void expire(final RemotingConnection connection)
    {
        if (connection.hasUntakenInput())
        {
            drop(connection, "its next request was incomplete or held back for " +
                NANOSECONDS.toSeconds(IDLE_TIMEOUT_NS) + " s, and one-way requests from there on are lost");
        }
        else
        {
            connection.close();
        }
    }
}
