package io.perigee.server.command.console;

import io.perigee.broker.config.BrokerContext;
import io.perigee.client.Admin;
import io.perigee.client.ClientContext;
import io.perigee.client.ClientCounters;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.common.message.Message;
import io.perigee.journal.JournalContext;
import io.perigee.server.PerigeeServerContext;
import org.agrona.CloseHelper;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

import static io.perigee.server.command.console.ConsoleFixture.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Uses the page in Chromium as an operator does. The steps are one test, because a browser starts slowly.
 */
@Tag("system")
@Timeout(180)
class ConsoleBrowserSystemTest
{
    private static final String TOKEN = "token-of-the-operator";
    private static final String MARKUP = "<img/src=x/onerror=document.title='owned'><script>alert(1)</script>";
    private static final long ABOVE_DOUBLE = 9_007_199_254_740_993L;

    @TempDir
    private Path directory;
    private Browser browser;
    private ConsoleFixture fixture;

    @BeforeEach
    void launch() throws Exception
    {
        browser = new Browser(directory);
        fixture = new ConsoleFixture(directory, new PerigeeServerContext().topic("orders", 1).topic("quotes", 2)
            .set(BrokerContext.ADMIN_TOKEN, TOKEN));
        fixture.send(0, new Message("orders", "", "sbe", Orders.order(ABOVE_DOUBLE, "AAPL", 100, "desk-7").array()));
        fixture.send(0, new Message("orders", "", "json", ("{\"id\":" + ABOVE_DOUBLE + "}").getBytes(UTF_8)));
        final Message hostile =
            new Message("orders", "t" + MARKUP, "k" + MARKUP, (MARKUP + '\u202e').getBytes(UTF_8));
        hostile.putUserProperty("n" + MARKUP, "v" + MARKUP);
        fixture.send(0, hostile);
        fixture.createGroup("risk", "orders", 2);
    }

    @AfterEach
    void close()
    {
        CloseHelper.closeAll(browser, fixture);
    }

    @Test
    void shouldServeAnOperator() throws Exception
    {
        browser.emulate(1280, 800, "light");
        browser.open(fixture.console.link());
        browser.awaitText("#status", "may make changes", "healthy");

        shouldUpdateSortAndSearchLists();
        shouldDecodeBodies();
        shouldShowMarkupAsText();
        shouldResetOnlyIfWritesAreAllowed();
        shouldFollowATag();
        shouldResendDeadLetters();
        shouldFollowAndSearchLastValues();
        shouldFollowAndSearchDelayedMessages();
        shouldCreateATopicAndSendToIt();
        shouldShowTheSubscriptionOfMembers();
        shouldShowAndDisconnectASlowSubscriberWithoutAGroup();
        shouldSearchSettingsAndHideSecrets();
        shouldDrawLatencies();
        shouldFitNarrowScreens();
        assertEquals(List.of(), browser.errors());

        shouldRejectOtherHostNames();
        shouldMarkOldData();
    }

    private void shouldUpdateSortAndSearchLists() throws Exception
    {
        browser.click("Topics");
        browser.awaitText("tbody tr", "orders\t1\t3\t");
        for (int i = 0; i < 4; i++)
        {
            fixture.send(1, new Message("quotes", new byte[1]));
        }
        browser.click("Messages");
        browser.awaitText("tbody tr", "quotes\t2\t4\t");

        browser.type("search", "ORD");
        browser.awaitText("h1", "1 of 2");
        assertFalse(browser.awaitText("tbody", "orders").contains("quotes"));
        browser.click("orders");
        browser.awaitText("main", "Queue 0", "risk", "no members");
    }

    private void shouldShowTheSubscriptionOfMembers()
    {
        final Subscription subscription = new Subscription().group("desk").topic("quotes").tags("bid", MARKUP);
        try (Subscriber member = fixture.client.addSubscriber(subscription.topic("orders")))
        {
            member.awaitConnected(Duration.ofSeconds(20));
            browser.show("group?name=desk", "quotes (tags bid, " + MARKUP + "); orders");
        }
    }

    private void shouldShowAndDisconnectASlowSubscriberWithoutAGroup()
    {
        try (PerigeeClient client = PerigeeClient.connect(
            new ClientContext().nameServers(fixture.server.nameServer()).clientId(MARKUP + '\u202e'));
            Subscriber slow = client.addSubscriber(new Subscription().topic("fills").fromEarliest()))
        {
            final AtomicBoolean isPolled = new AtomicBoolean(true);
            final CompletableFuture<?> polls = CompletableFuture.runAsync(() ->
            {
                final IdleStrategy idle = new BackoffIdleStrategy();
                while (isPolled.get())
                {
                    idle.idle(slow.poll((message) -> {}, 0));
                }
            }, (task) -> new Thread(task).start());
            try
            {
                shouldShowAndDisconnect(client.counters());
            }
            finally
            {
                isPolled.set(false);
                polls.join();
            }
        }
    }

