package io.perigee.server.command.machine;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import static io.perigee.server.command.machine.Finding.Result.OK;
import static io.perigee.server.command.machine.Finding.Result.WARNING;
import static org.junit.jupiter.api.Assertions.assertEquals;

class LogoutCheckTest
{
    @TempDir
    private Path root;

    @Test
    void shouldWarnOnlyAnOrdinaryUserWhoseMemoryLogindRemoves() throws IOException
    {
        assertEquals(OK, resultFor(1000));
        write("run/systemd/seats/seat0", "");
        write("etc/systemd/logind.conf", "[Login]\n#RemoveIPC=no\n");
        assertEquals(WARNING, resultFor(1000));
        assertEquals(OK, resultFor(999));

        write("usr/lib/systemd/logind.conf.d/10-ipc.conf", "[Login]\nRemoveIPC = no\n");
        assertEquals(OK, resultFor(1000));
        write("etc/systemd/logind.conf.d/10-ipc.conf", "[Login]\n");
        assertEquals(WARNING, resultFor(1000));

        write("var/lib/systemd/linger/trader", "");
        assertEquals(OK, resultFor(1000));
    }

    private Finding.Result resultFor(final int userId)
    {
        return LogoutCheck.run(root, userId, "trader").result();
    }

    private void write(final String name, final String text) throws IOException
    {
        Files.createDirectories(root.resolve(name).getParent());
        Files.writeString(root.resolve(name), text);
    }
}
