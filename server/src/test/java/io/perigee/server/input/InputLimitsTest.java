package io.perigee.server.input;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigValue;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.InputFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class InputLimitsTest
{
    @TempDir
    private Path directory;

    @Test
    void shouldRefuseHoconThatIsWideDeepOrLong()
    {
        assertRefused("1000 keys", lines(2000, "a<i> = 1"));
        assertRefused("too deeply", "a{".repeat(3000));
        assertRefused("too deeply", "a.".repeat(3000) + "a = 1");
        assertRefused("16384 characters", "a = " + "x ".repeat(100_000));
        assertRefused("16384 characters", "a = \"" + "\\\"".repeat(100_000));
        assertRefused("signs and lines", "\n".repeat(100_000));
    }

    @Test
    void shouldRefuseSubstitutionsThatMultiply() throws IOException
    {
        assertRefused("can expand", "a0 = x\n" + lines(40, "a<i> = ${a<h>}${a<h>}"));
        assertRefused("can expand", "a0 = x\n" + lines(40, "a<i> { l = ${a<h>}, r = ${?a<h>} }"));
        assertRefused("can expand", "a = [1]\n" + lines(40, "a = ${a} ${a}"));
        assertRefused("can expand", "a 0 = x\n" + lines(40, "a <i> = [${a <h>}, ${\"a <h>\"}]"));
        Files.writeString(directory.resolve("inner.conf"), "a0 = x\n" + lines(40, "a<i> = ${a<h>}${a<h>}"));
        assertRefused("can expand", "outer { include \"inner\" }");
    }

    @Test
    void shouldRefuseIncludesThatMultiplyOrHaveNoEnd() throws IOException
    {
        for (int i = 0; i < 30; i++)
        {
            Files.writeString(directory.resolve(i + ".conf"), ("include \"" + (i + 1) + "\"\n").repeat(2));
        }
        Files.writeString(directory.resolve("30.conf"), "");

        assertRefused("100 files", "include \"0\"");
        assertRefused("not a regular file", "include required(url(\"file:///dev/zero\"))");
        assertRefused("not a regular file", "include required(\"file:/dev/zero\")");
    }

    @Test
    void shouldResolveOrdinarySubstitutions()
    {
        final Map<String, ConfigValue> values = parse("# " + "{.".repeat(100) + "\nbase { host = h }\n" +
            lines(150, "a<i> = ${base.host}:<i>\na<i> = ${?NOT_SET_<i>}") + lines(9, "list += <i>") +
            "b = ${base} {\n" + lines(40, "c<i> = ${base.host}") + "}");

        assertEquals("h:150", HoconFile.text(values.get("a150")));
        assertEquals("1,2,3,4,5,6,7,8,9", HoconFile.text(values.get("list")));
        assertEquals("h", HoconFile.text(values.get("b.c40")));
    }

    @Test
    void shouldResolveToABoundedLengthOrRefuse()
    {
        int refusedCount = 0;
        for (int seed = 0; seed < 60; seed++)
        {
            final Random random = new Random(seed);
            final StringBuilder text = new StringBuilder("a0 = " + "x".repeat(1000));
            for (int i = 1; i <= seed / 2; i++)
            {
                text.append("\na" + i + " = " + ("${a" + random.nextInt(i / 2, i) + "}").repeat(random.nextInt(1, 6)));
                text.append(random.nextBoolean() ? "" : "\na" + i + " = " + ("${a" + i + "}").repeat(3));
            }
            try
            {
                assertTrue(parse(text.toString()).values().stream()
                    .mapToLong((value) -> HoconFile.text(value).length()).sum() <= 1 << 20, "seed " + seed);
            }
            catch (final ParseBudget.Exceeded ex)
            {
                refusedCount++;
            }
        }
        assertTrue(refusedCount > 10 && refusedCount < 50, "refused " + refusedCount);
    }

    @Test
    void shouldNotWaitForAPipeWithoutAWriter() throws Exception
    {
        final Path pipe = directory.resolve("pipe");
        assertEquals(0, new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor());

        assertEquals("late", assertThrows(IOException.class,
            () -> InputFile.within(pipe, Duration.ofMillis(10), () -> Files.readString(pipe), "late")).getMessage());
        Files.writeString(pipe, "releases the reader");
    }

    @Test
    void shouldExpandArgumentFilesAsPicocliDoesWithinLimits() throws IOException
    {
        final Path file = directory.resolve("arguments");
        Files.writeString(file, "a 'b c' # d\r\n\"e\\tf\" g#h\n@@i @" + file);
        final String[] arguments = {"@", "@@x", "@missing", "@" + file, "@" + file};

        assertEquals(new CommandLine(CommandLine.Model.CommandSpec.create()).setUnmatchedArgumentsAllowed(true)
            .parseArgs(arguments).expandedArgs(), List.of(ArgumentFiles.expand(arguments)));
        assertThrows(CommandException.class, () -> ArgumentFiles.expand("@/dev/zero"));
        Files.writeString(file, "a ".repeat(30_000));
        assertThrows(CommandException.class, () -> ArgumentFiles.expand("@" + file));
    }

    /** The template has the number of its line as {@code <i>}, and the number before as {@code <h>}. */
    private static String lines(final int count, final String template)
    {
        return IntStream.rangeClosed(1, count)
            .mapToObj((i) -> template.replace("<i>", "" + i).replace("<h>", "" + (i - 1)) + "\n")
            .collect(Collectors.joining());
    }

    private Map<String, ConfigValue> parse(final String text)
    {
        return new HoconFile(List.of(), (warning) -> {}).parse(new TextFile(directory.resolve("a.conf"), text));
    }

    private void assertRefused(final String cause, final String text)
    {
        final String message = assertThrows(ConfigException.class, () -> parse(text)).getMessage();
        assertTrue(message.contains(cause), message);
    }
}
