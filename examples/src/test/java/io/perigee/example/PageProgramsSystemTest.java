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
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Compiles each block of Java in the documentation, and runs those that are whole programs. The same holds for the
 * blocks in the manual of version 0.6.
 */
@Tag("system")
@Timeout(120)
class PageProgramsSystemTest
{
    private static final Pattern BLOCK = Pattern.compile("(?s)```java\n(.*?)```");
    private static final Pattern PROGRAM = Pattern.compile("(?m)^public class (\\w+)");
    private static final Manual CURRENT = new Manual(Path.of(".."), Path.of("src/test/resources"), ".md");
    private static final Manual RELEASED =
        new Manual(ReleasedPrograms.DIRECTORY, ReleasedPrograms.DIRECTORY, ".md.txt");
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
        try (ReleasedPrograms programs = compile(CURRENT, broker))
        {
            run(programs, broker);
        }
    }

    /** Programs that are still on today's pages are run by the tests of those pages. */
    @PerigeeTest(topics = {"demo", "ticks", "doubled", "prices:1:last-values", "numbers:1", "numbers-starts:1"})
    void shouldCompileAndRunProgramsOfRelease(final EmbeddedBroker broker) throws Exception
    {
        try (ReleasedPrograms programs = compile(RELEASED, broker))
        {
            if (!CURRENT.programs().containsAll(RELEASED.programs()))
            {
                run(programs, broker);
                runCounter(programs, broker, "Feed", "numbers", 1);
                runCounter(programs, broker, "Feed", "numbers", 1);
            }
        }
    }

    @PerigeeTest(topics = "demo")
    void shouldEndTheSampleOfTheReadmeWhenItsSendIsRefused(final EmbeddedBroker broker) throws Exception
    {
        try (ReleasedPrograms programs = compile(CURRENT, broker);
            PerigeeClient client = PerigeeClient.connect(new ClientContext().nameServers(broker.nameServer()));
            Admin admin = client.admin())
        {
            admin.drainBroker();

            final Exception failure = assertThrows(InvocationTargetException.class, () -> programs.run("Readme"));

            assertEquals("not stored: BROKER_DRAINED", failure.getCause().getMessage());
        }
    }

    private static void run(final ReleasedPrograms programs, final EmbeddedBroker broker) throws Exception
    {
        final List<String> hello = programs.run("Hello");
        assertTrue(hello.containsAll(List.of("SEND_OK", "received hello")), hello::toString);
        // The README's reader must pass over the message that the topic now has.
        assertEquals(List.of("10843"), programs.run("Readme"));
        assertEquals(List.of("all answered: true"), programs.run("SendTicks"));
        assertEquals(List.of("last tick: 9999"), programs.run("ReadTicks"));

        runCounter(programs, broker, "Doubler", "doubled", 0);
        programs.run("SendTicks");
        runCounter(programs, broker, "Doubler", "doubled", 0);

        publishPrices(broker.nameServer());
        assertEquals(List.of("fx.EURUSD 1.0843", "fx.GBPUSD 1.2710"), programs.run("Screen", broker.nameServer()));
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

    /** Run a program that writes consecutive numbers. It must continue after the outputs of its previous run. */
    private static void runCounter(
        final ReleasedPrograms programs,
        final EmbeddedBroker broker,
        final String name,
        final String topic,
        final long firstNumber) throws Exception
    {
        final FutureTask<List<String>> program = new FutureTask<>(() -> programs.run(name));
        final Thread thread = new Thread(program);
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext().nameServers(broker.nameServer()));
            Admin admin = client.admin();
            Subscriber outputs = client.addSubscriber(new Subscription().topic(topic)))
        {
            long missing = admin.queueOffsets(topic, 0).maxOffset() + OUTPUTS_PER_RUN;
            thread.start();
            while (missing > 0 && !program.isDone() && !Thread.currentThread().isInterrupted())
            {
                missing -= outputs.poll((output) ->
                    assertEquals(firstNumber + output.queueOffset(), output.buffer().getLong(output.bodyOffset())), 1);
                Thread.yield();
            }
        }
        finally
        {
            thread.interrupt();
        }
        program.get();
    }

    private ReleasedPrograms compile(final Manual manual, final EmbeddedBroker broker) throws IOException
    {
        final String template = Files.readString(manual.templateDirectory.resolve("page-fragment.txt"));
        final List<Path> sources = new ArrayList<>();
        sources.add(writeSource(template, "", README_MAIN));
        for (final Block block : manual.blocks())
        {
            final String code = block.code.replace("127.0.0.1:9876", broker.nameServer());
            sources.add(writeSource(template, block.page.replaceAll("\\W", "_") + sources.size(), code));
        }
        return ReleasedPrograms.compile(sources, directory);
    }

    private Path writeSource(final String template, final String fragmentName, final String code) throws IOException
    {
        final Matcher program = PROGRAM.matcher(code);
        if (program.find())
        {
            return Files.writeString(directory.resolve(program.group(1) + ".java"), code);
        }
        final String member = code.startsWith("@") ? code : "void run() throws Exception {\n" + code + "}";
        return Files.writeString(directory.resolve(fragmentName + ".java"), template.formatted(fragmentName, member));
    }

    private record Block(String page, String code)
    {
    }

    /** The README and the pages below {@code docs} of a directory, whose file names end in a suffix. */
    private record Manual(Path root, Path templateDirectory, String suffix)
    {
        List<Block> blocks() throws IOException
        {
            final List<Block> blocks = new ArrayList<>();
            try (Stream<Path> files = Files.walk(root.resolve("docs")))
            {
                final Stream<Path> pages = files.filter((file) -> file.toString().endsWith(suffix));
                for (final Path page : Stream.concat(Stream.of(root.resolve("README" + suffix)), pages).toList())
                {
                    final String name = page.getFileName().toString().replace(suffix, ".md");
                    BLOCK.matcher(Files.readString(page)).results()
                        .forEach((block) -> blocks.add(new Block(name, block.group(1))));
                }
            }
            return blocks;
        }

        List<Block> programs() throws IOException
        {
            return blocks().stream()
                .filter((block) -> "README.md".equals(block.page) || PROGRAM.matcher(block.code).find()).toList();
        }
    }
}
