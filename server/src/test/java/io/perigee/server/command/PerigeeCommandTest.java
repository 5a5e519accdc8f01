package io.perigee.server.command;

import io.perigee.server.terminal.DurationConverter;
import io.perigee.server.terminal.ExitCode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class PerigeeCommandTest
{
    @ParameterizedTest
    @ValueSource(strings = {"demo", "dev", "pub", "sub", "topics", "stat", "cluster", "doctor", "journal"})
    void shouldExplainEveryVerb(final String verb)
    {
        final Commands.Result result = Commands.run(verb, "--help");

        assertEquals(ExitCode.OK, result.exitCode());
        assertTrue(result.out().startsWith("Usage: perigee " + verb), result.out());
        assertEquals("", result.err());
    }

    @Test
    void shouldPrintHelp()
    {
        assertTrue(Commands.run("help").out().startsWith("Usage: perigee "));
        assertTrue(Commands.run("help", "pub").out().startsWith("Usage: perigee pub "));
        assertEquals(ExitCode.OK, Commands.run("help").exitCode());
    }

    @Test
    void shouldPrintCompletionOfEveryVerb()
    {
        final String script = Commands.run("completion").out();
        for (final String word : new String[]{"demo", "topics", "reset-offset", "perf", "--until"})
        {
            assertTrue(script.contains(word), word);
        }
    }

    @Test
    void shouldPrintVersion()
    {
        final Commands.Result result = Commands.run("--version");

        assertEquals(ExitCode.OK, result.exitCode());
        assertTrue(result.lines().get(0).startsWith("perigee "), result.out());
    }

    @Test
    void shouldRequireVerb()
    {
        assertUsageError("a verb is missing", "See 'perigee --help'.");
    }

    @Test
    void shouldSuggestVerb()
    {
        assertUsageError("unknown verb 'toppics'.  Did you mean 'topics'?", "See 'perigee --help'.", "toppics");
        assertUsageError("unknown verb 'xyz'", "See 'perigee --help'.", "xyz");
        assertUsageError("unknown verb 'pbu'.  Did you mean 'pub'?", "See 'perigee --help'.", "pbu", "demo", "hello");
        assertUsageError("unknown verb 'foo'", "See 'perigee topics --help'.", "topics", "foo");
        assertUsageError("unknown verb 'foo'", "See 'perigee --help'.", "foo", "--help");
    }

    @Test
    void shouldSuggestOption()
    {
        assertUsageError(
            "unknown option '--flsh'.  Did you mean '--flush'?", "See 'perigee dev --help'.", "dev", "--flsh", "sync");
        assertUsageError(
            "unknown option '--coutn=1'.  Did you mean '--count'?", "See 'perigee sub --help'.",
            "sub", "a", "--coutn=1");
    }

    @Test
    void shouldListChoicesOfOption()
    {
        assertUsageError(
            "invalid value for option '--flush': expected one of [sync, async] (case-insensitive) but was 'never'",
            "See 'perigee dev --help'.", "dev", "--flush", "never");
    }

    @Test
    void shouldRejectTwoBodies()
    {
        assertUsageError(
            "BODY, --lines and --file exclude each other", "See 'perigee pub --help'.",
            "pub", "demo", "x", "--lines", "-");
        assertUsageError(
            "BODY, --lines and --file exclude each other", "See 'perigee pub --help'.",
            "pub", "demo", "--file", "-", "--lines", "-");
    }

    @Test
    void shouldRequirePositiveCount()
    {
        assertUsageError(
            "--count is at least 1, not 0", "See 'perigee sub --help'.", "sub", "demo", "--count", "0");
    }

    @Test
    void shouldRejectInvalidStartPoint()
    {
        for (final String from : new String[]{"middle", "-1x", "2026-11"})
        {
            assertUsageError("invalid value for option '--from': '" + from +
                "' is not earliest, latest, an offset, -N, or a time like 09:30, 2026-11-22T18:31:16Z or -10m",
                "See 'perigee sub --help'.", "sub", "demo", "--from", from);
        }
    }

    @Test
    void shouldRejectOptionsOfOtherSearches()
    {
        final String hint = "See 'perigee query --help'.";
        final String time = "2026-11-22T22:00:00Z";
        assertUsageError(
            "--queue goes with --time only", hint, "query", "--topic", "demo", "--key", "k", "--queue", "0");
        assertUsageError("--queue goes with --time only", hint, "query", "--id", "x", "--queue", "0");
        assertUsageError(
            "--count goes with --key only", hint, "query", "--topic", "demo", "--time", time, "--count", "3");
        assertUsageError("--count goes with --key only", hint, "query", "--id", "x", "--count", "0");
        assertUsageError("--begin goes with --key only", hint, "query", "--id", "x", "--begin", time);
        assertUsageError(
            "--end goes with --key only", hint, "query", "--topic", "demo", "--time", time, "--end", time);
        assertUsageError(
            "--count is 1 to 64, not 65", hint, "query", "--topic", "demo", "--key", "k", "--count", "65");
    }

    @Test
    void shouldReadAPlainDurationAsSeconds()
    {
        assertUsageError(
            "invalid value for option '--timeout': '10q' is not a duration; write it like 500ms, 10s or 2m",
            "See 'perigee sub --help'.", "sub", "demo", "--timeout", "10q");
        assertEquals(30_000, new DurationConverter().convert("30").toMillis());
    }

    @Test
    void shouldReportFailureAsJson()
    {
        final Commands.Result result = Commands.run("pub", "demo", "--lines", "/no/such/file", "-o", "json");

        assertEquals(ExitCode.USAGE, result.exitCode());
        assertEquals("{\"code\":\"PG-0004\"," +
            "\"message\":\"the file /no/such/file cannot be read: there is no such file\"," +
            "\"hint\":\"Name a file that exists and may be read.\"}" + System.lineSeparator(), result.err());
    }

    @Test
    void shouldReportUsageErrorAsJson()
    {
        final Commands.Result result = Commands.run("topics", "-o", "json", "--quues", "3");

        assertEquals(ExitCode.USAGE, result.exitCode());
        assertTrue(result.err().startsWith("{\"code\":\"PG-0003\","), result.err());
    }

    @Test
    void shouldRejectInvalidNameServer()
    {
        final Commands.Result result = Commands.run("topics", "--nameserver", "localhost:port");

        assertEquals(ExitCode.USAGE, result.exitCode());
        assertTrue(result.err().startsWith("error PG-0002: "), result.err());
        assertTrue(result.err().contains("'localhost:port' is not a NameServer address of the form HOST or HOST:PORT"));
    }

    @Test
    void shouldExplainUnreachableNameServer()
    {
        final Commands.Result result = Commands.run("topics", "--nameserver", "no.such.host.invalid:9876,127.0.0.1:1");

        assertEquals(ExitCode.UNREACHABLE, result.exitCode());
        assertTrue(result.err().startsWith("error PG-1001: no NameServer answered: asked no.such.host.invalid:9876 " +
            "(unknown host), 127.0.0.1:1 (nothing listens there)" + System.lineSeparator()), result.err());
        assertTrue(result.err().contains("must be started with --bind"), result.err());
    }

    @Test
    void shouldUseNameServerOfSettings()
    {
        assertTrue(withProperty("perigee.client.nameservers", "127.0.0.1:2", "topics").err()
            .contains("asked 127.0.0.1:2 (nothing listens there)"));
        assertTrue(withProperty("perigee.client.nameservers", "127.0.0.1:2", "topics", "-n", "127.0.0.1:1").err()
            .contains("asked 127.0.0.1:1 (nothing listens there)"));
    }

    @Test
    void shouldListChoicesOfSetting()
    {
        final Commands.Result result = withProperty("perigee.client.transport", "pigeon", "topics");
        assertEquals(ExitCode.USAGE, result.exitCode());
        assertTrue(result.err().startsWith(
            "error PG-0002: perigee.client.transport is pigeon, but must be one of auto, ipc, udp"), result.err());
    }

    private static Commands.Result withProperty(final String name, final String value, final String... args)
    {
        System.setProperty(name, value);
        try
        {
            return Commands.run(args);
        }
        finally
        {
            System.clearProperty(name);
        }
    }

    @Test
    void shouldRejectEmptyDirectory()
    {
        final Commands.Result result = Commands.run("dev", "--data", "", "--port", "0");

        assertEquals(ExitCode.USAGE, result.exitCode());
        assertTrue(result.err().startsWith("error PG-0002: perigee.journal.directory is empty"), result.err());
    }

    @Test
    void shouldRejectUnknownBindHost()
    {
        final Commands.Result result = Commands.run("dev", "--bind", "no.such.host.invalid");

        assertEquals(ExitCode.USAGE, result.exitCode());
        assertTrue(result.err().startsWith(
            "error PG-0002: perigee.transport.bind.host is no.such.host.invalid"), result.err());
    }

    @ParameterizedTest
    @CsvSource({"1us, 1000", "5ms, 5000000", "10s, 10000000000", "2m, 120000000000",
        "1h, 3600000000000", "2d, 172800000000000"})
    void shouldParseDurations(final String text, final long expectedNs)
    {
        assertEquals(expectedNs, new DurationConverter().convert(text).toNanos());
    }

    private static void assertUsageError(final String sentence, final String hint, final String... args)
    {
        final Commands.Result result = Commands.run(args);

        assertEquals("error PG-0003: " + sentence + System.lineSeparator() + "  " + hint + System.lineSeparator(),
            result.err());
        assertEquals(ExitCode.USAGE, result.exitCode());
        assertEquals("", result.out());
    }
}
