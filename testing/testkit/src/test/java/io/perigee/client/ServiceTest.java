package io.perigee.client;

import com.sun.management.ThreadMXBean;
import io.perigee.broker.ServiceMonitor;
import io.perigee.broker.config.BrokerContext;
import io.perigee.client.ServiceInstance.Role;
import io.perigee.journal.JournalContext;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordView;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Obstacle;
import io.perigee.protocol.PullLogDecoder;
import io.perigee.protocol.RecordPartDecoder;
import io.perigee.protocol.SendDecoder;
import io.perigee.protocol.ServiceNames;
import io.perigee.sim.NetworkSettings;
import io.perigee.sim.SimulatedClock;
import io.perigee.sim.SimulatedLink;
import io.perigee.testkit.ServiceReplay;
import io.perigee.transport.Lane;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import static java.util.concurrent.TimeUnit.DAYS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Services at a lone broker. An instance is frozen while it is not in {@link #running}. */
class ServiceTest extends ClientFixture
{
    private static final ServiceNames NAMES = new ServiceNames("counter");
    /** Longer than a session lasts without a poll. */
    private static final int SLOW_MS = 12_000;

    private final PerigeeClient client = client();
    private final SimulatedClock brokerClock = simulation.clock("broker");
    private final List<ServiceInstance> running = new ArrayList<>();

    ServiceTest()
    {
        broker.admin().createTopic("fills", 1);
    }

    @Test
    void shouldTakeOverFromAFrozenInstanceThatWakes()
    {
        final ServiceInstance first = start(new CountingService());
        apply("a");
        final ServiceInstance second = start(new CountingService());
        apply("quiet", "b");
        assertEquals(List.of(Role.ACTIVE, Role.STANDBY), List.of(first.role(), second.role()));

        running.remove(first);
        apply("c", "d");
        broker.store(0, "e");
        running.add(first);
        apply("f");

        assertEquals(List.of("1a", "3b", "4c", "5d", "6e", "7f"), fills());
        assertEquals(List.of(Role.STANDBY, Role.ACTIVE), List.of(first.role(), second.role()));
        assertEquals(2, broker.broker().monitor().services().get(0).instances());
    }

    @Test
    void shouldRecreateTopicsThatVanishDuringTheFirstStart()
    {
        final CountingService service = new CountingService();
        final ServiceInstance instance = client.addService(NAMES.service(), inputs(), service);
        running.add(instance);
        await(() -> service.saveCount > 0);
        Stream.of(NAMES.ticks(), NAMES.snapshots(), NAMES.progress()).forEach(broker.admin()::deleteTopic);

        apply("a");
        assertEquals(List.of("1a"), fills());
    }

    @Test
    void shouldStandByOnlyAfterTheStepsThatWereStoredDuringItsStart()
    {
        final ServiceInstance first = start(new CountingService());
        apply("a");
        final CountingService service = new CountingService();
        final ServiceInstance second = client.addService(NAMES.service(), inputs(), service);
        await(() -> second.poll() >= 0 && service.loadCount > 0);
        apply(Stream.generate(() -> "b").limit(100).toArray(String[]::new));

        await(() -> second.poll() >= 0 && Role.STANDBY == second.role());
        assertEquals(first.position(), second.position());
    }

    @Test
    void shouldRestartALoneInstanceFromItsSnapshotWithItsTimer()
    {
        context.set(ClientContext.SERVICE_SNAPSHOT_INTERVAL, SECONDS.toNanos(1));
        final CountingService before = new CountingService();
        final CountingService after = new CountingService();
        before.paddingLength = 200_000;
        after.paddingLength = 200_000;
        final ServiceInstance first = start(before);
        apply("a", "wake");
        awaitSnapshot(first);
        apply("b");
        first.close();

        start(after);
        assertEquals(1, after.callCount);
        passMs(1_500, this::poll);

        assertEquals(List.of("1a", "3b", "3time"), fills());
        final long waitedMs = broker.stored("fills").get(2).record().storeTimestampMs() -
            broker.stored("orders").get(1).record().storeTimestampMs();
        assertTrue(waitedMs >= 3_000 && waitedMs < 3_100, waitedMs + " ms");
    }

    @ParameterizedTest
    @CsvSource({
        "2270592000000, running", "-1700000000000, running", "2000, running", "-5000, running",
        "2270592000000, stopped", "-1700000000000, stopped", "2270592000000, restart", "-1700000000000, restart"})
    void shouldKeepTheDelayOfATimerWhenTheClockSteps(final long stepMs, final String kind)
    {
        broker.restart((ctx) -> ctx.epochClock(brokerClock));
        final ServiceInstance first = start(new DeadlineService());
        final long dueNs = simulation.nowNs() + SECONDS.toNanos(3);
        apply("wake");
        passMs(500, this::poll);
        if ("stopped".equals(kind))
        {
            first.close();
        }

        if ("restart".equals(kind))
        {
            broker.restart((ctx) -> ctx.epochClock(() -> brokerClock.time() + stepMs));
        }
        else
        {
            brokerClock.stepEpochMs(stepMs);
        }
        broker.store(0, "quiet");
        if ("stopped".equals(kind))
        {
            start(new DeadlineService());
        }

        assertDeadlineAt(dueNs, 200);
        assertEquals(ErrorCode.OK, running.get(running.size() - 1).fault());
    }

    @Test
    void shouldNotShortenATimerWhileStoreTimesStandStill()
    {
        broker.restart((ctx) -> ctx.epochClock(brokerClock));
        start(new DeadlineService());
        final long dueNs = simulation.nowNs() + SECONDS.toNanos(3);
        apply("wake");
        brokerClock.stepEpochMs(-1_500);
        apply("quiet");
        brokerClock.stepEpochMs(1_500);
        apply("quiet");

        assertDeadlineAt(dueNs, 1_700);
    }

    @Test
    void shouldContinueATimerFromTheFutureAndThenFollowTheClock()
    {
        context.set(ClientContext.SERVICE_SNAPSHOT_INTERVAL, MILLISECONDS.toNanos(200));
        broker.restart((ctx) -> ctx.epochClock(brokerClock));
        final ServiceInstance first = start(new DeadlineService());
        final long dueNs = simulation.nowNs() + SECONDS.toNanos(3);
        visitTheFuture(DAYS.toMillis(72 * 365), "wake");
        apply("quiet");
        awaitSnapshot(first);
        first.close();
        final DeadlineService second = new DeadlineService();
        start(second);
        assertDeadlineAt(dueNs, 400);

        apply("quiet");
        assertEquals(brokerClock.time(), second.timeMs, 100);
        assertNull(replay(new DeadlineService()).difference());
    }

    @Test
    void shouldTakeTheClockAtTheCommandOfAnOperator()
    {
        broker.restart((ctx) -> ctx.epochClock(brokerClock));
        final DeadlineService service = new DeadlineService();
        start(service);
        apply("wake");
        brokerClock.stepEpochMs(DAYS.toMillis(1));
        broker.store(NAMES.ticks(), message(0, "reset-time"));
        passMs(2_500, this::poll);
        apply("quiet");
        assertEquals(brokerClock.time(), service.timeMs, 100);
        assertEquals(List.of(), fills());

        passMs(700, this::poll);
        assertEquals(List.of("2deadline"), fills());
    }

    @Test
    void shouldContinueATimerAfterAStepBackThatNoClockHasMeasured()
    {
        start(new DeadlineService());
        final long dueNs = simulation.nowNs() + SECONDS.toNanos(3);
        apply("wake");
        broker.restart((ctx) ->
        {
            broker.disk.files().stream().filter((file) -> file.endsWith(DirectoryLayout.CLOCK_FILE)).toList()
                .forEach(broker.disk::delete);
            ctx.epochClock(() -> brokerClock.time() - DAYS.toMillis(365));
        });

        // No input shows how much of the delay had passed, so the timer waits for all of it again.
        assertDeadlineAt(dueNs, 4_000);
    }

    @Test
    void shouldNotCompleteASnapshotBeforeItsOutputsAreStored()
    {
        context.set(ClientContext.SERVICE_SNAPSHOT_INTERVAL, SECONDS.toNanos(1))
            .set(ClientContext.SERVICE_GRACE, SECONDS.toNanos(2));
        final ServiceInstance first = start(new CountingService());
        broker.store(0, "a");
        passMs(1_500, this::poll);
        first.close();
        assertEquals(2, broker.stored(NAMES.snapshots()).size());

        start(new CountingService());
        apply("b");
        assertEquals(List.of("1a", "2b"), fills());
    }

    @Test
    void shouldPassOverDamagedSnapshotsAndStrayMessages()
    {
        context.set(ClientContext.SERVICE_SNAPSHOT_INTERVAL, SECONDS.toNanos(1));
        final ServiceInstance first = start(new CountingService());
        apply("a");
        damageNextSend();
        awaitSnapshot(first);
        first.close();
        broker.store(NAMES.progress(), message(0, "stray"), message(1, "stray"));

        assertEquals(2, start(new CountingService()).damagedSnapshots());
        apply("b");
        assertEquals(List.of("1a", "2b"), fills());
    }

    @Test
    void shouldStopWithoutAnIntactSnapshot()
    {
        damageNextSend();
        assertStops(ErrorCode.SNAPSHOT_MISSING, "1 damaged", () -> start(new CountingService()));
    }

    @ParameterizedTest
    @CsvSource({"b,x,1,differs,2b,2x", "b,,1,in the log only,2b,", "quiet,x,2,not in the log,,3x"})
    void shouldNameTheFirstDifference(
        final String input, final String output, final int index, final String kind, final String old, final String now)
    {
        final Supplier<CountingService> build = () -> CountingService.with(
            input, (service, out) -> Stream.ofNullable(output).forEach((x) -> service.send(out, x)));
        final ServiceInstance good = start(new CountingService());
        apply("a");
        final ServiceInstance bad = start(build.get());

        final String text = assertStops(ErrorCode.SERVICE_DIVERGED, kind, () -> apply("b", "quiet", "c"));
        final long position = broker.stored("orders").get(index).record().position();
        assertTrue(text.contains("position " + position), text);
        assertEquals(List.of(Role.ACTIVE, Role.STOPPED), List.of(good.role(), bad.role()));

        assertEquals(new ServiceReplay(4, 3, null), replay(new CountingService()));
        final ServiceReplay.Difference found = replay(build.get()).difference();
        assertEquals(position, found.position());
        assertEquals(input, found.input().body());
        assertEquals(old, null == found.recorded() ? null : found.recorded().body());
        assertEquals(now, null == found.replayed() ? null : found.replayed().body());
    }

    @Test
    void shouldStoreNothingOfAnInputThatThrows()
    {
        final CountingService faulty = CountingService.with("b", (service, out) ->
        {
            service.send(out, "half");
            throw new AssertionError("broken");
        });
        start(faulty);
        assertStops(ErrorCode.SERVICE_FAILED, "broken", () -> apply("a", "b", "c"));
        assertEquals(List.of("1a"), fills());

        running.clear();
        start(new CountingService());
        apply("d");
        assertEquals(List.of("1a", "2b", "3c", "4d"), fills());
        assertStops(ErrorCode.SERVICE_FAILED, "broken", () -> replay(faulty));
    }

    @Test
    void shouldReloadAfterALostTail()
    {
        final CountingService service = new CountingService();
        start(service);
        apply("a");
        final SimulatedStorageIo earlier = broker.disk.copy();
        broker.store(0, "lost");
        passMs(20);
        broker.isSilent = true;
        await(() -> 2 == service.count);

        // Only the publisher, which has the first open session, notices the restart before the timeout.
        final List<SimulatedLink> unaware = links.stream().filter((link) -> !link.isClosed()).skip(1).toList();
        unaware.forEach((link) -> link.peer().cut("silently"));
        links.removeAll(unaware);
        broker.isSilent = false;
        broker.restartFrom(earlier);
        broker.store(0, "b");
        await(() -> 2 == service.loadCount);
        apply("c");
        assertEquals(List.of("1a", "2b", "3c"), fills());
    }

    @Test
    void shouldRepeatOutputsThatAreLostWithoutTheirInputs()
    {
        start(new CountingService());
        apply("a");
        for (final String text : List.of("b", "c", "d"))
        {
            broker.store(0, text);
            passMs(100);
            final SimulatedStorageIo earlier = broker.disk.copy();
            apply();
            broker.restartFrom(earlier);
            passMs(3_000, this::poll);
        }
        assertEquals(List.of("1a", "2b", "3c", "4d"), fills());
    }

    @Test
    void shouldStopWithoutItsProgressTopic()
    {
        start(new CountingService());
        apply("a");
        broker.admin().deleteTopic(NAMES.progress());
        assertStops(ErrorCode.TOPIC_DELETED, NAMES.progress(), () -> await(() -> false));
    }

    @Test
    void shouldOutliveRetentionWhetherItRunsOrNot()
    {
        shortenRetention();
        context.set(ClientContext.SERVICE_SNAPSHOT_DISTANCE, 4_096L);
        final ServiceInstance first = start(new CountingService());
        apply("a");
        flood();
        first.close();
        final ServiceInstance second = start(new CountingService());
        apply("b");
        assertEquals(List.of("2b"), fills());
        assertEquals(new ServiceReplay(1, 1, null), replay(new CountingService()));

        second.close();
        flood();
        assertTrue(!monitored().isExpired() && monitored().progressAgeMs() > 4_000, monitored().toString());
        start(new CountingService());
        apply("c");
        assertEquals(List.of("3c"), fills());
    }

    @Test
    void shouldKeepTheInputsAfterTheSnapshotOfAnInstanceThatHasDied()
    {
        shortenRetention();
        final CountingService large = new CountingService();
        large.paddingLength = 100_000;
        running.remove(runAndApply(large, "a", "quiet", "x".repeat(70_000), "b"));
        for (int i = 0; i < 3; i++)
        {
            flood();
            broker.restart(this::shortenRetention);
        }
        assertEquals(4, broker.admin().queueOffsets("orders", 0).minOffset());

        final CountingService changed = CountingService.with("a", (service, out) -> service.send(out, "A"));
        changed.paddingLength = large.paddingLength;
        assertStops(ErrorCode.SERVICE_DIVERGED, "kept with its snapshot", () -> start(changed));
        running.clear();
        final CountingService next = new CountingService();
        next.paddingLength = large.paddingLength;
        broker.store(0, "c");
        runAndApply(next, "d");
        assertEquals(List.of("5c", "6d"), fills());
    }

    @Test
    void shouldStopIfRetentionHasRemovedAnInputThatItNeverHad()
    {
        shortenRetention();
        runAndApply(new CountingService(), "a").close();
        broker.store(0, "missed");
        flood();
        flood();

        assertTrue(monitored().isExpired());
        assertStops(ErrorCode.BOOKMARK_EXPIRED, NAMES.skipCommand(), () -> start(new CountingService()));
        assertEquals(ErrorCode.BOOKMARK_EXPIRED, running.remove(running.size() - 1).fault());

        broker.store(0, "b");
        skip();
        assertFalse(monitored().isExpired());
        start(new CountingService());
        runAndApply(new CountingService(), "c");
        assertEquals(List.of("2b", "3c"), fills());
    }

    @ParameterizedTest
    @CsvSource({"false, 1a 2b 3c 4d 5e", "true, 1a 2b 3lost 4c 5lost 6d 5e"})
    void shouldSkipOnlyTheDamagedInputsAtTheCommandOfAnOperator(final boolean areApplied, final String outputs)
    {
        final ServiceInstance first = runAndApply(new CountingService(), "a");
        if (!areApplied)
        {
            first.close();
        }
        Stream.of("b", "lost", "c", "lost", "d").forEach(this::apply);
        first.close();
        final List<Long> positions = broker.stored("orders").stream().map(StoredMessage::record)
            .filter((input) -> "lost".equals(body(input))).map(RecordView::position).toList();
        broker.restart((ctx) -> ctx.errorHandler((error) -> assertTrue(error.getMessage().contains("checksum"))));
        positions.forEach(this::damage);
        assertStops(ErrorCode.LOG_DAMAGED, NAMES.skipCommand(), () -> runAndApply(new CountingService()));
        running.clear();
        assertCode(ErrorCode.LOG_DAMAGED, () -> replay(new CountingService()));

        skip();
        start(new CountingService());
        start(new CountingService());
        broker.store(0, "e");
        await(() -> fills().contains("5e") && running.stream().allMatch(ServiceInstance::isConfirmed));
        assertEquals(List.of(outputs.split(" ")), fills());
        assertNull(replay(new CountingService()).difference());
    }

    @Test
    void shouldSkipDamageInAnotherTopic()
    {
        broker.admin().createTopic("other", 1);
        runAndApply(new CountingService(), "a").close();
        broker.store(0, "b");
        broker.store("other", message(0, "lost"));
        final long position = broker.stored("other").get(0).record().position();
        broker.store(0, "c");
        broker.restart((ctx) -> ctx.errorHandler((error) -> assertTrue(error.getMessage().contains("checksum"))));
        damage(position);
        assertStops(ErrorCode.LOG_DAMAGED, NAMES.skipCommand(), () -> runAndApply(new CountingService()));
        running.clear();

        skip();
        runAndApply(new CountingService(), "d");
        assertEquals(List.of("1a", "2b", "3c", "4d"), fills());
    }

    @Test
    void shouldSkipForOneServiceWhileTheSkipOfAnotherStalls()
    {
        runAndApply(new CountingService(), "a").close();
        try (ServiceInstance second = client.addService("second", inputs(), new CountingService()))
        {
            await(() -> second.poll() >= 0 && second.position() > 0 && second.isConfirmed());
        }
        final List<StoredMessage> chunks = broker.stored(NAMES.snapshots());
        broker.restart((ctx) -> ctx.errorHandler((error) -> {}));
        damage(chunks.get(chunks.size() - 1).record().position());
        broker.store(NAMES.progress(), message(ServiceNames.MANIFEST_QUEUE, ServiceNames.SKIP_REQUEST));
        passMs(11_000);
        assertEquals(List.of(Obstacle.HELD_BY_SERVICE), broker.admin().describeReplica().obstacles());

        final long end = broker.admin().queueOffsets("second%progress", ServiceNames.MANIFEST_QUEUE).maxOffset();
        broker.store("second%progress", message(ServiceNames.MANIFEST_QUEUE, ServiceNames.SKIP_REQUEST));
        passMs(2_000);
        assertEquals(end + 2, broker.admin().queueOffsets("second%progress", ServiceNames.MANIFEST_QUEUE).maxOffset());

        passMs(11_000);
        assertEquals(List.of(Obstacle.HELD_BY_SERVICE), broker.admin().describeReplica().obstacles());
    }

    @Test
    void shouldContinueToReadASnapshotAfterALongOutage()
    {
        final CountingService large = new CountingService();
        large.paddingLength = 8 * MAX_MESSAGE_LENGTH;
        runAndApply(large, "a").close();
        running.clear();
        network.settings(NetworkSettings.calm());
        network.limitRate("10.0.1.1", MAX_MESSAGE_LENGTH);

        final ServiceInstance instance = client.addService(NAMES.service(), inputs(), large);
        passMs(5_000, instance::poll);
        assertEquals(Role.STARTING, instance.role());
        network.partition("10.0.1.1", broker.address(), MILLISECONDS.toNanos(3 * SLOW_MS));
        passMs(2 * SLOW_MS, instance::poll);
        network.heal();

        // The whole snapshot takes 8 s.
        passMs(7_000, instance::poll);
        assertNotEquals(Role.STARTING, instance.role());
    }

    @Test
    void shouldCopyALargeSnapshotOnceWhileRetentionRemovesOlderSegments()
    {
        // The move is due at half of the disk, when retention is still removing the log before the snapshot.
        broker.disk.capacityBytes(80L * MAX_MESSAGE_LENGTH);
        broker.restart((ctx) -> ctx.set(BrokerContext.CHECKPOINT_INTERVAL, 50_000_000L).journal()
            .set(JournalContext.RETENTION_INTERVAL, 1_000_000L)
            .set(JournalContext.RETENTION_LENGTH, 52L * MAX_MESSAGE_LENGTH));
        broker.admin().createTopic("other", 1);
        IntStream.range(0, 4).forEach((i) -> flood());
        final CountingService large = new CountingService();
        large.paddingLength = 8 * MAX_MESSAGE_LENGTH;
        runAndApply(large, "a").close();
        final long chunkCount = broker.admin().queueOffsets(NAMES.snapshots(), 0).maxOffset();
        final long manifestCount = manifestCount();

        IntStream.range(0, 4).forEach((i) -> flood());
        assertEquals(manifestCount + 1, manifestCount());
        final long copyCount = broker.admin().queueOffsets(NAMES.snapshots(), 0).maxOffset() - chunkCount;
        assertTrue(copyCount <= large.paddingLength / (64 * 1024) + 2, copyCount + " chunks");
    }

    @ParameterizedTest
    @CsvSource({"orders, 0", "counter%progress, 1"})
    void shouldHoldRetentionAtADamagedInputOrManifestUntilTheServiceIsDeleted(final String topic, final int queueId)
    {
        shortenRetention();
        runAndApply(new CountingService(), "a").close();
        final long position = broker.stored(topic).stream().filter((it) -> queueId == it.record().queueId())
            .mapToLong((it) -> it.record().position()).max().orElseThrow();
        final List<String> errors = new ArrayList<>();
        broker.restart((ctx) -> shortenRetention(ctx.errorHandler((error) -> errors.add(error.getMessage()))));
        damage(position);
        flood();
        passMs(11_000);
        assertEquals(List.of(Obstacle.HELD_BY_SERVICE), broker.admin().describeReplica().obstacles());
        assertEquals(0, broker.admin().queueOffsets("other", 0).minOffset());
        assertEquals(1, errors.stream().filter(
            (error) -> error.matches("PG-2131.* " + position + " is damaged.*delete counter%progress.*")).count());

        broker.admin().deleteTopic(NAMES.progress());
        await(() -> broker.admin().queueOffsets("other", 0).minOffset() > 0);
        await(() -> !broker.broker().monitor().isHeldByService());
    }

    @Test
    void shouldNotCountMessagesWithOtherTagsAsMissedInputs()
    {
        shortenRetention();
        final ServiceInstance first = client.addService(NAMES.service(), inputs().tags("buy"), new CountingService());
        running.add(first);
        broker.store("orders", message(0, "a").tag("buy"));
        await(() -> first.position() > 0 && first.isConfirmed());
        first.close();
        broker.store("orders", message(0, "b").tag("sell"));
        flood();
        broker.store("orders", message(0, "c").tag("buy"));

        running.add(client.addService(NAMES.service(), inputs().tags("buy"), new CountingService()));
        await(() -> 2 == broker.admin().queueOffsets("fills", 0).maxOffset());
        assertEquals(List.of("2c"), fills());
    }

    @Test
    void shouldAwaitAnInputThatIsTheFirstRecordOfTheLog()
    {
        shortenRetention();
        final String text = "x".repeat(200_000);
        for (int i = 0; i < 16; i++)
        {
            broker.store(0, text);
            passMs(300);
        }
        start(CountingService.with(text, (service, out) -> service.send(out, "x")));
        apply("a");

        // The standby loses the session of its inputs, and so reads the progress first.
        edit(RecordPartDecoder.TEMPLATE_ID, 3,
            (frame) -> frame.putInt(RecordPartDecoder.recordOffsetEncodingOffset(), 1));
        final CountingService standby = CountingService.with(text, (service, out) -> service.send(out, "x"));
        assertEquals(Role.STANDBY, start(standby).role());
        assertEquals(1, standby.loadCount);
    }

    @Test
    void shouldPublishBeforeTheBacklogOfInputsIsRead()
    {
        final AtomicReference<BrokerContext> settings = new AtomicReference<>();
        broker.restart(settings::set);
        context.set(ClientContext.CREDIT, 64 * 1024);
        final String text = "x".repeat(20_000);
        broker.store(0, Stream.generate(() -> text).limit(1_000).toArray(String[]::new));
        final ServiceInstance first = start(new CountingService());
        await(() -> Role.ACTIVE == first.role());
        running.remove(first);
        final ServiceInstance second = start(new CountingService());
        await(() -> Role.ACTIVE == second.role());

        // Each instance has read at most the inputs that fill its buffer of 4 MiB, and some that it has confirmed.
        final long readBytes = settings.get().counters().prefetchedBytes().get();
        assertTrue(readBytes < 1_000 * text.length(), readBytes + " bytes");
    }

    @ParameterizedTest
    @CsvSource({"1,1", "200,1", "1,2", "100,2"})
    void shouldKeepPublishingWithASlowHandler(final int handlerMs, final int instanceCount)
    {
        for (int i = 0; i < instanceCount; i++)
        {
            start(CountingService.with("slow", (service, out) ->
            {
                passMs(handlerMs);
                service.send(out, "");
            }));
        }
        broker.store(0, Stream.generate(() -> "slow").limit(1_000).toArray(String[]::new));

        final long startNs = simulation.nowNs();
        await(() -> broker.admin().queueOffsets("fills", 0).maxOffset() >= 200);
        final long takenMs = NANOSECONDS.toMillis(simulation.nowNs() - startNs);
        assertTrue(takenMs < 400L * handlerMs * instanceCount + 1_000, takenMs + " ms");
    }

    @Test
    void shouldEndAPollSoonWhenFastInputsAreFollowedBySlowOnes()
    {
        final ServiceInstance instance = client.addService(
            NAMES.service(), inputs(), CountingService.with("slow", (service, out) -> passMs(100)));
        instance.awaitReady(TIMEOUT);
        broker.store(0, Stream.generate(() -> "a").limit(127).toArray(String[]::new));
        broker.store(0, Stream.generate(() -> "slow").limit(64).toArray(String[]::new));

        for (int i = 0; i < 40; i++)
        {
            passMs(1);
            final long startNs = simulation.nowNs();
            instance.poll();
            assertTrue(simulation.nowNs() - startNs < SECONDS.toNanos(1));
        }
        assertTrue(instance.position() > broker.stored("orders").get(127).record().position());
    }

    @Test
    void shouldDivideOutputsThatFillTheBuffer()
    {
        final String text = "x".repeat(4_000);
        for (int i = 0; i < 2; i++)
        {
            start(CountingService.with(
                "all", (service, out) -> IntStream.range(0, 1_100).forEach((n) -> service.send(out, text))));
        }
        apply("all");
        apply("a");
        assertEquals(1_101, broker.admin().queueOffsets("fills", 0).maxOffset());
    }

    @ParameterizedTest
    @CsvSource({"nowhere,0,1,TOPIC_NOT_FOUND,nowhere", "fills,7,1,QUEUE_NOT_FOUND,queue 7 of fills",
        "fills,0,300000,MESSAGE_TOO_LARGE,262144", "fills,0,17000000,SERVICE_FAILED,16777216"})
    void shouldNameABadOutput(
        final String topic, final int queueId, final int length, final ErrorCode code, final String cause)
    {
        start(CountingService.with(
            "a", (service, out) -> out.send(topic, queueId, new UnsafeBuffer(new byte[length]), 0, length)));
        final String text = assertStops(code, cause, () -> apply("a"));
        assertTrue(text.contains("position " + broker.stored("orders").get(0).record().position()), text);
        assertEquals(List.of(), fills());
    }

    @Test
    void shouldUseTwoQueuesOfALargerProgressTopic()
    {
        List.of(NAMES.progress(), NAMES.snapshots(), NAMES.ticks()).forEach((it) -> broker.admin().createTopic(it, 4));
        start(new CountingService());
        apply("a");
        passMs(2_000, this::poll);
        apply("b");
        assertEquals(List.of("1a", "2b"), fills());
        assertEquals(1, broker.broker().monitor().services().size());
    }

    @Test
    void shouldNameTheRuleThatItsTopicsBreak()
    {
        final Service service = new CountingService();
        final Subscription many = new Subscription();
        IntStream.range(0, 128).forEach((i) -> many.topic("t" + i));
        assertStops(ErrorCode.CONFIGURATION_INVALID, "at most 127", () -> client.addService("a", many, service));
        assertStops(ErrorCode.CONFIGURATION_INVALID, "a%progress",
            () -> client.addService("a", inputs().topic("a%progress"), service));
        broker.admin().createTopic(NAMES.progress(), 1);
        assertStops(ErrorCode.QUEUE_NOT_FOUND, "needs 2 queues", () -> start(service));
    }

    @Test
    void shouldReloadWhenItsInputsReportAnotherLog()
    {
        final CountingService service = new CountingService();
        start(service);
        apply("a");
        // The second restore of one backup gives a log that does not descend from that of the bookmark.
        edit(PullLogDecoder.TEMPLATE_ID, 1, (frame) -> frame.putLong(PullLogDecoder.logIdEncodingOffset(), 7));
        cutAll();
        apply("b");
        assertEquals(2, service.loadCount);
        assertEquals(List.of("1a", "2b"), fills());
    }

    @Test
    void shouldStoreEachSaveThatOutlastsTheSessions()
    {
        context.set(ClientContext.SERVICE_SNAPSHOT_INTERVAL, SECONDS.toNanos(1));
        final CountingService service = new CountingService();
        service.onLoad = () -> passMs(SLOW_MS);
        service.onSave = () ->
        {
            assertTrue(service.saveCount <= 3, "a save was repeated");
            passMs(SLOW_MS);
        };
        final ServiceInstance instance = start(service);
        apply("a");
        awaitSnapshot(instance);
        assertEquals(service.saveCount, broker.admin().queueOffsets(NAMES.progress(), 1).maxOffset());
    }

    @Test
    void shouldStopAtAnErrorInSave()
    {
        final CountingService service = new CountingService();
        service.onSave = () ->
        {
            throw new StackOverflowError();
        };
        assertStops(ErrorCode.SERVICE_FAILED, "cannot save", () -> start(service));
    }

    @Test
    void shouldNeverLetRetentionPassTheSnapshotOfARunningService()
    {
        shortenRetention();
        flood();
        start(new CountingService());
        apply("a");
        passMs(1_500, this::poll);
        for (int i = 0; i < 30; i++)
        {
            broker.store("other", message(0, "x".repeat(100_000)));
            passMs(400, () ->
            {
                poll();
                assertFalse(monitored().isExpired());
            });
        }
    }

    @Test
    void shouldReplaceASnapshotThatTheBrokerHasMoved()
    {
        shortenRetention();
        final ServiceInstance first = start(new CountingService());
        apply("a");
        while (0 == broker.admin().queueOffsets(NAMES.snapshots(), 0).minOffset())
        {
            broker.store("other", message(0, "x".repeat(200_000)));
            passMs(100, this::poll);
        }
        await(() -> first.snapshotPosition() > 0 && 3 == manifestCount());

        final CountingService second = new CountingService();
        start(second);
        assertEquals(0, second.callCount);
        assertEquals(ErrorCode.OK, first.fault());
        first.close();
        apply("b");
        assertEquals(List.of("2b"), fills());
    }

    @Test
    void shouldOutliveAFullDiskWhoseRemovalsAreLogged()
    {
        final List<String> notices = new ArrayList<>();
        broker.restart((ctx) -> ctx.noticeHandler(notices::add).errorHandler((full) -> {})
            .set(BrokerContext.CHECKPOINT_INTERVAL, 50_000_000L)
            .journal().set(JournalContext.RETENTION_INTERVAL, 50_000_000L).set(JournalContext.DISK_DELETE_PERCENT, 85));
        broker.admin().createTopic("other", 1);
        final ServiceInstance first = start(new CountingService());
        apply("a");
        flood();
        passMs(3_000, () ->
        {
            broker.disk.capacityBytes(broker.disk.usedSpaceBytes(Path.of("")) + 50_000);
            poll();
        });
        assertTrue(broker.broker().monitor().earlyRemovedSegments() > 0);
        // Notices about the disk are 10 s apart, and the one about refused messages may come first.
        final Predicate<String> isOfRemoval = (notice) -> notice.contains("early, because the disk");
        await(() -> notices.stream().anyMatch(isOfRemoval));
        assertEquals(1, notices.stream().filter(isOfRemoval).count());

        broker.disk.capacityBytes(Long.MAX_VALUE);
        passMs(2_000, this::poll);
        first.close();
        start(new CountingService());
        apply("b");
        assertEquals(List.of("2b"), fills());
    }

    @Test
    void shouldRestartAYoungServiceAfterOtherTopicsHaveExpired()
    {
        shortenRetention();
        flood();
        start(new CountingService()).close();
        while (0 == broker.admin().queueOffsets(NAMES.snapshots(), 0).minOffset())
        {
            broker.store("other", message(0, "x".repeat(200_000)));
            passMs(300);
        }
        start(new CountingService());
        apply("a");
        assertEquals(List.of("1a"), fills());
    }

    @Test
    void shouldNotSaveAtTheActiveInstanceWhileAStandbyStoresALargeSnapshot()
    {
        context.set(ClientContext.SERVICE_SNAPSHOT_DISTANCE, 65_536L);
        final CountingService active = new CountingService();
        final CountingService standby = new CountingService();
        final ServiceInstance first = start(active);
        apply("a");
        start(standby);
        standby.paddingLength = 3_000_000;
        broker.store("fills", message(0, "x".repeat(70_000)), message(0, "x"));
        await(() ->
        {
            passMs(10);
            return first.snapshotPosition() >= first.position();
        });
        assertEquals(List.of(1, 1), List.of(active.saveCount, standby.saveCount));
    }

    @ParameterizedTest
    @ValueSource(ints = { 1_500, SLOW_MS })
    void shouldStoreOutputsAndSnapshotsBetweenSlowCalls(final int handlerMs)
    {
        context.set(ClientContext.SERVICE_SNAPSHOT_INTERVAL, SECONDS.toNanos(1));
        final CountingService slow = CountingService.with("slow", (service, out) ->
        {
            assertEquals(service.count - 1, broker.admin().queueOffsets("fills", 0).maxOffset());
            passMs(handlerMs);
            service.send(out, "");
        });
        slow.paddingLength = 1_000_000;
        final ServiceInstance instance = start(slow);
        broker.store(0, Stream.generate(() -> "slow").limit(20).toArray(String[]::new));
        await(() -> slow.count > 0);
        awaitSnapshot(instance);
        assertTrue(slow.count < 10, slow.count + " inputs");
    }

    @Test
    void shouldNotPileUpTicksBeforeASlowTimer()
    {
        final Supplier<Service> build = () -> new CountingService()
        {
            @Override
            public void onTime(final long timeMs, final Outputs out)
            {
                passMs(400);
                out.wakeAt(timeMs);
                send(out, "time");
            }
        };
        start(build.get());
        start(build.get());
        apply("wake");
        final Admin admin = broker.admin();
        await(() -> admin.queueOffsets("fills", 0).maxOffset() >= 20);
        broker.store(0, "a");
        await(() -> admin.queueOffsets("fills", 0).maxOffset() >= 26);
        assertTrue(fills().contains("2a"), fills().toString());
    }

    @Test
    void shouldNotStoreAManifestAfterOneThatItHasNotRead()
    {
        context.set(ClientContext.SERVICE_SNAPSHOT_INTERVAL, SECONDS.toNanos(1));
        final CountingService service = new CountingService();
        final ServiceInstance instance = start(service);
        apply("a");
        // The last delivery link is that of the progress.
        service.onSave = () ->
        {
            link(Lane.DELIVERY).peer().cut("silently");
            broker.store(NAMES.progress(), message(1, "unread"));
        };
        await(() -> 2 == service.saveCount);
        passMs(200, this::poll);
        assertEquals(2, broker.admin().queueOffsets(NAMES.progress(), 1).maxOffset());
        awaitSnapshot(instance);
        assertEquals(2, service.saveCount);
    }

    @Test
    void shouldRefuseBadArguments()
    {
        final Service service = new CountingService();
        assertCode(ErrorCode.CONFIGURATION_INVALID, () -> client.addService("a b", inputs(), service));
        assertCode(ErrorCode.CONFIGURATION_INVALID, () -> client.addService("a", inputs().group("g"), service));
        assertStops(ErrorCode.TOPIC_NOT_FOUND, "none",
            () -> client.addService("a", inputs().topic("none"), service).awaitReady(TIMEOUT));
        assertStops(ErrorCode.TOPIC_NOT_FOUND, "counter%", () -> replay(service));
    }

    @Test
    void shouldKeepTheStartOfTheFirstInstance()
    {
        broker.store(0, "old");
        client.addService(NAMES.service(), inputs().fromLatest(), new CountingService()).awaitReady(TIMEOUT);
        start(new CountingService());
        apply("a");
        assertEquals(List.of("1a"), fills());
    }

    @Test
    void shouldNotAllocateForAMessage()
    {
        final ThreadMXBean threads = (ThreadMXBean)ManagementFactory.getThreadMXBean();
        final Publisher publisher = other.addPublisher("orders", 0);
        final Supplier<Service> echo = () -> new CountingService()
        {
            @Override
            public void onMessage(final RecordView message, final Outputs out)
            {
                out.send("fills", 0, message.buffer(), message.bodyOffset(), message.bodyLength());
                out.wakeAt(out.timeMs());
            }

            @Override
            public void onTime(final long timeMs, final Outputs out)
            {
            }
        };
        final ServiceInstance first = start(echo.get());
        final ServiceInstance second = start(echo.get());
        publisher.awaitConnected(TIMEOUT);
        apply("a");
        network.tap((from, to, buffer, offset, length) -> {});

        final long[] allocated = new long[10];
        for (int i = 0; i < 20 * allocated.length; i++)
        {
            IntStream.range(0, 10).forEach((n) -> publisher.offer(bytes("order"), 0, 5));
            passMs(1);
            broker.actor().pause(1);
            final long before = threads.getCurrentThreadAllocatedBytes();
            first.poll();
            second.poll();
            allocated[i / 20] += threads.getCurrentThreadAllocatedBytes() - before;
        }
        assertEquals(0, Arrays.stream(allocated).min().orElseThrow(), Arrays.toString(allocated));
        assertTrue(broker.admin().queueOffsets("fills", 0).maxOffset() > 1_900);
    }

    @Test
    void shouldGiveEachInstanceAndReplayTheSameLastValuesAndKeys()
    {
        shortenRetention();
        broker.admin().createTopic("prices", 2);
        broker.admin().keepLastValues("prices", 9, 99);
        broker.store("prices", price(0, "fx.A.USD", "old"), price(1, "fx.B.USD", "b"), price(0, "fx.C.JPY", "c"),
            price(1, "fx.D.USD", "deleted"), price(1, "fx.D.USD", ""));
        flood();
        broker.store("prices", price(0, "fx.A.USD", "a"));
        broker.store(0, "earlier");

        final ServiceInstance first = start(new CountingService(), valueInputs());
        broker.store("prices", price(0, "fx.C.JPY", "unwatched"), price(1, "fx.B.USD", "next"));
        apply("x");
        assertEquals(List.of("1b", "2a", "3next", "4x"), fills());
        final CountingService replayed = new CountingService();
        ServiceReplay.of(other, NAMES.service(), valueInputs(), replayed).assertSame();
        assertEquals(4, replayed.callCount);

        broker.store("prices", price(0, "fx.C.JPY", "unwatched"));
        apply("y");
        first.close();
        flood();
        start(new CountingService(), valueInputs());
        apply("z");
        assertEquals("6z", fills().getLast());
    }

    @Test
    void shouldMissNoValueThatChangesWhileTheServiceIsFounded()
    {
        broker.admin().createTopic("prices", 2);
        broker.admin().keepLastValues("prices", 9, 99);
        final List<Integer> seen = new ArrayList<>();
        final CountingService service = new CountingService()
        {
            @Override
            void apply(final String text, final Outputs out)
            {
                seen.add(Integer.valueOf(text));
            }
        };
        final ServiceInstance instance = client.addService(NAMES.service(), valueInputs(), service);
        int count = 0;
        for (; count < 10 || Role.STARTING == instance.role(); count++)
        {
            broker.store("prices", price(count % 2, "fx." + count % 2 + ".USD", "" + count));
            instance.poll();
        }
        passMs(200, instance::poll);

        assertTrue(seen.get(0) > 0, "no value was replaced");
        assertEquals(IntStream.range(seen.get(0), count).boxed().toList(), seen);
    }

    @Test
    void shouldRefuseStartsAndEndsThatInstancesCouldNotShare()
    {
        for (final Subscription refused : List.of(inputs().conflate(), inputs().untilLatest(), inputs().speed(1),
            inputs().fromTime(1), inputs().fromOffset(0), inputs().topic("prices").fromLastValues(),
            inputs().fromLastValues().from(new Bookmark(1, 1, 1, 1)), inputs().sql("a = 1"), inputs().group("g")))
        {
            assertCode(ErrorCode.CONFIGURATION_INVALID, () -> client.addService("s", refused, new CountingService()));
        }
    }

    private static Subscription valueInputs()
    {
        return new Subscription().topic("prices").keys("fx.*.USD").fromLastValues().topic("orders").fromLatest();
    }

    private static OutgoingMessage price(final int queueId, final String key, final String text)
    {
        return message(queueId, text).keys(bytes(key), 0, key.length());
    }

    private static Subscription inputs()
    {
        return new Subscription().topic("orders");
    }

    private static OutgoingMessage message(final int queueId, final String text)
    {
        return new OutgoingMessage().queueId(queueId).body(bytes(text), 0, text.length());
    }

    private static String assertStops(final ErrorCode code, final String part, final Executable call)
    {
        final String text = assertCode(code, call).getMessage();
        assertTrue(text.contains(part), text);
        return text;
    }

    private ServiceInstance start(final Service service)
    {
        return start(service, inputs());
    }

    private ServiceInstance start(final Service service, final Subscription inputs)
    {
        final ServiceInstance instance = client.addService(NAMES.service(), inputs, service);
        running.add(instance);
        await(() -> Role.STARTING != instance.role());
        return instance;
    }

    private ServiceReplay replay(final Service build)
    {
        return ServiceReplay.of(other, NAMES.service(), inputs(), build);
    }

    private void assertDeadlineAt(final long dueNs, final long maxLateMs)
    {
        await(() -> !fills().isEmpty());
        final long lateMs = NANOSECONDS.toMillis(simulation.nowNs() - dueNs);
        assertTrue(lateMs >= -1 && lateMs < maxLateMs, lateMs + " ms late");
        assertTrue(fills().get(0).endsWith("deadline"), fills().toString());
    }

    private void visitTheFuture(final long stepMs, final String input)
    {
        brokerClock.stepEpochMs(stepMs);
        passMs(100, this::poll);
        apply(input);
        brokerClock.stepEpochMs(-stepMs);
        passMs(100, this::poll);
    }

    private void damage(final long position)
    {
        broker.disk.files().stream().filter((file) -> file.endsWith(DirectoryLayout.WINDOW_FILE) ||
            file.endsWith(DirectoryLayout.COMMIT_LOG + "/00000000000000000000"))
            .forEach((file) -> broker.disk.flipBit(file, position + RecordLayout.TOPIC_ID_OFFSET, 4));
    }

    private void skip()
    {
        final long count = manifestCount();
        broker.store(NAMES.progress(), message(ServiceNames.MANIFEST_QUEUE, ServiceNames.SKIP_REQUEST));
        await(() -> manifestCount() > count + 1);
    }

    private void damageNextSend()
    {
        edit(SendDecoder.TEMPLATE_ID, 1, (frame) -> frame.putByte(frame.capacity() - 1, (byte)99));
    }

    private void shortenRetention()
    {
        broker.restart(this::shortenRetention);
        broker.admin().createTopic("other", 1);
    }

    private void shortenRetention(final BrokerContext ctx)
    {
        ctx.set(BrokerContext.CHECKPOINT_INTERVAL, 50_000_000L)
            .journal().set(JournalContext.RETENTION_LENGTH, 8L * MAX_MESSAGE_LENGTH);
    }

    private ServiceInstance runAndApply(final Service service, final String... texts)
    {
        final ServiceInstance instance = start(service);
        apply(texts);
        return instance;
    }

    private long manifestCount()
    {
        return broker.admin().queueOffsets(NAMES.progress(), ServiceNames.MANIFEST_QUEUE).maxOffset();
    }

    private ServiceMonitor.State monitored()
    {
        return broker.broker().monitor().services().get(0);
    }

    private void flood()
    {
        for (int i = 0; i < 16; i++)
        {
            broker.store("other", message(0, "x".repeat(200_000)));
            passMs(300, this::poll);
        }
    }

    private void apply(final String... texts)
    {
        broker.store(0, texts);
        final long last = broker.stored("orders").stream().mapToLong((it) -> it.record().position()).max().orElse(0);
        running.removeIf((instance) -> Role.STOPPED == instance.role());
        await(() -> running.stream().allMatch((instance) -> instance.isConfirmed() && instance.position() >= last));
    }

    private void awaitSnapshot(final ServiceInstance instance)
    {
        final long position = instance.position();
        await(() -> instance.snapshotPosition() >= position);
    }

    private void await(final BooleanSupplier isDone)
    {
        for (int i = 0; !isDone.getAsBoolean(); i++)
        {
            assertTrue(i < 10_000, () -> "" + running.stream().map((it) -> it.role() + " " + it.fault()).toList());
            passMs(1);
            poll();
        }
    }

    private void poll()
    {
        running.forEach(ServiceInstance::poll);
    }

    private List<String> fills()
    {
        return broker.stored("fills").stream().map((fill) -> body(fill.record())).toList();
    }
}
