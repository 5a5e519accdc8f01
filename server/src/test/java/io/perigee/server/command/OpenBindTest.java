package io.perigee.server.command;

import io.perigee.server.terminal.ExitCode;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Files;
import java.nio.file.Path;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Each command is refused before it listens. */
@Timeout(60)
class OpenBindTest
{
    @ParameterizedTest
    @CsvSource({
        "dev --port 0 --data DATA --bind 0.0.0.0 --advertise 127.0.0.1, broker b0",
        "dev --port 0 --data DATA --http 0.0.0.0, broker b0",
        "demo --data DATA --bind 0.0.0.0 --advertise 127.0.0.1 --file pom.xml --cores off, broker b0",
        "broker --name east --port 0 --data DATA --bind 0.0.0.0 --advertise 127.0.0.1, broker east",
        "broker --data DATA --id 1 --members 1=0.0.0.0:10911, broker b0",
        "nameserver --port 0 --bind 0.0.0.0, nameserver n0",
        "nameserver --port 0 --http 0.0.0.0, nameserver n0",
        "gateway --port 0 --bind 0.0.0.0 --advertise 127.0.0.1, gateway g0",
        "gateway --port 0 --http 0.0.0.0, gateway g0",
        "console --port 0 --bind 0.0.0.0, user console",
        "relay orders --to-broker b1 --http 0.0.0.0:0, user relay" })
    void shouldNeedCredentialsOrAChoiceBeyondLoopback(
        final String line, final String owner, @TempDir final Path directory)
    {
        final Path data = directory.resolve("data");
        final Commands.Result result = Commands.run(line.replace("DATA", data.toString()).split(" "));

        assertEquals(ExitCode.USAGE, result.exitCode(), result.err());
        assertTrue(result.err().matches(
            "(?s).*error PG-2150: .* 0.0.0.0 .*access issue " + owner + ".*--credentials.*--security off.*"),
            result.err());
        assertFalse(Files.exists(data));
    }
}
