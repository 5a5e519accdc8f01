package io.perigee.server.metrics;

import io.perigee.platform.address.HostPort;
import io.perigee.platform.host.CpuBudget;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.terminal.CommandException;
import io.perigee.transport.tcp.TcpConnection;
import io.perigee.transport.tcp.TcpListener;
import io.perigee.transport.tls.LinkSecurity;
import org.agrona.ErrorHandler;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;

import static java.net.HttpURLConnection.HTTP_BAD_METHOD;
import static java.net.HttpURLConnection.HTTP_FORBIDDEN;
import static java.net.HttpURLConnection.HTTP_NOT_FOUND;
import static java.net.HttpURLConnection.HTTP_OK;
import static java.net.HttpURLConnection.HTTP_UNAVAILABLE;

/**
 * Serves {@code /metrics} and {@code /health} on threads of its own. Thread-safe.
 */
public final class HttpEndpoint implements AutoCloseable
{
    private static final String STARTING = "the server is starting";
    private static final int MAX_WAITING_SCRAPES = 4;
    private static final long SCRAPE_WAIT_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long SCRAPE_CHECK_MS = 50;
    /** A scrape whose client has not read for this long gives way to one that waits. */
    private static final long MAX_BLOCKED_NS = TimeUnit.MILLISECONDS.toNanos(500);
    /** After each chunk of a scrape, so that it takes a shared core only for moments. */
    private static final long CHUNK_PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(500);

    private final TcpListener listener;
    private final InetSocketAddress address;
    private final MetricsAccess access;
    private final ErrorHandler errorHandler;
    private final ReentrantLock scrapeLock = new ReentrantLock(true);
    private volatile Supplier<String> problem = () -> STARTING;
    private volatile Consumer<MetricsWriter> metrics;
    private volatile HttpConnection scraping;

    private HttpEndpoint(
        final TcpListener listener,
        final InetSocketAddress address,
        final MetricsAccess access,
        final ErrorHandler errorHandler)
    {
        this.listener = listener;
        this.address = address;
        this.access = access;
        this.errorHandler = errorHandler;
    }

    /**
     * @param security null for no HTTPS.
     * @throws CommandException if the address cannot be used.
     */
    public static TcpListener listen(final InetSocketAddress address, final LinkSecurity security)
    {
        return HttpListener.listen(address, security, "/metrics and /health cannot be served on TCP",
            "Choose another address with --http HOST:PORT, or none with --http off.");
    }

    /**
     * Serve all clients without HTTPS, and answer that the server is starting.
     *
     * @throws CommandException if the address cannot be used.
     */
    public static HttpEndpoint start(final InetSocketAddress address, final ErrorHandler errorHandler)
    {
        return start(listen(address, null), address, (client, source) -> ErrorCode.OK, errorHandler);
    }

    /** Serve an address of a listener, which is closed with the endpoint, and answer that the server is starting. */
    public static HttpEndpoint start(
        final TcpListener listener,
        final InetSocketAddress address,
        final MetricsAccess access,
        final ErrorHandler errorHandler)
    {
        final HttpEndpoint endpoint = new HttpEndpoint(listener, address, access, errorHandler);
        listener.serve(TcpListener.DEFAULT_PROTOCOL, address.getAddress(), endpoint::onConnection);
        return endpoint;
    }

    /**
     * End the start.
     *
     * @param newProblem why the server is not healthy, or null.
     * @param newMetrics is called by one thread at a time, and not after the close.
     */
    public void serve(final Supplier<String> newProblem, final Consumer<MetricsWriter> newMetrics)
    {
        problem = newProblem;
        metrics = newMetrics;
    }

    /** HOST:PORT. */
    public String address()
    {
        return HostPort.text(address.getHostString(), listener.port());
    }

    /** Returns when no scrape reads the broker any more. Idempotent. */
    @Override
    public void close()
    {
        metrics = null;
        listener.close();
        scrapeLock.lock();
        scrapeLock.unlock();
    }

    private void onConnection(final TcpConnection socket) throws IOException
    {
        final HttpConnection connection = new HttpConnection(socket);
        connection.answerHeaders().set("Allow", "GET, HEAD");
        try
        {
            onRequest(socket, connection, connection.read());
        }
        catch (final HttpConnection.InvalidRequest ex)
        {
            connection.answer(ex.status(), ex.getMessage());
        }
    }

