package io.perigee.server.command;

import io.perigee.server.terminal.ShutdownSignal;
import io.perigee.server.terminal.Terminal;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

/**
 * Runs commands in this process and returns their output.
 */
final class Commands
{
    record Result(int exitCode, String out, String err)
    {
        List<String> lines()
        {
            return out.lines().toList();
        }

        Result expect(final int expectedCode)
        {
            assertEquals(expectedCode, exitCode, out + err);
            return this;
        }
    }

    private Commands()
    {
    }

    static Result run(final String... args)
    {
        // A test that repeats a command must end at its timeout.
        assertFalse(Thread.currentThread().isInterrupted(), "the test was interrupted");

        return runWithInput("", args);
    }

    static Result runAt(final String nameServer, final String... args)
    {
        return run(Stream.concat(Stream.of(args), Stream.of("-n", nameServer)).toArray(String[]::new));
    }

    static Result runWithInput(final String input, final String... args)
    {
        return run(new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)), new ShutdownSignal(), args);
    }

    static Result run(final ByteArrayInputStream in, final ShutdownSignal shutdownSignal, final String... args)
    {
        final ByteArrayOutputStream out = new ByteArrayOutputStream();
        final ByteArrayOutputStream err = new ByteArrayOutputStream();
        final Terminal terminal = new Terminal(
            in,
            new PrintStream(out, false, StandardCharsets.UTF_8),
            new PrintStream(err, false, StandardCharsets.UTF_8),
            shutdownSignal);
        final int exitCode = PerigeeCommand.execute(terminal, args);

        return new Result(
            exitCode, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }
}
