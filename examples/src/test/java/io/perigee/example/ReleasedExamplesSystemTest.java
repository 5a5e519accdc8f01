package io.perigee.example;

import io.perigee.client.ClientConfig;
import io.perigee.testkit.EmbeddedBroker;
import io.perigee.testkit.PerigeeTest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * The example programs of version 0.6 compile and run against today's classes and server. While they equal today's
 * examples, {@link ExamplesSystemTest} runs them.
 */
@Tag("system")
@Timeout(120)
class ReleasedExamplesSystemTest
{
    private static final String EXAMPLE = "io.perigee.example.";
    private static final Path RELEASED = ReleasedPrograms.DIRECTORY.resolve("examples");
    private static final Path CURRENT = Path.of("src/main/java/io/perigee/example");

    @TempDir
    private Path directory;

    @AfterEach
    void clearProperty()
    {
        System.clearProperty(ClientConfig.NAMESRV_ADDR_PROPERTY);
    }

    @PerigeeTest
    void shouldCompileAndRun(final EmbeddedBroker broker) throws Exception
    {
        final List<Path> sources = new ArrayList<>();
        boolean isChanged = false;
        try (Stream<Path> files = Files.walk(RELEASED))
        {
            for (final Path file : files.filter(Files::isRegularFile).toList())
            {
                final Path current = CURRENT.resolve(RELEASED.relativize(file).toString().replace(".txt", ""));
                isChanged |= !Files.exists(current) || Files.mismatch(file, current) >= 0;
                final String source = Files.readString(file).replace("127.0.0.1:9876", broker.nameServer());
                sources.add(Files.writeString(directory.resolve(current.getFileName()), source));
            }
        }

        try (ReleasedPrograms programs = ReleasedPrograms.compile(sources, directory))
        {
            if (isChanged)
            {
                System.setProperty(ClientConfig.NAMESRV_ADDR_PROPERTY, broker.nameServer());
                runSendersAndReaders(programs);
                runMarket(programs);
            }
        }
    }

    private static void runSendersAndReaders(final ReleasedPrograms programs) throws Exception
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

        // The program ends after a second, also if it has not connected by then.
        while (0 == count(programs.run(EXAMPLE + "simple.PushConsumer", "1"), "Receive New Messages: ["))
        {
            programs.run(EXAMPLE + "quickstart.Producer", "1");
        }
    }

    private static void runMarket(final ReleasedPrograms programs) throws Exception
    {
        final List<String> lines = programs.run(EXAMPLE + "trading.Market");
        for (final String text : List.of(
            "snapshot of 4 values", "After 200000 prices", "A is filled at ", "B is cancelled", "has expired"))
        {
            assertEquals(1, count(lines, text), lines::toString);
        }
    }

    private static long count(final List<String> lines, final String part)
    {
        return lines.stream().filter((line) -> line.contains(part)).count();
    }
}
