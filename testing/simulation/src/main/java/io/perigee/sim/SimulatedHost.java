package io.perigee.sim;

import io.perigee.protocol.access.Identity;
import io.perigee.transport.BrokerAddress;
import io.perigee.transport.ClientLink;
import io.perigee.transport.ClientTransport;
import io.perigee.transport.DatagramPort;
import io.perigee.transport.DatagramTransport;
import io.perigee.transport.Lane;
import io.perigee.transport.LinkAcceptor;
import io.perigee.transport.PortProbe;
import io.perigee.transport.ServerTransport;
import io.perigee.transport.SharedStreamSink;
import io.perigee.transport.SharedStreamSource;

import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * One process on a {@link SimulatedNetwork}. Everything that it has opened ends with it.
 */
public final class SimulatedHost
{
    /** Maximum number of links of a broker. */
    public static final int MAX_LINKS = 2000;

    /** Name of the only thread in reports of brokers. */
    public static final String THREAD_NAME = "network";

    private static final int FIRST_EPHEMERAL_PORT = 40_000;

    private final SimulatedNetwork network;
    private final String address;
    private final int actorId;
    private final Runnable wake;
    private final List<SimulatedLink> links = new ArrayList<>();
    private final List<SimulatedAcceptor> acceptors = new ArrayList<>();
    private final List<SimulatedDatagramPort> ports = new ArrayList<>();
    private final List<SharedStreamSource> sources = new ArrayList<>();
    private boolean isDown;

    SimulatedHost(final SimulatedNetwork network, final String address, final int actorId, final Runnable wake)
    {
        this.network = network;
        this.address = address;
        this.actorId = actorId;
        this.wake = wake;
    }

    /**
     * Address of a host and a port, without a name service.
     *
     * @param host such as 10.0.0.1.
     * @param port of the host.
     */
    public static InetSocketAddress socketAddress(final String host, final int port)
    {
        final String[] parts = host.split("\\.");
        final byte[] bytes = new byte[parts.length];
        for (int i = 0; i < bytes.length; i++)
        {
            bytes[i] = (byte)Integer.parseInt(parts[i]);
        }

        try
        {
            return new InetSocketAddress(InetAddress.getByAddress(bytes), port);
        }
        catch (final UnknownHostException ex)
        {
            throw new IllegalArgumentException("not an IPv4 address: " + host, ex);
        }
    }

    /**
     * Create the transport of a broker.
     *
     * @param requestPort for its clients.
     */
    public ServerTransport serverTransport(final int requestPort)
    {
        return serverTransport(requestPort, 0);
    }

    /** The same on a host that has restarted so often. */
    public ServerTransport serverTransport(final int requestPort, final long boots)
    {
        return new Server(new BrokerAddress(7, 7 + boots, "sim/" + address, address, requestPort, requestPort + 1));
    }

    /** Create the transport of a client. */
    public ClientTransport clientTransport()
    {
        return new Client();
    }

    /** Create a transport for datagrams. */
    public DatagramTransport datagramTransport()
    {
        return new Datagrams();
    }

    /** Let the process die. Its peers notice that later. */
    public void crash()
    {
        isDown = true;
        for (final SimulatedDatagramPort port : ports)
        {
            port.close();
        }

        for (final SimulatedAcceptor acceptor : acceptors)
        {
            network.unlisten(acceptor);
        }

        for (final SimulatedLink link : links)
        {
            link.crash(network.settings().endSeenMaxNs());
        }

        links.clear();
        sources.forEach(SharedStreamSource::close);
    }

    /** Number of the actor in the trace. */
    public int actorId()
    {
        return actorId;
    }

    String address()
    {
        return address;
    }

    boolean isDown()
    {
        return isDown;
    }

    void wake()
    {
        wake.run();
    }

    void removed(final SimulatedLink link)
    {
        links.remove(link);
    }

