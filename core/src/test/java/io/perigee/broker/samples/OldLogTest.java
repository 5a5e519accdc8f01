package io.perigee.broker.samples;

import io.perigee.broker.config.BrokerContext;
import io.perigee.client.Admin;
import io.perigee.client.Publisher;
import io.perigee.journal.JournalContext;
import io.perigee.journal.inspect.InspectionListener;
import io.perigee.journal.inspect.JournalInspector;
import io.perigee.journal.record.RecordFormat;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ReplicaRole;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;

/** The first starts on a log of an older record version: its raise, and the end of its retries. */
class OldLogTest
{
    private static final int VERSION = RecordFormat.CURRENT.version();
    private static final int BODY_LENGTH = 16 * 1024;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final String RETRY_TOPIC = "%RETRY%risk";

    private final List<BrokerContext> contexts = new ArrayList<>();
    private Sample sample;
    private long lastWriteCount;
    private long skippedNs;

    /** The disks are copied after each write, from the first new record until all brokers have applied the raise. */
    @ParameterizedTest
    @CsvSource({"format-3-killed, 1", "version-5-alone, 1", "version-3-alone, 2", "version-3-raft, 3"})
    void shouldLoseNothingInACrashAroundTheRaise(final String name, final int count)
    {
        final List<SimulatedStorageIo> disks = load(name, count);
        final List<List<SimulatedStorageIo>> images = new ArrayList<>();
        final SampleCluster first = start(disks, 60_000, (ctx) ->
        {
            final NanoClock clock = ctx.nanoClock();
            ctx.nanoClock(() ->
            {
                final long writeCount = disks.stream().mapToLong(SimulatedStorageIo::writeCount).sum();
                if (writeCount != lastWriteCount && isRaising())
                {
                    images.add(disks.stream().map(SimulatedStorageIo::copy).toList());
                }
                lastWriteCount = writeCount;
                return clock.nanoTime();
            });
        });
        first.await(this::isRaised);
        assertFalse(images.isEmpty());

        final SplittableRandom random = new SplittableRandom(1);
        for (final List<SimulatedStorageIo> image : images)
        {
            image.forEach(random.nextBoolean() ? SimulatedStorageIo::kill : (disk) -> disk.crash(random));
            final SampleCluster cluster = start(image, 120_000, (ctx) -> {});
            assertEquals(sample.listing(), cluster.listing());
            cluster.await(this::isRaised);
            cluster.stop();
            image.forEach((disk) -> assertEquals(List.of(),
                new JournalInspector(disk, Sample.DIRECTORY).verify(true, InspectionListener.NONE).defects()));
        }
    }

    @ParameterizedTest
    @CsvSource({"format-3-killed, 1", "version-5-alone, 1", "version-3-raft, 3"})
    void shouldServeReadersOnAFullDiskAndProducersOnceThereIsRoom(final String name, final int count)
    {
        final List<SimulatedStorageIo> disks = load(name, count);
        final List<Throwable> errors = new ArrayList<>();
        disks.forEach((disk) -> disk.capacityBytes(disk.usedSpaceBytes(Sample.DIRECTORY)));

        // Without a reserve it is the file system that refuses, and not retention.
        final SampleCluster cluster = start(
            disks, 60_000, (ctx) -> ctx.errorHandler(errors::add).journal().set(JournalContext.DISK_RESERVE, 0L));

        assertEquals(sample.listing(), cluster.listing());
        cluster.await(this::isRaised);
        cluster.await(() -> ErrorCode.STORAGE_FULL == send(cluster));
        assertFalse(errors.isEmpty());
        errors.forEach((error) -> assertEquals(JournalException.Kind.FULL, ((JournalException)error).kind()));

        disks.forEach((disk) -> disk.capacityBytes(Long.MAX_VALUE));
        cluster.await(() -> ErrorCode.OK == send(cluster));
    }

