package io.perigee.example;

import io.perigee.testkit.SimulatedCluster;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Runs the samples of the test kit's pages that repeat an offer. */
class TestkitSamplesTest
{
    private static final Pattern SAMPLE = Pattern.compile("```java\n([^`]*boolean tryOffer[^`]*)```");
    private static final Pattern VOLUME = Pattern.compile("(?s)```java\n(class Volume .*?\n}\n)");
    private static final String SUBCLASS = """
        public class Sample extends Fragment {
            void handle(io.perigee.common.message.MessageExt message) {}
            io.perigee.client.Service newService() { return new Volume(); }
        }
        """;

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({
        "testkit.md, shouldFillEachOrderOnce, orders, fills",
        "reference/testkit.md, shouldTakeOver, trades, volume"})
    void shouldPassAndStopOnPermanentResult(
        final String page, final String test, final String input, final String output) throws Exception
    {
        final String template = Files.readString(Path.of("src/test/resources/page-fragment.txt"));
        final String sample = find(SAMPLE, page);
        // The second test offers to a queue that the topic does not have.
        final String broken = sample.substring(0, sample.indexOf("boolean tryOffer"))
            .replace(test, "broken").replace("\"\", 0)", "\"\", 7)");
        final String members = sample + broken + find(VOLUME, "services.md");
        final List<Path> sources = List.of(
            Files.writeString(directory.resolve("Fragment.java"), template.formatted("Fragment", members)),
            Files.writeString(directory.resolve("Sample.java"), SUBCLASS));

        try (ReleasedPrograms programs = ReleasedPrograms.compile(sources, directory))
        {
            final List<String> topics = List.of(input + ":1", output + ":1");
            run(programs, test, topics);

            final AssertionError error = assertThrows(AssertionError.class, () -> run(programs, "broken", topics));
            assertTrue(error.getMessage().contains("offer returned -11"), error::getMessage);
        }
    }

    private static void run(final ReleasedPrograms programs, final String test, final List<String> topics)
        throws ReflectiveOperationException
    {
        final Object sample = programs.loadClass("Sample").getConstructor().newInstance();
        final Method method = programs.loadClass("Fragment").getDeclaredMethod(test, SimulatedCluster.class);
        method.setAccessible(true);
        SimulatedCluster.run(1, topics, (cluster) ->
        {
            try
            {
                method.invoke(sample, cluster);
            }
            catch (final InvocationTargetException ex)
            {
                throw ex.getCause();
            }
        });
    }

    private static String find(final Pattern block, final String page) throws Exception
    {
        final Matcher code = block.matcher(Files.readString(Path.of("..", "docs", page)));
        assertTrue(code.find(), page);
        return code.group(1);
    }
}
