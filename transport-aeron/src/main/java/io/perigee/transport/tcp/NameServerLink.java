package io.perigee.transport.tcp;

import io.perigee.platform.address.HostPort;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Identity;
import io.perigee.protocol.access.Principal;
import io.perigee.transport.TransportException;
import io.perigee.transport.tls.Credentials;
import io.perigee.transport.tls.LinkSecurity;
import org.agrona.DirectBuffer;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;
import javax.net.ssl.SSLHandshakeException;

/**
 * A thread that keeps a broker's TLS connection to one NameServer open. Thread-safe.
 */
final class NameServerLink
{
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(200);
    /** After an attempt that has cost a handshake. */
    private static final long SLOW_RETRY_NS = TimeUnit.SECONDS.toNanos(1);

    /** Each gets all datagrams, whose correlation ids show the request. */
    private final List<Queue<byte[]>> receivers = new CopyOnWriteArrayList<>();
    private final CountDownLatch firstAttempt = new CountDownLatch(1);
    private final Thread thread = new Thread(this::run, "perigee-tcp-in");
    private final LinkSecurity security;
    private final Predicate<String> isRevoked;
    private final Runnable wakeUp;
    private final Consumer<String> warnings;
    private volatile InetSocketAddress address;
    private volatile TcpConnection connection = new TcpConnection(new Socket());
    private volatile DatagramStream stream;
    private volatile TransportException fault;
    private volatile boolean isFinished;

    NameServerLink(
        final InetSocketAddress address,
        final LinkSecurity security,
        final Predicate<String> isRevoked,
        final Runnable wakeUp,
        final Consumer<String> warnings)
    {
        this.address = address;
        this.security = security;
        this.isRevoked = isRevoked;
        this.wakeUp = wakeUp;
        this.warnings = warnings;
        thread.start();
    }

    /** Set the address of the next attempt. */
    void moveTo(final InetSocketAddress newAddress)
    {
        address = newAddress;
    }

    List<Queue<byte[]>> receivers()
    {
        return receivers;
    }

    /** Why the last attempt has failed; null if it has not. */
    TransportException fault()
    {
        return fault;
    }

    /** Only for a NameServer without TLS: a refused certificate is no reason. */
    boolean mayUsePlain()
    {
        final TransportException last = fault;
        return security.isOptional() && null != last && ErrorCode.NAMESERVER_UNREACHABLE == last.code();
    }

    /** Never waits. Also ends a handshake that is late, and a connection whose datagrams get no answer. */
    boolean send(final DirectBuffer buffer, final int offset, final int length)
    {
        connection.closeIfLate();
        connection.startDeadline();
        final DatagramStream open = stream;
        return null != open && open.offer(buffer, offset, length);
    }

    void awaitFirstAttempt(final long deadlineNs) throws InterruptedException
    {
        firstAttempt.await(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS);
    }

    /** Start to close, after the datagrams that wait. */
    void finish()
    {
        isFinished = true;
        LockSupport.unpark(thread);
        final DatagramStream open = stream;
        if (null == open)
        {
            connection.close();
        }
        else
        {
            open.finish();
        }
    }

    void close(final long deadlineNs)
    {
        try
        {
            TimeUnit.NANOSECONDS.timedJoin(thread, deadlineNs - System.nanoTime());
        }
        catch (final InterruptedException ignore)
        {
            Thread.currentThread().interrupt();
        }
        connection.close();
    }

    private void run()
    {
        while (!isFinished)
        {
            long pauseNs = RETRY_NS;
            try (TcpConnection attempt = connection)
            {
                attempt.connect(address);
                pauseNs = SLOW_RETRY_NS;
                greet(security.credentials().current());
                pauseNs = RETRY_NS;
                receiveAll();
            }
            catch (final TransportException refusal)
            {
                onRefusal(refusal);
            }
            catch (final IOException ex)
            {
                fault = new TransportException(ErrorCode.NAMESERVER_UNREACHABLE, ex.getMessage());
            }
            firstAttempt.countDown();
            LockSupport.parkNanos(isFinished ? 0 : pauseNs);
            connection = new TcpConnection(new Socket());
        }
    }

    private void onRefusal(final TransportException refusal)
    {
        if (null == fault || !refusal.getMessage().equals(fault.getMessage()))
        {
            warnings.accept(refusal.code().label() + ": NameServer " +
                HostPort.text(address.getHostString(), address.getPort()) + " cannot be used: " +
                refusal.getMessage() + ". " + refusal.code().hint());
        }
        fault = refusal;
    }

    private void greet(final Credentials own) throws IOException
    {
        own.verify(own.certificate());
        connection.startTls(own, DatagramStream.PROTOCOL);
        checkServer();
        try
        {
            DatagramStream.writeNumber(connection, security.isOptional() ? 0 : 1);
            final ErrorCode status = ErrorCode.of(DatagramStream.readNumber(connection));
            if (ErrorCode.OK != status)
            {
                throw new TransportException(status, "it rejects the broker: " + status.sentence());
            }
        }
        catch (final SSLHandshakeException ex)
        {
            // In TLS 1.3 the client's handshake ends before the server has checked its certificate.
            throw new TransportException(
                ErrorCode.CREDENTIALS_FOREIGN, "it rejects the broker's certificate; its log has the reason", ex);
        }
        connection.endDeadline();
    }

    /** A NameServer in the process of this broker, or of its master, has the broker's principal. */
    private void checkServer()
    {
        final Identity server = connection.identity();
        if (Principal.Kind.NAMESERVER != server.principal().kind() &&
            !server.principal().equals(security.credentials().current().identity().principal()))
        {
            throw new TransportException(ErrorCode.CREDENTIALS_FOREIGN,
                "it has the certificate of " + server.principal() + ", not that of a nameserver; " +
                "several brokers need a separate 'perigee nameserver', with a file from 'access issue nameserver'");
        }
        if (isRevoked.test(server.serial()))
        {
            throw new TransportException(
                ErrorCode.CREDENTIALS_REVOKED, "its certificate " + server.serial() + " is revoked");
        }
    }

    private void receiveAll()
    {
        try (DatagramStream open = new DatagramStream(connection))
        {
            stream = open;
            fault = null;
            firstAttempt.countDown();
            while (!connection.isOutdated(security.credentials()))
            {
                final byte[] datagram = open.read();
                checkServer();
                connection.endDeadline();
                receivers.forEach((receiver) -> receiver.offer(datagram));
                wakeUp.run();
            }
        }
        catch (final IOException ignore)
        {
            // The next attempt finds the reason.
        }
        finally
        {
            stream = null;
        }
    }
}
