package io.perigee.transport.udp;

import io.perigee.transport.DatagramHandler;
import io.perigee.transport.DatagramPort;
import org.agrona.BufferUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.concurrent.TimeUnit;

/**
 * A UDP socket that never blocks. An error of the socket counts as a lost datagram, and requests are repeated.
 * <p>
 * A connected socket reports refusals, but drops the answers of a server that listens on all its addresses and answers
 * from another one. So if the remote address neither answers nor refuses, the socket is disconnected and accepts the
 * remote port at any address, until an answer comes from the remote address itself.
 */
final class UdpDatagramPort implements DatagramPort
{
    /** One more than is accepted, so that a datagram that is too long can be detected. */
    private static final int RECEIVE_LENGTH = MAX_DATAGRAM_LENGTH + 1;
    private static final int CACHE_LINE_LENGTH = 64;
    /** Shorter than the time after which a request is repeated. */
    private static final long SILENCE_NS = TimeUnit.MILLISECONDS.toNanos(150);

    private final DatagramChannel channel;
    private final InetSocketAddress localAddress;
    private final InetSocketAddress remoteAddress;
    private final ByteBuffer receiveBytes = BufferUtil.allocateDirectAligned(RECEIVE_LENGTH, CACHE_LINE_LENGTH);
    private final ByteBuffer sendBytes = BufferUtil.allocateDirectAligned(MAX_DATAGRAM_LENGTH, CACHE_LINE_LENGTH);
    private final UnsafeBuffer receiveBuffer = new UnsafeBuffer(receiveBytes);
    private boolean wasRefused;
    /** Whether the remote address itself has ever answered. */
    private boolean isConfirmed;
    private boolean isWaiting;
    private long waitStartNs;

    UdpDatagramPort(final DatagramChannel channel, final InetSocketAddress localAddress) throws IOException
    {
        this.channel = channel;
        this.localAddress = localAddress;
        this.remoteAddress = (InetSocketAddress)channel.getRemoteAddress();
    }

    @Override
    public int poll(final DatagramHandler handler, final int limit)
    {
        int delivered = 0;
        int received = 0;
        while (received < limit)
        {
            receiveBytes.clear();
            final InetSocketAddress sender = receive();
            if (null == sender)
            {
                break;
            }

            received++;
            final int length = receiveBytes.position();
            if (length <= MAX_DATAGRAM_LENGTH)
            {
                delivered++;
                handler.onDatagram(sender, receiveBuffer, 0, length);
            }
        }

        return delivered;
    }

    @Override
    public boolean send(
        final InetSocketAddress target, final DirectBuffer buffer, final int offset, final int length)
    {
        if (length < 0 || length > MAX_DATAGRAM_LENGTH)
        {
            throw new IllegalArgumentException("a datagram has 0 to " + MAX_DATAGRAM_LENGTH + " bytes, not " + length);
        }

        sendBytes.clear();
        buffer.getBytes(offset, sendBytes, 0, length);
        sendBytes.limit(length).position(0);
        try
        {
            final int sent = null == remoteAddress ? channel.send(sendBytes, target) : sendToRemote();
            return sent == length && (length > 0 || channel.isOpen());
        }
        catch (final PortUnreachableException ignore)
        {
            wasRefused = true;
            isWaiting = false;
            return false;
        }
        catch (final IOException | RuntimeException ignore)
        {
            return false;
        }
    }

    @Override
    public boolean wasRefused()
    {
        final boolean result = wasRefused;
        wasRefused = false;
        return result;
    }

    @Override
    public InetSocketAddress localAddress()
    {
        return localAddress;
    }

    @Override
    public void close()
    {
        try
        {
            channel.close();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private int sendToRemote() throws IOException
    {
        if (!isConfirmed && channel.isConnected())
        {
            final long nowNs = System.nanoTime();
            waitStartNs = isWaiting ? waitStartNs : nowNs;
            isWaiting = true;
            if (nowNs - waitStartNs > SILENCE_NS)
            {
                channel.disconnect();
            }
        }

        return channel.isConnected() ? channel.write(sendBytes) : channel.send(sendBytes, remoteAddress);
    }

    private InetSocketAddress receiveFromRemote() throws IOException
    {
        if (channel.isConnected())
        {
            final boolean isReceived = channel.read(receiveBytes) > 0;
            isConfirmed |= isReceived;
            return isReceived ? remoteAddress : null;
        }

        final InetSocketAddress sender = (InetSocketAddress)channel.receive(receiveBytes);
        if (null == sender && isConfirmed)
        {
            channel.connect(remoteAddress); // Only now, because it discards the datagrams that wait.
        }
        isConfirmed |= remoteAddress.equals(sender);
        return null != sender && remoteAddress.getPort() == sender.getPort() ? remoteAddress : null;
    }

    private InetSocketAddress receive()
    {
        try
        {
            return null == remoteAddress ? (InetSocketAddress)channel.receive(receiveBytes) : receiveFromRemote();
        }
        catch (final PortUnreachableException ignore)
        {
            wasRefused = true;
            isWaiting = false;
            return null;
        }
        catch (final IOException ignore)
        {
            return null;
        }
    }
}
