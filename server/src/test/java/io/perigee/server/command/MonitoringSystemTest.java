package io.perigee.server.command;

import io.perigee.broker.config.BrokerContext;
import io.perigee.client.Admin;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.client.StageLatency;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.consumer.listener.ConsumeConcurrentlyStatus;
import io.perigee.client.consumer.listener.MessageListenerConcurrently;
import io.perigee.journal.JournalContext;
import io.perigee.server.NameServerProcess;
import io.perigee.server.PerigeeServer;
import io.perigee.server.PerigeeServerContext;
import io.perigee.server.Servers;
import io.perigee.server.metrics.HttpAnswer;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.StringWriter;
import java.io.Writer;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

import static io.perigee.server.PerigeeServerContext.HTTP_ADDRESS;
import static io.perigee.server.PerigeeServerContext.PORT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("system")
@Timeout(120)
class MonitoringSystemTest
{
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String TOPIC = "orders";
    private static final String QUEUE = "{broker=\"b0\",group=\"risk\",topic=\"orders\",queue=\"0\"}";
    private static final long HANDLER_NS = 300_000;

    @TempDir
    private Path directory;
    private PerigeeServer server;

    @AfterEach
    void close()
    {
        CloseHelper.close(server);
    }

    @Test
    void shouldExportRatesAndLag() throws IOException
    {
        launch(1);
        publish("a\nb\n");
        run("sub", TOPIC, "--group", "risk", "--count", "2");
        assertEquals(0, scrape().value("perigee_group_lag_seconds" + QUEUE));
        final long beforeMs = System.currentTimeMillis();
        publish("c\nd\ne\n");
        final long afterMs = System.currentTimeMillis();

        final HttpAnswer metrics = scrape();
        assertEquals(5, metrics.value("perigee_topic_stored_messages_total{broker=\"b0\",topic=\"orders\"}"));
        assertEquals(2, metrics.value("perigee_topic_sent_messages_total{broker=\"b0\",topic=\"orders\"}"));
        assertEquals(2, metrics.value("perigee_group_offset" + QUEUE));
        assertEquals(3, metrics.value("perigee_group_lag_messages" + QUEUE));
        assertEquals(5, metrics.value(
            "perigee_stage_latency_seconds_bucket{broker=\"b0\",stage=\"appended\",le=\"+Inf\"}"));
        assertEquals(1, metrics.value("perigee_leader{broker=\"b0\"}"));
        assertEquals(1, metrics.value("perigee_nameserver_brokers"));
        assertEquals(0, metrics.value("perigee_udp_events_total{broker=\"b0\",event=\"retransmit\"}"));
        assertEquals(new HttpAnswer(200, "ok\n"), HttpAnswer.get(server.httpAddress(), "/health"));
        final long leastMs = System.currentTimeMillis() - afterMs;
        final long ageMs = Math.round(1000 * scrape().value("perigee_group_lag_seconds" + QUEUE));
        assertTrue(ageMs >= leastMs && ageMs <= System.currentTimeMillis() - beforeMs, ageMs + " ms");
        assertDocumented(metrics.text());

        run("topics", "delete", TOPIC);
        assertFalse(scrape().text().contains(TOPIC));
    }

