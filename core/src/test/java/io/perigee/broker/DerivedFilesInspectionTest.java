package io.perigee.broker;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.FlushMode;
import io.perigee.journal.inspect.InspectionListener;
import io.perigee.journal.inspect.JournalBackup;
import io.perigee.journal.inspect.JournalDefect;
import io.perigee.journal.inspect.JournalInspector;
import io.perigee.journal.inspect.KeyIndexRebuild;
import io.perigee.journal.log.LogIdentity;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.JournalException;
import io.perigee.transport.Lane;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * The verification and the offline rebuild of consume queues and key index, on the files of a broker.
 */
class DerivedFilesInspectionTest
{
    private static final Path DATA = Path.of("/data");
    private static final String QUEUE = "consumequeue/orders/0/00000000000000000000";
    private static final String INDEX = "index/00000000000000000000";
    private static final int MESSAGES = 500;

    private final BrokerFixture fixture = newBroker();

    @Test
    void shouldFindNothingInRunningStoppedAndKilledBroker()
    {
        fill(fixture, "body");
        assertEquals(List.of(), defects(true));
        fixture.storage.kill();
        assertEquals(List.of(), defects(true));
        fixture.start();
        fixture.stop();
        assertEquals(List.of(), defects(true));
    }

    @Test
    void shouldFindNothingAfterPowerLosses()
    {
        final SplittableRandom random = new SplittableRandom(1);
        for (int round = 0; round < 20; round++)
        {
            final TestClient client = TestClient.connected(fixture, Lane.REQUEST);
            for (int i = random.nextInt(150); i > 0; i--)
            {
                client.sendKeyed(random.nextInt(2), "key", null, "x".repeat(random.nextInt(200)));
                fixture.cycle(random.nextLong(TimeUnit.MILLISECONDS.toNanos(15)));
                client.take();
            }
            fixture.storage.crash(random);
            assertEquals(List.of(), derivedDefects(), "after power loss " + round);
            fixture.start();
            assertEquals(List.of(), derivedDefects(), "after start " + round);
        }
    }

    @Test
    void shouldFindEachDamagedBlockAndChecksumOfQueue()
    {
        fillAndStop();
        fixture.storage.flipBit(DATA.resolve(QUEUE), 20 * (MESSAGES - 1), 0);
        fixture.storage.flipBit(DATA.resolve(QUEUE + ".crc"), 4, 0);

        assertEquals(List.of(QUEUE + " 0", QUEUE + " 8000"), defects(false));
    }

    @Test
    void shouldFindQueueFileThatIsCutOrMissing()
    {
        fillAndStop();
        fixture.storage.content(DATA.resolve(QUEUE), Arrays.copyOf(fixture.storage.content(DATA.resolve(QUEUE)), 8020));
        // The second block is packed, and so lay after the space of all blocks.
        assertEquals(List.of(QUEUE + " 6385920", QUEUE + " 8000"), defects(false));

        fixture.storage.delete(DATA.resolve(QUEUE));
        assertEquals(List.of(QUEUE + " 0"), defects(false));

        fixture.storage.delete(DATA.resolve(QUEUE + ".crc"));
        assertEquals(List.of(), defects(true));
    }

    @Test
    void shouldFindFilesOfAnotherLog()
    {
        fillAndStop();
        final BrokerFixture other = newBroker();
        fill(other, "BODY of another length");
        other.stop();
        for (final String name : List.of(QUEUE, QUEUE + ".crc"))
        {
            fixture.storage.content(DATA.resolve(name), other.storage.content(DATA.resolve(name)));
        }
        assertEquals(List.of(), defects(false));
        assertEquals(List.of(QUEUE + " 0", QUEUE + " 4000", QUEUE + " 8000"), defects(true));

        final BrokerFixture similar = newBroker();
        fill(similar, "BODY");
        fixture.storage.content(DATA.resolve(INDEX), similar.storage.content(DATA.resolve(INDEX)));
        assertEquals(List.of(INDEX + " 0"), defects(false));
    }

    @Test
    void shouldNotBlameQueueForDamagedRecord()
    {
        fillAndStop();
        fixture.storage.content(DATA.resolve("commitlog/00000000000000000000"), new byte[BrokerFixture.SEGMENT_LENGTH]);

        assertEquals(List.of("commitlog/00000000000000000000 0"), defects(true));
    }

