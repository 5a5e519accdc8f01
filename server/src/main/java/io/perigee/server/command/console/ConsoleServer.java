package io.perigee.server.command.console;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.perigee.client.ClientContext;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.metrics.HttpListener;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.Failures;
import io.perigee.transport.HostPort;
import org.agrona.CloseHelper;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import static java.net.HttpURLConnection.HTTP_BAD_METHOD;
import static java.net.HttpURLConnection.HTTP_BAD_REQUEST;
import static java.net.HttpURLConnection.HTTP_FORBIDDEN;
import static java.net.HttpURLConnection.HTTP_INTERNAL_ERROR;
import static java.net.HttpURLConnection.HTTP_NOT_FOUND;
import static java.net.HttpURLConnection.HTTP_OK;
import static java.net.HttpURLConnection.HTTP_UNAVAILABLE;
import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Serves the files of the page and the HTTP interface. It listens before it has a cluster, so that a port in use is
 * reported before a broker starts.
 */
public final class ConsoleServer implements AutoCloseable
{
    private static final int THREAD_COUNT = 16;
    private static final int MAX_PORT = 65_535;
    private static final int SLICE_LENGTH = 8 * 1024;
    private static final String API = "/api/v1/";
    private static final String JSON = "application/json";
    private static final Pattern FILE = Pattern.compile("/[a-z]+\\.(html|css|js|svg)");
    private static final Map<String, String> FILE_TYPES =
        Map.of("html", "text/html", "css", "text/css", "js", "text/javascript", "svg", "image/svg+xml");
    /** Only the console's own files run, text cannot become markup, and no other page can frame this one. */
    private static final String CONTENT_POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; " +
        "img-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; " +
        "require-trusted-types-for 'script'";

    private final AccessRules access;
    private final SbeSchemas schemas;
    private final HttpServer http;
    private final ExecutorService threads;
    private volatile ConsoleApi api;

    ConsoleServer(
        final String bindHost,
        final int port,
        final String portOption,
        final AccessRules access,
        final SbeSchemas schemas)
    {
        this.access = access;
        this.schemas = schemas;
        this.http = bind(bindHost, port, portOption);
        this.threads = Executors.newFixedThreadPool(THREAD_COUNT, (task) -> new Thread(task, "perigee-console"));
        http.setExecutor(threads);
        http.createContext("/", this::onRequest);
        http.start();
    }

    /**
     * Show the cluster of a client.
     *
     * @throws RuntimeException if no NameServer answers, or no broker is registered.
     */
    public void connect(final ClientContext context)
    {
        api = new ConsoleApi(context, schemas);
    }

    /** Close the client. Call it before a server of the same process is closed, whose media driver the client uses. */
    public void disconnect()
    {
        final ConsoleApi connected = api;
        api = null;
        CloseHelper.close(connected);
    }

    /** The link for the operator. Browsers do not send its fragment, so the token appears in no log of a proxy. */
    public String link()
    {
        final InetSocketAddress address = http.getAddress();
        final String host =
            address.getAddress().isAnyLocalAddress() ? ConsoleOptions.LOOPBACK : address.getHostString();

        return "http://" + HostPort.text(host, address.getPort()) + "/" +
            (null == access.token() ? "" : "#token=" + access.token());
    }

    @Override
    public void close()
    {
        http.stop(0);
        threads.shutdownNow();
        disconnect();
    }

    private static HttpServer bind(final String host, final int port, final String portOption)
    {
        if (port < 0 || port > MAX_PORT)
        {
            throw new CommandException(ErrorCode.COMMAND_INVALID, portOption + " is 0 to 65535, not " + port);
        }

        return HttpListener.bind(new InetSocketAddress(host, port), "the console cannot listen on",
            "Choose an address of this host, and a free port with " + portOption + ".");
    }

