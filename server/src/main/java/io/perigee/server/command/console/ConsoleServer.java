package io.perigee.server.command.console;

import com.sun.net.httpserver.Headers;
import io.perigee.client.ClientContext;
import io.perigee.platform.address.HostNames;
import io.perigee.platform.address.HostPort;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.command.sbe.SbeSchemas;
import io.perigee.server.metrics.HttpConnection;
import io.perigee.server.metrics.HttpListener;
import io.perigee.server.metrics.HttpRequest;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.Failures;
import io.perigee.server.terminal.JsonText;
import io.perigee.transport.tcp.TcpConnection;
import io.perigee.transport.tcp.TcpListener;
import org.agrona.CloseHelper;
import org.agrona.concurrent.SystemEpochClock;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import static java.net.HttpURLConnection.HTTP_BAD_METHOD;
import static java.net.HttpURLConnection.HTTP_BAD_REQUEST;
import static java.net.HttpURLConnection.HTTP_CONFLICT;
import static java.net.HttpURLConnection.HTTP_FORBIDDEN;
import static java.net.HttpURLConnection.HTTP_INTERNAL_ERROR;
import static java.net.HttpURLConnection.HTTP_NOT_FOUND;
import static java.net.HttpURLConnection.HTTP_OK;
import static java.net.HttpURLConnection.HTTP_UNAUTHORIZED;
import static java.net.HttpURLConnection.HTTP_UNAVAILABLE;
import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Serves the files of the page and the HTTP interface. It listens before it has a cluster, so that a port in use is
 * reported before a broker starts.
 */
public final class ConsoleServer implements AutoCloseable
{
    private static final int MAX_ANSWERS = 16;
    private static final long TURN_WAIT_S = 10;
    private static final long WRITE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(30);
    private static final int MAX_PORT = 65_535;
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
    private final LoginToken token;
    /** Null without credentials. */
    private final ConsoleSecurity security;
    private final Logins logins;
    private final InetSocketAddress address;
    private final TcpListener listener;

    /** Bounds the memory of answers, and the connections that newer ones cannot displace. */
    private final Semaphore turns = new Semaphore(MAX_ANSWERS, true);
    private final Set<Thread> answering = ConcurrentHashMap.newKeySet();
    private volatile ConsoleApi api;

    ConsoleServer(
        final String bindHost,
        final int port,
        final String portOption,
        final AccessRules access,
        final SbeSchemas schemas,
        final LoginToken token,
        final ConsoleSecurity security)
    {
        this.token = token;
        this.security = security;
        this.access = access;
        this.schemas = schemas;
        this.address = resolve(bindHost, port, portOption);
        this.listener = HttpListener.listen(address, null == security ? null : security.https(), false,
            "the console cannot listen on", "Choose an address of this host, and a free port with " + portOption + ".");
        this.logins = new Logins(token.token(), listener.port(), null != security, SystemEpochClock.INSTANCE);
        listener.serve(TcpListener.DEFAULT_PROTOCOL, address.getAddress(), this::onConnection);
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
        final String host =
            address.getAddress().isAnyLocalAddress() ? ConsoleOptions.LOOPBACK : address.getHostString();

        return (null == security ? "http://" : "https://") + HostPort.text(host, listener.port()) + "/" +
            (token.isInLink() ? "#token=" + token.token().text() : "");
    }

    /** Null if only the link has the token. */
    public Path tokenFile()
    {
        return token.path();
    }

    /** The link, and the token file if there is one, for the ready line. */
    public String describe()
    {
        return link() + (null == tokenFile() ? "" : "  login token in " + tokenFile());
    }

    @Override
    public void close()
    {
        listener.close();
        answering.forEach(Thread::interrupt);
        CloseHelper.closeAll(security, token, this::disconnect);
    }

    private static InetSocketAddress resolve(final String host, final int port, final String portOption)
    {
        if (port < 0 || port > MAX_PORT)
        {
            throw new CommandException(ErrorCode.COMMAND_INVALID, portOption + " is 0 to 65535, not " + port);
        }

        return HostNames.SYSTEM.await(host, port);
    }

    private void onConnection(final TcpConnection socket) throws IOException
    {
        final HttpConnection connection = new HttpConnection(socket);
        try
        {
            final HttpRequest request = connection.read();
            if (null != security && !socket.hasTls())
            {
                send(connection, Response.invalid(HTTP_BAD_REQUEST, "this console speaks only HTTPS: use https://"));
            }
            else
            {
                answerInTurn(socket, connection, request);
            }
        }
        catch (final HttpConnection.InvalidRequest ex)
        {
            send(connection, Response.invalid(ex.status(), ex.getMessage()));
        }
        catch (final InterruptedException ignore)
        {
            Thread.currentThread().interrupt();
        }
    }

