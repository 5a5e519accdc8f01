package io.perigee.server.command.console;

import io.perigee.client.Admin;
import io.perigee.client.ClientContext;
import io.perigee.client.MessageBatch;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.producer.SendResult;
import io.perigee.common.message.Message;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.PerigeeServerContext;
import io.perigee.server.command.console.ConsoleFixture.Response;
import io.perigee.transport.tcp.TcpListener;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import static io.perigee.server.command.console.ConsoleFixture.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * The HTTP interface of the console of a real broker.
 */
@Tag("system")
@Timeout(120)
class ConsoleSystemTest
{
    private static final String HOST = "Host: localhost:9870";
    private static final List<SendResult> SENT = new ArrayList<>();

    private static ConsoleFixture fixture;

    @BeforeAll
    static void launch(@TempDir final Path directory) throws Exception
    {
        fixture = new ConsoleFixture(directory, new PerigeeServerContext()
            .topic("orders", 2).topic("large", 1).topic("headers", 1).topic("tagged", 2).topic("long", 1)
            .topic("wide", QueueBrowse.MAX_QUEUES + 1));
        for (int i = 0; i < 10; i++)
        {
            SENT.add(fixture.send(i % 2, new Message("orders", "", "k" + i % 3, ("m" + i).getBytes(UTF_8))));
        }
    }

    @AfterAll
    static void close()
    {
        fixture.close();
    }

    @Test
    void shouldBrowseAndSearchWithoutMovingGroups()
    {
        fixture.createGroup("audit", "orders", 1);

        assertEquals("m9 m8 m7", bodies("count=3"));
        assertEquals("m8 m6", bodies("count=2&queue=0&broker=b0"));
        assertEquals("m3 m5", bodies("count=2&queue=1&offset=1"));
        assertEquals("", bodies("queue=1&offset=5"));
        assertEquals("m0 m1 m2", bodies("count=3&time=-1h"));
        assertEquals("m7 m4 m1", bodies("key=k1"));
        assertEquals("", bodies("key=k1&time=-1h"));
        assertEquals("m4", bodies("id=" + SENT.get(4).getMsgId()));
        assertEquals("m5", bodies("id=" + SENT.get(5).getOffsetMsgId()));
        assertEquals(10, fixture.get("messages?topic=orders&count=3").at("/result/stored").asInt());

        assertEquals(8, fixture.get("group?name=audit").at("/result/lag").asInt());
        await(() -> fixture.get("history?group=audit").at("/series/0/points").toString(),
            (points) -> points.endsWith(",8]]"));
    }

    @Test
    void shouldListClientsAndDisconnectOneOnlyWithTheToken()
    {
        try (PerigeeClient client =
            PerigeeClient.connect(new ClientContext().nameServers(fixture.server.nameServer()).clientId("screen"));
            Subscriber screen = client.addSubscriber(new Subscription().topic("orders")))
        {
            screen.awaitConnected(ConsoleFixture.TIMEOUT);
            final JsonNode row = await(() ->
            {
                screen.poll((message) -> {}, 100);
                return fixture.get("clients?topic=orders&search=SCREEN").at("/result/rows/0");
            }, (found) -> found.has("id"));
            assertEquals("[\"orders\"]", row.get("reads").toString());
            assertEquals("[\"b0\"]", row.get("brokers").toString());

            final String resource = "disconnect?id=" + row.get("id").asString();
            assertEquals(401, fixture.request("POST /api/v1/" + resource, HOST).status());
            assertPosted(200, "\"name\":\"screen\"", resource);
            assertPosted(404, "PG-1026", "disconnect?id=0000000000");
            assertPosted(400, "'id' is missing", "disconnect");
            await(() -> screen.poll((message) -> {}, 100),
                (count) -> ErrorCode.DISCONNECTED == screen.lastSessionEnd());
        }
    }

    @Test
    void shouldAnswerNoRouteWithoutTheToken()
    {
        for (final ApiRoute route : ApiRoute.values())
        {
            final String line = route.method + " " + route.path + "?topic=orders";
            assertEquals(401, fixture.request(line, HOST).status(), line);
            assertEquals(401, fixture.request(line, HOST, fixture.token() + "0").status(), line);
        }
    }

