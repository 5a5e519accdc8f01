package io.perigee.server.command;

import io.perigee.process.Await;
import io.perigee.server.terminal.ExitCode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Commands while one of two brokers is away, and while a topic gains one. */
@Tag("system")
@Timeout(120)
class AwayBrokerCommandSystemTest extends TwoBrokersFixture
{
    @Test
    void shouldNameTheBrokerUntilItIsRemoved()
    {
        run(ExitCode.OK, "topics create orders");
        run(ExitCode.OK, "topics create local --cluster cluster-b1");
        run(ExitCode.OK, "pub orders one --broker b1");
        run(ExitCode.OK, "pub orders two --broker b2");
        run(ExitCode.OK, "sub orders --group risk --until end");
        second.terminate();
        second.awaitExit();

        for (final String partial : List.of("sub orders --until end", "topics", "topics describe orders", "groups",
            "groups describe risk", "topics last-values orders", "query --topic orders --time 0", "transactions",
            "clients", "cluster --interval 1ms", "cluster health", "stat --interval 1ms", "stat latency"))
        {
            assertNamesAbsence(run(ExitCode.PARTIAL, partial));
        }
        for (final String refused : List.of("query --topic orders --key k", "topics alter orders --queues 8",
            "groups reset-offset risk --topic orders --to earliest", "topics create fills", "cluster drain b2",
            "topics delete orders", "cluster transfer-leader b2"))
        {
            assertNamesAbsence(run(ExitCode.UNREACHABLE, refused));
        }
        assertTrue(run(ExitCode.PARTIAL, "cluster --interval 1ms").lines().get(2).matches("b2 .* away"));
        assertEquals(List.of(), run(ExitCode.PARTIAL, "sub orders --group risk --until end").lines());
        run(ExitCode.OK, "topics describe local");
        run(ExitCode.OK, "cluster drain b1");
        assertTrue(Commands.runAt(nameServer.address(), "pub", "local", "x").err().contains("cluster resume b1"));
        run(ExitCode.OK, "cluster resume b1");
        assertNamesAbsence(Commands.runAt(nameServer.address(), "pub", "orders", "x", "--broker", "b2"));
        assertTrue(run(ExitCode.FAILED, "topics describe order").err().contains("Did you mean 'orders'?"));

        assertFalse(run(ExitCode.PARTIAL, "topics").out().contains("fills"));

        run(ExitCode.UNREACHABLE, "topics last-values orders --max-keys 10");
        assertTrue(run(ExitCode.FAILED, "cluster remove b2").err().contains("PG-1055"));
        run(ExitCode.OK, "cluster remove b2 --force");
        assertEquals(List.of("healthy"), run(ExitCode.OK, "cluster health").lines());
        assertEquals(List.of("one"), run(ExitCode.OK, "sub orders --until end --raw").lines());
        assertEquals(1 + 4, run(ExitCode.OK, "topics describe orders").lines().size());
    }

    @Test
    void shouldLetARemovedBrokerJoinOnlyByACommand() throws Exception
    {
        run(ExitCode.OK, "topics create prices --queues 2");
        run(ExitCode.OK, "topics last-values prices --max-keys 10");
        run(ExitCode.OK, "pub prices old --key b");
        second.terminate();
        second.awaitExit();
        run(ExitCode.OK, "cluster remove b2 --force");
        second = broker("b2");
        Await.until(() -> Commands.runAt(nameServer.address(), "cluster", "health").out().contains("removed: "));

        assertEquals(List.of(), run(ExitCode.OK, "sub prices --last-values --until end --raw").lines());
        assertTrue(run(ExitCode.FAILED, "cluster resume b2").err().contains("PG-1055"));
        run(ExitCode.OK, "cluster resume b2 --force");
        run(ExitCode.OK, "cluster health --wait 10s");
        Await.until(() -> 1 + 4 == run(ExitCode.OK, "topics describe prices").lines().size());
        assertEquals(List.of("old"), run(ExitCode.OK, "sub prices --last-values --until end --raw").lines());
    }

    @Test
    void shouldAdmitANewLogUnderTheNameOfARemovedBroker() throws Exception
    {
        run(ExitCode.OK, "topics create orders --queues 2");
        second.terminate();
        second.awaitExit();
        run(ExitCode.OK, "cluster remove b2");
        Files.move(directory.resolve("b2"), directory.resolve("lost"));
        second = broker("b2");
        second.awaitLine("ready in ");

        run(ExitCode.OK, "topics create orders --queues 2");
        Await.until(() -> 1 + 4 == run(ExitCode.OK, "topics describe orders").lines().size());
        run(ExitCode.OK, "cluster health");
    }

    @Test
    void shouldNameTheTopicsThatANewLogLacks() throws Exception
    {
        run(ExitCode.OK, "topics create orders --queues 2");
        run(ExitCode.OK, "topics last-values orders --max-keys 77");
        Stream.of("a", "b", "c", "d").forEach((key) -> run(ExitCode.OK, "pub orders 1 --key " + key));
        second.terminate();
        second.awaitExit();
        Files.move(directory.resolve("b2"), directory.resolve("lost"));
        second = broker("b2");
        second.awaitLine("ready in ");

        assertEquals(List.of("b2: its new log lacks a former topic. Run 'perigee topics create orders --queues 2'."),
            run(ExitCode.PARTIAL, "cluster health").lines());
        run(ExitCode.OK, "topics create orders --queues 2");
        run(ExitCode.OK, "cluster health --wait 10s");
        assertEquals(2, run(ExitCode.OK, "topics last-values orders").lines().stream()
            .filter((line) -> line.contains(" 77 ")).count());
    }

    @Test
    @Tag("long")
    void shouldReadAndReplyAtABrokerThatTheTopicGains() throws Exception
    {
        run(ExitCode.OK, "topics create asked --cluster cluster-b1");
        run(ExitCode.OK, "pub asked one");
        try (ChildCommand reader = start("sub", "asked", "--raw");
            ChildCommand responder = start("reply", "asked", "pong"))
        {
            reader.awaitLine("one");
            Await.until(() -> responder.errors().contains("waiting for requests"));
            run(ExitCode.OK, "topics create asked");

            Await.until(() -> "pong\n".equals(Commands.runAt(
                nameServer.address(), "request", "asked", "ping", "--broker", "b2", "--timeout", "1s").out()));
            reader.awaitLine("ping");
        }
    }

    private static void assertNamesAbsence(final Commands.Result result)
    {
        assertTrue((result.out() + result.err()).contains("perigee cluster remove b2"), result::toString);
    }

    private Commands.Result run(final int exitCode, final String line)
    {
        return Commands.runAt(nameServer.address(), line.split(" ")).expect(exitCode);
    }

    private ChildCommand start(final String verb, final String topic, final String argument) throws IOException
    {
        return ChildCommand.start(Files.createDirectories(directory.resolve(verb)), List.of(),
            verb, topic, argument, "-n", nameServer.address());
    }
}
