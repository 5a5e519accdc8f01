package io.perigee.example;

import io.perigee.client.Admin;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.producer.DefaultMQProducer;
import io.perigee.common.message.Message;
import io.perigee.testkit.EmbeddedBroker;
import io.perigee.testkit.PerigeeTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Compiles each block of Java in the documentation, and runs those that are whole programs.
 */
@Tag("system")
@Timeout(120)
class PageProgramsSystemTest
{
    private static final Pattern BLOCK = Pattern.compile("(?s)```java\n(.*?)```");
    private static final Pattern PROGRAM = Pattern.compile("(?m)^public class (\\w+)");
    private static final Path README = Path.of("..", "README.md");
    /** Runs the fragment of the README, which is the source after this one. */
    private static final String README_MAIN = """
        public class Readme extends README_md1 {
            void handle(io.perigee.common.message.MessageExt message) {}
            io.perigee.client.Service newService() { return null; }
            public static void main(String[] args) throws Exception { new Readme().run(); }
        }
        """;
    private static final int OUTPUTS_PER_RUN = 20;

    @TempDir
    private Path directory;

    @PerigeeTest(topics = {"demo", "ticks", "doubled", "prices:1:last-values"})
    void shouldCompileAndRun(final EmbeddedBroker broker) throws Exception
    {
        try (ReleasedPrograms programs = ReleasedPrograms.compile(writeSources(broker.nameServer()), directory);
            PerigeeClient client = PerigeeClient.connect(new ClientContext().nameServers(broker.nameServer())))
        {
            final List<String> hello = programs.run("Hello");
            assertTrue(hello.containsAll(List.of("SEND_OK", "received hello")), hello::toString);
            // The README's reader must pass over the message that the topic now has.
            assertEquals(List.of("10843"), programs.run("Readme"));
            assertEquals(List.of("all answered: true"), programs.run("SendTicks"));
            assertEquals(List.of("last tick: 9999"), programs.run("ReadTicks"));

            runDoubler(programs, client);
            programs.run("SendTicks");
            runDoubler(programs, client);

            publishPrices(broker.nameServer());
            assertEquals(List.of("fx.EURUSD 1.0843", "fx.GBPUSD 1.2710"), programs.run("Screen", broker.nameServer()));
        }
    }

    @PerigeeTest(topics = "demo")
    void shouldEndTheSampleOfTheReadmeWhenItsSendIsRefused(final EmbeddedBroker broker) throws Exception
    {
        try (ReleasedPrograms programs = ReleasedPrograms.compile(writeSources(broker.nameServer()), directory);
            PerigeeClient client = PerigeeClient.connect(new ClientContext().nameServers(broker.nameServer()));
            Admin admin = client.admin())
        {
            admin.drainBroker();

            final Exception failure = assertThrows(InvocationTargetException.class, () -> programs.run("Readme"));

            assertEquals("not stored: BROKER_DRAINED", failure.getCause().getMessage());
        }
    }

    private static void publishPrices(final String nameServer) throws Exception
    {
        final DefaultMQProducer producer = new DefaultMQProducer("feed");
        producer.setNamesrvAddr(nameServer);
        producer.start();
        try
        {
            producer.send(new Message("prices", "", "fx.EURUSD", "1.0841".getBytes(UTF_8)));
            producer.send(new Message("prices", "", "fx.EURUSD", "1.0843".getBytes(UTF_8)));
            producer.send(new Message("prices", "", "eq.AAPL", "227.50".getBytes(UTF_8)));
            producer.send(new Message("prices", "", "fx.GBPUSD", "1.2710".getBytes(UTF_8)));
        }
        finally
        {
            producer.shutdown();
        }
    }

    /** Each run must continue after the outputs of the previous one. */
    private static void runDoubler(final ReleasedPrograms programs, final PerigeeClient client) throws Exception
    {
        final FutureTask<List<String>> service = new FutureTask<>(() -> programs.run("Doubler"));
        final Thread thread = new Thread(service);
        try (Admin admin = client.admin();
            Subscriber outputs = client.addSubscriber(new Subscription().topic("doubled")))
        {
            long missing = admin.queueOffsets("doubled", 0).maxOffset() + OUTPUTS_PER_RUN;
            thread.start();
            while (missing > 0 && !service.isDone() && !Thread.currentThread().isInterrupted())
            {
                missing -= outputs.poll(
                    (output) -> assertEquals(output.queueOffset(), output.buffer().getLong(output.bodyOffset())), 1);
                Thread.yield();
            }
        }
        finally
        {
            thread.interrupt();
        }
        service.get();
    }

    private List<Path> writeSources(final String nameServer) throws IOException
    {
        final Predicate<Path> isPage = (file) -> file.toString().endsWith(".md");
        final List<Path> sources = new ArrayList<>();
        sources.add(writeSource("", README_MAIN));
        try (Stream<Path> files = Files.walk(Path.of("..", "docs")))
        {
            for (final Path page : Stream.concat(Stream.of(README), files.filter(isPage)).toList())
            {
                final Matcher block = BLOCK.matcher(Files.readString(page).replace("127.0.0.1:9876", nameServer));
                while (block.find())
                {
                    final String name = page.getFileName().toString().replaceAll("\\W", "_") + sources.size();
                    sources.add(writeSource(name, block.group(1)));
                }
            }
        }
        return sources;
    }

    private Path writeSource(final String fragmentName, final String code) throws IOException
    {
        final Matcher program = PROGRAM.matcher(code);
        if (program.find())
        {
            return Files.writeString(directory.resolve(program.group(1) + ".java"), code);
        }
        final String member = code.startsWith("@") ? code : "void run() throws Exception {\n" + code + "}";
        final String template = Files.readString(Path.of("src/test/resources/page-fragment.txt"));
        return Files.writeString(directory.resolve(fragmentName + ".java"), template.formatted(fragmentName, member));
    }
}