    private void onRequest(final TcpConnection socket, final HttpConnection connection, final HttpRequest request)
        throws IOException
    {
        if (!"GET".equals(request.method()) && !request.isHead())
        {
            connection.answer(HTTP_BAD_METHOD, "only GET and HEAD are served");
        }
        else if (isRebound(HttpListener.hostName(request.headers())))
        {
            connection.answer(HTTP_FORBIDDEN, "on loopback this server answers only to localhost and IP addresses");
        }
        else
        {
            route(socket, connection, request);
        }
    }

    private void route(final TcpConnection socket, final HttpConnection connection, final HttpRequest request)
        throws IOException
    {
        final HttpRoute route = HttpRoute.of(request.path());
        if (null == route)
        {
            connection.answer(HTTP_NOT_FOUND, "this server has /metrics and /health");
            return;
        }

        final ErrorCode refusal = route.isOpen ? ErrorCode.OK : access.check(socket.identity(), socket.source());
        if (ErrorCode.OK != refusal)
        {
            connection.answer(HTTP_FORBIDDEN, refusal.label() + ": " + refusal.sentence() +
                ". Use HTTPS with the client certificate of an admin, or of a user with monitor = true.");
        }
        else if (HttpRoute.METRICS == route)
        {
            scrape(socket, connection, request);
        }
        else
        {
            final String sentence = problem.get();
            connection.answer(null == sentence ? HTTP_OK : HTTP_UNAVAILABLE, null == sentence ? "ok" : sentence);
        }
    }

    private boolean isRebound(final String hostName)
    {
        return address.getAddress().isLoopbackAddress() && !hostName.isEmpty() &&
            !HttpListener.isDirect(hostName);
    }

    private void scrape(final TcpConnection socket, final HttpConnection connection, final HttpRequest request)
        throws IOException
    {
        if (!isScrapeLocked())
        {
            connection.answer(HTTP_UNAVAILABLE, "other scrapes are still running: scrape less often");
            return;
        }
        try
        {
            scraping = connection;
            socket.keep();
            final Consumer<MetricsWriter> source = metrics;
            if (null == source || request.isHead())
            {
                connection.answer(null == source ? HTTP_UNAVAILABLE : HTTP_OK, STARTING);
                return;
            }
            connection.startChunks(HTTP_OK, "text/plain; version=0.0.4; charset=utf-8");
            final MetricsWriter writer = new MetricsWriter(paced(connection));
            writer.metric("perigee_healthy", "1 while /health answers 200.").series()
                .value(null == problem.get() ? 1 : 0);
            source.accept(writer);
            writer.flush();
            connection.endChunks();
        }
        catch (final UncheckedIOException ex)
        {
            throw ex.getCause();
        }
        catch (final RuntimeException ex)
        {
            errorHandler.onError(ex);
            throw new IOException(ex);
        }
        finally
        {
            scraping = null;
            scrapeLock.unlock();
        }
    }

    private boolean isScrapeLocked()
    {
        if (scrapeLock.getQueueLength() >= MAX_WAITING_SCRAPES)
        {
            return false;
        }

        final long startNs = System.nanoTime();
        try
        {
            while (System.nanoTime() - startNs < SCRAPE_WAIT_NS)
            {
                if (scrapeLock.tryLock(SCRAPE_CHECK_MS, TimeUnit.MILLISECONDS))
                {
                    return true;
                }

                final HttpConnection other = scraping;
                if (null != other && other.blockedNs() > MAX_BLOCKED_NS)
                {
                    other.close();
                }
            }
        }
        catch (final InterruptedException ignore)
        {
            Thread.currentThread().interrupt();
        }
        return false;
    }

    private static OutputStream paced(final HttpConnection connection)
    {
        return new OutputStream()
        {
            @Override
            public void write(final int value) throws IOException
            {
                write(new byte[]{(byte)value});
            }

            @Override
            public void write(final byte[] bytes, final int offset, final int length) throws IOException
            {
                connection.writeChunk(bytes, offset, length);
                LockSupport.parkNanos(CpuBudget.ofProcess().areCoresShared() ? CHUNK_PAUSE_NS : 0);
            }
        };
    }
}
