package io.perigee.server.metrics;

import io.perigee.protocol.ErrorCode;
import io.perigee.server.terminal.CommandException;
import io.perigee.transport.tcp.TcpListener;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;

import static io.perigee.server.metrics.HttpAnswer.get;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class HttpEndpointTest
{
    private final List<Throwable> errors = new CopyOnWriteArrayList<>();
    private final HttpEndpoint endpoint = HttpEndpoint.start(new InetSocketAddress("127.0.0.1", 0), errors::add);
    private final String address = endpoint.address();
    private final InetSocketAddress socketAddress =
        new InetSocketAddress("127.0.0.1", Integer.parseInt(address.substring(address.indexOf(':') + 1)));

    @AfterEach
    void close()
    {
        endpoint.close();
    }

    @Test
    void shouldRefuseScrapesDuringTheStart() throws IOException
    {
        assertEquals(new HttpAnswer(503, "the server is starting\n"), get(address, "/metrics"));
        assertEquals(new HttpAnswer(503, "the server is starting\n"), get(address, "/health"));
    }

    @Test
    void shouldNameTheProblemAndStillServeMetrics() throws IOException
    {
        endpoint.serve(() -> "no leader", (out) -> out.metric("a", "A.").series().value(1));

        assertEquals(new HttpAnswer(503, "no leader\n"), get(address, "/health"));
        assertEquals(new HttpAnswer(200, "# HELP perigee_healthy 1 while /health answers 200.\n" +
            "# TYPE perigee_healthy gauge\nperigee_healthy 0\n# HELP a A.\n# TYPE a gauge\na 1\n"),
            get(address, "/metrics?x=1"));
        assertEquals(404, get(address, "/metrics/other").status());
    }

    @Test
    void shouldWriteLabelsAndSeconds() throws IOException
    {
        endpoint.serve(() -> null, (out) ->
        {
            out.broker("b0");
            out.metric("t_seconds_total", "T.").series().label("k", "a\"b\\c\n").label("queue", 7).value(1_000_000_500);
            out.series().value(2_000_000_000);
        });

        assertEquals(
            List.of("perigee_healthy 1", "# HELP t_seconds_total T.", "# TYPE t_seconds_total counter",
                "t_seconds_total{broker=\"b0\",k=\"a\\\"b\\\\c?\",queue=\"7\"} 1.0000005",
                "t_seconds_total{broker=\"b0\"} 2"),
            get(address, "/metrics").text().lines().skip(2).toList());
    }

    @Test
    void shouldNotPresentHalfAScrapeAsComplete()
    {
        endpoint.serve(() -> null, (out) ->
        {
            out.metric("a", "A.").series().value(1);
            out.flush();
            throw new IllegalStateException("planted");
        });

        assertThrows(IOException.class, () -> get(address, "/metrics"));
        assertEquals("planted", errors.get(0).getMessage());
    }

    @Test
    void shouldServeHealthAndCloseBesideAClientThatDoesNotRead() throws Exception
    {
        final CountDownLatch started = new CountDownLatch(1);
        final AtomicBoolean isScraping = new AtomicBoolean(true);
        endpoint.serve(() -> null, (out) ->
        {
            started.countDown();
            try
            {
                while (true)
                {
                    out.metric("a", "A.").series().value(1);
                }
            }
            finally
            {
                isScraping.set(false);
            }
        });

        try (Socket socket = new Socket())
        {
            socket.connect(socketAddress);
            socket.getOutputStream().write("GET /metrics HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            started.await();
            assertEquals(new HttpAnswer(200, "ok\n"), get(address, "/health"));

            endpoint.close();
            assertFalse(isScraping.get());
        }
    }

    @Test
    void shouldNotAnswerToTheNameOfAWebSite() throws IOException
    {
        try (Socket socket = new Socket())
        {
            socket.connect(socketAddress);
            socket.getOutputStream().write("GET /metrics HTTP/1.1\r\nHost: site.example:80\r\n\r\n"
                .getBytes(StandardCharsets.US_ASCII));

            assertEquals("HTTP/1.1 403", new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII));
        }
    }

    @Test
    void shouldCloseTheOldestConnectionAtItsLimit() throws IOException
    {
        final List<Socket> sockets = new ArrayList<>();
        try
        {
            while (sockets.size() < TcpListener.MAX_CONNECTIONS)
            {
                sockets.add(new Socket(socketAddress.getAddress(), socketAddress.getPort()));
            }
            assertEquals(503, get(address, "/health").status());

            assertEquals(-1, sockets.get(0).getInputStream().read());
            sockets.get(1).getOutputStream().write("GET /health HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            assertEquals('H', sockets.get(1).getInputStream().read());
        }
        finally
        {
            CloseHelper.closeAll(sockets);
        }
    }

    @Test
    void shouldEndAScrapeThatIsNotReadWhenAnotherWaits() throws IOException
    {
        final AtomicBoolean isFirst = new AtomicBoolean(true);
        endpoint.serve(() -> null, (writer) ->
        {
            final boolean isEndless = isFirst.getAndSet(false);
            do
            {
                writer.metric("perigee_test", "A test.").value(1);
            }
            while (isEndless);
        });

        try (Socket deaf = new Socket(socketAddress.getAddress(), socketAddress.getPort()))
        {
            deaf.getOutputStream().write("GET /metrics HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            assertEquals('H', deaf.getInputStream().read());

            assertEquals(200, get(address, "/metrics").status());
        }
    }

    @Test
    void shouldServeHealthBesideUnfinishedRequests() throws IOException
    {
        final List<Socket> sockets = new ArrayList<>();
        try
        {
            for (int i = 0; i < 20; i++)
            {
                sockets.add(new Socket(socketAddress.getAddress(), socketAddress.getPort()));
                sockets.get(i).getOutputStream().write('G');
            }
            assertEquals(503, get(address, "/health").status());

            // The answer came before the server gave up on the others.
            sockets.get(0).getOutputStream().write("ET /health HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            assertEquals('H', sockets.get(0).getInputStream().read());
        }
        finally
        {
            CloseHelper.closeAll(sockets);
        }
    }

    @Test
    void shouldAnswerAnOverlongUrl() throws IOException
    {
        assertEquals(414, get(address, "/" + "x".repeat(1_000_000)).status());
    }

    @Test
    void shouldNameAPortInUse()
    {
        final CommandException refusal =
            assertThrows(CommandException.class, () -> HttpEndpoint.start(socketAddress, errors::add));

        assertEquals(ErrorCode.ADDRESS_IN_USE, refusal.code());
        assertTrue(refusal.getMessage().contains(address), refusal.getMessage());
    }
}
