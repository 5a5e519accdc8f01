package io.perigee.server.metrics;

import com.sun.net.httpserver.Headers;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Random;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

class HttpRequestTest
{
    private static final String HEAD = "GET /metrics?name=a HTTP/1.1\r\nAccept: */*\r\nhOST:  localhost:80 \r\n\r\n";

    @Test
    void shouldFindPathHostAndVersion()
    {
        final Headers headers = new Headers();
        assertEquals(new HttpRequest("HEAD", "/health", null, headers, false),
            HttpRequest.parse("HEAD http://b1/health HTTP/1.0\n\n"));
        headers.add("Accept", "*/*");
        headers.add("Host", "localhost:80");
        assertEquals(new HttpRequest("GET", "/metrics", "name=a", headers, true), HttpRequest.parse(HEAD));
        assertNull(HttpRequest.parse("PRI * HTTP/2.0\r\n\r\n"));
        assertNull(HttpRequest.parse("\n\n"));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void shouldReturnOnlyWhatADamagedHeadContains(final long seed)
    {
        final Random random = new Random(seed);
        for (int i = 0; i < 5_000; i++)
        {
            final StringBuilder head = new StringBuilder(HEAD);
            for (int changes = random.nextInt(4); changes >= 0; changes--)
            {
                final int at = random.nextInt(head.length());
                head.replace(at, at + random.nextInt(3), String.valueOf((char)random.nextInt(256)));
            }

            final String text = head.toString();
            final HttpRequest request = HttpRequest.parse(text);
            assertTrue(null == request || text.startsWith(request.method() + " " + request.path()) &&
                request.headers().values().stream().flatMap(List::stream).allMatch(text::contains),
                () -> "seed " + seed + ": " + text);
        }
    }
}