    @ParameterizedTest
    @CsvSource({"format-3-killed, 1", "version-5-alone, 1", "version-3-raft, 3"})
    void shouldKeepEveryMessageOnAFullDiskByDefault(final String name, final int count)
    {
        final List<SimulatedStorageIo> disks = load(name, count);
        disks.forEach((disk) -> disk.capacityBytes(disk.usedSpaceBytes(Sample.DIRECTORY)));

        final List<String> notices = new ArrayList<>();
        final SampleCluster cluster = start(disks, 60_000, (ctx) -> ctx.noticeHandler(notices::add));
        cluster.await(() -> notices.contains("the log has records of version " + VERSION + " now"));
        cluster.await(() -> notices.stream().anyMatch((notice) -> notice.startsWith("PG-3003: the disk is nearly")));
        cluster.await(() -> ErrorCode.STORAGE_FULL == send(cluster));

        assertEquals(sample.listing(), cluster.listing());
    }

    /** The clock is right, or was a year ahead when the retries were stored. They wait two hours. */
    @ParameterizedTest
    @ValueSource(longs = {0, -365})
    void shouldDeliverRetriesAfterTheirDelay(final long days)
    {
        final SampleCluster cluster = start(load("format-3-killed", 1), TimeUnit.DAYS.toMillis(days),
            (ctx) -> ctx.set(BrokerContext.SKIPPED_TIME, () -> skippedNs));
        assertEquals(sample.listing(), cluster.listing());

        skippedNs = TimeUnit.MINUTES.toNanos(110);
        assertEquals(sample.listing(), cluster.listing());

        skippedNs = TimeUnit.MINUTES.toNanos(121);
        try (Admin admin = cluster.client().admin())
        {
            cluster.await(() -> 3 == admin.queueOffsets(RETRY_TOPIC, 0).maxOffset());
        }
    }

    @Test
    void shouldForgetTheRetriesOfADeletedTopic()
    {
        try (Admin admin = start(load("format-3-killed", 1), 0, (ctx) -> {}).client().admin())
        {
            assertEquals(3, admin.describeReplica().storage().delayedMessages());

            admin.deleteTopic(RETRY_TOPIC);

            assertEquals(0, admin.describeReplica().storage().delayedMessages());
        }
    }

    private List<SimulatedStorageIo> load(final String name, final int count)
    {
        sample = new Sample(name);
        // The disk of a new slave is empty.
        return 2 == count ? List.of(sample.storage(1), new SimulatedStorageIo()) :
            IntStream.rangeClosed(1, count).mapToObj(sample::storage).toList();
    }

    /** Two disks are those of a master and its slave, and three those of a Raft group. */
    private SampleCluster start(
        final List<SimulatedStorageIo> disks, final long laterMs, final Consumer<BrokerContext> settings)
    {
        final SampleCluster cluster = new SampleCluster(sample.endTimeMs() + laterMs, sample.port());
        contexts.clear();
        for (final SimulatedStorageIo disk : disks)
        {
            final BrokerContext ctx = cluster.context(disk, contexts.size() + 1);
            contexts.add(ctx);
            if (3 == disks.size())
            {
                ctx.set(BrokerContext.MEMBERS, cluster.members()).set(BrokerContext.MEMBER_ID, contexts.size());
            }
            else if (2 == contexts.size())
            {
                ctx.set(BrokerContext.ROLE, ReplicaRole.SLAVE);
            }
            settings.accept(ctx);
        }

        return cluster.start(contexts.toArray(BrokerContext[]::new));
    }

    private boolean isRaising()
    {
        return !isRaised() && contexts.stream().anyMatch((ctx) -> null != ctx.positions() &&
            ctx.positions().append().get() > ctx.positions().commit().get());
    }

    private boolean isRaised()
    {
        return contexts.stream().allMatch((ctx) -> null != ctx.versions() && VERSION == ctx.versions().committed());
    }

    private static ErrorCode send(final SampleCluster cluster)
    {
        final ErrorCode[] answer = {null};
        try (Publisher publisher = cluster.client().addPublisher("idle", 0))
        {
            publisher.ackHandler(
                (sequence, count, status, queueId, offset, position, length) -> answer[0] = ErrorCode.of(status));
            publisher.awaitConnected(TIMEOUT);
            publisher.offer(new UnsafeBuffer(new byte[BODY_LENGTH]), 0, BODY_LENGTH);
            final boolean isStored = publisher.awaitAnswers(TIMEOUT);
            assertNotNull(answer[0]);
            assertEquals(ErrorCode.OK == answer[0], isStored);
        }

        return answer[0];
    }
}
