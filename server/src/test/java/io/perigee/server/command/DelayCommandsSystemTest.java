package io.perigee.server.command;

import io.perigee.server.PerigeeServer;
import io.perigee.server.Servers;
import io.perigee.server.terminal.ExitCode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Base64;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Delayed messages of {@code pub}, and {@code recall}. Arguments are separated by spaces. */
@Tag("system")
@Timeout(60)
class DelayCommandsSystemTest
{
    @TempDir
    private Path directory;

    @Test
    void shouldRecallByTheHandleThatPubPrints()
    {
        try (PerigeeServer server = Servers.launch(Servers.context(directory).topic("orders", 1)))
        {
            final String recalled = handle(run(server, "pub orders recalled --delay 4s"));
            assertEquals("recalled a message of orders\n", run(server, "recall " + recalled).expect(ExitCode.OK).out());
            final String kept = handle(run(server, "pub orders kept --delay 4s"));

            for (final String damaged : new String[]{"none", kept.substring(0, kept.length() - 1), mistyped(kept)})
            {
                assertTrue(run(server, "recall " + damaged).expect(ExitCode.FAILED).err().contains("is not valid"));
            }
            assertEquals("kept,", run(server, "sub orders --count 1 -f %v,").expect(ExitCode.OK).out());
            assertTrue(run(server, "recall " + kept).expect(ExitCode.FAILED).err().contains("PG-1032"));
        }
    }

    private static String handle(final Commands.Result published)
    {
        final String line = published.expect(ExitCode.OK).lines().get(0);
        assertTrue(line.startsWith("stored orders/0 delayed, recall handle "), line);
        return line.substring(line.lastIndexOf(' ') + 1);
    }

    /** Change the last digit of the position. */
    private static String mistyped(final String handle)
    {
        final byte[] bytes = Base64.getUrlDecoder().decode(handle);
        bytes[bytes.length - 2] ^= 1;
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    private static Commands.Result run(final PerigeeServer server, final String command)
    {
        return Commands.runAt(server.nameServer(), command.split(" "));
    }
}
