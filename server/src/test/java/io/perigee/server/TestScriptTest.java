package io.perigee.server;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Runs scripts/test without a JDK, so that it ends before any build.
 */
class TestScriptTest
{
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', value = {
        "--part cor | there is no part 'cor'",
        "--part --list | --part needs a value",
        "--part core --part base | --part is given twice",
        "--prat core | unknown argument '--prat'",
        "--quick --part core | --part does not go with --quick",
        "--part core --module core | --module does not go with --part",
        "--module cor | there is no module 'cor'",
        "--list | --list needs --part NAME",
        "--part bugs-1 --list | the part bugs-1 has no test classes of its own"})
    void shouldNameTheMistake(final String arguments, final String mistake) throws IOException
    {
        final List<String> lines = run(2, arguments);

        assertEquals("error PG-0003: " + mistake, lines.get(0));
        assertEquals(2, lines.size(), lines::toString);
    }

    @Test
    void shouldListTheClassesOfAPart() throws IOException
    {
        assertTrue(run(0, "--part=server --list").contains("io/perigee/server/TestScriptTest.java"));
    }

    @Test
    void shouldAcceptModulesByNamePathAndSelector() throws IOException
    {
        final List<String> lines = run(5, "--module testkit --module=testing/faultlab --module :perigee-core");

        assertTrue(lines.get(0).contains("JAVA_HOME names no Java"), lines::toString);
    }

    private static List<String> run(final int exitCode, final String arguments) throws IOException
    {
        final ProcessBuilder builder = new ProcessBuilder("bash", "../scripts/test").redirectErrorStream(true);
        builder.command().addAll(List.of(arguments.split(" ")));
        builder.environment().put("JAVA_HOME", "missing");
        final Process process = builder.start();
        final String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(exitCode, process.onExit().join().exitValue(), output);
        return output.lines().toList();
    }
}
