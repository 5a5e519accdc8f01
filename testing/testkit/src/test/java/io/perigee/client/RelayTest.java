package io.perigee.client;

import com.sun.management.ThreadMXBean;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.request.Server;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.internal.classic.producer.MessageAttributes;
import io.perigee.client.internal.lowlatency.relay.OriginMark;
import io.perigee.client.internal.lowlatency.relay.Relay;
import io.perigee.client.internal.lowlatency.relay.RelayFault;
import io.perigee.client.internal.lowlatency.relay.RelaySetup;
import io.perigee.client.internal.lowlatency.relay.RelayStatus;
import io.perigee.client.internal.lowlatency.relay.Reset;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageAccessor;
import io.perigee.journal.JournalContext;
import io.perigee.journal.inspect.InspectionListener;
import io.perigee.journal.inspect.JournalBackup;
import io.perigee.journal.record.PropertiesCodec;
import io.perigee.journal.record.RecordView;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.protocol.ErrorCode;
import io.perigee.sim.NetworkSettings;
import io.perigee.sim.server.SimulatedServer;
import io.perigee.testkit.ServiceReplay;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.HOURS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

class RelayTest extends ClientFixture
{
    private static final long TAKEOVER_MS = 600;

    private final Server target = new Server(1);
    private final PerigeeClient client = client();
    private final List<Relay> relays = new ArrayList<>();
    private boolean isArchive;

    @Test
    void shouldKeepOrderAndFields()
    {
        broker.admin().createTopic("fills", 7);
        broker.store("orders", message("a").queueId(3).tag("buy").userFlag(7).keys(bytes("k1 k2"), 0, 5)
            .property("UNIQ_KEY", "C0A8").property("COMPRESSED", "zlib"));
        passMs(30);
        broker.store("fills", message("b").queueId(6), message("").queueId(1).tagHash(5));
        broker.store("orders", message("x".repeat(MAX_MESSAGE_LENGTH / 2)), message("late").delayMs(500));
        passMs(1_000);
        final Relay relay = start("orders", "fills");

        assertEquals(5, relay.status().copiedCount());
        assertEquals(fields(broker, "orders", "fills"), fields(target, "orders", "fills"));
        assertEquals(7, target.admin().describeTopic("fills").queueCount());
        assertTrue(target.stored("fills").get(0).record().property("RELAYED_FROM").matches("b0:\\d+/fills"));
    }

    @Test
    void shouldNameAllMissingTopicsAndCommandsAtOnce()
    {
        client.context().set(ClientContext.ADMIN_TOKEN, "");
        final Relay relay = start("fills", "quotes");
        assertTrue(relay.status().fault().cause().endsWith("fills; quotes"), relay.status().fault()::cause);

        broker.admin().createTopic("fills", 7);
        broker.admin().createTopic("quotes", 2);
        run(10 * TAKEOVER_MS);
        assertTrue(relay.status().fault().cause().endsWith("run 'perigee topics create fills --queues 7' there once, " +
            "then 'perigee topics create quotes --queues 2', then 'perigee topics create b0%bookmark --queues 1', " +
            "then 'perigee topics last-values b0%bookmark --max-keys 2 --max-length 512'"),
            relay.status().fault()::cause);

        target.admin().createTopic("fills", 7);
        target.admin().createTopic("quotes", 2);
        target.admin().createTopic("b0%bookmark", 1);
        target.admin().keepLastValues("b0%bookmark", 2, 512);
        run(10 * TAKEOVER_MS);
        assertNull(relay.status().fault());
    }

    @Test
    void shouldRebuildOriginalsFromAnArchive()
    {
        isArchive = true;
        broker.store("orders", message("a"), message("bb").queueId(2).tag("t").keys(bytes("k"), 0, 1),
            message("opaque").properties(bytes("no codec"), 0, 8));
        passMs(200);
        start("orders");

        assertEquals(broker.stored("orders").stream().map((it) -> allFields(it.record())).toList(),
            target.stored("orders").stream().map((it) -> allFields(OriginMark.original(it.record()))).toList());
    }

    @Test
    void shouldReplayAServiceFromAnArchiveWhoseSourceHasForgottenIt()
    {
        isArchive = true;
        final Subscription inputs = new Subscription().topic("orders");
        broker.admin().createTopic("fills", 1);
        passMs(6_000);
        try (ServiceInstance instance = other.addService("counter", inputs.broker("b0"), stamping("none")))
        {
            instance.awaitReady(TIMEOUT);
            broker.store(0, "a", "quiet", "wake", "b");
            passMs(4_000, instance::poll);
        }
        start("orders", "fills", "counter%progress", "counter%snapshots", "counter%ticks").close();
        expire();
        inputs.broker("b1");

        assertEquals(
            new ServiceReplay(4, 5, null), ServiceReplay.ofArchive(other, "counter", inputs, stamping("none")));
        final ServiceReplay.Difference found =
            ServiceReplay.ofArchive(other, "counter", inputs, stamping("b")).difference();
        assertEquals(List.of("b", "4b", "4changed"),
            List.of(found.input().body(), found.recorded().body(), found.replayed().body()));
    }

