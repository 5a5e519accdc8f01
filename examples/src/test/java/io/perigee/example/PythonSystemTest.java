package io.perigee.example;

import io.perigee.process.ChildProcess;
import io.perigee.process.JavaCommand;
import io.perigee.server.command.PerigeeCommand;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Runs the programs in {@code examples/python} with Debian's Python. {@code scripts/test} installs their packages. */
@Tag("system")
@Timeout(180)
class PythonSystemTest
{
    @TempDir
    private Path directory;

    @Test
    void shouldPublishThroughTheJavaClientAndLoadThatPeriodIntoPandas() throws IOException
    {
        final Path perigee = Files.writeString(directory.resolve("perigee"),
            JavaCommand.of(List.of(), PerigeeCommand.class.getName(), List.of()).stream()
            .collect(Collectors.joining("' '", "#!/bin/sh\nexec '", "' \"$@\"\n")));
        assertTrue(perigee.toFile().setExecutable(true));

        try (ServerFixture server = new ServerFixture(directory.resolve("data"), 0))
        {
            final String start = Instant.now().toString();
            assertEquals(List.of("fx.EUR.USD 108", "fx.GBP.USD 127"),
                run(server.nameServer(), "live.py", System.getProperty("java.class.path")));

            assertLinesMatch(List.of(" +key +template +fields.cents +fields.instrument", "time *",
                "20.* fx.EUR.USD +Price +108 +EUR.USD", "20.* fx.EUR.JPY +Price +16300 +EUR.JPY",
                "20.* fx.GBP.USD +Price +127 +GBP.USD"),
                run(server.nameServer(), "period.py", "python-prices", start, Instant.now().toString(),
                "src/main/resources/trading.xml", "--perigee", perigee.toString()));
        }
    }

    @Test
    void shouldKeepLongIntegersExactBesideMissingValues() throws IOException
    {
        final Path perigee = Files.writeString(directory.resolve("perigee"), """
            #!/bin/sh
            echo '{"storeTimestampNs":2,"fields":{"id":9007199254740993,"legs":[1]}}'
            echo '{"storeTimestampNs":1,"fields":{"mask":18446744073709551615}}'
            """);
        assertTrue(perigee.toFile().setExecutable(true));

        assertLinesMatch(List.of(">> header >>", ".* 18446744073709551615", ".* 9007199254740993 .*"),
            run("", "period.py", "topic", "earliest", "end", "any.xml", "--perigee", perigee.toString()));
    }

    private List<String> run(final String nameServer, final String program, final String... arguments)
    {
        final List<String> command = Stream.concat(Stream.of("env", "JAVA_HOME=" + System.getProperty("java.home"),
            "NAMESRV_ADDR=" + nameServer, "/usr/bin/python3", "python/" + program), Stream.of(arguments))
            .toList();
        try (ChildProcess python = new ChildProcess(
            program, command, directory.resolve(program + ".out"), directory.resolve(program + ".err")))
        {
            assertEquals(0, python.awaitExit(Duration.ofSeconds(80)), python::errors);
            return python.lines();
        }
    }
}
