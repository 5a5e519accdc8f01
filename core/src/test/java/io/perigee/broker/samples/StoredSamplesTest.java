package io.perigee.broker.samples;

import io.perigee.broker.TestIdentities;
import io.perigee.broker.config.BrokerContext;
import io.perigee.client.Admin;
import io.perigee.client.Bookmark;
import io.perigee.client.ClientContext;
import io.perigee.client.Feed;
import io.perigee.client.FeedStatus;
import io.perigee.client.LastValueInfo;
import io.perigee.client.MessageHandler;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.Publisher;
import io.perigee.client.ServiceInstance;
import io.perigee.client.StoredMessage;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.internal.lowlatency.relay.Relay;
import io.perigee.client.internal.lowlatency.relay.RelaySetup;
import io.perigee.journal.JournalContext;
import io.perigee.journal.inspect.InspectionListener;
import io.perigee.journal.inspect.JournalInspector;
import io.perigee.journal.queue.ConsumeQueueBlockReader;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.PositionName;
import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.journal.storage.StorageFile;
import io.perigee.protocol.Delay;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ReplicaRole;
import io.perigee.sim.SimulatedHost;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Today's broker serves what each released version has stored.
 */
class StoredSamplesTest
{
    private static final long AFTER_RETRY_MS = TimeUnit.HOURS.toMillis(3);
    private static final long PLACEMENTS_TIME_MS = 1_799_172_000_000L;
    private static final long FEEDS_TIME_MS = 1_799_560_000_000L;
    private static final int SEARCH_STEP = 7;
    private static final int TIMERS_VERSION = 4;
    private static final String RETRY_TOPIC = "%RETRY%risk";

    @ParameterizedTest
    @ValueSource(strings = {
        "format-1-stopped", "format-1-killed", "format-2-stopped", "format-2-killed", "format-3-stopped",
        "format-3-killed", "format-3-batches", "format-3-deletions", "format-3-packed"})
    void shouldServeSampleAndGoOn(final String name)
    {
        final Sample sample = new Sample(name);
        final SimulatedStorageIo storage = sample.storage(1);
        final SampleCluster cluster = new SampleCluster(sample.endTimeMs()).startAlone(storage);

        assertEquals(sample.listing(), cluster.listing());
        assertEquals(name.endsWith("killed"), sample.listing().contains("queue early/0 from 4 to 4"));
        assertSearchesFind(sample, cluster);

        publish(cluster, "early");
        final List<String> listing = cluster.listing();
        assertTrue(listing.stream().anyMatch((line) -> line.matches("message early/0 offset 4 .*'new'")));
        cluster.stop();
        assertEquals(
            List.of(), new JournalInspector(storage, Sample.DIRECTORY).verify(true, InspectionListener.NONE).defects());
        assertEquals(listing, new SampleCluster(sample.endTimeMs() + 60_000).startAlone(storage).listing());
    }

    @ParameterizedTest
    @ValueSource(strings = {"identity", "checkpoint", "consumequeue", "index", "newest snapshot"})
    void shouldUpgradeWithoutFilesThatOldVersionDidNotNeed(final String lost)
    {
        final Sample sample = new Sample("format-1-killed");
        final SimulatedStorageIo storage = sample.storage(1);
        final List<Path> snapshots = filesIn(storage, "snapshot");
        ("newest snapshot".equals(lost) ? snapshots.subList(1, 2) : filesIn(storage, lost)).forEach(storage::lose);

        assertEquals(sample.listing(), new SampleCluster(sample.endTimeMs()).startAlone(storage).listing());
    }

    @Test
    void shouldKeepKeyIndexOfFullSegments()
    {
        final Sample sample = new Sample("format-2-killed");
        final SimulatedStorageIo storage = sample.storage(1);
        final Path first = filesIn(storage, "index").get(0);
        final SampleCluster cluster = new SampleCluster(sample.endTimeMs());
        final List<Boolean> isThere = new ArrayList<>();
        final BrokerContext context = cluster.context(storage, 1)
            .noticeHandler((notice) -> isThere.add(notice.startsWith("upgraded") && storage.exists(first)));

        assertSearchesFind(sample, cluster.start(context));
        assertTrue(isThere.contains(true));
        assertEquals(0, context.counters().remadeIndexFiles().get());
    }