    @Test
    void shouldReplayAServiceFromAnArchiveWhoseOwnClockHasStepped()
    {
        isArchive = true;
        final String[] topics = {"orders", "fills", "counter%progress", "counter%snapshots", "counter%ticks"};
        final Subscription inputs = new Subscription().topic("orders");
        broker.admin().createTopic("fills", 1);
        try (ServiceInstance instance = other.addService("counter", inputs.broker("b0"), new CountingService()))
        {
            instance.awaitReady(TIMEOUT);
            start(topics).close();
            target.restart((ctx) -> ctx.epochClock(() -> simulation.clock("archive").time() + 60_000));
            assertEquals(1, target.stored("counter%ticks").size());
            broker.store(0, "a", "wake");
            passMs(4_000, instance::poll);
        }
        start(topics).close();

        assertEquals(new ServiceReplay(2, 2, null),
            ServiceReplay.ofArchive(other, "counter", inputs.broker("b1"), new CountingService()));
    }

    @Test
    void shouldLetTheStandbyTakeOverOnlyFromASilentInstance()
    {
        final Relay first = start("orders");
        final Relay second = start("orders");
        broker.store(0, "a");
        run(3 * TAKEOVER_MS);
        assertEquals(List.of(RelayStatus.Role.ACTIVE, RelayStatus.Role.STANDBY), roles(first, second));

        relays.remove(first);
        broker.store(0, "b");
        run(2 * TAKEOVER_MS);
        relays.add(first);
        broker.store(0, "c");
        run(2 * TAKEOVER_MS);
        assertEquals(List.of(RelayStatus.Role.STANDBY, RelayStatus.Role.ACTIVE), roles(first, second));
        assertNull(first.status().fault());
        assertCopies("a", "b", "c");
    }

    @Test
    void shouldNotStandByForADifferentRelayOfTheSameName()
    {
        new Server(2);
        broker.admin().createTopic("fills", 1);
        start("orders");
        final Relay otherSource = new Relay(new RelaySetup("b0", client.context(), "b2", client.context(), "b1",
            List.of(RelaySetup.Topic.parse("orders")), false, MILLISECONDS.toNanos(TAKEOVER_MS)), null);
        relays.add(otherSource);

        assertWaits(start("fills"), ErrorCode.RELAY_RESET_NEEDED, "another --name");
        assertWaits(otherSource, ErrorCode.BOOKMARK_OF_OTHER_LOG, "its own --name");
        isArchive = true;
        assertWaits(start("orders"), ErrorCode.RELAY_RESET_NEEDED, "or options");
    }

    @ParameterizedTest
    @CsvSource({ "b0, fills", "b2, orders" })
    void shouldNotResetTheBookmarkOfAnotherRunningRelay(final String source, final String topic)
    {
        new Server(2);
        broker.admin().createTopic("fills", 1);
        final Relay running = start("orders");
        final Relay reset = new Relay(new RelaySetup("b0", client.context(), source, client.context(), "b1",
            List.of(RelaySetup.Topic.parse(topic)), false, MILLISECONDS.toNanos(TAKEOVER_MS)), Reset.EARLIEST);
        relays.add(reset);

        assertWaits(reset, ErrorCode.RELAY_RESET_NEEDED, "of a running relay");
        broker.store(0, "a");
        run(100);
        assertNull(running.status().fault());
        assertCopies("a");
    }

    @Test
    void shouldWaitForARequiredSlaveOfTheTargetAndRefuseAReset()
    {
        final Relay relay = start("orders");
        target.admin().requireSlaves(1);
        broker.store(0, "a");
        run(10_000);
        assertWaits(relay, ErrorCode.SLAVE_NOT_AVAILABLE, "target b1");
        final Relay reset = new Relay(setup("b0", "b1", "orders"), Reset.EARLIEST);
        relays.add(reset);
        run(10_000);
        assertTrue(reset.isEnded() && null == reset.resetBookmark(), String.valueOf(reset.status().fault()));

        target.admin().requireSlaves(0);
        run(3_000);
        assertCopies("a");
        assertNull(relay.status().fault());
    }

    @Test
    void shouldNotLoopInACycleThatTheOriginIsNoPartOf()
    {
        final Server third = new Server(2);
        final List<Relay> all = List.of(new Relay(setup("b0", "b1", "orders"), null),
            new Relay(setup("b1", "b2", "orders"), null), new Relay(setup("b2", "b1", "orders"), null));
        relays.addAll(all);
        run(500);
        broker.store("orders", message("a"), message("b").properties(bytes("no codec"), 0, 8));
        third.store(0, "c");
        run(1_000);

        assertEquals(List.of("a", "b", "c"), bodies(target, "orders").stream().sorted().toList());
        assertEquals(List.of("c", "a", "b"), bodies(third, "orders"));
        assertEquals(List.of(0L, 1L, 2L), all.stream().map((relay) -> relay.status().returnedCount()).toList());
    }

    @Test
    void shouldKnowTheMessagesOfALogIdThatTheTargetHadWhileTheRelayWasDown()
    {
        final Relay forth = start("orders");
        final Relay first = new Relay(setup("b1", "b0", "orders"), null);
        try (Relay reset = new Relay(setup("b1", "b0", "orders"), Reset.LATEST))
        {
            relays.addAll(List.of(reset, first));
            run(4 * TAKEOVER_MS);
        }
        first.close();

        for (final String body : List.of("a", "b"))
        {
            continueFromBackup(broker);
            broker.store(0, body);
            run(5_000);
        }
        final Relay back = new Relay(setup("b1", "b0", "orders"), null);
        relays.add(back);
        run(5_000);

        assertCopies("a", "b");
        assertEquals(List.of("a", "b"), bodies(broker, "orders"));
        assertEquals(2, back.status().returnedCount());
        assertNull(forth.status().fault());
    }