    private void onRequest(final HttpExchange exchange) throws IOException
    {
        try (exchange)
        {
            final Response response = respond(exchange);
            final Headers headers = exchange.getResponseHeaders();
            headers.set("Content-Type", response.type + "; charset=utf-8");
            headers.set("Content-Security-Policy", CONTENT_POLICY);
            headers.set("X-Content-Type-Options", "nosniff");
            headers.set("Cross-Origin-Resource-Policy", "same-origin");
            headers.set("Cache-Control", "no-store");
            if ("HEAD".equals(exchange.getRequestMethod()))
            {
                exchange.sendResponseHeaders(response.status, -1);
                return;
            }
            exchange.sendResponseHeaders(response.status, response.body.length);
            // Each open connection keeps a buffer of twice its longest write.
            for (int offset = 0; offset < response.body.length; offset += SLICE_LENGTH)
            {
                exchange.getResponseBody()
                    .write(response.body, offset, Math.min(SLICE_LENGTH, response.body.length - offset));
            }
        }
    }

    private Response respond(final HttpExchange exchange) throws IOException
    {
        final String path = String.valueOf(exchange.getRequestURI().getRawPath());
        final String method = exchange.getRequestMethod();
        try
        {
            access.checkHost(exchange.getRequestHeaders());
            final boolean isChange =
                "POST".equals(method) && ConsoleApi.CHANGES.stream().anyMatch((name) -> path.equals(API + name));
            if (!isChange && !"GET".equals(method) && !"HEAD".equals(method))
            {
                return Response.invalid(HTTP_BAD_METHOD, method + " is not allowed for " + path);
            }

            final Response response = path.startsWith(API) ?
                call(exchange, path.substring(API.length()), isChange) : file("/".equals(path) ? "/index.html" : path);

            return null != response ? response : Response.invalid(HTTP_NOT_FOUND, "the console has no " + path);
        }
        catch (final RuntimeException ex)
        {
            final CommandException failure = Failures.translate(ex);

            return Response.json(status(failure.code()), failure.json());
        }
    }

    private Response call(final HttpExchange exchange, final String resource, final boolean isChange)
    {
        final Headers headers = exchange.getRequestHeaders();
        access.checkOrigin(headers);
        if (isChange)
        {
            access.checkWrite(headers);
        }

        final ConsoleApi current = api;
        if (null == current)
        {
            throw new CommandException(ErrorCode.NO_BROKER, "the console has no broker yet", "Wait for its start.");
        }
        final Query query = new Query(exchange.getRequestURI().getRawQuery());
        final String json =
            isChange ? current.post(resource, query) : current.get(resource, query, access.mayWrite(headers));

        return null == json ? null : Response.json(HTTP_OK, json);
    }

    private static Response file(final String path) throws IOException
    {
        final Matcher name = FILE.matcher(path);
        try (InputStream in = name.matches() ? ConsoleServer.class.getResourceAsStream(path.substring(1)) : null)
        {
            return null == in ? null : new Response(HTTP_OK, FILE_TYPES.get(name.group(1)), in.readAllBytes());
        }
    }

    private static int status(final ErrorCode code)
    {
        return switch (code)
        {
            case NOT_AUTHORIZED -> HTTP_FORBIDDEN;
            case TOPIC_NOT_FOUND, QUEUE_NOT_FOUND, GROUP_NOT_FOUND, MESSAGE_NOT_FOUND -> HTTP_NOT_FOUND;
            case REQUEST_INVALID, TOPIC_NAME_INVALID, GROUP_NAME_INVALID, CONFIGURATION_INVALID, FILTER_INVALID,
                FILTER_TOO_COMPLEX -> HTTP_BAD_REQUEST;
            case INTERNAL -> HTTP_INTERNAL_ERROR;
            default -> HTTP_UNAVAILABLE;
        };
    }

    private record Response(int status, String type, byte[] body)
    {
        private static Response json(final int status, final String text)
        {
            return new Response(status, JSON, text.getBytes(UTF_8));
        }

        private static Response invalid(final int status, final String sentence)
        {
            return json(status, Query.invalid(sentence).json());
        }
    }
}
