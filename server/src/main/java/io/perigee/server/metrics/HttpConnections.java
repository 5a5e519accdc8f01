package io.perigee.server.metrics;

import org.agrona.CloseHelper;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayDeque;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/**
 * Accepts connections, and serves each on a thread of its own. At its limit it closes the oldest connection. The JDK's
 * server refuses the newest one instead, so that silent clients would make a health check fail. Thread-safe.
 */
final class HttpConnections implements AutoCloseable
{
    private static final long ACCEPT_RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Serves one connection. */
    interface Handler
    {
        void serve(HttpConnection connection) throws IOException;
    }

    private final ServerSocket listener;
    private final ExecutorService threads = Executors.newCachedThreadPool((task) -> new Thread(task, "perigee-http"));
    private final ArrayDeque<HttpConnection> open = new ArrayDeque<>();

    HttpConnections(final InetSocketAddress address) throws IOException
    {
        listener = new ServerSocket(address.getPort(), 2 * HttpListener.MAX_CONNECTIONS, address.getAddress());
    }

    /** @param isKept whether a connection stays open at the limit, although it is the oldest. */
    void start(final Handler handler, final Predicate<HttpConnection> isKept)
    {
        threads.execute(() ->
        {
            while (!listener.isClosed())
            {
                try
                {
                    add(new HttpConnection(listener.accept()), handler, isKept);
                }
                catch (final IOException ignore)
                {
                    LockSupport.parkNanos(listener.isClosed() ? 0 : ACCEPT_RETRY_NS); // No file is left, for now.
                }
            }
        });
    }

    InetSocketAddress address()
    {
        return (InetSocketAddress)listener.getLocalSocketAddress();
    }

    @Override
    public synchronized void close()
    {
        CloseHelper.quietClose(listener);
        open.forEach(HttpConnection::close);
        threads.shutdown();
    }

    private synchronized void add(
        final HttpConnection connection, final Handler handler, final Predicate<HttpConnection> isKept)
    {
        if (threads.isShutdown())
        {
            connection.close();
            return;
        }

        if (open.size() >= HttpListener.MAX_CONNECTIONS)
        {
            open.stream().filter(isKept.negate()).findFirst().ifPresent(this::remove);
        }
        open.add(connection);
        threads.execute(() -> serve(connection, handler));
    }

    private void serve(final HttpConnection connection, final Handler handler)
    {
        try
        {
            handler.serve(connection);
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

    private synchronized void remove(final HttpConnection connection)
    {
        open.remove(connection);
        connection.close();
    }
}
