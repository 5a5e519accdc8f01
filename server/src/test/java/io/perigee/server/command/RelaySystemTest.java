package io.perigee.server.command;

import io.perigee.broker.config.BrokerContext;
import io.perigee.client.Admin;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.journal.JournalContext;
import io.perigee.process.Await;
import io.perigee.process.Deadline;
import io.perigee.protocol.access.Principal;
import io.perigee.server.FreePorts;
import io.perigee.server.PerigeeServer;
import io.perigee.server.PerigeeServerContext;
import io.perigee.server.Servers;
import io.perigee.server.metrics.HttpAnswer;
import io.perigee.server.terminal.ExitCode;
import io.perigee.transport.tls.TestAuthority;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Runs the recipes of the page on relays with its commands and files, at real brokers. */
@Tag("system")
@Timeout(180)
class RelaySystemTest
{
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Path DOCS = Path.of("..", "docs");

    /** The addresses and files of this test, by their names in the page. */
    private final Map<String, String> values = new HashMap<>();
    private final Deque<AutoCloseable> started = new ArrayDeque<>();

    @TempDir
    private Path directory;

    @AfterEach
    void close()
    {
        CloseHelper.quietCloseAll(started);
    }

    @Test
    void shouldFillAnArchiveAndKeepItsOrderThroughAKill() throws IOException
    {
        final String trading = launch("trading", context("trading").topic("orders", 2).topic("fills", 1));
        final String archive = "127.0.0.1:" + FreePorts.find("127.0.0.1", 3);
        final Path settings = Files.writeString(directory.resolve("archive.conf"), block("retention"));
        values.put("archive:9876", archive);
        start("dev", "dev --config " + settings + " --port " + archive.split(":")[1] + " --idle backoff --data " +
            directory.resolve("archive")).awaitLine("ready");
        final ChildCommand first = start("first", command("archive:9876"));
        pub(trading, "orders", "buy");
        await(() -> "buy\n".equals(sub(archive, "orders")));
        final ChildCommand second = start("second", command("archive:9876"));
        await(() -> second.errors().contains(" standby"));

        first.kill();
        pub(trading, "fills", "filled");
        pub(trading, "orders", "sell");

        await(() -> "buy\nfilled\nsell\n".equals(sub(archive, "orders,fills --log-order")));
        assertEquals(List.of("buy", "sell"), sub(archive, "orders --from -1h").lines().sorted().toList());
        await(() -> second.errors().contains(" active"));
        second.terminate();
        assertTrue(second.errors().contains("stopped after 2 copies"), second.errors());
    }

