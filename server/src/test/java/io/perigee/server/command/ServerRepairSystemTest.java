package io.perigee.server.command;

import io.perigee.broker.config.BrokerContext;
import io.perigee.journal.JournalContext;
import io.perigee.protocol.ReplicaRole;
import io.perigee.server.PerigeeServer;
import io.perigee.server.PerigeeServerContext;
import io.perigee.server.Servers;
import io.perigee.server.terminal.ExitCode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** A master that runs in one process with its NameServer, and has a slave. */
@Tag("system")
@Timeout(60)
class ServerRepairSystemTest
{
    private static final int SEGMENT_LENGTH = 1024 * 1024;
    private static final int FILLER_LENGTH = SEGMENT_LENGTH / 8;
    private static final String BODY = "on both disks";

    @TempDir
    private Path directory;

    @Test
    void shouldRepairFromTheSlave() throws IOException
    {
        try (PerigeeServer master = Servers.launch(context("master").set(BrokerContext.REQUIRED_SLAVES, 1));
            PerigeeServer slave = Servers.launch(context("slave").set(BrokerContext.ROLE, ReplicaRole.SLAVE)
                .set(PerigeeServerContext.NAMESERVERS, master.nameServer()).set(PerigeeServerContext.BROKER_PORT, 0)))
        {
            run(slave, "cluster", "health", "--wait", "20s");
            run(master, "topics", "create", "orders");
            run(master, "topics", "create", "filler");
            run(master, "pub", "orders", BODY);
            final String filler = "x".repeat(FILLER_LENGTH);
            for (int i = 0; i < 2 * SEGMENT_LENGTH / FILLER_LENGTH; i++)
            {
                run(master, "pub", "filler", filler);
            }
            damage(directory.resolve("master/commitlog/00000000000000000000"));

            assertEquals(List.of(BODY), run(master, "sub", "orders", "--until", "end", "--raw"));
        }
    }

    private PerigeeServerContext context(final String name)
    {
        return Servers.context(directory.resolve(name)).set(JournalContext.SEGMENT_LENGTH, SEGMENT_LENGTH)
            .set(BrokerContext.MAX_MESSAGE_LENGTH, FILLER_LENGTH);
    }

    private static List<String> run(final PerigeeServer server, final String... args)
    {
        return Commands.runAt(server.nameServer(), args).expect(ExitCode.OK).lines();
    }

    private static void damage(final Path segment) throws IOException
    {
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw"))
        {
            file.seek(Files.readString(segment, StandardCharsets.ISO_8859_1).indexOf(BODY));
            file.write('X');
        }
    }
}
