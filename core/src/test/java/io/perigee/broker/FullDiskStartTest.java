package io.perigee.broker;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.FlushMode;
import io.perigee.broker.state.BrokerCounters;
import io.perigee.journal.JournalContext;
import io.perigee.journal.checkpoint.SnapshotStore;
import io.perigee.journal.replica.StoredRole;
import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.journal.storage.StorageIo;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.GroupReplyDecoder;
import io.perigee.protocol.OffsetReplyDecoder;
import io.perigee.protocol.SendAckDecoder;
import io.perigee.transport.Lane;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import static io.perigee.broker.BrokerFixture.SEGMENT_LENGTH;
import static io.perigee.broker.config.BrokerContext.CHECKPOINT_INTERVAL;
import static io.perigee.journal.JournalContext.QUEUE_FILE_ENTRIES;
import static io.perigee.journal.JournalContext.RETENTION_INTERVAL;
import static io.perigee.journal.JournalContext.RETENTION_LENGTH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * A broker is started on a disk that has no room left.
 */
class FullDiskStartTest
{
    private static final Path DATA = Path.of("/data");
    private static final int FIRST_GROUP_ID = 1;
    private static final int MAXIMUM = 3;
    private static final String BODY = "x".repeat(1000);

    @Test
    void shouldMakeRoomAfterAStartOnAFullDisk()
    {
        final long[] length = new long[1];
        try (BrokerFixture full = new BrokerFixture(FlushMode.SYNC, (ctx) ->
        {
            ctx.journal().set(RETENTION_LENGTH, length[0]).set(RETENTION_INTERVAL, TimeUnit.MILLISECONDS.toNanos(5));
            ctx.set(CHECKPOINT_INTERVAL, TimeUnit.SECONDS.toNanos(1));
        }))
        {
            store(full, 560);
            full.storage.kill();
            final long olderPosition = new SnapshotStore(full.storage, Path.of("/data")).positions()[0];
            final long used = full.storage.usedSpaceBytes(Path.of("/data"));
            full.storage.capacityBytes(used);
            length[0] = 1;
            full.start();
            full.pass(TimeUnit.MILLISECONDS.toNanos(500));
            assertEquals(olderPosition / BrokerFixture.SEGMENT_LENGTH,
                full.counter(BrokerCounters.TYPE_SEGMENTS_REMOVED));
            assertTrue(full.storage.usedSpaceBytes(Path.of("/data")) < used);
            full.pass(TimeUnit.SECONDS.toNanos(3));
            assertTrue(full.counter(BrokerCounters.TYPE_SEGMENTS_REMOVED) >
                olderPosition / BrokerFixture.SEGMENT_LENGTH);
        }
    }

    @Test
    void shouldStartOnAFullDiskWhenAQueueNeedsRoomAndARepair()
    {
        final long[] length = new long[1];
        try (BrokerFixture full = neverGettingRoom(length))
        {
            store(full, 620);
            full.storage.kill();
            full.storage.capacityBytes(full.storage.usedSpaceBytes(Path.of("/data")));
            length[0] = full.positions().append().get() - BrokerFixture.SEGMENT_LENGTH / 2;
            full.start();
            assertEquals(1, full.counter(BrokerCounters.TYPE_SEGMENTS_REMOVED));
            full.storage.kill();
            full.storage.flipBit(Path.of("/data/consumequeue/orders/0/00000000000000004000"), 2200, 1);
            full.storage.lose(Path.of("/data/consumequeue/orders/0/00000000000000008000"));
            full.storage.capacityBytes(full.storage.usedSpaceBytes(Path.of("/data")));
            full.start();
            assertEquals(620, messageCount(full));
        }
    }

