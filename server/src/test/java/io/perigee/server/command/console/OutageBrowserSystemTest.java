package io.perigee.server.command.console;

import io.perigee.broker.config.BrokerContext;
import io.perigee.client.Admin;
import io.perigee.journal.JournalContext;
import io.perigee.process.ChildProcess;
import io.perigee.process.JavaCommand;
import io.perigee.server.FreePorts;
import io.perigee.server.PerigeeServer;
import io.perigee.server.PerigeeServerContext;
import io.perigee.server.command.PerigeeCommand;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import static io.perigee.server.command.console.ConsoleFixture.await;
import static org.junit.jupiter.api.Assertions.assertFalse;

/** The broker b0 stays, the process of b1 fails, and b2 is a Raft group that loses members. */
class OutageBrowserSystemTest extends BrowserFixture
{
    @Override
    PerigeeServerContext topics(final PerigeeServerContext context)
    {
        return context.topic("orders", 1);
    }

    @Test
    void shouldShowNoFigureAsCurrentWhileTheConsoleIsFrozen() throws Exception
    {
        try (ReverseProxy proxy = new ReverseProxy())
        {
            open(proxy.serve("127.0.0.1", "/", fixture.console));
            proxy.hold("api/");
            browser.awaitText("#status", "no data");
            browser.awaitText("main.stale", "Overview");

            proxy.release();
            browser.awaitText("main:not(.stale)", "Overview");
        }
    }

    @Test
    void shouldMarkTheFiguresOfAFrozenOrKilledBrokerWhileTheViewStillWaitsForIt() throws Exception
    {
        try (ReverseProxy proxy = new ReverseProxy();
            ChildProcess broker = new ChildProcess("b1", JavaCommand.of(
                List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx1g", "-Dperigee.broker.warm.up=0"),
                PerigeeCommand.class.getName(), List.of("broker", "--nameserver", fixture.server.nameServer(),
                    "--name", "b1", "--port", "0", "--idle", "backoff", "--data", directory.resolve("b1").toString())),
                directory.resolve("b1.out")))
        {
            broker.awaitLine("ready in ", Duration.ofMinutes(2));
            try (Admin admin = fixture.client.admin("b1"))
            {
                admin.createTopic("orders", 1);
            }
            List.of("b0", "b1").forEach((name) -> fixture.createGroup(name, "risk", "orders", 0));
            await(() -> fixture.get("groups?name=risk").at("/rows/0/queues").asInt(0), (count) -> 2 == count);
            open(proxy.serve("127.0.0.1", "/", fixture.console));
            browser.show("group?name=risk", "b1\torders");

            proxy.hold("group?");
            broker.suspend(true);
            try
            {
                browser.awaitText("#faults", "b1");
                assertFalse(browser.awaitText("#status", "fault").contains("healthy"));
                browser.awaitText("main.stale", "Lag\n0");
            }
            finally
            {
                broker.kill();
            }
            proxy.release();
            browser.awaitText("main", "This view lacks b1", "Lag\n≥ 0", "unknown");
        }
    }

    @Test
    void shouldFollowARaftGroupToItsNextLeader() throws Exception
    {
        final int port = FreePorts.find("127.0.0.1", 8);
        final Map<Integer, PerigeeServer> members = new HashMap<>();
        IntStream.rangeClosed(1, 3).forEach((id) -> members.put(id, fixture.addBroker("b2", directory.resolve("m" + id),
            new PerigeeServerContext().set(PerigeeServerContext.BROKER_PORT, port + 2 * id).topic("fills", 1)
                .set(JournalContext.SEGMENT_LENGTH, 16 * 1024 * 1024).set(JournalContext.NEW_LOG_ID, 1L)
                .set(BrokerContext.ELECTION_TIMEOUT, TimeUnit.SECONDS.toNanos(1)).set(BrokerContext.MEMBER_ID, id)
                .set(BrokerContext.MEMBERS, IntStream.rangeClosed(1, 3)
                    .mapToObj((it) -> it + "=127.0.0.1:" + (port + 2 * it)).collect(Collectors.joining(","))))));
        browser.show("topics", "fills");
        browser.show("brokers", "leader", "follower");
        for (int i = 0; i < 3; i++)
        {
            fixture.send("b2", 0, message("fills", "fill", i));
        }
        fixture.createGroup("b2", "desk", "fills", 3);
        browser.show("reset?group=desk&topic=fills&to=1", "reread up to 2 messages");

        final int leaderId = await(() -> members.get(1).broker().leaderId(), (id) -> 0 != id);
        members.remove(leaderId).close();
        browser.awaitText("#faults", "b2");
        await(() -> members.values().iterator().next().broker().leaderId(), (id) -> 0 != id && leaderId != id);
        await(() -> fixture.get("status").get("silent").toString(), (silent) -> !silent.contains("b2"));
        browser.navigate(() -> browser.click("Reset now"));
        browser.awaitText(".figure", "Lag", "2");
        browser.show("messages?topic=fills&key=key-1", "fill", "body-1");
    }
}