    @Test
    void shouldFindAndRebuildDamagedIndex()
    {
        fillAndStop();
        final byte[] whole = fixture.storage.content(DATA.resolve(INDEX));
        fixture.storage.flipBit(DATA.resolve(INDEX), 4096 + 8, 0);
        assertEquals(List.of(INDEX + " 4096"), defects(false));
        fixture.storage.flipBit(DATA.resolve(INDEX), 16, 0);
        assertEquals(List.of(INDEX + " 0"), defects(false));

        final KeyIndexRebuild.Report report = rebuild(DATA);

        assertEquals(fixture.positions().append().get(), report.indexedPosition());
        assertArrayEquals(whole, fixture.storage.content(DATA.resolve(INDEX)));
        assertEquals(List.of(), defects(true));
    }

    @Test
    void shouldRebuildIndexOfKilledBrokerOnly()
    {
        fill(fixture, "body");
        final long logId = fixture.broker().logId();
        assertEquals(JournalException.Kind.IN_USE, assertThrows(JournalException.class, () -> rebuild(DATA)).kind());
        fixture.storage.kill();

        assertTrue(rebuild(DATA).files() > 0);

        fixture.start();
        assertEquals(logId, fixture.broker().logId());
        final TestClient client = TestClient.connected(fixture, Lane.REQUEST);
        client.send(1, 0, "next");
        fixture.runUntilIdle();
        assertEquals(MESSAGES, client.offsetOfStored());
    }

    @Test
    void shouldVerifyRaftMemberAndIndexOnlyItsCheckpointedRecords()
    {
        fill(fixture, "body");
        final long committedPosition = fixture.positions().append().get();
        fixture.stop();
        fixture.start();
        fixture.storage.kill();
        fixture.storage.create(DATA.resolve(DirectoryLayout.VOTE_FILE)).close();
        assertEquals(List.of(), defects(true));

        assertTrue(committedPosition < fixture.positions().append().get());
        assertEquals(committedPosition, rebuild(DATA).indexedPosition());
    }

    @Test
    void shouldLeaveBackupUnstarted()
    {
        fillAndStop();
        final Path copy = Path.of("/copy");
        new JournalBackup(fixture.storage, DATA, copy, InspectionListener.NONE).run();
        final UnsafeBuffer identity = LogIdentity.read(fixture.storage, copy).encode();

        assertTrue(rebuild(copy).files() > 0);

        assertEquals(identity, LogIdentity.read(fixture.storage, copy).encode());
        assertTrue(new JournalInspector(fixture.storage, copy).verify(true, InspectionListener.NONE).isWhole());
    }

    private static BrokerFixture newBroker()
    {
        return new BrokerFixture(FlushMode.ASYNC, (ctx) -> ctx.set(BrokerContext.CHECKPOINT_LENGTH, 1024L));
    }

    private static void fill(final BrokerFixture broker, final String body)
    {
        final TestClient client = TestClient.connected(broker, Lane.REQUEST);
        for (int i = 0; i < MESSAGES; i++)
        {
            client.sendKeyed(0, "key" + i, null, body + " ".repeat(200));
            broker.runUntilIdle();
            client.take();
        }
        broker.pass(TimeUnit.SECONDS.toNanos(3));
    }

    private void fillAndStop()
    {
        fill(fixture, "body");
        fixture.stop();
    }

    private KeyIndexRebuild.Report rebuild(final Path directory)
    {
        return new KeyIndexRebuild(fixture.storage, directory, InspectionListener.NONE).run();
    }

    private List<JournalDefect> derivedDefects()
    {
        return new JournalInspector(fixture.storage, DATA).verify(true, InspectionListener.NONE).defects().stream()
            .filter((defect) -> defect.file().startsWith("consumequeue") || defect.file().startsWith("index")).toList();
    }

    private List<String> defects(final boolean isDeep)
    {
        return new JournalInspector(fixture.storage, DATA).verify(isDeep, InspectionListener.NONE).defects().stream()
            .map((defect) -> defect.file() + " " + defect.position()).toList();
    }
}