    @Test
    void shouldStartOnceLossIsAccepted()
    {
        final Sample sample = new Sample("format-1-stopped");
        final SimulatedStorageIo storage = sample.storage(1);
        final String damaged = sample.listing().stream().filter((line) -> line.endsWith("'order 3'") &&
            line.startsWith("message orders")).findFirst().orElseThrow();
        final long position = Sample.number(damaged, "position");
        storage.flipBit(Sample.DIRECTORY.resolve("commitlog/" + PositionName.of(0)), position + 140, 0);
        final SampleCluster cluster = new SampleCluster(sample.endTimeMs());
        final BrokerContext context = cluster.context(storage, 1);
        context.journal().set(JournalContext.ACCEPT_LOSS_FROM, position);

        assertEquals(
            messages(sample.listing()).stream().filter((line) -> Sample.number(line, "position") < position).toList(),
            messages(cluster.start(context).listing()));
    }

    @Test
    void shouldNotUpgradeForReplica()
    {
        final SimulatedStorageIo storage = new Sample("format-1-stopped").storage(1);
        final long writeCount = storage.writeCount();
        final SampleCluster cluster = new SampleCluster(0);
        for (final BrokerContext replica : List.of(
            cluster.context(storage, 2).set(BrokerContext.ROLE, ReplicaRole.SLAVE),
            cluster.context(storage, 1).set(BrokerContext.MEMBERS, cluster.members())
                .set(BrokerContext.MEMBER_ID, 1)))
        {
            assertTrue(assertThrows(JournalException.class, () -> cluster.start(replica)).getMessage()
                .contains("in an old format"));
        }
        assertEquals(writeCount, storage.writeCount());
    }

    @Test
    void shouldLetSlaveCopyUpgradedLog()
    {
        final Sample sample = new Sample("format-1-killed");
        final SimulatedStorageIo copy = new SimulatedStorageIo();
        final SampleCluster pair = new SampleCluster(sample.endTimeMs());
        pair.start(pair.context(sample.storage(1), 1).set(BrokerContext.REQUIRED_SLAVES, 1),
            pair.context(copy, 2).set(BrokerContext.ROLE, ReplicaRole.SLAVE));
        publish(pair, "idle");
        final List<String> listing = pair.listing();
        pair.stop();

        assertTrue(listing.containsAll(messages(sample.listing())));
        copy.lose(Sample.DIRECTORY.resolve("role"));
        final SampleCluster alone = new SampleCluster(sample.endTimeMs() + 60_000).startAlone(copy);
        assertEquals(listing, alone.listing());
    }

    @Test
    void shouldReadPackedRecordsAndBlocksWithoutRepair()
    {
        final SimulatedStorageIo storage = new Sample("format-3-packed").storage(1);
        final JournalInspector inspector = new JournalInspector(storage, Sample.DIRECTORY);
        final List<Path> queue = filesIn(storage, "consumequeue/orders/0");
        final ConsumeQueueBlockReader blocks = new ConsumeQueueBlockReader();
        try (StorageFile file = storage.open(queue.get(0)); StorageFile checks = storage.open(queue.get(1)))
        {
            blocks.wrap(file, checks, "orders/0", 0);
            assertTrue(blocks.read(1));
        }

        assertEquals(1280, blocks.shortLength());
        assertEquals(RecordType.PACKED_BATCH,
            RecordLayout.type(inspector.record(blocks.entry(100).recordPosition()).record(), 0));
    }