    @Test
    void shouldCreateTopicsAndSendTestMessagesOnlyWithTheToken()
    {
        assertEquals(401, fixture.request("POST /api/v1/topic?name=made", HOST).status());
        assertEquals(401, fixture.request("POST /api/v1/messages?topic=orders&body=x", HOST).status());

        assertPosted(200, "\"created\":true", "topic?name=made&queues=2");
        assertPosted(200, "\"created\":false", "topic?name=made&queues=2");
        assertPosted(409, "exists with 2 queues", "topic?name=made");
        assertPosted(400, "name", "topic?name=a%20b");
        assertPosted(400, "queues is at least 1, not", "topic?name=none&queues=0");
        assertPosted(400, "cannot have 2000000000 queues", "topic?name=huge&queues=2000000000");

        assertPosted(200, "\"queue\":1,\"offset\":0", "messages?topic=made&key=a&tag=new&body=%E2%82%AC");
        assertPosted(200, "\"queue\":0,\"offset\":0", "messages?topic=made");
        assertPosted(400, "may have 4096", "messages?topic=made&body=" + "x".repeat(4097));
        assertPosted(404, "missing", "messages?topic=missing");
        assertEquals(1, fixture.get("messages?topic=made&tag=new").at("/result/messages").size());
    }

    @Test
    void shouldFilterByTheExactTag() throws Exception
    {
        assertEquals("Aa".hashCode(), "BB".hashCode());
        for (int i = 0; i < 60; i++)
        {
            final String tag = i < 3 || 30 == i ? "Aa" : i % 5 < 2 ? "BB" : "other";
            fixture.send(i % 2, new Message("tagged", tag, "k", ("t" + i).getBytes(UTF_8)));
        }

        assertEquals("t30 t2 t1 t0", tagged("tag=Aa"));
        assertEquals("t30 t2", tagged("tag=Aa&count=2"));
        assertEquals("t0 t1", tagged("tag=Aa&count=2&offset=0"));
        assertEquals("t2 t30", tagged("tag=Aa&queue=0&offset=1"));
        assertEquals("t2", tagged("tag=Aa&queue=0&before=15&count=1"));
        assertEquals("t30 t2 t1 t0", tagged("tag=Aa&key=k"));
        assertEquals("", tagged("tag=aa"));
        assertEquals("t30 t2 t1 t0", tagged("sql=TAGS%20LIKE%20%27A_%27"));
        assertEquals("[]", bounds("topic=tagged&tag=Aa"));
    }

    @Test
    void shouldReportWhereTheSearchForATagHasEnded() throws Exception
    {
        fixture.send(0, new Message("long", "rare", "first".getBytes(UTF_8)));
        final MessageBatch batch = new MessageBatch(64 * 1024);
        IntStream.range(0, 500).forEach((i) -> batch.add(new OutgoingMessage()));
        try (Publisher publisher = fixture.client.addPublisher("long", 0))
        {
            publisher.awaitConnected(ConsoleFixture.TIMEOUT);
            for (int sent = 0; sent < QueueBrowse.MAX_SCANNED; publisher.poll())
            {
                sent += publisher.offerBatch(publisher.topic(), 0, batch) > 0 ? batch.messageCount() : 0;
            }
            assertTrue(publisher.awaitAnswers(ConsoleFixture.TIMEOUT));
        }

        // Acknowledged messages can be read only after their dispatch.
        await(() -> fixture.get("messages?topic=long&count=1"),
            (page) -> QueueBrowse.MAX_SCANNED + 1 == page.at("/result/stored").asLong(0));
        assertEquals("", bodies("long", "tag=rare"));
        assertTrue(bounds("topic=long&tag=rare").contains("Only 100000 messages"));
        final String older = fixture.get("messages?topic=long&tag=rare").at("/result/older").asString();
        assertEquals("first", bodies("long", "tag=rare&older=" + older));
        assertEquals("first", bodies("long", "tag=rare&before=" + QueueBrowse.MAX_SCANNED));
        assertEquals("[]", bounds("topic=long&tag=rare&before=" + QueueBrowse.MAX_SCANNED));
    }

    @Test
    void shouldShowTheStorageOfEachReplica()
    {
        final JsonNode storage =
            await(() -> fixture.get("brokers").at("/0/storage/0"), (own) -> own.path("diskFreeBytes").asLong(0) > 0);

        assertTrue(storage.get("logLengthBytes").asLong() > 0 && storage.get("diskUsedBytes").asLong() > 0);
        assertEquals(Duration.ofHours(72).toMillis(), storage.get("retentionTimeMs").asLong());
        assertEquals(0, storage.get("retentionLengthBytes").asLong());
    }