    private void answerInTurn(final TcpConnection socket, final HttpConnection connection, final HttpRequest request)
        throws IOException, InterruptedException
    {
        if (turns.getQueueLength() >= TcpListener.MAX_CONNECTIONS || !turns.tryAcquire(TURN_WAIT_S, TimeUnit.SECONDS))
        {
            send(connection, Response.json(HTTP_UNAVAILABLE, new CommandException(
                ErrorCode.SEARCH_BUSY, "the console is answering other requests", "Try again.").json()));
            return;
        }

        try
        {
            answering.add(Thread.currentThread());
            socket.keep();
            final Response response = respond(new Exchange(request, socket.source(), connection.answerHeaders()));
            socket.startDeadline(WRITE_TIMEOUT_NS);
            send(connection, response);
            socket.endDeadline();
        }
        finally
        {
            answering.remove(Thread.currentThread());
            turns.release();
        }
    }

    private static void send(final HttpConnection connection, final Response response) throws IOException
    {
        final Headers headers = connection.answerHeaders();
        headers.set("Content-Security-Policy", CONTENT_POLICY);
        headers.set("X-Content-Type-Options", "nosniff");
        headers.set("Cross-Origin-Resource-Policy", "same-origin");
        headers.set("Referrer-Policy", "same-origin");
        headers.set("Cache-Control", "no-store");
        connection.answer(response.status, response.type + "; charset=utf-8", response.body);
    }

    private Response respond(final Exchange exchange) throws IOException
    {
        final String path = exchange.request.path();
        final String method = exchange.request.method();
        try
        {
            access.checkHost(exchange.request.headers());
            final boolean isRead = "GET".equals(method) || "HEAD".equals(method);
            final ApiRoute route = ApiRoute.of(isRead ? "GET" : method, path);
            if (null != route)
            {
                return Response.json(HTTP_OK, call(exchange, route));
            }
            if (!isRead)
            {
                return Response.invalid(HTTP_BAD_METHOD, method + " is not allowed for " + path);
            }

            final Response response = file("/".equals(path) ? "/index.html" : path);

            return null != response ? response : Response.invalid(HTTP_NOT_FOUND, "the console has no " + path);
        }
        catch (final Logins.LoginRequired ex)
        {
            audit(exchange, ErrorCode.NOT_AUTHORIZED);
            exchange.answerHeaders.set("WWW-Authenticate", "Bearer");

            return Response.json(HTTP_UNAUTHORIZED, ex.failure().json());
        }
        catch (final RuntimeException ex)
        {
            final CommandException failure = Failures.translate(ex);
            if (ErrorCode.NOT_AUTHORIZED == failure.code())
            {
                audit(exchange, failure.code());
            }

            return Response.json(status(failure.code()), failure.json());
        }
    }

    private String call(final Exchange exchange, final ApiRoute route)
    {
        final Headers headers = exchange.request.headers();
        access.checkOrigin(headers);
        logins.check(headers);
        if (ApiRoute.Need.LOGIN == route.need)
        {
            return changeSession(exchange, route);
        }
        if (ApiRoute.Need.WRITE == route.need)
        {
            access.checkWrite();
        }

        final ConsoleApi current = api;
        if (null == current)
        {
            throw new CommandException(ErrorCode.NO_BROKER, "the console has no broker yet", "Wait for its start.");
        }
        final Query query = new Query(exchange.request.query());
        final String json = current.call(route, query, access.areWritesAllowed());
        if (ApiRoute.Need.WRITE == route.need)
        {
            audit(exchange, ErrorCode.OK);
        }

        return json;
    }

    private String changeSession(final Exchange exchange, final ApiRoute route)
    {
        final JsonText json = new JsonText().beginObject();
        if (ApiRoute.LOGIN == route)
        {
            json.field("session", logins.logIn(exchange.request.headers(), exchange.answerHeaders));
        }
        else
        {
            logins.logOut(exchange.request.headers(), exchange.answerHeaders);
        }
        audit(exchange, ErrorCode.OK);

        return json.endObject().toString();
    }

    private void audit(final Exchange exchange, final ErrorCode result)
    {
        if (null != security)
        {
            security.audit(exchange.request, exchange.source, result);
        }
    }

    /** The files of the page contain no data, and need no login. */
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
            case NOT_AUTHORIZED, ACCESS_DENIED, CREDENTIALS_REQUIRED, CREDENTIALS_FOREIGN, CREDENTIALS_EXPIRED,
                CREDENTIALS_REVOKED -> HTTP_FORBIDDEN;
            case TOPIC_NOT_FOUND, QUEUE_NOT_FOUND, GROUP_NOT_FOUND, MESSAGE_NOT_FOUND, CLIENT_NOT_FOUND ->
                HTTP_NOT_FOUND;
            case REQUEST_INVALID, TOPIC_NAME_INVALID, GROUP_NAME_INVALID, CONFIGURATION_INVALID, FILTER_INVALID,
                FILTER_TOO_COMPLEX, LAST_VALUES_NOT_KEPT, QUEUE_COUNT_INVALID, KEY_MISSING, VALUE_TOO_LARGE,
                MESSAGE_TOO_LARGE, OFFSET_TOO_LARGE -> HTTP_BAD_REQUEST;
            case TOPIC_EXISTS -> HTTP_CONFLICT;
            case INTERNAL -> HTTP_INTERNAL_ERROR;
            default -> HTTP_UNAVAILABLE;
        };
    }

    private record Exchange(HttpRequest request, String source, Headers answerHeaders)
    {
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
