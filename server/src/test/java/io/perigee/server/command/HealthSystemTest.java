package io.perigee.server.command;

import io.perigee.broker.config.BrokerContext;
import io.perigee.journal.JournalContext;
import io.perigee.protocol.Obstacle;
import io.perigee.protocol.ReplicaRole;
import io.perigee.server.PerigeeServer;
import io.perigee.server.PerigeeServerContext;
import io.perigee.server.Servers;
import io.perigee.server.metrics.HttpAnswer;
import io.perigee.server.terminal.ExitCode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import static io.perigee.server.PerigeeServerContext.HTTP_ADDRESS;
import static io.perigee.server.PerigeeServerContext.PORT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("system")
@Timeout(60)
class HealthSystemTest
{
    @TempDir
    private Path directory;

    @Test
    void shouldNameEveryReasonInBothChecks() throws IOException
    {
        try (PerigeeServer server = Servers.launch(new PerigeeServerContext()
            .set(JournalContext.DIRECTORY, directory)
            .set(JournalContext.SEGMENT_LENGTH, 8 * 1024 * 1024)
            .set(PORT, 0)
            .set(HTTP_ADDRESS, ":0")))
        {
            final String name = server.context().get(BrokerContext.NAME);
            run(server, ExitCode.OK, "cluster drain " + name);
            run(server, ExitCode.OK, "broker require " + name + " --slaves 1");

            awaitHealth(server, 503, Obstacle.DRAINED.sentence() + "\n" + Obstacle.LACKS_SLAVES.sentence());
            final List<String> lines = run(server, ExitCode.PARTIAL, "cluster health");
            assertEquals(2, lines.size(), lines::toString);
            assertTrue(lines.get(0).endsWith(Obstacle.LACKS_SLAVES.sentence()), lines::toString);
            assertEquals(name + ": " + Obstacle.DRAINED.sentence(), lines.get(1));

            run(server, ExitCode.OK, "broker require " + name + " --slaves 0");
            run(server, ExitCode.OK, "cluster resume " + name);
            awaitHealth(server, 200, "ok");
            assertEquals(List.of("healthy"), run(server, ExitCode.OK, "cluster health"));
        }
    }

    @Test
    @Tag("long")
    void shouldFailAtASlaveWithoutItsMaster() throws IOException
    {
        final PerigeeServer master = Servers.launch(Servers.context(directory.resolve("master")));
        try (PerigeeServer slave = Servers.launch(Servers.context(directory.resolve("slave"))
            .set(PerigeeServerContext.NAMESERVERS, master.nameServer()).set(PerigeeServerContext.BROKER_PORT, 0)
            .set(BrokerContext.ROLE, ReplicaRole.SLAVE).set(HTTP_ADDRESS, ":0")))
        {
            awaitHealth(slave, 200, "ok");
            master.close();
            awaitHealth(slave, 503, "no master: this replica copies no log; start its master, or run 'broker promote'");
        }
        finally
        {
            master.close();
        }
    }

    private static void awaitHealth(final PerigeeServer server, final int status, final String text) throws IOException
    {
        final HttpAnswer expected = new HttpAnswer(status, text + "\n");
        final long endNs = System.nanoTime() + Duration.ofSeconds(10).toNanos();
        HttpAnswer answer;
        do
        {
            answer = HttpAnswer.get(server.httpAddress(), "/health");
        }
        while (!expected.equals(answer) && System.nanoTime() - endNs < 0);

        assertEquals(expected, answer);
    }

    private static List<String> run(final PerigeeServer server, final int exitCode, final String command)
    {
        return Commands.run((command + " -n " + server.nameServer()).split(" ")).expect(exitCode).lines();
    }
}