    @Test
    void shouldReportEachBoundThatCutsResults() throws Exception
    {
        assertTrue(bounds("topic=wide").contains("first 64 of 65 queues"));
        assertEquals("[]", bounds("topic=wide&queue=64"));
        assertTrue(bounds("topic=orders&key=k0&count=2").contains("older messages"));
        assertEquals("[]", bounds("topic=orders&key=k0"));

        final int length = 4_000_000;
        for (int i = 0; i < 6; i++)
        {
            fixture.send(0, new Message("large", "", "big", new byte[length]));
        }
        final JsonNode found = fixture.get("messages?topic=large&key=big&count=8").get("result");
        assertEquals(5, found.get("messages").size());
        assertEquals(1, found.get("bounds").size());

        final JsonNode browsed = fixture.get("messages?topic=large&count=2").at("/result/messages");
        assertEquals(2, browsed.size());
        assertEquals(length, browsed.at("/0/length").asInt());
        assertEquals(128 * 1024, Base64.getDecoder().decode(browsed.at("/0/bodyBase64").asString()).length);
    }

    @Test
    void shouldListMoreTopicsThanAreRequestedTogether() throws Exception
    {
        final List<String> names = IntStream.range(10, 50).mapToObj((i) -> "many" + i).toList();
        try (Admin admin = fixture.client.admin())
        {
            names.forEach((name) -> admin.requestCreateTopic(name, 3));
            admin.createTopic("many50", 1);
            admin.deleteTopic("many10");
        }
        fixture.send(2, new Message("many49", new byte[1]));

        final JsonNode page = await(() -> fixture.get("topics?search=many&sort=-messages"),
            (json) -> 1 == json.at("/rows/0/messages").asInt(0) && 40 == json.get("found").asInt());
        assertEquals("many49", page.at("/rows/0/name").asString());
        assertEquals(0, page.at("/rows/1/messages").asInt());
    }

    @Test
    void shouldResetToTheOffsetsOfThePreview()
    {
        fixture.createGroup("risk", "orders", 2);
        final String token = fixture.token();
        try (Admin admin = fixture.client.admin())
        {
            for (final String target : List.of("latest 5", "earliest 0", "3 3", "-1h 0", "5 5"))
            {
                final long before = admin.committedOffset("risk", "orders", 1);
                final long expected = Long.parseLong(target.split(" ")[1]);
                final String resource = "reset?group=risk&topic=orders&to=" + target.split(" ")[0];

                assertEquals(expected, fixture.get(resource).at("/result/1/newOffset").asLong(), target);
                assertEquals(401, fixture.request("POST /api/v1/" + resource, HOST).status());
                assertEquals(401, fixture.request("POST /api/v1/" + resource, HOST, token + "0").status());
                assertEquals(403, fixture.request(
                    "POST /api/v1/" + resource, HOST, token, "Origin: http://localhost:81").status());
                assertEquals(before, admin.committedOffset("risk", "orders", 1));

                assertEquals(200, fixture.request("POST /api/v1/" + resource, HOST, token).status());
                assertEquals(expected, admin.committedOffset("risk", "orders", 1));
            }
        }
    }

    @Test
    void shouldRefuseOffsetsThatNoPreviewOfTheTopicCanHave()
    {
        fixture.createGroup("desk", "orders", 2);
        for (final String offsets : List.of("b0:1", "b0:1.6", "b0:1.1.1", "b0:.1.1", "b1:1.1", "b0:1.1,b1:1.1"))
        {
            assertPosted(400, "since the preview", "reset?group=desk&topic=orders&offsets=" + offsets);
        }
        assertPosted(400, "do not go together", "reset?group=desk&topic=orders&offsets=b0:1.1&to=0");
        assertPosted(400, "past the end", "reset?group=desk&topic=orders&to=6");
        assertEquals(6, fixture.get("group?name=desk").at("/result/lag").asInt());
    }

    @Test
    void shouldBoundThePropertiesOfAPage() throws Exception
    {
        final Message message = new Message("headers", new byte[1]);
        message.putUserProperty("long", "x".repeat(30_000));
        fixture.send(0, message);

        assertTrue(fixture.get("messages?topic=headers&count=200").toString().length() < 2_000);
        assertTrue(bounds("topic=headers&count=200").contains("properties of more than 1310 bytes"));
        assertTrue(fixture.get("messages?topic=headers&count=1").toString().length() > 30_000);
    }