    @ParameterizedTest
    @ValueSource(strings = {"format-3-batches", "format-3-packed"})
    void shouldRebuildQueuesFromBatchRecords(final String name)
    {
        final Sample sample = new Sample(name);
        final SimulatedStorageIo storage = sample.storage(1);
        filesIn(storage, "consumequeue").forEach(storage::lose);
        final SampleCluster cluster = new SampleCluster(sample.endTimeMs()).startAlone(storage);

        assertEquals(sample.listing(), cluster.listing());
        assertSearchesFind(sample, cluster);
        final JournalInspector inspector = new JournalInspector(storage, Sample.DIRECTORY);
        for (final String queue : List.of("orders/0", "orders/1", "orders/2", "checks/0"))
        {
            assertTrue(sample.listing().stream().filter((line) -> line.startsWith("message " + queue))
                .map((line) -> inspector.record(Sample.number(line, "position")))
                .anyMatch((message) -> message.enclosingPosition() < message.position()), queue);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"format-3-killed", "format-3-batches", "format-3-packed"})
    void shouldDeliverRetriesOfKilledBroker(final String name)
    {
        final Sample sample = new Sample(name);
        assertDeliversRetries(
            sample, new SampleCluster(sample.endTimeMs() + AFTER_RETRY_MS).startAlone(sample.storage(1)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldServeOffsetsAndMessagesOfSteps(final boolean areQueuesLost)
    {
        final Sample sample = new Sample("format-3-steps");
        final SimulatedStorageIo storage = sample.storage(1);
        if (areQueuesLost)
        {
            filesIn(storage, "consumequeue").forEach(storage::lose);
        }
        final SampleCluster cluster = new SampleCluster(sample.endTimeMs()).startAlone(storage);

        assertEquals(sample.listing(), cluster.listing());
        assertTrue(sample.listing().containsAll(
            List.of("group risk in requests/0 at 6", "queue fills/0 from 0 to 6", "queue fills/1 from 0 to 8")));
        cluster.stop();
        assertEquals(
            List.of(), new JournalInspector(storage, Sample.DIRECTORY).verify(true, InspectionListener.NONE).defects());
    }

    @Test
    void shouldServeLastValuesOfSnapshotAndLog()
    {
        final Sample sample = new Sample("format-3-last-values");
        final SampleCluster cluster = new SampleCluster(sample.endTimeMs()).startAlone(sample.storage(1));
        assertEquals(sample.listing(), cluster.listing());
        assertServesLastValues(cluster);
    }

    private static void assertServesLastValues(final SampleCluster cluster)
    {
        final List<String> values = new ArrayList<>();
        final MessageHandler handler = (record) -> values.add(record.queueOffset() + " " + record.buffer()
            .getStringWithoutLengthAscii(record.keysOffset(), record.keysLength() + record.bodyLength()));
        try (Admin admin = cluster.client().admin();
            Subscriber subscriber = cluster.client().addSubscriber(new Subscription().topic("prices").conflate()))
        {
            assertEquals(new LastValueInfo(3, 256, 2), admin.describeLastValues("prices"));
            cluster.await(() -> 0 == subscriber.poll(handler, 10) && subscriber.isSnapshotComplete());
        }
        assertEquals(List.of("0 quiet1", "4 busy3"), values);
    }

    @Test
    void shouldDeliverTimersThatAreNotRecalled()
    {
        final Sample sample = new Sample("format-3-timers");
        final SimulatedStorageIo storage = sample.storage(1);
        final SampleCluster before = new SampleCluster(sample.endTimeMs()).startAlone(storage);
        assertEquals(sample.listing(), before.listing());
        before.stop();

        assertDeliversTimers(new SampleCluster(sample.endTimeMs() + AFTER_RETRY_MS).startAlone(storage));
    }

    private static void assertDeliversTimers(final SampleCluster cluster)
    {
        awaitNoDelays(cluster);
        assertEquals(List.of("'due'", "'waiting'", "'waiting'"), bodies(cluster, "later"));
    }

    private static void awaitNoDelays(final SampleCluster cluster)
    {
        try (Admin admin = cluster.client().admin())
        {
            cluster.await(() -> 0 == admin.describeReplica().storage().delayedMessages());
        }
    }

    @Test
    void shouldCommitTransactionsThatWereLeftOpen()
    {
        final Sample sample = new Sample("format-3-transactions");
        final SampleCluster cluster = new SampleCluster(sample.endTimeMs()).startAlone(sample.storage(1));
        assertEquals(sample.listing(), cluster.listing());

        commitOpenTransactions(cluster);
        assertEquals(List.of("'COMMIT_MESSAGE'", "'COMMIT_MESSAGE'", "'UNKNOW'", "'UNKNOW'"), bodies(cluster, "sales"));
    }

    @Test
    void shouldEnforcePolicyAndQuotaOfSnapshotAndLog()
    {
        final Sample sample = new Sample("format-3-policy");
        final SampleCluster cluster = new SampleCluster(sample.endTimeMs()).startAlone(sample.storage(1));
        assertEquals(sample.listing(), cluster.listing());
        assertEnforcesPolicy(cluster);
    }

    @Test
    void shouldNameTheBrokersOfSnapshotAndLog()
    {
        final SampleCluster cluster = new SampleCluster(PLACEMENTS_TIME_MS)
            .startAlone(new Sample("format-3-placements").storage(1));

        try (Admin admin = cluster.client().admin("b0"))
        {
            assertEquals(List.of("b0 2 false", "b1 2 true", "b3 2 true"), admin.brokers("orders").stream()
                .map((broker) -> broker.name() + " " + broker.writeQueueCount() + " " + broker.isAway()).toList());
            assertEquals(10, admin.queueOffsets("orders", 0).maxOffset());
        }
    }

    @Test
    void shouldResumeTheFeedsOfSnapshotAndLog()
    {
        final SampleCluster cluster =
            new SampleCluster(FEEDS_TIME_MS).startAlone(new Sample("format-3-feeds").storage(1));

        try (Admin admin = cluster.client().admin(); Feed feed = cluster.client().addFeed("both", "demo"))
        {
            // The last six digits of these positions are the checksums of "pub --feed".
            assertEquals(List.of("both CLOSED 4 50", "early CLOSED 1 1", "late CLOSED 5 3"), admin.listFeeds().stream()
                .map((it) -> it.name() + " " + it.state() + " " + it.epoch() + " " + it.position() / 1_000_000)
                .toList());
            assertEquals(50, feed.awaitPosition(Duration.ofSeconds(10)) / 1_000_000);
            assertEquals(6, FeedStatus.of(admin.lastValue(FeedStatus.TOPIC, "both").record()).epoch());
        }
    }

    @Test
    void shouldServeMicrosecondsAndSenders()
    {
        final Sample sample = new Sample("format-3-stamps");
        final List<String> lines = new String(sample.file("stamps.txt"), StandardCharsets.UTF_8).lines().toList();
        final long endMs = TimeUnit.NANOSECONDS.toMillis(Long.parseLong(lines.getLast().split(" ")[1]));
        final SampleCluster cluster = new SampleCluster(endMs + AFTER_RETRY_MS).startAlone(sample.storage(1));
        awaitNoDelays(cluster);

        assertEquals(lines, stamps(cluster, "stamps", lines.size()));
        assertEquals(List.of("ann 1", "admin/admin 41", " 81", "ann alone"),
            Stream.of(0, 40, 80, 120).map((i) -> lines.get(i).split(" ", 3)[2]).toList());
        assertEquals(List.of("ann later", "ann now"),
            stamps(cluster, "demo", 2).stream().map((line) -> line.split(" ", 3)[2]).sorted().toList());
    }

    @Test
    void shouldGiveWholeMillisecondsAndNoSenderForAnOldMessage()
    {
        final Sample sample = new Sample("release-0.6-alone");
        final SampleCluster cluster = new SampleCluster(sample.endTimeMs()).startAlone(sample.storage(1));
        try (Admin admin = cluster.client().admin())
        {
            for (final String line : messages(sample.listing()))
            {
                final RecordView message = admin.messageAt(Sample.number(line, "position")).record();
                assertEquals(
                    List.of(Sample.number(line, "born") * 1_000_000, Sample.number(line, "stored") * 1_000_000, ""),
                    List.of(message.bornTimestampNs(), message.storeTimestampNs(), message.sender()), line);
            }
        }
    }

    private static List<String> stamps(final SampleCluster cluster, final String topic, final int count)
    {
        final List<String> lines = new ArrayList<>();
        final MessageHandler handler = (it) -> lines.add(it.bornTimestampNs() + " " + it.storeTimestampNs() + " " +
            it.sender() + " " + it.buffer().getStringWithoutLengthAscii(it.bodyOffset(), it.bodyLength()));
        try (Subscriber subscriber = cluster.client().addSubscriber(new Subscription().topic(topic)))
        {
            cluster.await(() -> subscriber.poll(handler, 100) >= 0 && lines.size() >= count);
        }
        return lines;
    }

    private static void assertEnforcesPolicy(final SampleCluster cluster)
    {
        try (Admin admin = cluster.client().admin())
        {
            assertEquals(2, admin.accessStatus().policyVersion());
            assertEquals(List.of("KILL", "demo"), admin.policy().users().get("ann").write());
        }

        cluster.identify(TestIdentities.ANN);
        final List<ErrorCode> results = new ArrayList<>();
        try (Publisher publisher = cluster.client().addPublisher("demo", 0))
        {
            publisher.ackHandler(
                (sequence, count, status, queueId, offset, position, length) -> results.add(ErrorCode.of(status)));
            publisher.awaitConnected(Duration.ofSeconds(10));
            publisher.offer(new OutgoingMessage().body(new UnsafeBuffer(new byte[1]), 0, 1).delay(Delay.AFTER, 1000));
            publisher.awaitAnswers(Duration.ofSeconds(10));
        }
        assertEquals(List.of(ErrorCode.QUOTA_EXCEEDED), results);
    }

    @Test
    void shouldPromoteSlaveAndDeliverItsRetries()
    {
        final Sample sample = new Sample("format-3-slave");
        final SimulatedStorageIo storage = sample.storage(1);
        promote(storage, sample.endTimeMs());

        final SampleCluster master = new SampleCluster(sample.endTimeMs() + 60_000).startAlone(storage);
        assertEquals(sample.listing(), master.listing());
        master.stop();
        assertDeliversRetries(sample, new SampleCluster(sample.endTimeMs() + AFTER_RETRY_MS).startAlone(storage));
    }

    @Test
    void shouldElectLeaderAndDeliverRetriesOfRaftGroup()
    {
        final Sample sample = new Sample("format-3-raft");
        final List<SimulatedStorageIo> disks = List.of(sample.storage(1), sample.storage(2), sample.storage(3));
        final SampleCluster group = startGroup(sample, disks, sample.endTimeMs());
        assertEquals(sample.listing(), group.listing());
        group.stop();

        assertDeliversRetries(sample, startGroup(sample, disks, sample.endTimeMs() + AFTER_RETRY_MS));
    }

    @ParameterizedTest
    @CsvSource({
        "0.3-alone, BATCH", "0.4-alone, BATCH", "0.4-alone, PACKED_BATCH", "0.4-slave, PACKED_BATCH",
        "0.4-raft, PACKED_BATCH", "0.5-alone, PACKED_BATCH", "0.5-slave, PACKED_BATCH", "0.5-raft, PACKED_BATCH",
        "0.6-alone, PACKED_BATCH", "0.6-slave, PACKED_BATCH", "0.6-raft, PACKED_BATCH"})
    void shouldHaveBatchRecordsInSampleOfRelease(final String name, final String type) throws Exception
    {
        final Sample sample = new Sample("release-" + name);
        final JournalInspector inspector = new JournalInspector(sample.storage(1), Sample.DIRECTORY);
        final int typeId = RecordType.class.getField(type).getInt(null);

        assertTrue(messages(sample.listing()).stream().map((line) -> inspector.record(Sample.number(line, "position")))
            .anyMatch((found) -> typeId == RecordLayout.type(inspector.record(found.enclosingPosition()).record(), 0)));
    }

    @ParameterizedTest
    @CsvSource({
        "0.4-alone, false", "0.4-alone, true", "0.4-slave, false", "0.4-raft, false",
        "0.5-alone, false", "0.5-alone, true", "0.5-slave, false", "0.5-raft, false",
        "0.6-alone, false", "0.6-alone, true", "0.6-slave, false", "0.6-raft, false"})
    void shouldContinueServiceAndBookmarkOfRelease(final String name, final boolean hasLostQueues)
    {
        final Sample sample = new Sample("release-" + name);
        final LongFunction<SampleCluster> startAtMs = starterOf(sample, name, hasLostQueues);
        final List<String> outputs = new ArrayList<>();
        for (int number = 1; number <= 25; number++)
        {
            final int total = number * (number + 1) / 2;
            outputs.addAll(0 == number % 10 ? List.of("sum=" + total, "time=" + total) : List.of("sum=" + total));
        }

        final SampleCluster before = startAtMs.apply(sample.endTimeMs() + 60_000);
        assertTrue(sample.listing().containsAll(
            List.of("group risk in requests/0 at 6", "queue fills/1 from 0 to 8", "queue totals/0 from 0 to 22")));
        assertResumesFromBookmark(sample, before);
        final List<String> calls = serveUntil("sum=325", before);
        assertEquals("load=55", calls.get(0));
        assertEquals(outputs.subList(outputs.indexOf("sum=66"), outputs.size()), calls.subList(1, calls.size()));
        before.stop();

        // The timer of the first input is in the snapshot only.
        final SampleCluster after = startAtMs.apply(sample.endTimeMs() + AFTER_RETRY_MS);
        serveUntil("time=325", after);
        outputs.add("time=325");
        assertEquals(outputs.stream().map((body) -> "'" + body + "'").toList(), bodies(after, Totals.NAME + "/"));
    }

    private static List<String> serveUntil(final String lastCall, final SampleCluster cluster)
    {
        final Totals totals = new Totals();
        try (ServiceInstance instance = cluster.client().addService(Totals.NAME, Totals.inputs(), totals))
        {
            cluster.await(() -> 0 == instance.poll() && totals.calls().contains(lastCall) && instance.isConfirmed());
            assertEquals(0, instance.damagedSnapshots());
        }
        return totals.calls();
    }

    private static void assertResumesFromBookmark(final Sample sample, final SampleCluster cluster)
    {
        final Bookmark bookmark = Bookmark.parse(new String(sample.file("bookmark.txt"), StandardCharsets.US_ASCII));
        assertEquals(bookmark, Bookmark.decode(new UnsafeBuffer(sample.file("bookmark.bin")), 0));

        final List<Integer> numbers = new ArrayList<>();
        try (Subscriber reader = cluster.client().addSubscriber(Totals.inputs().inLogOrder().from(bookmark)))
        {
            cluster.await(
                () -> 0 == reader.poll((next) -> numbers.add(Totals.number(next)), 1) && numbers.contains(25));
        }
        assertEquals(IntStream.rangeClosed(16, 25).boxed().toList(), numbers);
    }

    /** Each relay has copied four of six messages. Its last bookmark is newer than the last snapshot. */
    @ParameterizedTest
    @CsvSource({
        "0.5-alone, false", "0.5-alone, true", "0.5-slave, false", "0.5-raft, false",
        "0.6-alone, false", "0.6-alone, true", "0.6-slave, false", "0.6-raft, false"})
    void shouldContinueRelaysOfRelease(final String name, final boolean hasLostQueues)
    {
        final Sample sample = new Sample("release-" + name);
        final SampleCluster cluster = starterOf(sample, name, hasLostQueues).apply(sample.endTimeMs() + 60_000);
        final ClientContext context = cluster.client().context();
        for (final String target : List.of("copies", "archive"))
        {
            assertTrue(sample.listing().contains("queue " + target + "/0 from 0 to 4"));
            final RelaySetup setup = new RelaySetup(target, context, "b0", context, "b0",
                List.of(new RelaySetup.Topic("quotes", target)), "archive".equals(target), TimeUnit.SECONDS.toNanos(1));
            try (Relay relay = new Relay(setup, null))
            {
                cluster.await(() -> 0 == relay.poll() && relay.status().copiedCount() >= 2);
            }
            assertEquals(List.of("'1'", "'2'", "'3'", "'4'", "'5'", "'6'"), bodies(cluster, target + "/"));
        }
    }

    /** Half of each feature's state is older than the start of the log, and half is newer than the last snapshot. */
    @ParameterizedTest
    @CsvSource({
        "0.3-alone, false", "0.3-alone, true", "0.3-slave, false", "0.3-raft, false",
        "0.4-alone, false", "0.4-alone, true", "0.4-slave, false", "0.4-raft, false",
        "0.5-alone, false", "0.5-alone, true", "0.5-slave, false", "0.5-raft, false",
        "0.6-alone, false", "0.6-alone, true", "0.6-slave, false", "0.6-raft, false"})
    void shouldKeepAllFeaturesOfRelease(final String name, final boolean hasLostQueues)
    {
        final Sample sample = new Sample("release-" + name);
        final LongFunction<SampleCluster> startAtMs = starterOf(sample, name, hasLostQueues);
        final SampleCluster before = startAtMs.apply(sample.endTimeMs() + 60_000);
        assertEquals(sample.listing(), before.listing());
        assertServesLastValues(before);
        commitOpenTransactions(before);
        assertEnforcesPolicy(before);
        before.stop();

        final SampleCluster after = startAtMs.apply(sample.endTimeMs() + AFTER_RETRY_MS);
        assertDeliversRetries(sample, after);
        assertDeliversTimers(after);
        assertServesLastValues(after);
        assertEquals(List.of("'COMMIT_MESSAGE'", "'UNKNOW'", "'UNKNOW'"), bodies(after, "sales"));
        assertEquals(List.of("'later'", "'later'", "'now'"), bodies(after, "demo").stream().sorted().toList());
    }

    /** Version 0.6 wrote these logs. Half of what waits is in the last snapshot, and half follows it. */
    @ParameterizedTest
    @CsvSource({"1, alone", "2, alone", "3, alone", "3, slave", "3, raft", "4, alone", "5, alone", "6, alone"})
    void shouldDeliverOnceWhatWaitsInLogOfRecordVersion(final int version, final String kind)
    {
        final Sample sample = new Sample("version-" + version + "-" + kind);
        assertEquals(version < TIMERS_VERSION, typesIn(sample.storage(1)).contains(RecordType.DELAYED));
        final LongFunction<SampleCluster> startAtMs = starterOf(sample, kind, false);
        final SampleCluster before = startAtMs.apply(sample.endTimeMs() + 60_000);
        assertEquals(sample.listing(), before.listing());
        publish(before, "idle");
        commitOpenTransactions(before);
        before.stop();

        for (int start = 1; start <= 2; start++)
        {
            final SampleCluster after = startAtMs.apply(sample.endTimeMs() + start * AFTER_RETRY_MS);
            awaitNoDelays(after);
            assertDeliversRetries(sample, after);
            assertEquals(List.of("'new'"), bodies(after, "idle"));
            if (version >= TIMERS_VERSION)
            {
                assertEquals(List.of("'due'", "'due'", "'waiting'", "'waiting'"), bodies(after, "later"));
                assertEquals(
                    List.of("'COMMIT_MESSAGE'", "'COMMIT_MESSAGE'", "'UNKNOW'", "'UNKNOW'"), bodies(after, "sales"));
                assertServesLastValues(after);
            }
            assertTrue(after.listing().containsAll(messages(sample.listing())));
            after.stop();
        }
    }

    @Test
    void shouldKeepRetriesOfLogWithoutTimersWhileSegmentsAreDeleted()
    {
        final Sample sample = new Sample("version-3-alone");
        final SimulatedStorageIo storage = sample.storage(1);
        final List<Path> segments = filesIn(storage, "commitlog");
        final SampleCluster before = new SampleCluster(sample.endTimeMs() + 60_000);
        final BrokerContext context = before.context(storage, 1)
            .set(BrokerContext.CHECKPOINT_INTERVAL, TimeUnit.MILLISECONDS.toNanos(10));
        context.journal().set(JournalContext.RETENTION_LENGTH, 384 * 1024L)
            .set(JournalContext.RETENTION_INTERVAL, TimeUnit.MILLISECONDS.toNanos(1));
        before.start(context);
        while (segments.stream().anyMatch(storage::exists))
        {
            publish(before, "idle", new byte[16 * 1024]);
        }
        before.stop();

        final SampleCluster after = new SampleCluster(sample.endTimeMs() + AFTER_RETRY_MS).startAlone(storage);
        awaitNoDelays(after);
        assertDeliversRetries(sample, after);
    }

    private static Set<Integer> typesIn(final SimulatedStorageIo storage)
    {
        final Set<Integer> types = new HashSet<>();
        new JournalInspector(storage, Sample.DIRECTORY).records(0, (found) ->
        {
            types.add(RecordLayout.type(found.record(), 0));
            return true;
        });
        return types;
    }

    /** The result starts the brokers of a sample at a time, always on the same disks. A slave is promoted first. */
    private static LongFunction<SampleCluster> starterOf(
        final Sample sample, final String name, final boolean hasLostQueues)
    {
        final SimulatedStorageIo storage = sample.storage(1);
        if (hasLostQueues)
        {
            filesIn(storage, "consumequeue").forEach(storage::lose);
        }
        if (name.endsWith("raft"))
        {
            final List<SimulatedStorageIo> disks = List.of(storage, sample.storage(2), sample.storage(3));
            return (timeMs) -> startGroup(sample, disks, timeMs);
        }
        if (name.endsWith("slave"))
        {
            promote(storage, sample.endTimeMs());
        }
        return (timeMs) -> new SampleCluster(timeMs).startAlone(storage);
    }

    private static void promote(final SimulatedStorageIo storage, final long timeMs)
    {
        final SampleCluster slave = new SampleCluster(timeMs).startAlone(storage);
        try (Admin lookup = slave.client().admin();
            Admin admin = slave.client().admin(lookup.replicas("").get(0)))
        {
            admin.promote();
        }
        slave.awaitRoleChange();
        slave.stop();
    }

    private static void commitOpenTransactions(final SampleCluster cluster)
    {
        try (Admin admin = cluster.client().admin())
        {
            admin.listTransactions("shop", 10).forEach((open) -> admin.endTransaction(open.id(), true));
        }
    }

    private static List<String> bodies(final SampleCluster cluster, final String topic)
    {
        return cluster.listing().stream().filter((line) -> line.startsWith("message " + topic))
            .map((line) -> line.substring(line.lastIndexOf(' ') + 1)).toList();
    }

    private static SampleCluster startGroup(
        final Sample sample, final List<SimulatedStorageIo> disks, final long timeMs)
    {
        final SampleCluster group = new SampleCluster(timeMs, sample.port());
        final BrokerContext[] members = new BrokerContext[disks.size()];
        for (int i = 0; i < members.length; i++)
        {
            members[i] = group.context(disks.get(i), i + 1)
                .set(BrokerContext.MEMBERS, group.members()).set(BrokerContext.MEMBER_ID, i + 1);
        }
        return group.start(members);
    }

    private static void assertDeliversRetries(final Sample sample, final SampleCluster cluster)
    {
        assertTrue(sample.listing().contains("queue " + RETRY_TOPIC + "/0 from 0 to 0"));
        final long count = Sample.number(
            sample.listing().stream().filter((line) -> line.startsWith("queue checks/0")).findFirst().orElseThrow(),
            "to");
        try (Admin admin = cluster.client().admin())
        {
            cluster.await(() -> admin.queueOffsets(RETRY_TOPIC, 0).maxOffset() >= count);
        }
        final List<String> retries = LongStream.range(300, 300 + count).mapToObj((i) -> "1 'order " + i + "'").toList();
        assertEquals(retries, cluster.listing().stream()
            .filter((line) -> line.startsWith("message " + RETRY_TOPIC))
            .map((line) -> line.replaceAll(".* reconsumed (\\d+) .* body", "$1")).sorted().toList());
    }

    /** By offset id, key, unique id and time. */
    private static void assertSearchesFind(final Sample sample, final SampleCluster cluster)
    {
        try (Admin admin = cluster.client().admin())
        {
            final List<String> messages = messages(sample.listing());
            for (int i = 0; i < messages.size(); i += SEARCH_STEP)
            {
                final String line = messages.get(i);
                final long position = Sample.number(line, "position");
                final StoredMessage message =
                    admin.messageAt(SimulatedHost.socketAddress("127.0.0.1", 24110), position);
                final String topic = message.topic();
                final int queueId = message.record().queueId();
                final long queueOffset = message.record().queueOffset();
                assertTrue(line.startsWith("message " + topic + "/" + queueId + " offset " + queueOffset + " "), line);

                final String key = message.keys().split(" ")[0];
                assertTrue(key.isEmpty() ||
                    has(admin.queryMessage(topic, key, 32, 0, Long.MAX_VALUE).messages(), position), line);
                assertTrue(null == message.uniqueId() ||
                    has(admin.queryByUniqueId(topic, message.uniqueId()).messages(), position), line);
                final long timeMs = Sample.number(line, "stored");
                assertEquals(timeMs, admin.searchOffset(topic, queueId, timeMs).storeTimestampMs(), line);
            }
        }
    }

    private static boolean has(final List<StoredMessage> found, final long position)
    {
        return found.stream().anyMatch((message) -> position == message.record().position());
    }

    private static void publish(final SampleCluster cluster, final String topic)
    {
        publish(cluster, topic, "new".getBytes(StandardCharsets.US_ASCII));
    }

    private static void publish(final SampleCluster cluster, final String topic, final byte[] body)
    {
        try (Publisher publisher = cluster.client().addPublisher(topic, 0))
        {
            publisher.awaitConnected(Duration.ofSeconds(10));
            assertTrue(publisher.offer(new UnsafeBuffer(body), 0, body.length) >= 0);
            assertTrue(publisher.awaitAnswers(Duration.ofSeconds(10)));
        }
    }

    private static List<String> messages(final List<String> listing)
    {
        final List<String> messages = listing.stream().filter((line) -> line.startsWith("message ")).toList();
        assertFalse(messages.isEmpty());
        return messages;
    }

    private static List<Path> filesIn(final SimulatedStorageIo storage, final String name)
    {
        final List<Path> files =
            storage.files().stream().filter((file) -> file.startsWith(Sample.DIRECTORY.resolve(name))).toList();
        assertFalse(files.isEmpty(), name);
        return files;
    }
}
