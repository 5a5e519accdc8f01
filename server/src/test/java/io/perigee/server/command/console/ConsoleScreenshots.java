package io.perigee.server.command.console;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.FlushMode;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.server.PerigeeServerContext;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import static io.perigee.server.command.console.ConsoleFixture.await;
import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Writes the pictures of docs/console.md, after a minute of load. It runs only when -Dtest names it.
 */
class ConsoleScreenshots
{
    private static final List<String> TOPICS = List.of("quotes", "orders", "fills");
    private static final List<String> VIEWS = List.of("groups", "group?name=archive&seconds=60",
        "reset?group=archive&topic=quotes&to=latest", "topics", "topic?name=orders", "messages?topic=orders&count=4",
        "brokers");
    private static final List<String> DOCUMENTED =
        List.of("overview-1280-light", "latency-1280-dark", "messages-1280-light", "group-390-dark");

    @Test
    void shouldWriteScreenshots(@TempDir final Path directory) throws Exception
    {
        final PerigeeServerContext context = new PerigeeServerContext().set(BrokerContext.FLUSH_MODE, FlushMode.ASYNC);
        TOPICS.forEach((topic) -> context.topic(topic, 2));
        try (Browser browser = new Browser(directory); ConsoleFixture fixture = new ConsoleFixture(directory, context))
        {
            fixture.createGroup("archive", "quotes", 0);
            browser.open(fixture.console.link());
            final Load load = new Load(fixture);
            try (AgentRunner runner = new AgentRunner(
                new BackoffIdleStrategy(100, 10, 1_000, 20_000), Throwable::printStackTrace, null, load))
            {
                AgentRunner.startOnThread(runner);
                for (final int seconds : new int[]{20, 40, 60})
                {
                    await(() -> fixture.get("history").at("/series/0/points").size(), (count) -> count > seconds);
                }
                // Before a slow consumer fills the plots.
                write(browser, "latency", "latency");
                write(browser, "overview", "?seconds=60");

                load.isArchiveDue = true;
                await(() -> fixture.get("groups?name=archive").at("/rows/0/state").asString(), "catching up"::equals);
                for (final String view : VIEWS)
                {
                    write(browser, view.split("\\?")[0], view);
                }
            }
        }
    }

    private static void write(final Browser browser, final String name, final String view) throws Exception
    {
        browser.show(view);
        browser.run("document.querySelectorAll('summary')[1]?.click()");
        for (final String variant : List.of("1280-light", "1280-dark", "390-light", "390-dark"))
        {
            capture(browser, name, variant);
        }
    }

    private static void capture(final Browser browser, final String name, final String variant) throws Exception
    {
        final int width = Integer.parseInt(variant.split("-")[0]);
        final String scheme = variant.split("-")[1];
        browser.emulate(width, 200, scheme);
        browser.emulate(width, browser.run("return document.documentElement.scrollHeight").asInt(), scheme);
        final byte[] png = browser.screenshot();
        final Path all = Files.createDirectories(Path.of("target", "screenshots"));
        Files.write(all.resolve(name + "-" + variant + ".png"), png);
        if (DOCUMENTED.contains(name + "-" + variant))
        {
            Files.write(Path.of("..", "docs", "images", "console-" + name + ".png"), png);
        }
    }

    /** Orders at a changing rate; two groups keep up with them, and one starts late and catches up. */
    private static final class Load implements Agent
    {
        private static final List<String> SYMBOLS = List.of("AAPL", "MSFT", "NVDA", "ASML", "ORCL");

        private final List<Publisher> publishers;
        private final List<Subscriber> subscribers = new ArrayList<>();
        private final PerigeeClient client;
        private final long startNs = System.nanoTime();
        private long sent;
        private double archiveDueS;
        private volatile boolean isArchiveDue;

        private Load(final ConsoleFixture fixture)
        {
            client = fixture.client;
            publishers = TOPICS.stream().map((topic) -> client.addPublisher(topic, 0)).toList();
            subscribe("pricing", "quotes");
            subscribe("risk", "orders");
        }

        @Override
        public int doWork()
        {
            final double seconds = (System.nanoTime() - startNs) / 1e9;
            int workCount = publishers.stream().mapToInt(Publisher::poll).sum();
            if (sent < 5_000 * seconds + 6_000 * Math.sin(seconds / 4))
            {
                final String symbol = SYMBOLS.get((int)(sent / 3 % SYMBOLS.size()));
                final byte[] body =
                    Orders.order(41_000_000 + sent, symbol, 100 * (int)(1 + sent % 7), "desk-7").array();
                final Publisher publisher = publishers.get(sent % 11 < 7 ? 0 : sent % 11 < 10 ? 1 : 2);
                workCount++;
                sent += publisher.offer(new OutgoingMessage().topic(publisher.topic()).queueId((int)(sent % 2))
                    .keys(new UnsafeBuffer(symbol.getBytes(UTF_8)), 0, symbol.length())
                    .body(new UnsafeBuffer(body), 0, body.length)) > 0 ? 1 : 0;
            }
            if (isArchiveDue && 2 == subscribers.size())
            {
                subscribe("archive", "quotes");
                archiveDueS = seconds;
            }
            if (subscribers.size() > 2 && seconds > archiveDueS)
            {
                archiveDueS += subscribers.get(2).poll((message) -> {}, 16) / 7_000.0;
            }

            return workCount + subscribers.get(0).poll((message) -> {}, 64) +
                subscribers.get(1).poll((message) -> {}, 64);
        }

        private void subscribe(final String group, final String topic)
        {
            subscribers.add(client.addSubscriber(new Subscription().topic(topic).group(group).commitsDelivered(true)));
        }

        @Override
        public void onClose()
        {
            CloseHelper.closeAll(publishers);
            CloseHelper.closeAll(subscribers);
        }

        @Override
        public String roleName()
        {
            return "load";
        }
    }
}