    @Test
    void shouldRejectRequestsOfOtherSites()
    {
        for (final String host : List.of("localhost", "LOCALHOST:80", "10.1.2.3:9870", "[::1]:9870", "ops.example"))
        {
            assertEquals(200, fixture.request("GET /api/v1/status", "Host: " + host, fixture.token()).status(), host);
        }
        for (final String host : List.of("evil.example", "127.0.0.1.evil.example", "localhost.evil.example:80", ""))
        {
            assertEquals(403, fixture.request("GET /api/v1/status", "Host: " + host).status(), host);
            assertEquals(403, fixture.request("GET /", "Host: " + host).status(), host);
        }
        for (final String header : List.of(
            "Origin: http://evil.example", "Origin: null", "Sec-Fetch-Site: cross-site", "Sec-Fetch-Site: same-site"))
        {
            assertEquals(403, fixture.request("GET /api/v1/status", HOST, header).status(), header);
        }
        assertTrue(fixture.request("GET /", HOST).head().contains("frame-ancestors 'none'"));
    }

    @Test
    void shouldAnswerBadRequestsWithOneSentence()
    {
        Map.of(
            "GET /../../../../../META-INF/MANIFEST.MF", "404 the console has no /../",
            "GET /ConsoleServer.class", "404 the console has no /ConsoleServer.class",
            "DELETE /api/v1/topics", "405 DELETE is not allowed",
            "GET /api/v1/topics?sort=size", "400 sort is one of name, queues",
            "GET /api/v1/messages", "400 the parameter 'topic' is missing",
            "GET /api/v1/messages?topic=orders&count=0", "400 count is 1 to 200, not '0'",
            "GET /api/v1/messages?topic=orders&time=noon", "400 'noon' is not",
            "GET /api/v1/messages?topic=orders&queue=2", "404 topic 'orders' has no queue 2",
            "GET /api/v1/topic?name=nothing", "404 the topic does not exist",
            "GET /api/v1/reset?group=nobody&topic=orders&to=0", "404 the consumer group does not exist")
            .forEach((line, expected) ->
            {
                final Response response = fixture.request(line, HOST, fixture.token());
                final String actual =
                    response.status() + " " + ConsoleFixture.JSON.readTree(response.body()).get("message").asString();
                assertTrue(actual.startsWith(expected), line + ": " + actual);
            });
    }

    @Test
    void shouldAnswerRequestsThatItCannotRead()
    {
        assertPosted(414, "may have 32768 bytes", "messages?body=" + "x".repeat(1_000_000));
        assertPosted(400, "write % as %25", "topic?name=%DLQ%g");
        assertEquals(431, fixture.request("GET /", HOST, "Cookie: " + "x".repeat(40_000)).status());
        assertEquals(400, fixture.request("GET /a b", HOST).status());
    }

    @Test
    void shouldAnswerBesideIdleConnections() throws IOException
    {
        final List<Socket> sockets = new ArrayList<>();
        try
        {
            for (int i = 0; i < TcpListener.MAX_CONNECTIONS + 12; i++)
            {
                sockets.add(new Socket("127.0.0.1", fixture.link().getPort()));
                sockets.get(i).getOutputStream().write("GET".getBytes(UTF_8), 0, i % 2);
            }

            assertEquals(200, fixture.request("GET /api/v1/status", HOST, fixture.token()).status());
        }
        finally
        {
            CloseHelper.closeAll(sockets);
        }
    }

    @Test
    void shouldRefuseReservedTopicsAndTagsThatNoConsumerCanSelect()
    {
        for (final String topic : List.of("%25DLQ%25g", "%25RETRY%25g", "PERIGEE_GATEWAY"))
        {
            assertPosted(400, "is reserved", "topic?name=" + topic);
            assertPosted(400, "is reserved", "messages?topic=" + topic);
        }
        for (final String tag : List.of("a%7C%7Cb", "a||", "*", "a%20"))
        {
            assertPosted(400, "cannot select the tag", "messages?topic=orders&tag=" + tag);
        }
    }

    private static String bounds(final String query)
    {
        return fixture.get("messages?" + query).at("/result/bounds").toString();
    }

    private static String bodies(final String query)
    {
        return bodies("orders", query);
    }

    private static String tagged(final String query)
    {
        return bodies("tagged", query);
    }

    private static String bodies(final String topic, final String query)
    {
        final JsonNode messages = fixture.get("messages?topic=" + topic + "&" + query).at("/result/messages");
        return String.join(" ", messages.valueStream()
            .map((message) -> new String(Base64.getDecoder().decode(message.get("bodyBase64").asString()), UTF_8))
            .toList());
    }

    private static void assertPosted(final int status, final String part, final String resource)
    {
        final ConsoleFixture.Response response = fixture.request("POST /api/v1/" + resource, HOST, fixture.token());
        assertEquals(status, response.status(), response.body());
        assertTrue(response.body().contains(part), response.body());
    }
}
