package io.perigee.faultlab.group;

import io.perigee.faultlab.FaultlabCommand;
import io.perigee.server.terminal.ExitCode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

@Tag("system")
@Timeout(180)
class LinksSystemTest
{
    private final StringWriter out = new StringWriter();

    @TempDir
    private Path state;

    @Test
    void shouldKeepMessagesOfSeveralDatagramsThatAreReorderedAndDoubled()
    {
        pass("--duration 200ms --body-bytes 5000 --link-rate 50m --link-reorder 25 --link-dup 2 --tcp");

        assertTrue(out.toString().matches("(?s).* written .* of up to 1,4\\d\\d bytes.* read .* TCP .*"),
            out::toString);
        assertTrue(out.toString().matches("(?s).* [1-9][\\d,]* packets duplicated.* [1-9][\\d,]* packets reordered.*"),
            out::toString);
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {
        "--link-rate 50m --round-trip 20ms",
        "--link-rate 24m --round-trip 20ms --link-reorder 25 --after 500ms",
        "--link-rate 50m --slaves 1 --link-reorder 5 --link-dup 2 --body-bytes 8k",
        "--link-rate 50m --nodes 3 --secure --publishers 3 --after 500ms",
        "--link-rate 50m --mtu 1420 --body-bytes 2k",
        "--link-rate 50m --mtu 1300 --after 500ms --slaves 1 --body-bytes 64k",
        "--link-rate 50m --path-mtu 1300 --after 500ms --body-bytes 1MiB",
        "--link-rate 20m --publishers 8 --body-bytes 1MiB"})
    void shouldKeepAllMessagesOnImpairedLinks(final String options)
    {
        pass("--duration 2s " + options);
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "--mtu 100", "--link-rate 1m --link-queue 1k", "--link-loss 101", "--nodes 2", "--nodes 3 --slaves 1",
        "--publishers 0", "--body-bytes 5MiB"})
    void shouldRefuseImpossibleOptions(final String options)
    {
        assertEquals(ExitCode.USAGE, execute(options), out::toString);
    }

    private void pass(final String options)
    {
        final int exitCode = execute(options);
        assumeTrue(ExitCode.UNFIT != exitCode, out::toString);
        assertEquals(ExitCode.OK, exitCode, out::toString);
    }

    private int execute(final String options)
    {
        return FaultlabCommand.newCommandLine().setOut(new PrintWriter(out)).setErr(new PrintWriter(out)).execute(
            Stream.concat(Stream.of("links", "--runs", "1", "--state", state.toString()), Stream.of(options.split(" ")))
            .toArray(String[]::new));
    }
}
