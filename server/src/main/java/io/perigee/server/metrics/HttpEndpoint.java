package io.perigee.server.metrics;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.perigee.server.terminal.CommandException;
import org.agrona.ErrorHandler;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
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
    private static final long SCRAPE_WAIT_S = 5;
    /** After each chunk of a scrape, so that it takes a shared core only for moments. */
    private static final long CHUNK_PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(500);

    private final HttpServer server;
    private final ErrorHandler errorHandler;
    /** At most one for each connection, so that a few slow clients do not block {@code /health}. */
    private final ExecutorService threads = Executors.newCachedThreadPool((task) -> new Thread(task, "perigee-http"));
    private final ReentrantLock scrapeLock = new ReentrantLock(true);
    private volatile Supplier<String> problem = () -> STARTING;
    private volatile Consumer<MetricsWriter> metrics;

    private HttpEndpoint(final HttpServer server, final ErrorHandler errorHandler)
    {
        this.server = server;
        this.errorHandler = errorHandler;
        server.createContext("/", this::onRequest);
        server.setExecutor(threads);
    }

    /**
     * Listen, and answer that the server is starting.
     *
     * @throws CommandException if the address cannot be used.
     */
    public static HttpEndpoint start(final InetSocketAddress address, final ErrorHandler errorHandler)
    {
        final HttpEndpoint endpoint = new HttpEndpoint(HttpListener.bind(
            address, "/metrics and /health cannot be served on TCP",
            "Choose another address with --http HOST:PORT, or none with --http off."), errorHandler);
        endpoint.server.start();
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
        return HttpListener.text(server.getAddress().getHostString(), server.getAddress().getPort());
    }

    /** Returns when no scrape reads the broker any more. Idempotent. */
    @Override
    public synchronized void close()
    {
        if (!threads.isShutdown())
        {
            metrics = null;
            server.stop(0);
            // No interrupt: it would close the file of the log that a scrape reads.
            threads.shutdown();
            scrapeLock.lock();
            scrapeLock.unlock();
        }
    }

    private void onRequest(final HttpExchange exchange) throws IOException
    {
        final String path = exchange.getRequestURI().getPath();
        if (!"GET".equals(exchange.getRequestMethod()) && !isHead(exchange))
        {
            exchange.getResponseHeaders().set("Allow", "GET, HEAD");
            answer(exchange, HTTP_BAD_METHOD, "only GET and HEAD are served");
        }
        else if (isRebound(HttpListener.hostName(exchange.getRequestHeaders())))
        {
            answer(exchange, HTTP_FORBIDDEN, "on loopback this server answers only to localhost and IP addresses");
        }
        else if ("/health".equals(path))
        {
            final String sentence = problem.get();
            answer(exchange, null == sentence ? HTTP_OK : HTTP_UNAVAILABLE, null == sentence ? "ok" : sentence);
        }
        else if ("/metrics".equals(path))
        {
            scrape(exchange);
        }
        else
        {
            answer(exchange, HTTP_NOT_FOUND, "this server has /metrics and /health");
        }
        // Not after an exception: the connection is closed then, so that half a scrape does not look complete.
        exchange.close();
    }

    private boolean isRebound(final String hostName)
    {
        return server.getAddress().getAddress().isLoopbackAddress() && !hostName.isEmpty() &&
            !HttpListener.isDirect(hostName);
    }

    private void scrape(final HttpExchange exchange) throws IOException
    {
        if (!isScrapeLocked())
        {
            answer(exchange, HTTP_UNAVAILABLE, "other scrapes are still running: scrape less often");
            return;
        }
        try
        {
            final Consumer<MetricsWriter> source = metrics;
            if (null == source || isHead(exchange))
            {
                answer(exchange, null == source ? HTTP_UNAVAILABLE : HTTP_OK, STARTING);
                return;
            }
            exchange.getResponseHeaders().set("Content-Type", "text/plain; version=0.0.4; charset=utf-8");
            exchange.sendResponseHeaders(HTTP_OK, 0);
            final MetricsWriter writer = new MetricsWriter(paced(exchange.getResponseBody()));
            source.accept(writer);
            writer.flush();
        }
        catch (final UncheckedIOException ex)
        {
            throw ex.getCause();
        }
        catch (final RuntimeException ex)
        {
            errorHandler.onError(ex);
            throw ex;
        }
        finally
        {
            scrapeLock.unlock();
        }
    }

    private boolean isScrapeLocked()
    {
        try
        {
            return scrapeLock.getQueueLength() < MAX_WAITING_SCRAPES &&
                scrapeLock.tryLock(SCRAPE_WAIT_S, TimeUnit.SECONDS);
        }
        catch (final InterruptedException ignore)
        {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private static OutputStream paced(final OutputStream body)
    {
        return new FilterOutputStream(body)
        {
            @Override
            public void write(final byte[] bytes, final int offset, final int length) throws IOException
            {
                out.write(bytes, offset, length);
                LockSupport.parkNanos(CHUNK_PAUSE_NS);
            }
        };
    }

    private static void answer(final HttpExchange exchange, final int status, final String sentence) throws IOException
    {
        final byte[] body = (sentence + "\n").getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().set("Content-Type", "text/plain; charset=utf-8");
        exchange.sendResponseHeaders(status, isHead(exchange) ? -1 : body.length);
        if (!isHead(exchange))
        {
            exchange.getResponseBody().write(body);
        }
    }

    private static boolean isHead(final HttpExchange exchange)
    {
        return "HEAD".equals(exchange.getRequestMethod());
    }
}