    @Test
    void shouldCopyTheLastValuesAgainIntoARecreatedTopic()
    {
        broker.admin().createTopic("prices", 1);
        broker.admin().keepLastValues("prices", 10, 16);
        broker.store("prices", value("a", "1"), value("b", "2"), value("a", "3"));
        final Relay relay = start("prices");
        target.admin().deleteTopic("prices");
        broker.store("prices", value("c", "4"));

        assertWaits(relay, ErrorCode.RELAY_RESET_NEEDED, "was deleted");
        follow(relay, "prices");
        assertEquals(List.of("2", "3", "4"), bodies(target, "prices"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"encoded", "named", "moved", "step", "classic"})
    void shouldCopyAReceivedCopyThatIsSentAgain(final String form) throws MQClientException
    {
        relays.add(new Relay(setup("b1", "b0", "orders"), null));
        start("orders");
        broker.store("orders", message("new").property("desk", "1"));
        run(100);
        final RecordView copy = target.stored("orders").get(0).record();
        final Map<String, String> properties = new TreeMap<>(Comparator.reverseOrder());
        copy.properties(properties);
        final OutgoingMessage amended = message("amended");
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[256]);
        switch (form)
        {
            case "named" -> properties.forEach(amended::property);
            case "moved" -> amended.properties(buffer, 0, PropertiesCodec.encode(properties, buffer, 0));
            case "classic" ->
            {
                final Message classic = new Message("orders", new byte[1]);
                MessageAccessor.setProperties(classic, properties);
                new MessageAttributes(classic, null).applyTo(amended, buffer);
            }
            default -> amended.properties(copy.buffer(), copy.propertiesOffset(), copy.propertiesLength());
        }
        try (Publisher publisher = other.addPublisher("orders", "b1", 0))
        {
            publisher.awaitConnected(TIMEOUT);
            final Step step = new Step().send(publisher.addTopic("orders"), 0, amended);
            assertTrue(("step".equals(form) ? publisher.offer(step) : publisher.offer(amended)) > 0);
            publisher.awaitAnswers(TIMEOUT);
        }
        run(100);

        assertEquals(List.of("new", "amended"), bodies(broker, "orders"));
        assertCopies("new", "amended");
        assertEquals("moved".equals(form) || "named".equals(form),
            null != target.stored("orders").get(1).record().property("RELAYED_FROM"));
        final RecordView returned = broker.stored("orders").get(1).record();
        assertTrue(returned.property("RELAYED_FROM").matches("b1:\\d+/orders"), returned.property("RELAYED_FROM"));
        assertEquals("1", returned.property("desk"));
    }

    @Test
    void shouldRefuseToCopyATopicOntoItself()
    {
        final Relay relay = new Relay(setup("b0", "b0", "orders"), null);
        relays.add(relay);
        run(500);
        broker.store(0, "a");

        assertWaits(relay, ErrorCode.CONFIGURATION_INVALID, "also the target");
        assertEquals(List.of("a"), bodies(broker, "orders"));
    }

    @Test
    void shouldCopyLastValuesThatRetentionHasRemovedFromTheLog()
    {
        broker.admin().createTopic("prices", 2);
        broker.admin().keepLastValues("prices", 10, 16);
        broker.store("prices", value("old", "1"), value("changed", "2"), value("deleted", "3"),
            value("full", "x".repeat(12)));
        expire();
        broker.store("prices", value("changed", "4"), value("deleted", ""));
        start("prices").close();
        start("prices");

        assertEquals(List.of("1", "x".repeat(12), "4", ""), bodies(target, "prices"));
        assertEquals("1", new String(target.admin().lastValue("prices", "old").body(), UTF_8));
        assertEquals(3, target.admin().describeLastValues("prices").keyCount());
    }

    @Test
    void shouldWaitAtAnExpiredBookmarkUntilItIsReset()
    {
        broker.store(0, "a");
        start("orders").close();
        broker.store(0, "expired");
        expire();
        broker.store(0, "b");
        final Relay relay = start("orders");

        assertWaits(relay, ErrorCode.BOOKMARK_EXPIRED, "--reset earliest");
        assertEquals(0, relay.status().retentionLeftMs(clock.time()));
        assertCopies("a");
        follow(relay, "orders");
        assertCopies("a", "b");
    }

    @Test
    void shouldKeepItsBookmarkThroughRetentionAtBothSides()
    {
        broker.store(0, "a");
        start("orders");
        expire();
        relays.forEach(Relay::close);
        expire(target);
        broker.store(0, "b");

        assertNull(start("orders").status().fault());
        assertCopies("b");
    }