    @Test
    void shouldFindTheTimeOfASlowHandlerInItsStage()
    {
        launch(1);
        final int count = 300;
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext().nameServers(server.nameServer()));
            Subscriber subscriber = client.addSubscriber(new Subscription().topic(TOPIC).fromEarliest());
            Publisher publisher = client.addPublisher(TOPIC, 0);
            Admin admin = client.admin())
        {
            subscriber.awaitConnected(TIMEOUT);
            publisher.awaitConnected(TIMEOUT);
            // The first message may be stored before the pull is open.
            exchange(publisher, subscriber);
            final List<StageLatency> before = awaitHandled(admin, subscriber, 0);
            for (int i = 0; i < count; i++)
            {
                exchange(publisher, subscriber);
            }
            final List<StageLatency> stages = awaitHandled(admin, subscriber, count);

            assertEquals(
                List.of("received", "appended", "durable", "committed", "dispatched", "sent", "delivered", "handled",
                    "broker"),
                stages.stream().map(StageLatency::stage).toList());
            stages.forEach((stage) -> assertEquals(count, stage.count(), 1, stage.stage()));
            assertEquals(count, stages.get(1).since(before.get(1)).count());
            assertTrue(stages.get(7).valueAtPercentile(0) >= 0.99 * HANDLER_NS, stages.get(7).toString());
        }

        final List<String> lines = run("stat", "latency").lines();
        assertTrue(lines.get(0).matches("STAGE +SAMPLES +P50 +P90 +P99 +P99.9 +MAX"), lines.get(0));
        assertTrue(lines.get(2).matches("appended +301( +\\d+\\.\\d\\d [um]s){5}"), lines.get(2));
        assertTrue(run("stat", "latency", "-o", "json").out().contains("\"stage\":\"sent\",\"samples\":30"));
    }

    @Test
    void shouldCountTheListenerOfAPushConsumerAsHandling() throws Exception
    {
        launch(1);
        final long listenerNs = TimeUnit.MILLISECONDS.toNanos(50);
        final DefaultMQPushConsumer consumer = new DefaultMQPushConsumer("slow");
        consumer.setNamesrvAddr(server.nameServer());
        consumer.subscribe(TOPIC, "*");
        consumer.registerMessageListener((MessageListenerConcurrently)(messages, context) ->
        {
            final long startNs = System.nanoTime();
            while (System.nanoTime() - startNs < listenerNs)
            {
                Thread.yield();
            }
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        consumer.start();
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext().nameServers(server.nameServer()));
            Admin admin = client.admin())
        {
            while (0 == admin.stageLatencies().get(7).count())
            {
                publish("a\n");
            }
            assertTrue(admin.stageLatencies().get(7).valueAtPercentile(0) >= 0.99 * listenerNs);
        }
        finally
        {
            consumer.shutdown();
        }
    }

    @Test
    void shouldSayThatNoLatencyIsMeasured() throws IOException
    {
        launch(0);
        publish("a\n");

        final Commands.Result result = Commands.run("stat", "latency", "-n", server.nameServer());
        assertTrue(result.err().contains("perigee.broker.trace.interval"), result.err());
        assertEquals(0, scrape().value("perigee_stage_latency_seconds_count{broker=\"b0\",stage=\"appended\"}"));
    }

    @Test
    void shouldServeTheMetricsOfANameServer() throws IOException
    {
        try (NameServerProcess nameServer = NameServerProcess.launch(
            new PerigeeServerContext().set(PORT, 0).set(HTTP_ADDRESS, ":0"), Writer.nullWriter()))
        {
            assertEquals(200, HttpAnswer.get(nameServer.httpAddress(), "/health").status());
            assertEquals(0, HttpAnswer.get(nameServer.httpAddress(), "/metrics").value("perigee_nameserver_brokers"));
        }
    }

    @Test
    void shouldStartWithoutTheDefaultPortButNotWithoutAChosenOne() throws IOException
    {
        final PerigeeServerContext probe = new PerigeeServerContext().set(PORT, 0).conclude();
        try (ServerSocket taken = new ServerSocket(probe.get(PORT), 1, InetAddress.getLoopbackAddress()))
        {
            final StringWriter log = new StringWriter();
            try (NameServerProcess nameServer =
                NameServerProcess.launch(new PerigeeServerContext().set(PORT, taken.getLocalPort()), log))
            {
                assertNull(nameServer.httpAddress());
                assertTrue(log.toString().contains("warning /metrics and /health cannot be served"), log.toString());
            }

            final Commands.Result result =
                Commands.run("nameserver", "--port", "0", "--http", ":" + taken.getLocalPort());
            assertTrue(result.err().contains("PG-4002") && result.err().contains("--http"), result.err());
        }
        for (final String address : List.of("9100", "a:b", ":70000"))
        {
            final Commands.Result result = Commands.run("nameserver", "--port", "0", "--http", address);
            assertTrue(result.err().contains("perigee.http.address"), result.err());
        }
    }

    /** The page lists each metric, and the dashboard uses no others. */
    private static void assertDocumented(final String metrics) throws IOException
    {
        final Set<String> served = names("(?m)(?<=^# TYPE )\\w+", metrics);
        final String name = "(perigee|process)_(?!gateway|relay)\\w+?(?=(_bucket|_count|_sum)?\\b)";
        assertEquals(served, names(name, Files.readString(Path.of("..", "docs", "reference", "metrics.md"))));
        assertTrue(served.containsAll(names(name, Files.readString(Path.of("..", "docs", "monitoring.md")))));
        final Set<String> drawn = names(name, Files.readString(Path.of("..", "dist", "grafana", "perigee.json")));
        assertTrue(drawn.size() > 10 && served.containsAll(drawn), drawn.toString());
    }

    private static Set<String> names(final String pattern, final String text)
    {
        final Set<String> names = new TreeSet<>();
        Pattern.compile(pattern).matcher(text).results().forEach((match) -> names.add(match.group()));
        return names;
    }

    private static List<StageLatency> awaitHandled(final Admin admin, final Subscriber subscriber, final int count)
    {
        List<StageLatency> stages;
        do
        {
            assertFalse(Thread.currentThread().isInterrupted());
            subscriber.poll((message) -> {}, 1);
            stages = admin.stageLatencies();
        }
        while (stages.get(7).count() < count);

        return stages;
    }

    private static void exchange(final Publisher publisher, final Subscriber subscriber)
    {
        assertTrue(publisher.offer(new UnsafeBuffer(new byte[8]), 0, 8) > 0);
        while (0 == subscriber.poll((message) -> spin(), 1))
        {
            assertFalse(Thread.currentThread().isInterrupted());
            publisher.poll();
            Thread.yield();
        }
    }

    private static void spin()
    {
        final long startNs = System.nanoTime();
        while (System.nanoTime() - startNs < HANDLER_NS)
        {
            Thread.onSpinWait();
        }
    }

    private void launch(final int traceInterval)
    {
        server = Servers.launch(new PerigeeServerContext()
            .set(JournalContext.DIRECTORY, directory)
            .set(JournalContext.SEGMENT_LENGTH, 16 * 1024 * 1024)
            .set(PORT, 0)
            .set(HTTP_ADDRESS, ":0")
            .set(BrokerContext.TRACE_INTERVAL, traceInterval)
            .topic(TOPIC, 1));
    }

    private void publish(final String lines)
    {
        assertEquals(0, Commands.runWithInput(lines, "pub", TOPIC, "-n", server.nameServer()).exitCode());
    }

    private Commands.Result run(final String... args)
    {
        return Commands.run((String.join(" ", args) + " -n " + server.nameServer()).split(" ")).expect(0);
    }

    private HttpAnswer scrape() throws IOException
    {
        return HttpAnswer.get(server.httpAddress(), "/metrics");
    }
}