    private void shouldShowAndDisconnect(final ClientCounters counters)
    {
        final String name = MARKUP + "\\u202e";
        browser.show("topic?name=fills", "Clients that write or read it", name, "No group consumes");
        browser.click("Clients");
        browser.awaitText("tbody tr", name, "ipc", "fills", "\t1");
        browser.click("<script>");
        browser.awaitText("main", name, "Lag\n1", "Process\t" + ProcessHandle.current().pid(), "Reads\tfills");
        browser.click("Disconnect");
        browser.awaitText("main", "End 2 connections");
        assertEquals(0, counters.reconnects());
        browser.click("Disconnect now");
        browser.awaitText("main", "Disconnected " + name);
        ConsoleFixture.await(counters::reconnects, (count) -> 1 == count);
        assertEquals(0, browser.run("return document.querySelectorAll('main img, main script').length").asInt());
        assertEquals("Perigee", browser.run("return document.title").asString());

        browser.show("client?id=0000000000", "The client is not connected");
    }

    private void shouldSearchSettingsAndHideSecrets()
    {
        browser.show("brokers", "Settings");
        browser.click("Settings");
        assertFalse(browser.awaitText("main", "perigee.broker.admin.token\t*** not the default",
            JournalContext.SEGMENT_LENGTH + "\t", PerigeeServerContext.PORT + "\t").contains(TOKEN));
        browser.type("search", "ADMIN.TOKEN");
        browser.awaitText("main", "1 setting");
    }

    private void shouldDecodeBodies()
    {
        browser.click("Messages");
        browser.awaitText("main", "3 of 3 messages");
        browser.click("NewOrder");
        browser.awaitText("pre", "\"orderId\": " + ABOVE_DOUBLE, "\"side\": \"SELL\"", "\"account\": \"desk-7\"");
        browser.click("Hex");
        browser.awaitText("pre", "000000  0d 00 01 00 4d 00", "AAPL");

        browser.type("key", "json\n");
        browser.awaitText("main", "1 message found");
        browser.awaitText("pre", "{\n  \"id\": " + ABOVE_DOUBLE + "\n}");
    }

    private void shouldShowMarkupAsText()
    {
        browser.show("messages?topic=orders&queue=0&offset=2");
        browser.awaitText("pre", MARKUP + "\\u202e");
        browser.awaitText("dl", "Keys\nk" + MARKUP, "Tag\nt" + MARKUP, "n" + MARKUP + "\nv" + MARKUP);
        assertEquals(0, browser.run("return document.querySelectorAll('main img, main script').length").asInt());
        assertEquals("Perigee", browser.run("return document.title").asString());
    }

    private void shouldResetOnlyIfWritesAreAllowed()
    {
        try (ConsoleServer readOnly = fixture.openConsole(false))
        {
            browser.open(readOnly.link());
            browser.awaitText("#status", "read-only", "healthy");
            browser.show("group?name=risk", "no members");
            browser.click("Reset offsets");
            browser.type("to", "earliest\n");
            browser.awaitText("main", "will reread up to 2 messages and skip no message", "read-only");
            assertTrue(browser.run("return document.querySelector('.danger').disabled").asBoolean());
            // The page polls its console, so it must be left before that is closed.
            browser.open(fixture.console.link());
        }

        browser.awaitText("#status", "may make changes");
        assertEquals("#/", browser.run("return location.hash").asString());
        browser.show("reset?group=risk&topic=orders&to=latest", "will reread no message and skip up to 1 message");
        assertEquals(2, committedOffset());
        browser.click("Reset now");
        browser.awaitText(".figure", "Lag\n0");
        assertEquals(3, committedOffset());
    }

    private void shouldFollowATag() throws Exception
    {
        browser.show("messages?topic=quotes", "Stored (UTC)", "Queue and offset", "Body");
        browser.type("tag", "bid\n");
        browser.awaitText("main", "No message matches");
        browser.click("Live tail");
        browser.awaitText("main", "Stop live tail");
        fixture.send(0, new Message("quotes", "ask", "unwanted".getBytes(UTF_8)));
        fixture.send(1, new Message("quotes", "bid", MARKUP.getBytes(UTF_8)));

        assertFalse(browser.awaitText("main", MARKUP).contains("unwanted"));
    }

    private void shouldResendDeadLetters() throws Exception
    {
        fixture.createDeadLetter("risk", new Message("orders", new byte[1]));
        browser.show("group?name=risk", "Waiting retries\n0", "Dead letters\n1");
        browser.click("Show or resend");
        browser.awaitText("main", "1 dead letter");
        browser.click("Resend now");
        browser.awaitText("main", "Resent 1 dead letter");
        browser.show("group?name=risk", "Waiting retries\n1", "Dead letters\n0");
    }

