package io.perigee.server.command;

import io.perigee.client.producer.DefaultMQProducer;
import io.perigee.client.producer.SendStatus;
import io.perigee.common.message.Message;
import io.perigee.process.Await;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.NameServerProcess;
import io.perigee.server.Servers;
import io.perigee.server.terminal.ExitCode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * A master and a slave in processes of their own, and the commands of their operator.
 */
@Tag("system")
@Timeout(180)
class ReplicationSystemTest
{
    @TempDir
    private Path directory;
    private final NameServerProcess nameServer = Servers.nameServer();
    private final List<ChildCommand> brokers = new ArrayList<>();

    @AfterEach
    void close()
    {
        brokers.forEach(ChildCommand::close);
        nameServer.close();
    }

    @Test
    @Tag("long")
    void shouldReplaceADeadMasterAndKeepWhatOnlyItHad() throws Exception
    {
        final ChildCommand master = startMaster();
        final ChildCommand slave = startSlave();
        final String id = publish("in both");
        assertTrue(run("broker", "promote", "b1").err().contains(ErrorCode.MASTER_ALIVE.label()));
        slave.close();
        assertTrue(run("pub", "orders", "in one").err().contains(ErrorCode.SLAVE_NOT_AVAILABLE.label()));
        master.close();

        start("second", "--of", "b1");
        Await.until(() -> run("cluster", "--interval", "1ms").out().contains("no master"));
        run("broker", "promote", "b1").expect(ExitCode.OK);
        assertEquals(ExitCode.OK, run("pub", "orders", "later").exitCode());
        assertEquals(List.of("in both", "later"), messages());
        assertFound(id, "in both");

        final ChildCommand old = start("first", "--name", "b1");
        Await.until(() -> old.errors().contains("following"));
        final String dump = Commands.run(old.errors().split("'")[1].split(" ")).out();
        assertTrue(dump.contains("in one"), dump);
        assertFalse(dump.contains("in both"), dump);
    }

    @Test
    @Tag("long")
    void shouldPromoteAMirrorOnlyIfItIsNamed() throws Exception
    {
        final ChildCommand master = startMaster();
        final ChildCommand mirror = start("second", "--role", "mirror", "--of", "b1");
        Await.until(() -> mirror.errors().contains("following"));
        Await.until(() -> run("cluster", "--interval", "1ms").out().contains("mirror"));
        master.terminate();

        assertTrue(run("broker", "promote", "b1").err().contains("only mirrors"));
        final String id = Files.readString(directory.resolve("second/data/role")).split(" ")[1];
        run("broker", "promote", "b1", "--id", id).expect(ExitCode.OK);
    }

    @Test
    @Tag("long")
    void shouldDeliverWaitingMessagesWhenFewerSlavesAreRequired() throws Exception
    {
        startMaster();
        final DefaultMQProducer producer = new DefaultMQProducer("producers");
        producer.setNamesrvAddr(nameServer.address());
        producer.start();
        try
        {
            assertEquals(SendStatus.SLAVE_NOT_AVAILABLE,
                producer.send(new Message("orders", "waits".getBytes())).getSendStatus());
        }
        finally
        {
            producer.shutdown();
        }
        assertEquals(List.of(), messages());
        assertEquals(ExitCode.PARTIAL, run("cluster", "--interval", "1ms").exitCode());

        assertEquals(ExitCode.OK, run("broker", "require", "b1", "--slaves", "0").exitCode());
        Await.until(() -> List.of("waits").equals(messages()));
    }

    @Test
    @Tag("long")
    void shouldServeReadersWhileEachOfAPairIsRestarted() throws Exception
    {
        final ChildCommand master = startMaster();
        startSlave().terminate();
        startSlave();
        final String id = publish("one");
        master.terminate();
        assertEquals(List.of("one"), messages());
        assertFound(id, "one");

        start("first", "--name", "b1", "--required-slaves", "1");
        awaitFollowing();
        assertEquals(ExitCode.OK, run("pub", "orders", "two").exitCode());
        assertEquals(List.of("one", "two"), messages());
    }

    private ChildCommand startMaster() throws IOException
    {
        final ChildCommand master = start("first", "--name", "b1", "--required-slaves", "1");
        Await.until(() -> ExitCode.OK == run("topics", "create", "orders", "--queues", "1").exitCode());
        return master;
    }

    private ChildCommand startSlave() throws IOException
    {
        final ChildCommand slave = start("second", "--role", "slave", "--of", "b1");
        awaitFollowing();
        return slave;
    }

    private void awaitFollowing()
    {
        Await.until(() ->
        {
            final Commands.Result cluster = run("cluster", "--interval", "1ms");
            return ExitCode.OK == cluster.exitCode() && cluster.out().contains("following");
        });
    }

    private ChildCommand start(final String host, final String... options) throws IOException
    {
        final Path home = Files.createDirectories(directory.resolve(host));
        final ChildCommand broker = ChildCommand.start(home, List.of("perigee.client.transport=udp"), Stream.concat(
            Stream.of("broker", "-n", nameServer.address(), "--port", "0", "--idle", "backoff",
                "--data", home.resolve("data").toString()),
            Stream.of(options)).toArray(String[]::new));
        brokers.add(broker);
        return broker;
    }

    /** Returns the offset message id. */
    private String publish(final String body)
    {
        final Commands.Result result = run("pub", "orders", body, "-o", "json").expect(ExitCode.OK);
        return result.out().split("\"id\":\"|\"}")[1];
    }

    private void assertFound(final String id, final String body)
    {
        final Commands.Result result = run("query", "--id", id);
        assertTrue(result.out().contains(id) && result.out().contains(body), result.out() + result.err());
    }

    private List<String> messages()
    {
        final Commands.Result read = run("sub", "orders", "--until", "end", "--raw").expect(ExitCode.OK);
        return read.lines();
    }

    private Commands.Result run(final String... args)
    {
        return Commands.runAt(nameServer.address(), args);
    }
}