    private void accept(final SimulatedLink clientEnd, final BrokerAddress target, final Lane lane)
    {
        final SimulatedAcceptor acceptor = network.acceptor(target, lane);
        final boolean isLost = network.happens(network.settings().connectFailedProbability()) ||
            network.isPartitioned(address, target.host());
        if (clientEnd.isClosed() || isDown)
        {
            return;
        }

        if (null == acceptor || isLost)
        {
            network.after(network.settings().connectTimeoutNs(),
                () -> clientEnd.connectFailed("no answer from " + target.host() + ':' + target.requestPort()));
            return;
        }

        final SimulatedLink serverEnd = SimulatedLink.accepted(clientEnd, acceptor);
        acceptor.host().links.add(serverEnd);
        acceptor.opened(serverEnd);
        network.after(network.delayNs(), () ->
        {
            serverEnd.connected();
            network.after(network.delayNs(), clientEnd::connected);
        });
    }

    /** Accepts links for a broker. */
    private final class Server implements ServerTransport
    {
        private final BrokerAddress brokerAddress;
        private final SharedStreamSink sharedStream = network.groups().sink(SimulatedHost.this);

        private Server(final BrokerAddress brokerAddress)
        {
            this.brokerAddress = brokerAddress;
        }

        @Override
        public LinkAcceptor listen(final Lane lane)
        {
            final SimulatedAcceptor acceptor =
                new SimulatedAcceptor(network, SimulatedHost.this, brokerAddress, lane);
            network.listen(acceptor);
            acceptors.add(acceptor);
            return acceptor;
        }

        @Override
        public SharedStreamSink sharedStream()
        {
            return sharedStream;
        }

        @Override
        public int maxFrameLengthBytes()
        {
            return network.settings().maxFrameLengthBytes();
        }

        @Override
        public int maxLinks()
        {
            return MAX_LINKS;
        }

        @Override
        public Map<String, Thread> threads()
        {
            return Map.of(THREAD_NAME, Thread.currentThread());
        }

        @Override
        public BrokerAddress address()
        {
            return brokerAddress;
        }

        @Override
        public void close()
        {
            acceptors.forEach(SimulatedAcceptor::close);
        }
    }

    /** Opens links for a client. */
    private final class Client implements ClientTransport
    {
        private final List<SimulatedLink> opened = new ArrayList<>();
        private final List<SharedStreamSource> joined = new ArrayList<>();

        @Override
        public ClientLink connect(final BrokerAddress target, final Lane lane)
        {
            final SimulatedLink link = SimulatedLink.connecting(network, SimulatedHost.this);
            links.add(link);
            opened.add(link);
            network.after(network.delayNs(), () -> accept(link, target, lane));
            return link;
        }

        @Override
        public SharedStreamSource join(final BrokerAddress target, final String channel)
        {
            final SharedStreamSource source = network.groups().join(SimulatedHost.this, channel);
            sources.add(source);
            joined.add(source);
            return source;
        }

        @Override
        public Identity identity()
        {
            return network.identity(address);
        }

        @Override
        public PortProbe probe(final BrokerAddress target)
        {
            return () -> null == network.acceptor(target, Lane.REQUEST) &&
                !network.isPartitioned(address, target.host());
        }

        @Override
        public void close()
        {
            opened.forEach(SimulatedLink::close);
            joined.forEach(SharedStreamSource::close);
        }
    }

    /** Opens ports. */
    private final class Datagrams implements DatagramTransport
    {
        @Override
        public DatagramPort bind(final InetSocketAddress local)
        {
            return open(local, null);
        }

        @Override
        public DatagramPort connect(final InetSocketAddress remote)
        {
            return open(socketAddress(address, 0), remote);
        }

        private DatagramPort open(final InetSocketAddress local, final InetSocketAddress remote)
        {
            InetSocketAddress chosen = socketAddress(address, local.getPort());
            int port = FIRST_EPHEMERAL_PORT;
            while (0 == chosen.getPort() || (0 == local.getPort() && network.ports().containsKey(chosen)))
            {
                chosen = socketAddress(address, port++);
            }

            if (network.ports().containsKey(chosen))
            {
                throw new UncheckedIOException(new BindException("address in use: " + chosen));
            }

            final SimulatedDatagramPort opened =
                new SimulatedDatagramPort(network, SimulatedHost.this, chosen, remote);
            network.ports().put(chosen, opened);
            ports.add(opened);
            return opened;
        }
    }
}