    private void shouldCreateATopicAndSendToIt()
    {
        browser.show("topics", "orders");
        browser.click("New topic");
        browser.awaitText("main", "Queues at each broker");
        browser.type("name", "fills\n");
        browser.awaitText("main", "Created fills");

        browser.show("topic?name=fills", "Queue 3");
        browser.click("Test message");
        browser.awaitText("main", "All consumers");
        browser.type("key", "c");
        browser.type("body", MARKUP + " 1+1&2\n");
        browser.awaitText("main", "Stored at offset 0 of queue 3 at b0");
        browser.click("Show it");
        browser.awaitText("main", MARKUP + " 1+1&2");
        assertEquals(0, browser.run("return document.querySelectorAll('main img, main script').length").asInt());
    }

    private void shouldFollowAndSearchLastValues() throws Exception
    {
        try (Admin admin = fixture.client.admin())
        {
            admin.createTopic("prices", 1);
            admin.keepLastValues("prices", 200, 1024);
        }
        fixture.send(0, new Message("prices", "t" + MARKUP, "a" + MARKUP, (MARKUP + '\u202e').getBytes(UTF_8)));
        for (int i = 100; i < 210; i++)
        {
            fixture.send(0, new Message("prices", "", "fx." + i, "1.0841".getBytes(UTF_8)));
        }
        browser.show("topic?name=prices", "Limit of keys");
        browser.click("Last values");
        browser.awaitText("main", "The first 100 of 111 keys", MARKUP + "\\u202e");
        assertEquals(0, browser.run("return document.querySelectorAll('main img, main script').length").asInt());

        browser.type("search", "X.209");
        browser.awaitText("tbody tr", "fx.209", "1.0841");
        fixture.send(0, new Message("prices", "", "fx.209", "1.0843".getBytes(UTF_8)));
        browser.awaitText("tbody tr", "fx.209", "1.0843");
    }

    private void shouldFollowAndSearchDelayedMessages() throws Exception
    {
        browser.show("topic?name=quotes", "Queue 0");
        browser.click("Delayed");
        browser.awaitText("main", "No message waits");
        for (int i = 0; i <= 100; i++)
        {
            final Message message =
                new Message("quotes", "t" + MARKUP, "order-" + i, ("b" + MARKUP).getBytes(UTF_8));
            message.setDelayTimeSec(3600 + i);
            fixture.send(0, message);
        }
        browser.awaitText("main", "100 waiting messages on this page", "t" + MARKUP, "b" + MARKUP);
        assertEquals(0, browser.run("return document.querySelectorAll('main img, main script').length").asInt());

        browser.click("Later");
        browser.awaitText("tbody tr", "order-100");
        browser.click("First");
        browser.awaitText("tbody tr", "order-0");
        browser.type("search", "-42");
        browser.awaitText("main", "1 waiting message", "order-42");
    }

    private void shouldDrawLatencies() throws Exception
    {
        final String samples = "return +document.querySelector('tbody tr:nth-child(2) .wide').innerText";
        browser.show("latency?window=0", "received", "appended", "handled");
        final int before = browser.run(samples).asInt();
        // More than the interval of the broker's samples.
        for (int i = 0; i < 128; i++)
        {
            fixture.send(0, new Message("quotes", new byte[1]));
        }

        await(() -> browser.run(samples).asInt(), (count) -> count > before);
        await(() -> browser.run("return [...document.querySelectorAll('.line.c1')].map((line) => " +
            "/^M[\\d. L]+h0/.test(line.getAttribute('d')))").toString(), "[true,true,true]"::equals);
    }

    private void shouldFitNarrowScreens()
    {
        browser.emulate(390, 800, "dark");
        for (final String view : List.of("", "latency", "topics", "topic?name=orders", "messages?topic=orders&count=1",
            "groups", "group?name=risk", "reset?group=risk&topic=orders&to=0", "resend?group=risk",
            "messages?topic=orders&live=1", "topic?name=prices", "values?topic=prices", "delayed?topic=quotes",
            "clients", "brokers"))
        {
            browser.show(view);
            browser.awaitText("h1");
            assertEquals(390, browser.run("return document.documentElement.scrollWidth").asInt(), view);
        }
        browser.awaitText("tbody", "master", "127.0.0.1:" + fixture.server.address().requestPort(), "active");
        browser.awaitText("main", "Free space", "Log size", "3 d");
    }

    private void shouldRejectOtherHostNames()
    {
        final int port = fixture.link().getPort();
        browser.open("http://rebound.example:" + port + "/api/v1/messages?topic=orders");
        browser.awaitText("body", "does not answer to the host name 'rebound.example'");

        browser.open("http://ops.example:" + port + "/#" + fixture.link().getFragment());
        browser.awaitText("#status", "healthy");
    }

    private void shouldMarkOldData()
    {
        browser.show("topics", "orders");
        fixture.console.disconnect();
        browser.awaitText("#faults", "The console has no broker");
        browser.awaitText("main.stale", "orders");
    }

    private long committedOffset()
    {
        try (Admin admin = fixture.client.admin())
        {
            return admin.committedOffset("risk", "orders", 0);
        }
    }
}
