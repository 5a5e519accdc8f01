package io.perigee.faultlab.version;

import io.perigee.client.Admin;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.faultlab.process.BrokerCluster;
import io.perigee.protocol.ServiceNames;
import io.perigee.testkit.process.ChildProcess;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

/**
 * Instances of a service with the client of a release and with that of this build are each other's standby. In turn,
 * each loads a snapshot of the other, checks its outputs, and takes over after a kill. The service is the compiled
 * matching engine of the examples of that release.
 */
@Tag("system")
@Tag("long")
@Timeout(240)
class OldServiceTest
{
    private static final Duration TIMEOUT = Duration.ofSeconds(40);
    private static final String NAME = "matcher";

    private static Map<String, Release> releases;

    private final List<ChildProcess> instances = new ArrayList<>();
    private final List<String> expected = new ArrayList<>();
    private final List<String> received = new ArrayList<>();
    @TempDir
    private Path directory;
    private Release old;
    private BrokerCluster cluster;
    private PerigeeClient client;
    private Admin admin;
    private Publisher orders;
    private Subscriber fills;

    @BeforeAll
    @Timeout(800)
    static void build() throws IOException
    {
        releases = Map.of("0.4", Release.fourth(), "0.5", Release.fifth());
    }

    @AfterEach
    void close()
    {
        instances.forEach(ChildProcess::kill);
        CloseHelper.closeAll(fills, orders, admin, client, cluster);
    }

    @ParameterizedTest
    @CsvSource({
        "0.4, true, false, ipc", "0.4, false, false, udp", "0.4, false, true, ipc",
        "0.5, true, false, udp", "0.5, false, true, udp"})
    void shouldTakeOverFromOtherVersion(
        final String version, final boolean isFirstOld, final boolean isBrokerOld, final String transport)
    {
        old = releases.get(version);
        connect(isBrokerOld);
        // The second instance loads the initial snapshot, and the later ones load a book.
        ChildProcess active = start(isFirstOld, transport, "1h");
        send("sell 1000000 at 100");
        trade();
        for (final boolean isOld : List.of(!isFirstOld, isFirstOld, !isFirstOld))
        {
            final ChildProcess standby = start(isOld, transport, "1s");
            trade();
            awaitSnapshot();
            send("print");
            assertEquals(awaitBook(active), awaitBook(standby));
            assertFalse(standby.hasLine("is ACTIVE"), standby::tail);

            instances.remove(active);
            active.kill();
            trade();
            await(() -> standby.hasLine("is ACTIVE"));
            awaitSnapshot();
            trade();
            active = standby;
        }
        assertEquals(expected.size(), admin.queueOffsets(NAME + "-fills", 0).maxOffset());
    }

    private void connect(final boolean isBrokerOld)
    {
        cluster = new BrokerCluster(directory, 1, 1,
            (broker) -> broker.option("--idle", "backoff").distribution(isBrokerOld ? old.distribution() : null));
        client = cluster.connect();
        admin = client.admin();
        admin.createTopic(NAME + "-orders", 1);
        admin.createTopic(NAME + "-fills", 1);
        orders = client.addIdempotentPublisher(NAME + "-orders", "", 0);
        fills = client.addSubscriber(new Subscription().topic(NAME + "-fills").fromEarliest());
    }

    private ChildProcess start(final boolean isOld, final String transport, final String snapshotInterval)
    {
        final String name = (isOld ? "old-" : "new-") + expected.size();
        final List<String> flags = List.of("-Dperigee.namesrv.addr=" + cluster.nameServers(),
            "-Dperigee.client.transport=" + transport, "-Dperigee.client.service.grace=2s",
            "-Dperigee.client.service.snapshot.interval=" + snapshotInterval);
        final String libraries = isOld ? old.distribution() + "/lib/*" : System.getProperty("java.class.path");
        final ChildProcess instance = new ChildProcess(name,
            old.command(libraries, flags, "io.perigee.example.matching.Matcher", List.of(NAME)),
            directory.resolve(name + ".out"));
        instances.add(instance);
        await(() -> instance.hasLine("is STANDBY"));

        return instance;
    }

    /** Each fill names the number of its order, so it depends on the state. */
    private void trade()
    {
        for (int quantity = 1; quantity <= 20; quantity++)
        {
            send("buy " + quantity + " at 100");
            expected.add("orders 1 and " + (expected.size() + 2) + " trade " + quantity + " at 100");
        }
        await(() -> received.size() >= expected.size());
        assertEquals(expected, received);
    }

    private void awaitSnapshot()
    {
        final String progress = new ServiceNames(NAME).progress();
        final long count = admin.queueOffsets(progress, ServiceNames.MANIFEST_QUEUE).maxOffset();
        trade();
        await(() -> admin.queueOffsets(progress, ServiceNames.MANIFEST_QUEUE).maxOffset() > count);
    }

    private String awaitBook(final ChildProcess instance)
    {
        final String prefix = "has " + (expected.size() + 1) + " orders";
        await(() -> instance.hasLine(prefix));

        return instance.lines().stream().filter((line) -> line.startsWith(prefix)).findFirst().orElseThrow();
    }

    private void send(final String text)
    {
        final UnsafeBuffer body = new UnsafeBuffer(text.getBytes(StandardCharsets.US_ASCII));
        await(() -> orders.offer(body, 0, body.capacity()) > 0);
    }

    private void await(final BooleanSupplier condition)
    {
        instances.get(instances.size() - 1).await(() ->
        {
            instances.forEach(ChildProcess::checkAlive);
            orders.poll();
            fills.poll((fill) ->
                received.add(fill.buffer().getStringWithoutLengthAscii(fill.bodyOffset(), fill.bodyLength())), 100);
            return condition.getAsBoolean();
        }, TIMEOUT);
    }
}
