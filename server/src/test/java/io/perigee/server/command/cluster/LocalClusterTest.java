package io.perigee.server.command.cluster;

import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.ShutdownSignal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class LocalClusterTest
{
    @Test
    void shouldRejectAnotherNumberOfServersThanItHas(@TempDir final Path directory)
    {
        try (LocalCluster cluster = new LocalCluster(directory, true, new ShutdownSignal()))
        {
            cluster.create(2, 3, 0);
        }
        try (LocalCluster cluster = new LocalCluster(directory, true, new ShutdownSignal()))
        {
            cluster.checkCounts(2, 3, null);
            cluster.checkCounts(null, null, null);

            assertTrue(assertThrows(CommandException.class, () -> cluster.checkCounts(null, 5, null)).getMessage()
                .startsWith("--brokers is 3 "));
        }
    }
}
