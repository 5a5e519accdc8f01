package io.perigee.example;

import io.perigee.client.Admin;
import io.perigee.client.ClientConfig;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.server.FreePorts;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Programs that were written for a released version compile and run against today's classes and server.
 */
@Tag("system")
@Timeout(120)
class ReleasedProgramsSystemTest
{
    private static final String EXAMPLE = "io.perigee.example.";

    private static ServerFixture server;
    private static PerigeeClient client;

    @TempDir
    private Path directory;

    @BeforeAll
    static void launch(@TempDir final Path data)
    {
        server = new ServerFixture(data, 0);
        client = PerigeeClient.connect(new ClientContext().nameServers(server.nameServer()));
        System.setProperty(ClientConfig.NAMESRV_ADDR_PROPERTY, server.nameServer());
    }

    @AfterAll
    static void close()
    {
        System.clearProperty(ClientConfig.NAMESRV_ADDR_PROPERTY);
        client.close();
        server.close();
    }

    @AfterEach
    void deleteTopics()
    {
        try (Admin admin = client.admin())
        {
            admin.listTopics().forEach((topic) -> admin.deleteTopic(topic.name()));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.1", "0.2"})
    void shouldRunExamplesOfVersion(final String version) throws Exception
    {
        try (ReleasedPrograms programs = ReleasedPrograms.compile(version, server.nameServer(), directory))
        {
            assertEquals(4, count(programs.run(EXAMPLE + "quickstart.Producer", "4"), "sendStatus=SEND_OK"));
            assertEquals(5, count(programs.run(EXAMPLE + "simple.AsyncProducer", "5"), "OK "));
            assertEquals(1, count(programs.run(EXAMPLE + "simple.OnewayProducer", "6"), "sent 6 messages"));
            assertEquals(1, count(programs.run(EXAMPLE + "batch.BatchProducer", "7"), "sendStatus=SEND_OK"));
            final List<String> consumed = programs.run(EXAMPLE + "quickstart.Consumer", "22");
            assertEquals(List.of(4L, 5L, 6L, 7L), List.of(count(consumed, "Hello Perigee"),
                count(consumed, "Hello async"), count(consumed, "Hello oneway"), count(consumed, "Hello batch")));

            programs.run(EXAMPLE + "ordermessage.OrderedProducer", "12");
            assertEquals(List.of("step 0", "step 1", "step 2", "step 3"),
                programs.run(EXAMPLE + "ordermessage.OrderedConsumer", "12").stream()
                    .filter((line) -> line.contains("order 1 ")).map((line) -> line.split("order 1 ")[1]).toList());

            assertEquals(List.of("stored 1000 of 1000 messages"),
                programs.run(EXAMPLE + "lowlatency.LowLatencyPublisher", "1000"));
            assertEquals(List.of("received 1000 messages, the last one is 999"),
                programs.run(EXAMPLE + "lowlatency.LowLatencySubscriber", "1000"));
            awaitMessageAtPushConsumer(programs);
        }
    }

    @Test
    void shouldRunProgramOnExposedTypesOfThirdVersion() throws Exception
    {
        try (ReleasedPrograms programs = ReleasedPrograms.compile("0.3-api", server.nameServer(), directory))
        {
            assertEquals(List.of("quiet true", "waited false", "work", "work", "end", "woken"),
                programs.run("ExposedTypes"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.3", "0.4", "0.5"})
    void shouldRunTradingExampleOfVersion(final String version) throws Exception
    {
        try (ReleasedPrograms programs = ReleasedPrograms.compile(version, server.nameServer(), directory))
        {
            final List<String> lines = programs.run(EXAMPLE + "trading.Market");
            for (final String text : List.of(
                "snapshot of 4 values", "After 200000 prices", "A is filled at ", "B is cancelled", "has expired"))
            {
                assertEquals(1, count(lines, text), lines::toString);
            }
        }
    }

    @Test
    void shouldRunProgramsOnWholeApiOfFirstVersion(@TempDir final Path data) throws Exception
    {
        try (ReleasedPrograms programs = ReleasedPrograms.compile("0.1-api", server.nameServer(), directory))
        {
            assertEquals(List.of("id before null", "same true, hold 5000000000", "window 8, stored 1 and 1", "b7",
                "true PG-2105", "CONFIGURATION_INVALID true"), programs.run("ClientApi"));
            assertEquals(List.of("ready true, ASYNC", "port true", "orders 3"),
                programs.run("EmbeddedServer", data.resolve("server").toString()));
            assertEquals(List.of("b7 2", "QUEUE_COUNT_INVALID", "own threads true"), programs.run("EmbeddedParts",
                data.resolve("parts").toString(), Integer.toString(FreePorts.find("127.0.0.1", 3))));
        }
    }

    /** The program ends after a second, and that of 0.1 reads only what is sent while it runs. */
    private static void awaitMessageAtPushConsumer(final ReleasedPrograms programs) throws Exception
    {
        final ScheduledExecutorService sender = Executors.newSingleThreadScheduledExecutor();
        try (Publisher publisher = client.addPublisher(ExampleSettings.TOPIC, 0))
        {
            publisher.awaitConnected(ServerFixture.TIMEOUT);
            sender.scheduleWithFixedDelay(() ->
            {
                publisher.offer(new UnsafeBuffer(new byte[1]), 0, 1);
                publisher.poll();
            }, 0, 50, TimeUnit.MILLISECONDS);
            try
            {
                long received = 0;
                while (0 == received)
                {
                    received = count(programs.run(EXAMPLE + "simple.PushConsumer", "1"), "Receive New Messages: [");
                }
            }
            finally
            {
                sender.shutdown();
                assertTrue(sender.awaitTermination(ServerFixture.TIMEOUT.toSeconds(), TimeUnit.SECONDS));
            }
        }
    }

    private static long count(final List<String> lines, final String part)
    {
        return lines.stream().filter((line) -> line.contains(part)).count();
    }
}
