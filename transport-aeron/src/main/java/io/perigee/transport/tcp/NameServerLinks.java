package io.perigee.transport.tcp;

import io.perigee.platform.address.HostNames;
import io.perigee.platform.address.HostPort;
import io.perigee.transport.DatagramPort;
import io.perigee.transport.DatagramTransport;
import io.perigee.transport.tls.LinkSecurity;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A broker's TLS connections: one to each NameServer, at the TCP port with the number of its UDP port. Registration and
 * route queries share it. Thread-safe.
 */
public final class NameServerLinks implements AutoCloseable
{
    private static final long OPEN_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(3);
    private static final long CLOSE_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Map<String, NameServerLink> links = new ConcurrentHashMap<>();
    private final LinkSecurity security;
    private final Predicate<String> isRevoked;
    private final Runnable wakeUp;
    private final Consumer<String> warnings;

    /**
     * @param isRevoked tests the serial number of a NameServer, on any thread.
     * @param wakeUp    is called when a datagram has arrived.
     * @param warnings  receives the reason when either end refuses the other, once.
     */
    public NameServerLinks(
        final LinkSecurity security,
        final Predicate<String> isRevoked,
        final Runnable wakeUp,
        final Consumer<String> warnings)
    {
        this.security = security;
        this.isRevoked = isRevoked;
        this.wakeUp = wakeUp;
        this.warnings = warnings;
    }

    /** Connect, and wait briefly for the outcome, so that the first queries are not lost during the handshakes. */
    public void open(final List<InetSocketAddress> nameServers)
    {
        for (final InetSocketAddress nameServer : nameServers)
        {
            final InetAddress host = HostNames.SYSTEM.lastAddress(nameServer.getHostString());
            if (null != host)
            {
                linkTo(new InetSocketAddress(host, nameServer.getPort()));
            }
        }
        final long deadlineNs = System.nanoTime() + OPEN_TIMEOUT_NS;
        try
        {
            for (final NameServerLink link : links.values())
            {
                link.awaitFirstAttempt(deadlineNs);
            }
        }
        catch (final InterruptedException ignore)
        {
            Thread.currentThread().interrupt();
        }
    }

    /** A transport whose connected ports use these links. */
    public DatagramTransport secure(final DatagramTransport plain)
    {
        return new DatagramTransport()
        {
            @Override
            public DatagramPort bind(final InetSocketAddress local)
            {
                return plain.bind(local);
            }

            @Override
            public DatagramPort connect(final InetSocketAddress remote)
            {
                return new TlsClientPort(remote, linkTo(remote), plain.connect(remote));
            }
        };
    }

    /** Waits briefly for the last datagrams, with which the broker unregisters. */
    @Override
    public void close()
    {
        final long deadlineNs = System.nanoTime() + CLOSE_TIMEOUT_NS;
        links.values().forEach(NameServerLink::finish);
        links.values().forEach((link) -> link.close(deadlineNs));
    }

    private NameServerLink linkTo(final InetSocketAddress address)
    {
        final NameServerLink link = links.computeIfAbsent(HostPort.text(address.getHostString(), address.getPort()),
            (name) -> new NameServerLink(address, security, isRevoked, wakeUp, warnings));
        link.moveTo(address);
        return link;
    }
}
