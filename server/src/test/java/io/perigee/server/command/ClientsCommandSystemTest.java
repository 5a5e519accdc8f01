package io.perigee.server.command;

import io.perigee.broker.config.BrokerContext;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.process.Await;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.PerigeeServer;
import io.perigee.server.PerigeeServerContext;
import io.perigee.server.Servers;
import io.perigee.transport.aeron.AeronClientContext;
import io.perigee.transport.aeron.ChannelPreference;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("system")
@Timeout(120)
class ClientsCommandSystemTest
{
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String ESCAPES = "x\u001b[2J\n\u009b\u202e";
    private static final String ESCAPED = "x\\x1b[2J\\x0a\\x9b\\u202e";

    private final List<AutoCloseable> opened = new ArrayList<>();
    private final List<Subscriber> subscribers = new ArrayList<>();
    private PerigeeServer server;

    @BeforeEach
    void launch(@TempDir final Path directory)
    {
        server = Servers.launch(Servers.context(directory).topic("orders", 1).topic("quotes", 1)
            .set(PerigeeServerContext.HTTP_ADDRESS, "127.0.0.1:0")
            .set(BrokerContext.SESSION_TIMEOUT, TIMEOUT.toNanos()));
    }

    @AfterEach
    void close()
    {
        CloseHelper.closeAll(opened);
        server.close();
    }

    @Test
    void shouldListTheSlowestFirstAndDisconnectOne()
    {
        subscribe(new ClientContext().clientId("idle"), new Subscription().topic("quotes"));
        final Subscriber slow = subscribe(new ClientContext().clientId("slow").aeronContext(
            new AeronClientContext().set(AeronClientContext.CHANNEL, ChannelPreference.UDP)),
            new Subscription().topic("orders"));
        Commands.runWithInput("a\nb\nc\n", "pub", "orders", "-n", server.nameServer()).expect(0);

        final List<String> rows =
            await(() -> run("clients").lines(), (lines) -> lines.get(1).matches("\\w+ +slow +3 .*%"));
        assertEquals("ID NAME LAG READ/S WRITTEN/S READS WRITES HOST PROCESS USER TRANSPORT VERSION RTT WINDOW LOSS",
            rows.get(0).strip().replaceAll(" +", " "));
        assertTrue(rows.get(1).matches("[0-9a-f]{10} +slow +3 +\\d +0 +orders +- +\\S+ +" +
            ProcessHandle.current().pid() + " +- +udp +perigee-java\\S* +[\\d.]+ ms +[\\d.]+ KiB +[\\d.]+ %"),
            rows.toString());
        final String json = run("clients", "list", "--topic", "quotes", "-o", "json").expect(0).out();
        assertTrue(json.contains("\"name\":\"idle\"") && json.contains("[\"ipc\"]") && !json.contains("slow"), json);

        final String id = rows.get(1).substring(0, 10);
        assertEquals("disconnected " + id + " (slow)\n", run("clients", "disconnect", "slow").expect(0).out());
        await(slow::lastSessionEnd, ErrorCode.DISCONNECTED::equals);
        await(slow::isConnected, Boolean::booleanValue);
        assertTrue(run("clients", "disconnect", id, "-o", "json").expect(0).out().contains("\"name\":\"slow\""));
    }

    @Test
    void shouldShowTheNetworkOfAClientInJsonAndMetrics()
    {
        subscribe(new ClientContext().clientId("far").aeronContext(new AeronClientContext()
            .set(AeronClientContext.CHANNEL, ChannelPreference.UDP).set(AeronClientContext.UDP_MTU_LENGTH, 1376)),
            new Subscription().topic("orders"));

        await(() -> run("clients", "--topic", "orders", "-o", "json").out(),
            Pattern.compile("\"rttUs\":\\d+,\"windowBytes\":\\d+,\"lossPpm\":\\d+,\"datagramBytes\":1376")
            .asPredicate());
        for (final String direction : List.of("in", "out"))
        {
            final String labels = "\\{broker=\"b0\",peer=\"127.0.0.1\",direction=\"" + direction + "\"} ";
            await(this::metrics, Pattern.compile("(?s)perigee_udp_round_trip_seconds" + labels + "0\\.\\d+\n.*" +
                "perigee_udp_window_bytes" + labels + "\\d{4,}\n.*perigee_udp_loss_ratio" + labels + "0.*" +
                "perigee_udp_datagram_bytes" + labels + "1376\n").asPredicate());
        }
    }

    @Test
    void shouldRefuseUnknownClientsAndTopics()
    {
        assertTrue(run("clients", "disconnect", "nobody").expect(1).err().contains("PG-1026"));
        assertTrue(run("clients", "--topic", "ordres").expect(1).err().contains("PG-1004"));
        assertTrue(run("clients", "--topic", "a b").err().contains("PG-1006"));
    }

    @Test
    void shouldKeepTheNameOfAClientAsText()
    {
        subscribe(new ClientContext().clientId(ESCAPES), new Subscription().topic("orders").group("risk"));

        for (final String command : List.of("groups describe risk", "clients"))
        {
            final String out = run(command.split(" ")).expect(0).out();
            assertTrue(out.contains(ESCAPED), out);
            assertTrue(out.chars().allMatch((c) -> '\n' == c || c >= ' ' && c <= '~'), out);
        }
        assertTrue(run("clients", "-o", "json").out().contains("x\\u001b[2J\\n\\u009b"));
        final String metrics = metrics();
        assertTrue(metrics.contains("risk") && !metrics.contains("[2J"));
        assertTrue(run("clients", "disconnect", ESCAPES).expect(0).out().endsWith("(" + ESCAPED + ")\n"));
    }

    private String metrics()
    {
        try (InputStream page = URI.create("http://" + server.httpAddress() + "/metrics").toURL().openStream())
        {
            return new String(page.readAllBytes(), UTF_8);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /** It stays connected while {@link #await} runs, and handles no message. */
    private Subscriber subscribe(final ClientContext context, final Subscription subscription)
    {
        final PerigeeClient client = PerigeeClient.connect(
            context.nameServers(server.nameServer()).set(ClientContext.SESSION_TIMEOUT, TIMEOUT.toNanos()));
        opened.add(client);
        final Subscriber subscriber = client.addSubscriber(subscription);
        subscriber.awaitConnected(TIMEOUT);
        subscribers.add(subscriber);
        return subscriber;
    }

    private <T> T await(final Supplier<T> source, final Predicate<T> condition)
    {
        final AtomicReference<T> last = new AtomicReference<>();
        Await.until(() ->
        {
            subscribers.forEach((subscriber) -> subscriber.poll((message) -> {}, 0));
            last.set(source.get());
            return condition.test(last.get());
        });
        return last.get();
    }

    private Commands.Result run(final String... arguments)
    {
        return Commands.runAt(server.nameServer(), arguments);
    }
}