    @Test
    void shouldContinueAfterTheLastCopyIfTheSourceWasRestored()
    {
        broker.store(0, "a");
        final SimulatedStorageIo backup = broker.disk.copy();
        broker.store(0, "lost");
        final Relay relay = start("orders");
        broker.restartFrom(backup);
        broker.store(0, "b", "c");

        assertWaits(relay, ErrorCode.BOOKMARK_LOST, "--reset 20");
        follow(relay, "orders");
        assertCopies("a", "lost", "b", "c");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldSkipOnlyTheDamageOnOrder(final int damagedCount)
    {
        broker.store(0, "a", "damaged", "b", "c");
        final List<StoredMessage> damaged = broker.stored("orders").subList(1, 1 + damagedCount);
        broker.restart((ctx) -> ctx.errorHandler((ex) -> {}));
        broker.disk.files().stream().filter((file) -> file.endsWith(DirectoryLayout.WINDOW_FILE) ||
            file.endsWith(DirectoryLayout.COMMIT_LOG + "/00000000000000000000"))
            .forEach((file) -> damaged.forEach((it) -> broker.disk.flipBit(file, it.record().position() + 1, 4)));
        final Relay relay = start("orders");

        assertWaits(relay, ErrorCode.LOG_DAMAGED, "To skip only the damage");
        follow(relay, "orders");
        assertEquals(1 == damagedCount ? List.of("a", "b", "c") : List.of("a", "c"), bodies(target, "orders"));
    }

    @Test
    void shouldWaitAtAnotherLog()
    {
        broker.store(0, "a");
        final Relay relay = start("orders");
        broker.restartEmpty((ctx) -> {});
        broker.store(0, "b");

        assertWaits(relay, ErrorCode.BOOKMARK_OF_OTHER_LOG, "--name");
        assertCopies("a");
    }

    @Test
    void shouldCopyAgainWhatARestoredTargetHasLost()
    {
        broker.store(0, "a");
        start("orders");
        final SimulatedStorageIo backup = target.disk.copy();
        broker.store(0, "b");
        run(100);
        target.restartFrom(backup);
        run(3_000);

        assertCopies("a", "b");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldWaitAtARecreatedTopic(final boolean isAtTarget)
    {
        broker.store(0, "a");
        final Relay relay = start("orders");
        final Admin admin = (isAtTarget ? target : broker).admin();
        admin.deleteTopic("orders");
        admin.createTopic("orders", 4);
        broker.store(0, "b");

        assertWaits(relay, isAtTarget ? ErrorCode.RELAY_RESET_NEEDED : ErrorCode.TOPIC_DELETED, "--reset current");
        assertEquals(isAtTarget ? List.of() : List.of("a"), bodies(target, "orders"));
        follow(relay, "orders");
        assertEquals(isAtTarget ? List.of("b") : List.of("a", "b"), bodies(target, "orders"));
    }

    @Test
    void shouldNotStartAgainWithoutItsBookmark()
    {
        broker.store(0, "a");
        final Relay relay = start("orders");
        target.admin().deleteTopic("b0%bookmark");

        assertWaits(relay, ErrorCode.RELAY_RESET_NEEDED, "topic orders has messages");
        assertCopies("a");
    }

    @Test
    void shouldNotSkipTheEarlierMessagesOfAnAddedTopic()
    {
        broker.admin().createTopic("fills", 1);
        broker.store("fills", message("earlier"));
        start("orders").close();
        final Relay relay = start("orders", "fills");

        assertWaits(relay, ErrorCode.RELAY_RESET_NEEDED, "for other topics");
        follow(relay, "orders", "fills");
        broker.store("fills", message("later"));
        run(100);
        assertEquals(List.of("later"), bodies(target, "fills"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldStartLastValuesWhereTheSourceHas(final boolean hasValues)
    {
        broker.admin().createTopic("prices", 1);
        broker.store("prices", value("old", "1"), message("no key"), value("long", "x".repeat(70_000)));
        broker.admin().keepLastValues("prices", 2, 16);
        if (hasValues)
        {
            broker.store("prices", value("a", "2"), value("b", "3"), value("a", "4"));
        }
        broker.store(0, "order");
        final Relay relay = start("orders", "prices");

        assertSamePrices(relay);
        assertEquals(2, target.admin().describeLastValues("prices").maxKeys());
        assertCopies("order");
    }

    @ParameterizedTest
    @CsvSource({ "running, false", "running, true", "stopped, true", "new, false" })
    void shouldFollowEachChangeOfLastValues(final String instance, final boolean isKeptAtStart)
    {
        final Admin admin = broker.admin();
        admin.createTopic("prices", 1);
        admin.keepLastValues("prices", isKeptAtStart ? 1 : 0, 8);
        if (!"new".equals(instance))
        {
            start("prices", "orders");
        }
        if ("stopped".equals(instance))
        {
            relays.forEach(Relay::close);
        }
        final List<Runnable> changes = List.of(
            () -> admin.keepLastValues("prices", 1, 8),
            () -> broker.store("prices", value("dropped", "1")),
            () -> admin.keepLastValues("prices", 0, 0),
            () -> broker.store("prices", value("unkept", "2")),
            () -> admin.keepLastValues("prices", 1, 8),
            () -> broker.store("prices", value("a", "3")),
            () -> admin.keepLastValues("prices", 9, 900),
            () -> broker.store("prices", value("b", "x".repeat(800)), value("c", "4"), value("d", "5")),
            () -> broker.store("prices", value("c", ""), value("d", "")),
            () -> admin.keepLastValues("prices", 2, 8));
        for (final Runnable change : changes)
        {
            change.run();
            if ("running".equals(instance))
            {
                run(TAKEOVER_MS);
                assertSamePrices(relays.get(0));
            }
        }

        final Relay last = start("orders", "prices");
        run(TAKEOVER_MS);
        assertSamePrices(last);
    }

    @Test
    void shouldRaiseALimitThatTheFirstValueExceeds()
    {
        broker.admin().createTopic("prices", 1);
        broker.admin().keepLastValues("prices", 2, 900);
        broker.store("prices", value("a", "x".repeat(800)));
        broker.admin().keepLastValues("prices", 2, 8);

        assertSamePrices(start("prices"));
    }

    @ParameterizedTest
    @CsvSource({ "'', 5, false", "'', 5, true", "long, 70000, false" })
    void shouldCopyADelayedMessageThatCannotBeAValue(final String key, final int length, final boolean isUnmanaged)
    {
        broker.admin().createTopic("prices", 1);
        final Relay relay = start("prices");
        broker.store("prices", value(key, "x".repeat(length)).delayMs(3_000));
        if (isUnmanaged)
        {
            target.admin().keepLastValues("prices", 2, 100);
        }
        broker.admin().keepLastValues("prices", 2, 16);
        broker.store("prices", value("a", "1"));
        run(4_000);
        broker.store("prices", value("b", "2"));
        run(TAKEOVER_MS);

        assertSamePrices(relay);
        assertEquals(3, relay.status().copiedCount());
        assertEquals(List.of("a=1", "b=2"), values(target));
    }

    @Test
    void shouldSwitchLastValuesOffForAMessageWithoutAKeyThatFollowsAGap()
    {
        broker.admin().createTopic("prices", 1);
        broker.admin().keepLastValues("prices", 1, 8);
        start("prices").close();
        broker.admin().keepLastValues("prices", 0, 0);
        reset(Reset.LATEST, "prices");
        broker.store("prices", message("no key"));

        assertSamePrices(start("prices"));
    }

    @Test
    void shouldKeepTheValuesOfTheOriginWithRelaysInBothDirections()
    {
        Stream.of(broker, target).forEach((server) -> server.admin().createTopic("prices", 1));
        final Relay back = new Relay(setup("b1", "b0", "prices"), null);
        relays.add(back);
        final Relay forth = start("prices");
        for (final int maxKeys : new int[]{5, 0, 5})
        {
            broker.admin().keepLastValues("prices", maxKeys, 100);
            broker.store("prices", value("a", "1"));
            run(maxKeys * 100);
        }

        assertSamePrices(forth);
        assertNull(back.status().fault());
        assertEquals(new LastValueInfo(5, 100, 1), broker.admin().describeLastValues("prices"));
    }

    @Test
    void shouldAddTheQueuesThatTheSourceHasRemovedOrAdded()
    {
        broker.admin().createTopic("fills", 6);
        broker.store("fills", message("a"), message("b").queueId(5), message("c"));
        broker.admin().forceAlterTopic("fills", 2, 2, Admin.UNCHANGED);
        final Relay relay = start("orders", "fills");
        broker.admin().alterTopic("orders", 8, 8, Admin.UNCHANGED);
        broker.store(6, "d");
        run(TAKEOVER_MS);

        assertEquals(List.of("a", "b", "c"), bodies(target, "fills"));
        assertCopies("d");
        assertEquals("topic orders has 8 queues at the target now", relay.status().notice());
        assertNull(relay.status().fault());
    }

    /** The removed queues have the oldest values, and more of them than one search returns. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldCopyTheLastValuesOfRemovedQueues(final boolean areExpired)
    {
        broker.admin().createTopic("prices", 4);
        broker.admin().keepLastValues("prices", 200, 16);
        broker.store("prices", value("deleted", "1").queueId(1), value("deleted", "").queueId(1));
        final List<String> keys = IntStream.range(0, 122).mapToObj((i) -> "k" + i).toList();
        broker.store("prices", value(keys.get(0), "first").queueId(3));
        keys.subList(1, 121).forEach((key) -> broker.store("prices", value(key, key).queueId(1)));
        broker.store("prices", value(keys.get(121), "last"));
        broker.admin().forceAlterTopic("prices", 1, 1, Admin.UNCHANGED);
        if (areExpired)
        {
            expire();
        }
        final Relay relay = start("prices");
        broker.admin().forceAlterTopic("prices", 4, 4, Admin.UNCHANGED);

        assertNull(relay.status().fault());
        assertEquals(values(broker, keys), values(target, keys));
        assertEquals(keys.size(), target.admin().describeLastValues("prices").keyCount());
        assertEquals(keys.size() + (areExpired ? 0 : 2), relay.status().copiedCount());
    }

    @Test
    void shouldContinueWithoutLaterValuesThatItMayNotSwitchOn()
    {
        final Relay relay = startWithoutTheRightToManage();
        broker.admin().keepLastValues("orders", 5, 100);
        broker.store("orders", value("a", "1"));
        run(TAKEOVER_MS);

        assertCopies("1");
        assertNull(relay.status().fault());
        assertTrue(relay.status().notice().contains("without its last values"), relay.status().notice());
    }

    @Test
    void shouldWaitUntilTheTargetHasRoomForLaterValues()
    {
        target.restart((ctx) -> ctx.set(BrokerContext.MAX_LAST_VALUES_LENGTH, 64 * 1024));
        broker.admin().createTopic("prices", 1);
        final Relay relay = start("prices");
        broker.admin().keepLastValues("prices", 1_000, 100);
        broker.store("prices", value("a", "1"));
        assertWaits(relay, ErrorCode.LIMIT_REACHED, "target b1");

        target.restart((ctx) -> {});
        run(5_000);
        assertSamePrices(relay);
    }

    @Test
    void shouldLetAResetWaitForADrainedTarget()
    {
        start("orders").close();
        broker.store(0, "skipped");
        target.admin().drainBroker();
        final Relay reset = new Relay(setup("b0", "b1", "orders"), Reset.LATEST);
        relays.add(reset);
        assertWaits(reset, ErrorCode.BROKER_DRAINED, "target b1");

        target.admin().resumeBroker();
        run(2 * TAKEOVER_MS);
        assertNotNull(reset.resetBookmark());
        broker.store(0, "a");
        start("orders");
        assertCopies("a");
    }

    @Test
    void shouldWaitBeforeAMessageWithoutAQueueThatItMayNotAdd()
    {
        final Relay relay = startWithoutTheRightToManage();
        broker.admin().alterTopic("orders", 6, 6, Admin.UNCHANGED);
        broker.store("orders", message("a"), message("b").queueId(5), message("c"));

        assertWaits(relay, ErrorCode.QUEUE_NOT_FOUND, "offset 0 of queue 5 of orders");
        assertCopies("a");
        target.admin().alterTopic("orders", 6, 6, Admin.UNCHANGED);
        run(2_000);
        assertCopies("a", "b", "c");
        assertNull(relay.status().fault());
    }

    @Test
    void shouldSkipOnlyTheRefusedMessageOnOrder()
    {
        broker.admin().keepLastValues("orders", 10, 200);
        target.admin().keepLastValues("orders", 10, 100);
        try (Publisher publisher = other.addPublisher("orders", "b0", 0))
        {
            publisher.awaitConnected(TIMEOUT);
            Stream.of("a", "b", "x".repeat(100), "c")
                .forEach((body) -> publisher.offer(value(body.substring(0, 1), body)));
            publisher.awaitAnswers(TIMEOUT);
        }
        final Relay relay = start("orders");

        assertWaits(relay, ErrorCode.VALUE_TOO_LARGE, "offset 2 of queue 0");
        follow(relay, "orders");
        assertCopies("a", "b", "c");
    }

    @Test
    void shouldWaitAtASmallerLimitAndAtADrainedTarget()
    {
        broker.store(0, "a");
        passMs(20_000);
        broker.store(0, "x".repeat(MAX_MESSAGE_LENGTH), "b");
        target.admin().drainBroker();
        final Relay relay = start("orders");
        assertWaits(relay, ErrorCode.BROKER_DRAINED, "target b1");

        target.admin().resumeBroker();
        assertWaits(relay, ErrorCode.MESSAGE_TOO_LARGE, "perigee.broker.max.message.length");
        assertCopies("a");
        assertEquals(clock.time() - broker.stored("orders").get(1).record().storeTimestampMs(),
            relay.status().lagMs(clock.time()), 100);
    }

    @Test
    void shouldReportLagAndTimeLeftWhileItWaits()
    {
        final Relay relay = start("orders");
        assertTrue(relay.status().lagMs(clock.time()) <= TAKEOVER_MS);
        target.isSilent = true;
        broker.store(0, "x".repeat(10_000));
        run(20_000);

        final long lagMs = relay.status().lagMs(clock.time());
        assertEquals(20_000, lagMs, TAKEOVER_MS);
        assertEquals(10_000, relay.status().lagBytes(), 500);
        assertEquals(HOURS.toMillis(72) - lagMs, relay.status().retentionLeftMs(clock.time()));
        assertTrue(relay.status().fault().cause().startsWith("target b1"), relay.status().fault().cause());
    }

    @Test
    void shouldReportBadFiguresFromItsStartWhileTheTargetIsDown()
    {
        target.isSilent = true;
        final Relay relay = start("orders");
        run(5_000);

        assertEquals(5_000 + 2 * TAKEOVER_MS, relay.status().lagMs(clock.time()));
        assertEquals(0, relay.status().retentionLeftMs(clock.time()));
    }

    @Test
    void shouldShowItsLagAtTheSourceAndInItsStatusWhileItWaits()
    {
        broker.store(0, "x".repeat(MAX_MESSAGE_LENGTH));
        passMs(20_000);
        final Relay relay = start("orders");
        run(4_000);

        for (int i = 0; i < 300; i++)
        {
            run(2);
            assertTrue(relay.status().lagMs(clock.time()) > 25_000);
        }
        final long lagBytes = broker.admin().listClients("").stream().mapToLong((it) -> it.traffic().lagBytes()).sum();
        assertTrue(lagBytes >= MAX_MESSAGE_LENGTH, "lag " + lagBytes);
    }

    @Test
    void shouldReportAFaultAtTheStandbyAsSoonAsTheTargetRefusesTheActiveInstance()
    {
        start("orders");
        final Relay standby = start("orders");
        target.admin().drainBroker();
        run(TAKEOVER_MS * 5 / 6 + 60);

        for (int i = 0; i < 1_000; i++)
        {
            assertNotNull(standby.status().fault(), "after " + i);
            run(2);
        }
        assertEquals(ErrorCode.BROKER_DRAINED, standby.status().fault().code());
    }

    @Test
    void shouldTakeLittleSpaceForLiveCopiesAndContinueAfterThem()
    {
        final Relay first = start("orders");
        copyLive(400);
        first.close();
        broker.store(0, "last");
        start("orders");

        final List<String> copies = bodies(target, "orders");
        assertEquals(List.of(401, "last"), List.of(copies.size(), copies.get(400)));
        assertTrue(bytesPerCopy(400) <= 300, bytesPerCopy(400) + " bytes");
    }

    /** Version 0.5 has created such topics. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldStoreOnlyFullBookmarksUntilItsTopicHasRoomForTwoKeys(final boolean mayManage)
    {
        target.admin().createTopic("b0%bookmark", 1);
        target.admin().keepLastValues("b0%bookmark", 1, 256);
        final Relay relay = mayManage ? start("orders") : startWithoutTheRightToManage();
        copyLive(100);

        assertEquals(100, relay.status().copiedCount());
        assertEquals(mayManage ? 2 : 1, bookmarkKeys().stream().distinct().count());
        assertEquals(mayManage ? 512 : 256, target.admin().describeLastValues("b0%bookmark").maxLengthBytes());

        relay.close();
        target.admin().keepLastValues("b0%bookmark", 2, 0);
        start("orders");
        copyLive(100);
        assertEquals(List.of("bookmark", "+"), bookmarkKeys().stream().distinct().toList());
    }

    @Test
    void shouldTurnAShortBookmarkIntoAFullOneAtAResetToTheCurrentPlace()
    {
        final Relay busy = start("orders");
        copyLive(100);
        busy.close();
        broker.store(0, "last");
        final int count = bookmarkKeys().size();
        reset(Reset.CURRENT, "orders");

        assertEquals(List.of("+", "bookmark"), bookmarkKeys().subList(count - 1, count + 1));
        start("orders");
        assertEquals(bodies(broker, "orders"), bodies(target, "orders"));
    }

    @Test
    void shouldReportNoFaultWhileALongCopyIsOnASlowLink()
    {
        // A network without any delay has no rate. This window takes all parts of the copy at once.
        network.settings(new NetworkSettings(
            1, 1, NetworkSettings.ETHERNET_FRAME_LENGTH, Integer.MAX_VALUE, 0, 0, 0, 1, 0, Long.MAX_VALUE, 0, 0, 0, 0));
        final Relay relay = start("orders");
        network.limitRate(target.address(), 17_000);
        broker.store(0, "x".repeat(MAX_MESSAGE_LENGTH * 7 / 8));

        for (int i = 0; i < 150; i++)
        {
            passMs(100, relay::poll);
            assertNull(relay.status().fault());
            assertTrue(i > 110 || 0 == relay.status().copiedCount());
        }
        assertEquals(1, relay.status().copiedCount());
    }

    @Test
    void shouldCopyWithoutAllocating()
    {
        isArchive = true;
        final Relay relay = start("orders");
        final ThreadMXBean threads = (ThreadMXBean)ManagementFactory.getThreadMXBean();
        final Publisher publisher = other.addPublisher("orders", "b0", 0);
        final OutgoingMessage message = message("x".repeat(100)).tag("t");
        network.tap((from, to, buffer, offset, length) -> {});
        publisher.awaitConnected(TIMEOUT);
        long least = Long.MAX_VALUE;
        for (int round = 1; round <= 60; round++)
        {
            IntStream.range(0, 1_000).forEach((i) -> assertTrue(publisher.offer(message) > 0));
            publisher.awaitAnswers(TIMEOUT);
            long allocated = 0;
            for (int i = 0; i < 1_000 && relay.status().copiedCount() < 1_000L * round; i++)
            {
                passMs(1);
                Stream.of(broker, target).forEach((server) -> server.actor().pause(1));
                final long before = threads.getCurrentThreadAllocatedBytes();
                relay.poll();
                allocated += threads.getCurrentThreadAllocatedBytes() - before;
            }
            least = Math.min(least, allocated);
        }

        assertEquals(60_000, relay.status().copiedCount());
        assertEquals(0, least);
    }

    private RelaySetup setup(final String from, final String to, final String... topics)
    {
        return new RelaySetup(from, client.context(), from, client.context(), to,
            Stream.of(topics).map(RelaySetup.Topic::parse).toList(), isArchive, MILLISECONDS.toNanos(TAKEOVER_MS));
    }

    private Relay start(final String... topics)
    {
        final Relay relay = new Relay(setup("b0", "b1", topics), null);
        relays.add(relay);
        run(2 * TAKEOVER_MS);
        return relay;
    }

    /** Give the order that the relay's fault names. */
    private void follow(final Relay relay, final String... topics)
    {
        reset(relay.status().fault().reset(), topics);
        assertNull(relay.status().fault());
    }

    private void reset(final Reset order, final String... topics)
    {
        try (Relay reset = new Relay(setup("b0", "b1", topics), order))
        {
            relays.add(reset);
            run(4 * TAKEOVER_MS);
            assertNotNull(reset.resetBookmark(), () -> String.valueOf(reset.status().fault()));
        }
    }

    private void copyLive(final int count)
    {
        try (Publisher publisher = other.addPublisher("orders", "b0", 0))
        {
            publisher.awaitConnected(TIMEOUT);
            for (int i = 0; i < count; i++)
            {
                assertTrue(publisher.offer(message("x".repeat(100))) > 0);
                passMs(1);
                publisher.poll();
                relays.forEach(Relay::poll);
            }
        }
        run(20);
    }

    private List<String> bookmarkKeys()
    {
        return target.stored("b0%bookmark").stream().map(StoredMessage::keys).toList();
    }

    private long bytesPerCopy(final int count)
    {
        final List<StoredMessage> copies = target.stored("orders");
        return (copies.get(count - 1).record().position() - copies.get(0).record().position()) / (count - 1);
    }

    private Relay startWithoutTheRightToManage()
    {
        if (target.admin().listTopics().size() < 2)
        {
            start("orders").close();
        }
        client.context().set(ClientContext.ADMIN_TOKEN, "");
        return start("orders");
    }

    private void assertSamePrices(final Relay relay)
    {
        assertNull(relay.status().fault());
        assertEquals(bodies(broker, "prices"), bodies(target, "prices"));
        assertEquals(values(broker), values(target));
    }

    /** Null if the topic keeps none. */
    private static List<String> values(final Server server)
    {
        return 0 == server.admin().describeLastValues("prices").maxKeys() ? null : values(server,
            server.stored("prices").stream().map(StoredMessage::keys).filter((key) -> !key.isEmpty()).toList());
    }

    private static List<String> values(final Server server, final List<String> keys)
    {
        final Admin admin = server.admin();
        return keys.stream().distinct().map((key) -> admin.lastValue("prices", key)).filter(Objects::nonNull)
            .map((value) -> value.keys() + "=" + body(value.record())).toList();
    }

    private void run(final long durationMs)
    {
        for (int i = 0; i < durationMs; i += 2)
        {
            passMs(2);
            relays.forEach(Relay::poll);
        }
    }

    private void expire()
    {
        expire(broker);
    }

    private void expire(final Server server)
    {
        server.admin().createTopic("noise", 1);
        server.restart((ctx) -> ctx.set(BrokerContext.CHECKPOINT_INTERVAL, MILLISECONDS.toNanos(50)).journal()
            .set(JournalContext.RETENTION_LENGTH, 4L * MAX_MESSAGE_LENGTH)
            .set(JournalContext.RETENTION_INTERVAL, MILLISECONDS.toNanos(10)));
        run(2_000);
        for (int i = 0; i < 8; i++)
        {
            server.store("noise", message("x".repeat(MAX_MESSAGE_LENGTH)));
            run(TAKEOVER_MS);
        }
    }

    /** The log keeps its messages, and gets a new id. */
    private static void continueFromBackup(final Server server)
    {
        final SimulatedStorageIo disk = server.disk.copy();
        final Path backup = Path.of("/sim/backup");
        new JournalBackup(disk, SimulatedServer.DIRECTORY, backup, InspectionListener.NONE).run();
        server.restartFrom(disk.copyDirectory(backup, SimulatedServer.DIRECTORY));
    }

    private void assertWaits(final Relay relay, final ErrorCode code, final String text)
    {
        run(5_000);
        final RelayFault fault = relay.status().fault();
        assertEquals(code, null == fault ? null : fault.code(), String.valueOf(fault));
        assertTrue(fault.toString().contains(text), fault.toString());
    }

    private void assertCopies(final String... bodies)
    {
        assertEquals(List.of(bodies), bodies(target, "orders"));
    }

    /** Its outputs depend on positions and times. */
    private static Service stamping(final String changedInput)
    {
        return new CountingService()
        {
            @Override
            public void onMessage(final RecordView message, final Outputs out)
            {
                super.onMessage(message, out);
                if (1 == message.bodyLength())
                {
                    send(out, message.position() + " " + message.queueOffset() + " " + out.timeMs());
                }
            }

            @Override
            void apply(final String text, final Outputs out)
            {
                super.apply(changedInput.equals(text) ? "changed" : text, out);
            }
        };
    }

    private static List<RelayStatus.Role> roles(final Relay... instances)
    {
        return Stream.of(instances).map((relay) -> relay.status().role()).toList();
    }

    private static List<String> bodies(final Server server, final String topic)
    {
        return server.stored(topic).stream().map((message) -> body(message.record())).toList();
    }

    private static List<List<Object>> fields(final Server server, final String... topics)
    {
        return Stream.of(topics).flatMap((topic) -> server.stored(topic).stream())
            .sorted(Comparator.comparing((message) -> message.record().position()))
            .map((message) ->
            {
                final RecordView record = message.record();
                final Map<String, String> properties = new HashMap<>();
                record.properties(properties);
                properties.remove("RELAYED_FROM");
                return List.<Object>of(message.topic(), record.queueId(), message.keys(), record.tagHash(),
                    record.userFlag(), record.bornTimestampNs(), properties, body(record));
            }).toList();
    }

    private static List<Object> allFields(final RecordView record)
    {
        return List.of(record.position(), record.storeTimestampNs(), record.bornTimestampNs(), record.queueId(),
            record.queueOffset(), record.keysLength(), record.propertiesLength(), record.bodyLength(),
            record.buffer().getStringWithoutLengthAscii(
            record.keysOffset(), record.bodyOffset() + record.bodyLength() - record.keysOffset()));
    }

    private static OutgoingMessage message(final String body)
    {
        return new OutgoingMessage().body(bytes(body), 0, body.length());
    }

    private static OutgoingMessage value(final String key, final String body)
    {
        return message(body).keys(bytes(key), 0, key.length());
    }
}
