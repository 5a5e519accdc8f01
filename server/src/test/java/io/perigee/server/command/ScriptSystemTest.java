package io.perigee.server.command;

import io.perigee.journal.JournalContext;
import io.perigee.server.PerigeeServer;
import io.perigee.server.Servers;
import io.perigee.server.terminal.ExitCode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * The verbs and JSON keys that scripts rely on.
 */
@Tag("system")
@Timeout(120)
class ScriptSystemTest
{
    @Test
    void shouldRunAScriptThatReadsJson(@TempDir final Path data) throws IOException
    {
        try (PerigeeServer server = Servers.launch(Servers.context(data)
            .set(JournalContext.SEGMENT_LENGTH, 8 * 1024 * 1024)
            .topic("orders", 1)))
        {
            final String json = " -o json -n " + server.nameServer();
            run(ExitCode.OK, "pub orders buy --key AAPL --tag new" + json);

            assertContains(run(ExitCode.OK, "query --topic orders --key AAPL" + json), "\"properties\":{}");
            assertFalse(run(ExitCode.OK, "sub orders --count 1 --timeout 30" + json).contains("properties"));
            assertContains(run(ExitCode.OK, "topics describe orders --group late" + json), "\"committedOffset\":-1,");
            final String counters = run(ExitCode.OK, "stat --interval 10ms" + json);
            for (final String label : List.of("pulls", "prefetched bytes", "key index files rebuilt"))
            {
                assertContains(counters, "\"label\":\"" + label + "\"");
            }
            run(ExitCode.UNFIT, "journal index rebuild " + data);
        }

        assertContains(run(ExitCode.OK, "journal index rebuild " + data), ": 0 files, keys of the log from 0 to ");
        assertContains(run(ExitCode.OK, "journal index rebuild -o json " + data), "\"damagedStretches\":0}");
        run(ExitCode.USAGE, "journal index");
        run(ExitCode.OK, "journal verify --deep " + data);
        final String queue = "consumequeue/orders/0/00000000000000000000";
        Files.write(data.resolve(queue), new byte[20]);
        assertContains(run(ExitCode.FAILED, "journal verify -o json " + data), "{\"file\":\"" + queue + "\"");
    }

    private static String run(final int exitCode, final String line)
    {
        return Commands.run(line.split(" ")).expect(exitCode).out();
    }

    private static void assertContains(final String text, final String part)
    {
        assertTrue(text.contains(part), text);
    }
}
