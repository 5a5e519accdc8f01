package io.perigee.transport.tcp;

import io.perigee.transport.DatagramHandler;
import io.perigee.transport.DatagramPort;
import io.perigee.transport.TransportException;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.net.InetSocketAddress;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;

/**
 * A broker's port to one NameServer. Plain datagrams are discarded, unless the link may use them.
 */
final class TlsClientPort implements DatagramPort
{
    private static final DatagramHandler DISCARD = (sender, buffer, offset, length) -> {};

    private final Queue<byte[]> incoming = new ArrayBlockingQueue<>(DatagramStream.QUEUE_CAPACITY);
    private final InetSocketAddress remote;
    private final NameServerLink link;
    private final DatagramPort plain;
    private boolean wasRefused;

    TlsClientPort(final InetSocketAddress remote, final NameServerLink link, final DatagramPort plain)
    {
        this.remote = remote;
        this.link = link;
        this.plain = plain;
        link.receivers().add(incoming);
    }

    @Override
    public int poll(final DatagramHandler handler, final int limit)
    {
        int delivered = 0;
        for (; delivered < limit && !incoming.isEmpty(); delivered++)
        {
            final byte[] datagram = incoming.remove();
            handler.onDatagram(remote, new UnsafeBuffer(datagram), 0, datagram.length);
        }
        if (link.mayUsePlain())
        {
            return delivered + plain.poll(handler, limit - delivered);
        }
        plain.poll(DISCARD, limit);
        return delivered;
    }

    @Override
    public boolean send(final InetSocketAddress target, final DirectBuffer buffer, final int offset, final int length)
    {
        final boolean isSent =
            link.send(buffer, offset, length) || link.mayUsePlain() && plain.send(target, buffer, offset, length);
        wasRefused |= !isSent && null != link.fault();
        return isSent;
    }

    @Override
    public boolean wasRefused()
    {
        final boolean result = wasRefused || link.mayUsePlain() && plain.wasRefused();
        wasRefused = false;
        return result;
    }

    @Override
    public TransportException tlsFault()
    {
        return link.fault();
    }

    @Override
    public InetSocketAddress localAddress()
    {
        return plain.localAddress();
    }

    @Override
    public void close()
    {
        link.receivers().remove(incoming);
        plain.close();
    }
}
