package io.perigee.faultlab.group;

import io.perigee.faultlab.FaultlabCommand;
import io.perigee.server.terminal.ExitCode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("system")
@Tag("long")
@Timeout(180)
class FailoverTest
{
    @Test
    void shouldKeepAllMessagesWhenLeadersAreKilled(@TempDir final Path state)
    {
        final StringWriter out = new StringWriter();

        final int exitCode = FaultlabCommand.newCommandLine().setOut(new PrintWriter(out)).setErr(new PrintWriter(out))
            .execute("failover", "--runs", "2", "--rate", "100", "--state", state.toString());

        assertEquals(ExitCode.OK, exitCode, out::toString);
        assertTrue(out.toString().contains("of 2 within 1 s"), out::toString);
        assertTrue(out.toString().contains("2 passed, 0 failed"), out::toString);
    }

    @Test
    void shouldEndTransactionsOnceWhenGatewaysAreKilled(@TempDir final Path state)
    {
        final StringWriter out = new StringWriter();

        final int exitCode = FaultlabCommand.newCommandLine().setOut(new PrintWriter(out)).setErr(new PrintWriter(out))
            .execute("gateway-kills", "--kills", "1", "--rate", "100", "--state", state.toString());

        assertEquals(ExitCode.OK, exitCode, out::toString);
        assertTrue(out.toString().contains("commits answered with success across a kill"), out::toString);
    }

    @Test
    void shouldDeliverAllKindsOfMessages(@TempDir final Path state)
    {
        final StringWriter out = new StringWriter();

        final int exitCode = FaultlabCommand.newCommandLine().setOut(new PrintWriter(out)).setErr(new PrintWriter(out))
            .execute("mixed", "--secure", "--minutes", "0.2", "--rate", "100", "--state", state.toString());

        assertEquals(ExitCode.OK, exitCode, out::toString);
        assertTrue(out.toString().contains("outputs of a service"), out::toString);
    }

    @Test
    void shouldKeepTheLeaderWhenManyClientsConnect(@TempDir final Path state)
    {
        final StringWriter out = new StringWriter();

        final int exitCode = FaultlabCommand.newCommandLine().setOut(new PrintWriter(out)).setErr(new PrintWriter(out))
            .execute("connects", "--secure", "--leader-only", "--runs", "1", "--rate", "200",
                "--state", state.toString());

        assertEquals(ExitCode.OK, exitCode, out::toString);
    }
}