    @Test
    void shouldServeWithoutANewTopicThatFindsNoRoom()
    {
        final String[] topic = {BrokerFixture.TOPIC};
        try (BrokerFixture full = new BrokerFixture(FlushMode.SYNC, (ctx) -> ctx.initialTopic(topic[0], 2)))
        {
            store(full, 100);
            for (final String name : new String[] {BrokerFixture.TOPIC, "new"})
            {
                topic[0] = name;
                full.storage.kill();
                full.storage.capacityBytes(full.storage.usedSpaceBytes(Path.of("/data")));
                full.start();
                full.pass(TimeUnit.SECONDS.toNanos(2));
                assertTrue(full.broker().isReady());
            }
        }
    }

    /** Each start is killed at a random moment, and another program takes every byte that is or becomes free. */
    @ParameterizedTest
    @MethodSource("seeds")
    void shouldStartAfterAKillAtAnyMoment(final int seed)
    {
        final SplittableRandom random = new SplittableRandom(seed);
        try (BrokerFixture full = new BrokerFixture(
            random.nextBoolean() ? FlushMode.SYNC : FlushMode.ASYNC, FullDiskStartTest::loseFreedRoom))
        {
            createGroup(full);
            store(full, random.nextInt(150));
            long stored = messageCount(full);
            for (int round = 0; round < 4; round++)
            {
                full.storage.capacityBytes(full.storage.usedSpaceBytes(DATA) + random.nextInt(2 * SEGMENT_LENGTH));
                stored += sendWhileTaken(full, random.nextInt(200));
                resetWhileTaken(full, random.nextInt(800));
                stepAndKill(full, random);
                full.launch();
                stepAndKill(full, random);
                full.start();

                assertTrue(full.broker().isReady());
                assertEquals(stored, messageCount(full));
            }
            assertEquals(List.of(), full.terminations);
        }
    }

    @Test
    void shouldStartAndTrimAfterOffsetsHaveUsedUpTheLog()
    {
        try (BrokerFixture full = new BrokerFixture(FlushMode.SYNC, (ctx) ->
            ctx.set(CHECKPOINT_INTERVAL, TimeUnit.MILLISECONDS.toNanos(100))))
        {
            createGroup(full);
            store(full, 300);
            full.storage.capacityBytes(full.storage.usedSpaceBytes(DATA));
            assertTrue(resetWhileTaken(full, 10_000) < 10_000);

            for (int start = 0; start < 10; start++)
            {
                full.killAndStart();
                assertTrue(full.broker().isReady());
            }
            full.broker().log().retention().trim(full.positions().append().get());
            full.pass(TimeUnit.SECONDS.toNanos(15));
            assertEquals(1, sendWhileTaken(full, 1));
        }
    }

    /** A promoted slave gets a new log id, so it replaces its window, and it changes its role file. */
    @Test
    void shouldCompleteAPromotionOnAFullDisk()
    {
        try (BrokerFixture full = new BrokerFixture(FlushMode.SYNC, FullDiskStartTest::loseFreedRoom))
        {
            store(full, 100);
            final long logId = full.broker().logId();
            final JournalContext journal = full.broker().log().context();
            new StoredRole(StoredRole.State.PROMOTED, 1, 1, "").write(journal);
            stepAndKill(full, new SplittableRandom(1));
            full.start();

            assertTrue(full.broker().isReady());
            assertNotEquals(logId, full.broker().logId());
            assertEquals(StoredRole.State.MASTER, StoredRole.read(journal).state());
            assertEquals(100, messageCount(full));
        }
    }

    private static IntStream seeds()
    {
        return IntStream.range(0, 40);
    }

    private static void loseFreedRoom(final BrokerContext ctx)
    {
        ctx.set(CHECKPOINT_INTERVAL, TimeUnit.MILLISECONDS.toNanos(100));
        final SimulatedStorageIo storage = (SimulatedStorageIo)ctx.journal().storageIo();
        final boolean isFull = 0 == storage.usableSpaceBytes(DATA);
        ctx.journal().storageIo(Watched.watch(StorageIo.class, storage, (method, args, result) ->
        {
            if (isFull && "delete".equals(method))
            {
                storage.capacityBytes(storage.usedSpaceBytes(DATA));
            }
            return result;
        }));
    }

