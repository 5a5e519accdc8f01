package io.perigee.nameserver;

import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.transport.DatagramHandler;
import io.perigee.transport.DatagramPeer;
import io.perigee.transport.DatagramPort;
import io.perigee.transport.DatagramTransport;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.function.Predicate;

/**
 * Datagrams in memory, delivered in order unless they are dropped.
 */
final class FakeDatagrams implements DatagramTransport
{
    /** Longer datagrams are dropped, as on a path with an MTU of 1,280 and the headers of IPv6. */
    private static final int TUNNEL_LENGTH = 1232;

    private static final int FIRST_PORT = 40_000;

    private record Datagram(InetSocketAddress sender, byte[] bytes)
    {
    }

    private final Map<InetSocketAddress, Port> ports = new HashMap<>();
    private final Map<InetSocketAddress, InetSocketAddress> moved = new HashMap<>();
    private final Map<InetSocketAddress, DatagramPeer> peers = new HashMap<>();
    private Predicate<InetSocketAddress> isDropped = (target) -> false;
    private Predicate<InetSocketAddress> isOld = (sender) -> false;
    private InetSocketAddress hidden;
    private int sentCount;

    static InetSocketAddress address(final int port)
    {
        try
        {
            return new InetSocketAddress(InetAddress.getByAddress("fake", new byte[4]), port);
        }
        catch (final UnknownHostException ex)
        {
            throw new IllegalStateException(ex);
        }
    }

    void dropTo(final Predicate<InetSocketAddress> targets)
    {
        isDropped = targets;
    }

    /** The datagrams of an address arrive as through TLS; with null as plain ones. */
    void identify(final InetSocketAddress sender, final DatagramPeer peer)
    {
        peers.put(sender, peer);
    }

    int sentCount()
    {
        return sentCount;
    }

    /** Give the datagrams of some senders the header of version 0.6. */
    void oldProtocolFrom(final Predicate<InetSocketAddress> isSender)
    {
        isOld = isSender;
    }

    void move(final InetSocketAddress name, final InetSocketAddress address)
    {
        moved.put(name, address);
    }

    void hideHostOf(final InetSocketAddress address)
    {
        hidden = address;
    }

    @Override
    public InetSocketAddress resolve(final InetSocketAddress address)
    {
        return address.equals(hidden) ? null : moved.getOrDefault(address, address);
    }

    @Override
    public DatagramPort bind(final InetSocketAddress local)
    {
        final Port port = new Port(local);
        ports.put(local, port);
        return port;
    }

    @Override
    public DatagramPort connect(final InetSocketAddress remote)
    {
        int port = FIRST_PORT;
        while (ports.containsKey(address(port)))
        {
            port++;
        }

        return bind(address(port));
    }

    final class Port implements DatagramPort
    {
        private final Queue<Datagram> arrived = new ArrayDeque<>();
        private final InetSocketAddress local;
        private DatagramPeer peer;

        private Port(final InetSocketAddress local)
        {
            this.local = local;
        }

        @Override
        public int poll(final DatagramHandler handler, final int limit)
        {
            int count = 0;
            while (count < limit && !arrived.isEmpty())
            {
                final Datagram datagram = arrived.remove();
                // As in a receive buffer, bytes of other datagrams lie behind.
                final UnsafeBuffer buffer = new UnsafeBuffer(new byte[MAX_DATAGRAM_LENGTH + 8]);
                buffer.setMemory(0, buffer.capacity(), (byte)0x7F);
                buffer.putBytes(8, datagram.bytes);
                peer = peers.get(datagram.sender);
                handler.onDatagram(datagram.sender, buffer, 8, datagram.bytes.length);
                count++;
            }

            return count;
        }

        @Override
        public boolean send(
            final InetSocketAddress target, final DirectBuffer buffer, final int offset, final int length)
        {
            if (length > MAX_DATAGRAM_LENGTH)
            {
                throw new IllegalArgumentException("too long: " + length);
            }

            sentCount++;
            final Port port = ports.get(target);
            if (null != port && length <= TUNNEL_LENGTH && !isDropped.test(target))
            {
                final byte[] bytes = new byte[length];
                buffer.getBytes(offset, bytes);
                if (isOld.test(local))
                {
                    new MessageHeaderEncoder().wrap(new UnsafeBuffer(bytes), 0).version(16);
                }
                port.arrived.add(new Datagram(local, bytes));
            }

            return true;
        }

        @Override
        public DatagramPeer peer()
        {
            return peer;
        }

        @Override
        public boolean wasRefused()
        {
            return false;
        }

        @Override
        public InetSocketAddress localAddress()
        {
            return local;
        }

        @Override
        public void close()
        {
            ports.remove(local);
        }
    }
}
