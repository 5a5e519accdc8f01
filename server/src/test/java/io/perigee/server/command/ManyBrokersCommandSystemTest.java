package io.perigee.server.command;

import io.perigee.client.Admin;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.process.Await;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.terminal.ExitCode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Commands with a NameServer and two brokers in other processes.
 */
@Tag("system")
@Timeout(120)
class ManyBrokersCommandSystemTest extends TwoBrokersFixture
{
    @Test
    @Tag("long")
    void shouldUseAllBrokers() throws Exception
    {
        shouldCreateTopics();
        shouldPublishAndConsume();
        shouldSearch();
        shouldMoveGroups();
        shouldAlterAndDrain();
        shouldSelectClusters();
        second.kill();
        shouldReportLostBroker();
        shouldCompleteTheDeletion();
    }

    @Test
    void shouldMoveTheKeysOfLastValuesOnlyByForce() throws Exception
    {
        run(ExitCode.OK, "topics", "create", "prices", "--cluster", "cluster-b1");
        run(ExitCode.OK, "topics", "last-values", "prices", "--max-keys", "9");
        run(ExitCode.OK, "pub", "prices", "--key-separator", ":", "--lines",
            Files.writeString(directory.resolve("lines"), "a:x\n").toString());

        assertTrue(run(ExitCode.FAILED, "topics", "create", "prices").err().startsWith("error PG-1055: "));
        assertTrue(run(ExitCode.FAILED, "topics", "create", "prices", "--cluster", "cluster-b2").err()
            .startsWith("error PG-1055: "));
        run(ExitCode.OK, "topics", "create", "prices", "--force");
        createAtBoth("prices", 4);
        assertTrue(run(ExitCode.FAILED, "topics", "alter", "prices", "--queues", "5").err()
            .startsWith("error PG-1055: topic 'prices' was not altered"));
        createAtBoth("prices", 4);
        run(ExitCode.OK, "topics", "alter", "prices", "--queues", "5", "--force");
    }

    @Test
    void shouldMapKeysAndReplayedQueuesOverAllBrokers() throws Exception
    {
        createAtBoth("keyed", 2);
        createAtBoth("copy", 2);
        // The hashes of these keys are 0 to 3 modulo 4.
        final String file = Files.writeString(directory.resolve("lines"), "d:x\na:x\nb:x\nc:x\nc:x\n").toString();

        assertEquals(List.of("published 5 messages, 0 failed", "stored b1 keyed/0 offset 0",
            "stored b1 keyed/1 offset 0", "stored b2 keyed/0 offset 0", "stored b2 keyed/1 offset 0",
            "stored b2 keyed/1 offset 1"),
            run(ExitCode.OK, "pub", "keyed", "--lines", file, "--key-separator", ":").lines().stream().sorted()
            .toList());
        run(ExitCode.OK, "replay", "keyed", "--to", "copy", "--speed", "max");
        assertEquals(run(ExitCode.OK, "topics", "describe", "keyed").lines(),
            run(ExitCode.OK, "topics", "describe", "copy").lines());

        // The hash of this key is negative, and SelectMessageQueueByHash takes the second queue.
        assertEquals(-1, "order-2".hashCode() % 4);
        assertEquals("stored b1 keyed/1 offset 1",
            run(ExitCode.OK, "pub", "keyed", "x", "--key", "order-2").lines().get(0));

        first.kill();
        assertEquals("stored b2 keyed/1 offset 2", run(ExitCode.OK, "pub", "keyed", "x", "--key", "c").lines().get(0));
    }

    @Test
    void shouldReplyAtTheOtherBrokersWhileOneIsSilent() throws Exception
    {
        createAtBoth("asked", 4);
        first.kill();

        try (ChildCommand responder = ChildCommand.start(
            directory, List.of(), "reply", "asked", "pong", "--count", "1", "-n", nameServer.address()))
        {
            Await.until(() -> !responder.isAlive() || responder.errors().contains("waiting for requests"));
            responder.checkAlive();

            assertEquals("pong\n",
                run(ExitCode.OK, "request", "asked", "ping", "--broker", "b2", "--timeout", "30s").out());
            assertEquals(ExitCode.PARTIAL, responder.awaitExit());
        }
    }