    @Test
    void shouldNotAddItsTargetToATopicWithLastValues()
    {
        final String trading = launch("trading", context("trading").topic("prices", 2));
        run(trading, "topics last-values prices --max-keys 10");
        pub(trading, "prices", "1.08 --key EURUSD");
        started.push(Servers.launch(context("added").set(BrokerContext.NAME, "b1")
            .set(PerigeeServerContext.NAMESERVERS, trading).set(PerigeeServerContext.BROKER_PORT, 0)));
        final ChildCommand relay = start("relay", "relay prices --broker b0 --to-broker b1 -n " + trading);

        await(() -> relay.errors().contains("PG-1055") || relay.errors().contains(" active"));
        assertTrue(relay.errors().contains("perigee topics create prices --force"), relay.errors());
        assertFalse(run(trading, "topics describe prices").out().contains("b1"));

        run(trading, "topics create prices --force --queues 2");
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext().nameServers(trading));
            Admin target = client.admin("b1"))
        {
            Await.until(() -> null != target.lastValue("prices", "EURUSD"));
        }
    }

    @Test
    void shouldFeedASiteWithItsOwnCredentialsAndReportMetrics() throws IOException
    {
        final String policies = block("users.relay");
        final String london = launchSecured("london", policies.lines().toList().get(0));
        final String tokyo = launchSecured("tokyo", policies.lines().toList().get(1).replaceAll(", manage[^}]*", ""));
        final String http = "127.0.0.1:" + FreePorts.find("127.0.0.1", 1);
        values.put(":9890", http);
        run(london, "topics create prices --credentials london-admin");
        pub(london, "prices", "1.08 --credentials london-admin");
        final ChildCommand relay = start("relay", command("tokyo:9876")).awaitLine("ready  relay 'london'");

        await(() -> relay.errors().contains("run 'perigee topics create prices --queues 4' there once"));
        assertEquals(503, HttpAnswer.get(http, "/health").status());
        assertEquals(1, metrics(http).value("perigee_relay_fault{relay=\"london\"}"));

        apply("tokyo", policies.lines().toList().get(1));
        await(() -> "1.08\n".equals(sub(tokyo, "prices --credentials tokyo-admin")));
        await(() -> metrics(http).value("perigee_relay_retention_left_seconds{relay=\"london\"}") > 71 * 3600);
        await(() -> 1 == metrics(http).value("perigee_relay_copied_total{relay=\"london\"}"));
        assertEquals(new HttpAnswer(200, "ok\n"), HttpAnswer.get(http, "/health"));
        final Set<String> served = metricNames(metrics(http).text());
        assertEquals(served, metricNames(Files.readString(DOCS.resolve("reference/metrics.md"))));
        assertTrue(served.containsAll(metricNames(Files.readString(DOCS.resolve("monitoring.md")))));
    }

    @Test
    void shouldGiveAHostItsOwnCopyInSharedMemory() throws IOException
    {
        final String trading = launch("trading", context("trading").topic("prices", 1));
        final String local = launch("127.0.0.1", context("local"));
        run(trading, "topics last-values prices --max-keys 10");
        pub(trading, "prices", "--key EURUSD 1.08");
        start("relay", command("127.0.0.1:9876"));
        await(() -> "1.08\n".equals(sub(local, "prices --last-values")));

        try (PerigeeClient client = PerigeeClient.connect(new ClientContext().nameServers(local));
            Subscriber prices = client.addSubscriber(new Subscription().topic("prices").fromLatest().directRead(true)))
        {
            prices.awaitConnected(TIMEOUT);
            await(() ->
            {
                pub(trading, "prices", "--key EURUSD 1.09");
                return prices.poll((message) -> {}, 100) > 0 && prices.directMessages() > 0;
            });
        }
    }

    @Test
    void shouldResetOnceAndExplainMistakes()
    {
        final String trading = launch("trading", context("trading").topic("orders", 1));
        pub(trading, "orders", "skipped");

        assertTrue(run(trading, "relay orders=copy --reset latest").out().startsWith("relay 'relay' continues after "));
        pub(trading, "orders", "copied");
        start("relay", "relay orders=copy -n " + trading);
        await(() -> "copied\n".equals(sub(trading, "copy")));

        Map.of("orders", "--to-nameserver",
            "orders=a,orders=b", "named twice",
            "orders=copy --name a/b", "name of a relay",
            "orders=copy --reset soon", "not earliest, latest",
            "orders=copy --takeover 1ms", "100ms",
            "ord*=copy", "only letters",
            "orders=copy --reset +1h", "in the future",
            "orders=other --name other --reset current", "no current bookmark",
            "orders=copy --reset 1:1:64:0", "another log",
            "orders=orders --name self", "also the target").forEach((arguments, text) ->
            {
                final Commands.Result result = Commands.runAt(trading, ("relay " + arguments).split(" "));
                assertTrue(0 != result.exitCode() && result.err().contains(text), arguments + ": " + result);
            });
        assertFalse(run(trading, "topics list").out().contains("other"));
        assertTrue(run(trading, "clients").out().contains("relay-relay-"));
        assertTrue(Commands.run("relay", "--help").out().contains("Default: off"));
    }

    @Test
    void shouldReportASecondBrokerThatGetsATopic() throws IOException
    {
        final String trading = launch("trading", context("trading").topic("orders", 1));
        final String archive = launch("archive", context("archive"));
        final String http = "127.0.0.1:" + FreePorts.find("127.0.0.1", 1);
        final ChildCommand relay = start("relay", "relay orders -n " + trading + " --to-nameserver " + archive +
            " --http " + http).awaitLine("ready");
        await(() -> relay.errors().contains(" active"));

        start("second", "broker --name b9 --idle backoff --http off -n " + trading + " --port " +
            FreePorts.find("127.0.0.1", 3) + " --data " + directory.resolve("second")).awaitLine("ready");
        run(trading, "topics create orders --queues 1");

        await(() -> relay.errors().contains("broker b9 has topic orders too"));
        assertEquals(503, HttpAnswer.get(http, "/health").status());
        assertEquals(1, metrics(http).value("perigee_relay_fault{relay=\"relay\"}"));
    }

    private PerigeeServerContext context(final String name)
    {
        return Servers.context(directory.resolve(name)).set(JournalContext.SEGMENT_LENGTH, 16 * 1024 * 1024);
    }

    private String launch(final String host, final PerigeeServerContext context)
    {
        final PerigeeServer server = Servers.launch(context);
        started.push(server);
        values.put(host + ":9876", server.nameServer());
        return server.nameServer();
    }

    private String launchSecured(final String site, final String policy) throws IOException
    {
        final TestAuthority authority = new TestAuthority(site);
        final Path files = Files.createDirectory(directory.resolve(site + "-files"));
        values.put(site + ".pem", authority.issue(files, Principal.Kind.USER, "relay").toString());
        values.put(site + "-admin", authority.issue(files, Principal.Kind.ADMIN, "admin").toString());
        final String nameServer = launch(site, context(site)
            .set(PerigeeServerContext.CREDENTIALS, authority.issue(files, Principal.Kind.BROKER, "b0").toString()));
        apply(site, policy);
        return nameServer;
    }

    private void apply(final String site, final String policy) throws IOException
    {
        final Path file = Files.writeString(directory.resolve(site + ".policy"), policy);
        run(values.get(site + ":9876"), "access apply " + file + " --credentials " + site + "-admin");
    }

    private ChildCommand start(final String name, final String command)
    {
        final Path own = directory.resolve(name + "-process");
        assertTrue(own.toFile().mkdir());
        final ChildCommand child = ChildCommand.start(own, List.of(), words(command));
        started.push(child);
        return child;
    }

    private void pub(final String nameServer, final String topic, final String arguments)
    {
        run(nameServer, "pub " + topic + " " + arguments);
    }

    private String sub(final String nameServer, final String arguments)
    {
        return Commands.runAt(nameServer, words("sub " + arguments + " --until end -f %v\\n")).out();
    }

    private Commands.Result run(final String nameServer, final String command)
    {
        return Commands.runAt(nameServer, words(command)).expect(ExitCode.OK);
    }

    private String[] words(final String command)
    {
        return Stream.of(command.split("\\s+")).map((word) -> values.getOrDefault(word, word)).toArray(String[]::new);
    }

    /** The page's command with this target. */
    private static String command(final String target) throws IOException
    {
        return block("--to-nameserver " + target).replace("\\\n", "").lines()
            .filter((line) -> line.startsWith("$ perigee relay")).findAny().orElseThrow().replace("$ perigee ", "");
    }

    private static String block(final String text) throws IOException
    {
        return Pattern.compile("(?s)```\\w+\n(.*?)```").matcher(Files.readString(DOCS.resolve("relay.md"))).results()
            .map((found) -> found.group(1)).filter((block) -> block.contains(text)).findFirst().orElseThrow();
    }

    private static HttpAnswer metrics(final String address)
    {
        try
        {
            return HttpAnswer.get(address, "/metrics");
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private static Set<String> metricNames(final String text)
    {
        return Pattern.compile("perigee_relay_\\w+").matcher(text).results().map(MatchResult::group)
            .collect(Collectors.toSet());
    }

    private void await(final BooleanSupplier isDone)
    {
        assertTrue(Deadline.after(TIMEOUT).await(isDone), () -> started.stream().filter(ChildCommand.class::isInstance)
            .map((child) -> ((ChildCommand)child).errors()).toList().toString());
    }
}
