package io.perigee.transport.tcp;

import io.perigee.transport.TransportException;
import io.perigee.transport.tls.LinkSecurity;
import org.agrona.CloseHelper;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Accepts connections, and serves each on a thread of its own. Protocols share its port: TLS is recognised by its first
 * byte, and names a protocol with ALPN. At its limit it closes the oldest connection. The JDK's HTTP server refuses the
 * newest one instead, so that silent clients would make a health check fail. Thread-safe.
 */
public final class TcpListener implements AutoCloseable
{
    public static final int MAX_CONNECTIONS = 128;
    /** The protocol of clients that name none that is served, or use no TLS. */
    public static final String DEFAULT_PROTOCOL = "";

    private static final long ACCEPT_RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int DEADLINE_CHECK_MS = 500;

    /** Serves one connection, which is closed after 5 s unless its deadline is ended. */
    @FunctionalInterface
    public interface Handler
    {
        void serve(TcpConnection connection) throws IOException;
    }

    private record Service(InetAddress host, Handler handler)
    {
    }

    private final ServerSocket listener;
    private final LinkSecurity security;
    private final boolean requestsCertificates;
    private final Map<String, Service> services = new ConcurrentHashMap<>();
    private final ExecutorService threads = Executors.newCachedThreadPool((task) -> new Thread(task, "perigee-tcp"));
    private final Thread acceptor = new Thread(this::acceptAll, "perigee-tcp-accept");
    private final ArrayDeque<TcpConnection> open = new ArrayDeque<>();

    /** @param security null for no TLS. The handlers decide about connections without an identity. */
    public TcpListener(final InetSocketAddress address, final LinkSecurity security) throws IOException
    {
        this(address, security, true);
    }

    /** @param requestsCertificates false for browsers, which would prompt their users for one. */
    public TcpListener(final InetSocketAddress address, final LinkSecurity security, final boolean requestsCertificates)
        throws IOException
    {
        this.security = security;
        this.requestsCertificates = requestsCertificates;
        listener = new ServerSocket(address.getPort(), 2 * MAX_CONNECTIONS, address.getAddress());
    }

    /**
     * Serve a protocol. The first call starts to accept connections.
     *
     * @param host at which it is served; it may be one of the addresses of a listener that has all.
     */
    public synchronized void serve(final String protocol, final InetAddress host, final Handler handler)
    {
        if (null == services.put(protocol, new Service(host, handler)) && 1 == services.size())
        {
            acceptor.start();
        }
    }

    public int port()
    {
        return listener.getLocalPort();
    }

    /** Returns when the port is free. */
    @Override
    public void close()
    {
        closeSockets();
        try
        {
            acceptor.join();
        }
        catch (final InterruptedException ignore)
        {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void closeSockets()
    {
        CloseHelper.quietClose(listener);
        open.forEach(TcpConnection::close);
        threads.shutdown();
    }

    private void acceptAll()
    {
        while (!listener.isClosed())
        {
            try
            {
                checkDeadlines();
                add(new TcpConnection(listener.accept()));
            }
            catch (final SocketTimeoutException ignore)
            {
                // The next check is due.
            }
            catch (final IOException ignore)
            {
                LockSupport.parkNanos(listener.isClosed() ? 0 : ACCEPT_RETRY_NS); // No file is left, for now.
            }
        }
    }

    private synchronized void checkDeadlines() throws IOException
    {
        open.forEach(TcpConnection::closeIfLate);
        listener.setSoTimeout(open.isEmpty() ? 0 : DEADLINE_CHECK_MS);
    }

    private synchronized void add(final TcpConnection connection)
    {
        if (threads.isShutdown())
        {
            connection.close();
            return;
        }

        final List<TcpConnection> counted = open.stream().filter((other) -> !other.isKept()).toList();
        counted.stream().limit(Math.max(0, counted.size() + 1 - MAX_CONNECTIONS)).forEach(this::remove);
        open.add(connection);
        threads.execute(() -> run(connection));
    }

    private void run(final TcpConnection connection)
    {
        try
        {
            dispatch(connection);
            connection.linger();
        }
        catch (final IOException ignore)
        {
            // The client has gone, or its connection was closed.
        }
        finally
        {
            remove(connection);
        }
    }

    private void dispatch(final TcpConnection connection) throws IOException
    {
        try
        {
            final Service service = services.get(connection.accept(
                null == security ? null : security.credentials(), requestsCertificates, services.keySet()));
            if (null != service && (service.host.isAnyLocalAddress() || service.host.equals(connection.localHost())))
            {
                service.handler.serve(connection);
            }
        }
        catch (final TransportException refusal)
        {
            security.refusalHandler().onRefusal(connection.source(), refusal.code(), refusal.getMessage());
        }
    }

    private synchronized void remove(final TcpConnection connection)
    {
        open.remove(connection);
        connection.close();
    }
}