    @Test
    @Tag("long")
    void shouldReadAndReplyAtABrokerThatWasSilentAtTheStart() throws Exception
    {
        createAtBoth("asked", 1);
        first.kill();

        try (ChildCommand reader = start("sub", "asked", "--from", "latest", "--raw");
            ChildCommand member = start("sub", "asked", "--group", "g", "--raw");
            ChildCommand responder = start("reply", "asked", "pong"))
        {
            for (final ChildCommand command : List.of(reader, member, responder))
            {
                Await.until(() -> command.errors().contains("broker b1 did not answer"));
            }
            first.close();
            first = broker("b1");
            Await.until(() -> responder.errors().contains("b1: connected again"));

            assertEquals("pong\n",
                run(ExitCode.OK, "request", "asked", "ping", "--broker", "b1", "--timeout", "30s").out());
            reader.awaitLine("ping");
            member.awaitLine("ping");
        }
    }

    /** A broker answers before it reports a new topic to the NameServer, so this waits for the whole route. */
    private void createAtBoth(final String topic, final int queues)
    {
        run(ExitCode.OK, "topics", "create", topic, "--queues", Integer.toString(queues));
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext().nameServers(nameServer.address())))
        {
            Await.until(() -> isInRouteAtBoth(client, topic));
        }
    }

    private static boolean isInRouteAtBoth(final PerigeeClient client, final String topic)
    {
        try (Admin admin = client.admin())
        {
            return 2 == admin.brokers(topic).size();
        }
        catch (final PerigeeException ex)
        {
            assertEquals(ErrorCode.TOPIC_NOT_FOUND, ex.code());
            return false;
        }
    }

    private ChildCommand start(final String... arguments) throws IOException
    {
        return ChildCommand.start(Files.createTempDirectory(directory, "command"),
            List.of("perigee.client.nameservers=" + nameServer.address()), arguments);
    }

    private void shouldCreateTopics()
    {
        assertEquals(List.of("created orders with 2 queues at each of b1, b2"),
            run(ExitCode.OK, "topics", "create", "orders", "--queues", "2").lines());
        assertEquals(List.of("exists already: orders with 2 queues at each of b1, b2"),
            run(ExitCode.OK, "topics", "create", "orders", "--queues", "2").lines());
        assertTrue(run(ExitCode.FAILED, "topics", "create", "orders", "--queues", "3").err()
            .startsWith("error PG-1005: topic 'orders' exists with 2 queues at broker b1, not 3"));
        // The NameServer has both routes a moment later.
        while (!run(ExitCode.OK, "topics", "describe", "orders").out().contains("b2"))
        {
            Thread.onSpinWait();
        }
    }

    private void shouldPublishAndConsume()
    {
        assertEquals(List.of("stored b1 orders/0 offset 0", "published 1 messages, 0 failed"),
            run(ExitCode.OK, "pub", "orders", "one", "--broker", "b1", "--queue", "0", "--key", "K").lines());
        for (final String body : new String[]{"two", "three"})
        {
            run(ExitCode.OK, "pub", "orders", body, "--broker", "b2", "--queue", "1", "--key", "K");
        }
        final String unknown = run(ExitCode.UNREACHABLE, "pub", "orders", "x", "--broker", "b3").err();
        assertTrue(unknown.startsWith("error PG-1003: broker 'b3' does not have topic 'orders'"), unknown);

        assertEquals(List.of("TOPIC   QUEUES  MESSAGES", "orders       4         3"),
            run(ExitCode.OK, "topics").lines());
        assertEquals(List.of(
            "BROKER  QUEUE  FIRST  NEXT  MESSAGES",
            "b1          0      0     1         1",
            "b1          1      0     0         0",
            "b2          0      0     0         0",
            "b2          1      0     2         2"), run(ExitCode.OK, "topics", "describe", "orders").lines());

        final List<String> lines = run(ExitCode.OK, "sub", "orders", "--until", "end").lines();
        assertEquals(3, lines.size());
        assertTrue(lines.stream().anyMatch((line) -> line.matches("b1 orders/0 offset 0  .*  one")), lines::toString);
        assertTrue(lines.stream().anyMatch((line) -> line.matches("b2 orders/1 offset 1  .*  three")), lines::toString);
        assertEquals(List.of("two", "three"),
            run(ExitCode.OK, "sub", "orders", "--queue", "1", "--count", "2", "--raw").lines());
        final String json = run(ExitCode.OK, "sub", "orders", "--queue", "1", "--count", "1", "-o", "json").out();
        assertTrue(json.startsWith("{\"topic\":\"orders\",\"broker\":\"b2\",\"queue\":1,\"offset\":0,"), json);
    }

    private void shouldSearch()
    {
        final List<String> found = run(ExitCode.OK, "query", "--topic", "orders", "--key", "K").lines();
        assertEquals(4, found.size(), found::toString);
        assertTrue(found.get(0).startsWith("BROKER  QUEUE  OFFSET"), found::toString);
        assertTrue(found.get(1).startsWith("b2") && found.get(1).endsWith("  three"), found::toString);
        assertTrue(found.get(3).startsWith("b1") && found.get(3).endsWith("  one"), found::toString);
        final Commands.Result newest = run(ExitCode.OK, "query", "--topic", "orders", "--key", "K", "--count", "1");
        assertTrue(newest.lines().get(1).endsWith("  three"), newest.out());
        assertTrue(newest.err().startsWith("There may be older messages"), newest.err());

        final String id = found.get(3).split(" +")[5];
        assertTrue(run(ExitCode.OK, "query", "--id", id).lines().get(1).endsWith("  one"));
        assertEquals(5, run(ExitCode.OK, "query", "--topic", "orders", "--time", "0").lines().size());
    }

    private void shouldMoveGroups()
    {
        assertTrue(run(ExitCode.FAILED, "groups", "reset-offset", "g", "--topic", "orders", "--to", "latest").err()
            .startsWith("error PG-1014: "));
        run(ExitCode.OK, "sub", "orders", "--group", "g", "--count", "3");
        assertEquals(List.of(
            "BROKER  QUEUE  FIRST  NEXT  MESSAGES  COMMITTED  LAG",
            "b1          0      0     1         1          0    1",
            "b1          1      0     0         0          0    0",
            "b2          0      0     0         0          0    0",
            "b2          1      0     2         2          0    2"),
            run(ExitCode.OK, "groups", "reset-offset", "g", "--topic", "orders", "--to", "earliest").lines());

        // Only one queue of b2 reaches these offsets.
        assertEquals(
            List.of("three"), run(ExitCode.OK, "sub", "orders", "--from", "1", "--until", "end", "--raw").lines());
        run(ExitCode.OK, "sub", "orders", "--from", "2", "--until", "end");
        assertTrue(run(ExitCode.FAILED, "groups", "reset-offset", "g", "--topic", "orders", "--to", "3").err()
            .contains("Write an offset up to 2,"));
    }

    private void shouldAlterAndDrain()
    {
        assertEquals(List.of(
            "BROKER  QUEUE  ACCESS  FIRST  NEXT  MESSAGES",
            "b1          0  rw          0     1         1",
            "b1          1  r           0     0         0",
            "b2          0  rw          0     0         0",
            "b2          1  r           0     2         2"),
            run(ExitCode.OK, "topics", "alter", "orders", "--write-queues", "1").lines());
        run(ExitCode.OK, "topics", "alter", "orders", "--queues", "2");

        assertEquals(List.of("broker b1 is drained"), run(ExitCode.OK, "cluster", "drain", "b1").lines());
        final List<String> brokers = run(ExitCode.OK, "cluster", "--interval", "1ms").lines();
        assertTrue(brokers.get(1).startsWith("b1 ") && brokers.get(1).endsWith(" 1  drained"), brokers::toString);
        assertTrue(brokers.get(2).startsWith("b2 ") && brokers.get(2).endsWith(" 2  active"), brokers::toString);
        final String refusal = run(ExitCode.FAILED, "pub", "orders", "x", "--broker", "b1").err();
        assertTrue(refusal.contains("PG-1018"), refusal);
        assertEquals(List.of("broker b1 is active"), run(ExitCode.OK, "cluster", "resume", "b1").lines());
        assertTrue(run(ExitCode.UNREACHABLE, "cluster", "drain", "b3").err()
            .startsWith("error PG-1003: there is no broker 'b3'."));
    }

    private void shouldSelectClusters()
    {
        final List<String> brokers =
            run(ExitCode.OK, "cluster", "--cluster", "cluster-b2", "--interval", "1ms").lines();
        assertEquals(2, brokers.size(), brokers::toString);
        assertTrue(brokers.get(1).startsWith("b2      cluster-b2  master "), brokers::toString);
        assertEquals(List.of("created quotes with 1 queues"),
            run(ExitCode.OK, "topics", "create", "quotes", "--queues", "1", "--cluster", "cluster-b2").lines());
        final String unknown = run(ExitCode.UNREACHABLE, "topics", "create", "quotes", "--cluster", "c").err();
        assertTrue(unknown.startsWith("error PG-1003: there is no cluster 'c'"), unknown);
        assertTrue(unknown.contains("Known clusters: cluster-b1, cluster-b2"), unknown);
    }

    private void shouldCompleteTheDeletion() throws Exception
    {
        assertTrue(run(ExitCode.UNREACHABLE, "groups", "delete", "g").err()
            .startsWith("error PG-1002: group 'g' was deleted, but broker b2 did not answer"));
        assertTrue(run(ExitCode.UNREACHABLE, "topics", "delete", "orders").err()
            .startsWith("error PG-1002: topic 'orders' was not deleted, because broker b2 did not answer"));
        second.close();
        second = broker("b2");
        second.awaitLine("ready in ");
        // The NameServer forgets the former process when the new one has its address.
        while (!Commands.run("topics", "delete", "orders", "--nameserver", nameServer.address()).out()
            .startsWith("deleted orders"))
        {
            Thread.onSpinWait();
        }
        assertTrue(run(ExitCode.FAILED, "topics", "delete", "orders").err().startsWith("error PG-1004: "));
        assertEquals(List.of("deleted g at b2"), run(ExitCode.OK, "groups", "delete", "g").lines());
        assertTrue(run(ExitCode.FAILED, "groups", "delete", "g").err().startsWith("error PG-1014: "));
    }

    private void shouldReportLostBroker()
    {
        final Commands.Result consumed = run(ExitCode.PARTIAL, "sub", "orders", "--until", "end", "--raw");
        assertEquals(List.of("one"), consumed.lines());
        assertEquals("broker b2 did not answer" + System.lineSeparator(), consumed.err());
        assertEquals(List.of("published 1 messages, 0 failed"),
            run(ExitCode.PARTIAL, "replay", "orders", "--to", "orders").lines());
        assertTrue(run(ExitCode.UNREACHABLE, "topics", "create", "trades", "--force").err()
            .startsWith("error PG-1002: topic 'trades' was created, but broker b2 did not answer"));
    }

    private Commands.Result run(final int exitCode, final String... arguments)
    {
        return Commands.runAt(nameServer.address(), arguments).expect(exitCode);
    }
}
