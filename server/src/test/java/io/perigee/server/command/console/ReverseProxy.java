package io.perigee.server.command.console;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Serves consoles below path prefixes. It sends the Host of the console, as proxies do by default. */
final class ReverseProxy implements AutoCloseable
{
    private static final Set<String> OWN_HEADERS = Set.of("host", "connection", "content-length");

    private final HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    private volatile String heldPart;
    private volatile CompletableFuture<?> release = new CompletableFuture<>();

    ReverseProxy() throws IOException
    {
        server.setExecutor(threads);
        server.start();
    }

    /** Returns the link of the console at a host name of the proxy. */
    String serve(final String host, final String prefix, final ConsoleServer console)
    {
        final URI link = URI.create(console.link());
        server.createContext(prefix, (exchange) -> pass(exchange,
            link.resolve("/" + exchange.getRequestURI().toString().substring(prefix.length()))));
        return "http://" + host + ":" + server.getAddress().getPort() + prefix + "#" + link.getFragment();
    }

    /** Leave the requests whose address contains a text without an answer, as a frozen process does. */
    void hold(final String part)
    {
        release = new CompletableFuture<>();
        heldPart = part;
    }

    void release()
    {
        release.complete(null);
    }

    @Override
    public void close()
    {
        release();
        server.stop(0);
        threads.shutdownNow();
    }

    private void pass(final HttpExchange exchange, final URI target) throws IOException
    {
        try (exchange)
        {
            if (null != heldPart && target.toString().contains(heldPart))
            {
                release.join();
            }
            final HttpRequest.Builder request =
                HttpRequest.newBuilder(target).method(exchange.getRequestMethod(), HttpRequest.BodyPublishers.noBody());
            passed(exchange.getRequestHeaders()).forEach((name, values) -> request.header(name, values.get(0)));
            final HttpResponse<byte[]> response =
                client.sendAsync(request.build(), HttpResponse.BodyHandlers.ofByteArray()).join();
            passed(response.headers().map()).forEach(exchange.getResponseHeaders()::put);
            exchange.sendResponseHeaders(response.statusCode(), response.body().length);
            exchange.getResponseBody().write(response.body());
        }
    }

    private static Map<String, List<String>> passed(final Map<String, List<String>> headers)
    {
        final Map<String, List<String>> passed = new HashMap<>(headers);
        passed.keySet().removeIf((name) -> OWN_HEADERS.contains(name.toLowerCase(Locale.ROOT)));
        return passed;
    }
}
