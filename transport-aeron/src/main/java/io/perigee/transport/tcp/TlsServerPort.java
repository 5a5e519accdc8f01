package io.perigee.transport.tcp;

import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Identity;
import io.perigee.protocol.access.Principal;
import io.perigee.transport.DatagramHandler;
import io.perigee.transport.DatagramPeer;
import io.perigee.transport.DatagramPort;
import io.perigee.transport.TransportException;
import io.perigee.transport.tls.CredentialsFile;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * A UDP port that also exchanges datagrams with brokers through TLS. Its agent never waits for a socket or a handshake.
 */
public final class TlsServerPort implements DatagramPort
{
    /** The replicas of a broker share a principal. Its oldest connection gives way, as its host may be dead. */
    static final int MAX_STREAMS_OF_PRINCIPAL = 64;

    private record Received(InetSocketAddress sender, DatagramPeer peer, byte[] bytes)
    {
    }

    /** Fair, so that one broker cannot keep the others out. */
    private final BlockingQueue<Received> incoming = new ArrayBlockingQueue<>(DatagramStream.QUEUE_CAPACITY, true);
    private final Map<InetSocketAddress, DatagramStream> streams = new LinkedHashMap<>();
    private final DatagramPort plain;
    private final CredentialsFile credentials;
    private final Predicate<String> isRevoked;
    private final int maxStreams;
    private final Runnable wakeUp;
    private DatagramPeer peer;

    /**
     * @param isRevoked tests a serial number, on any thread.
     * @param wakeUp    ends the sleep of the agent.
     */
    public TlsServerPort(
        final DatagramPort plain,
        final CredentialsFile credentials,
        final Predicate<String> isRevoked,
        final int maxBrokers,
        final Runnable wakeUp)
    {
        this.plain = plain;
        this.credentials = credentials;
        this.isRevoked = isRevoked;
        this.maxStreams = maxBrokers + MAX_STREAMS_OF_PRINCIPAL;
        this.wakeUp = wakeUp;
    }

    /** Accept brokers at the host of the UDP port, until the listener is closed. */
    public TlsServerPort listen(final TcpListener listener)
    {
        listener.serve(DatagramStream.PROTOCOL, localAddress().getAddress(), this::serve);
        return this;
    }

    @Override
    public int poll(final DatagramHandler handler, final int limit)
    {
        int delivered = 0;
        // Half of the limit is left to route queries.
        for (; 2 * delivered < limit && !incoming.isEmpty(); delivered++)
        {
            final Received received = incoming.remove();
            peer = received.peer;
            handler.onDatagram(received.sender, new UnsafeBuffer(received.bytes), 0, received.bytes.length);
        }
        peer = null;
        return delivered + plain.poll(handler, limit - delivered);
    }

    @Override
    public DatagramPeer peer()
    {
        return peer;
    }

    @Override
    public boolean send(final InetSocketAddress target, final DirectBuffer buffer, final int offset, final int length)
    {
        if (!target.isUnresolved())
        {
            return plain.send(target, buffer, offset, length);
        }
        final DatagramStream stream = find(target);
        return null != stream && stream.offer(buffer, offset, length);
    }

    @Override
    public boolean wasRefused()
    {
        return false;
    }

    @Override
    public InetSocketAddress localAddress()
    {
        return plain.localAddress();
    }

    @Override
    public void close()
    {
        plain.close();
    }

    private void serve(final TcpConnection connection) throws IOException
    {
        final DatagramPeer sender = new DatagramPeer(connection.identity(), 0 != DatagramStream.readNumber(connection));
        final DatagramStream stream;
        try
        {
            check(sender.identity());
            stream = add(connection);
        }
        catch (final TransportException refusal)
        {
            DatagramStream.writeNumber(connection, refusal.code().status());
            throw refusal;
        }

        try (stream)
        {
            DatagramStream.writeNumber(connection, ErrorCode.OK.status());
            connection.endDeadline();
            connection.keep();
            for (byte[] bytes = stream.read(); !connection.isOutdated(credentials); bytes = stream.read())
            {
                check(sender.identity());
                incoming.offer(new Received(connection.remoteAddress(), sender, bytes), 1, TimeUnit.SECONDS);
                wakeUp.run();
            }
        }
        catch (final InterruptedException ignore)
        {
            Thread.currentThread().interrupt();
        }
        finally
        {
            remove(stream);
        }
    }

    private void check(final Identity identity)
    {
        if (null == identity)
        {
            throw new TransportException(ErrorCode.CREDENTIALS_REQUIRED, "a registration needs a certificate");
        }
        if (isRevoked.test(identity.serial()))
        {
            throw new TransportException(ErrorCode.CREDENTIALS_REVOKED,
                "the certificate " + identity.serial() + " of " + identity.principal() + " is revoked");
        }
        if (Principal.Kind.BROKER != identity.principal().kind())
        {
            throw new TransportException(ErrorCode.ACCESS_DENIED, identity.principal() + " may not register");
        }
    }

    private synchronized DatagramStream add(final TcpConnection connection)
    {
        final Principal principal = connection.identity().principal();
        final List<DatagramStream> same =
            streams.values().stream().filter((other) -> principal.equals(other.identity().principal())).toList();
        if (same.size() >= MAX_STREAMS_OF_PRINCIPAL || streams.size() >= maxStreams)
        {
            remove(same.stream().findFirst().orElseThrow(() -> new TransportException(
                ErrorCode.LIMIT_REACHED, principal + " exceeds the limit of " + maxStreams + " connections")));
        }
        final DatagramStream stream = new DatagramStream(connection);
        CloseHelper.close(streams.put(connection.remoteAddress(), stream));
        return stream;
    }

    private synchronized DatagramStream find(final InetSocketAddress address)
    {
        return streams.get(address);
    }

    private synchronized void remove(final DatagramStream stream)
    {
        streams.values().remove(stream);
        stream.close();
    }
}
