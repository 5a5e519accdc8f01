package io.perigee.server.command;

import io.perigee.server.NameServerProcess;
import io.perigee.server.Servers;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A NameServer, and the brokers b1 and b2 in other processes. Each is in a cluster of its own, such as cluster-b1. */
abstract class TwoBrokersFixture
{
    @TempDir
    Path directory;
    NameServerProcess nameServer;
    ChildCommand first;
    ChildCommand second;

    @BeforeEach
    void launch() throws Exception
    {
        nameServer = Servers.nameServer();
        first = broker("b1");
        second = broker("b2");
        first.awaitLine("ready in ");
        second.awaitLine("ready in ");
    }

    @AfterEach
    void close()
    {
        first.close();
        second.close();
        nameServer.close();
    }

    final ChildCommand broker(final String name) throws IOException
    {
        final Path data = Files.createDirectories(directory.resolve(name));
        return ChildCommand.start(data, List.of(), "broker", "--nameserver", nameServer.address(), "--name", name,
            "--cluster", "cluster-" + name, "--port", "0", "--data", data.resolve("data").toString(),
            "--idle", "backoff");
    }
}