    private static void stepAndKill(final BrokerFixture fixture, final SplittableRandom random)
    {
        for (int steps = random.nextInt(60); steps > 0; steps--)
        {
            fixture.step(random.nextInt(fixture.broker().agentCount()));
        }
        fixture.storage.kill();
        fixture.storage.capacityBytes(fixture.storage.usedSpaceBytes(DATA));
    }

    /** Returns the number of messages that were stored before the first refusal. */
    private static int sendWhileTaken(final BrokerFixture fixture, final int maxCount)
    {
        final TestClient client = TestClient.connected(fixture, Lane.REQUEST);
        for (int count = 0; count < maxCount; count++)
        {
            client.send(1, 0, BODY);
            final int status = new SendAckDecoder().wrapAndApplyHeader(client.awaitReply(), 0, client.replyHeader())
                .results().next().status();
            if (ErrorCode.OK.status() != status)
            {
                assertEquals(ErrorCode.STORAGE_FULL, ErrorCode.of(status));
                return count;
            }
            fixture.cycle(TimeUnit.MILLISECONDS.toNanos(10));
        }

        return maxCount;
    }

    /** Offsets may use the reserve for metadata. Returns the number of resets before the first refusal. */
    private static int resetWhileTaken(final BrokerFixture fixture, final int maxCount)
    {
        final TestClient client = TestClient.connected(fixture, Lane.REQUEST);
        for (int count = 0; count < maxCount; count++)
        {
            client.resetOffset(FIRST_GROUP_ID, 0, true);
            final int status =
                new OffsetReplyDecoder().wrapAndApplyHeader(client.awaitReply(), 0, client.replyHeader()).status();
            if (ErrorCode.OK.status() != status)
            {
                assertEquals(ErrorCode.STORAGE_FULL, ErrorCode.of(status));
                return count;
            }
            fixture.cycle(TimeUnit.MILLISECONDS.toNanos(10));
        }

        return maxCount;
    }

    private static void createGroup(final BrokerFixture fixture)
    {
        final TestClient member = TestClient.connected(fixture, Lane.REQUEST);
        member.joinGroup("desk");
        assertEquals(FIRST_GROUP_ID,
            new GroupReplyDecoder().wrapAndApplyHeader(member.reply(), 0, member.replyHeader()).groupId());
    }

    private static long messageCount(final BrokerFixture fixture)
    {
        final TestClient client = TestClient.connected(fixture, Lane.REQUEST);
        client.queryOffset(0, MAXIMUM);

        return new OffsetReplyDecoder().wrapAndApplyHeader(client.reply(), 0, client.replyHeader()).queueOffset();
    }

    /** A broker whose disk stays full: another process takes the room of deleted files. */
    static BrokerFixture neverGettingRoom(final long[] length)
    {
        return new BrokerFixture(FlushMode.SYNC, (ctx) ->
        {
            ctx.journal().set(RETENTION_LENGTH, length[0]).set(RETENTION_INTERVAL, TimeUnit.SECONDS.toNanos(100));
            ctx.journal().set(QUEUE_FILE_ENTRIES, 200);
            ctx.set(CHECKPOINT_INTERVAL, TimeUnit.SECONDS.toNanos(1));
            final SimulatedStorageIo storage = (SimulatedStorageIo)ctx.journal().storageIo();
            ctx.journal().storageIo(Watched.watch(StorageIo.class, storage, (method, args, result) ->
            {
                if (length[0] > 0 && "delete".equals(method))
                {
                    storage.capacityBytes(storage.usedSpaceBytes(Path.of("/data")));
                }
                return result;
            }));
        });
    }

    /** Store messages, slowly enough for checkpoints in between. */
    static void store(final BrokerFixture fixture, final int count)
    {
        final TestClient client = TestClient.connected(fixture, Lane.REQUEST);
        for (int i = 0; i < count; i++)
        {
            client.send(1, 0, BODY);
            assertNotNull(client.reply());
            fixture.pass(TimeUnit.MILLISECONDS.toNanos(3));
            client.keepAlive();
        }
    }
}
