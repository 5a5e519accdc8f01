package io.perigee.journal.upgrade;

import io.perigee.journal.JournalContext;
import io.perigee.journal.checkpoint.Checkpoint;
import io.perigee.journal.inspect.InspectionListener;
import io.perigee.journal.inspect.JournalInspector;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.log.LogIdentity;
import io.perigee.journal.log.LogReader;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.PositionName;
import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.journal.storage.StorageFile;
import io.perigee.journal.storage.StorageLock;
import io.perigee.journal.storage.TwoSlotFile;
import io.perigee.journal.upgrade.OldLogWriter.Message;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

import static io.perigee.journal.storage.JournalException.Kind.CORRUPT;
import static io.perigee.journal.storage.JournalException.Kind.FAILED;
import static io.perigee.journal.storage.JournalException.Kind.FULL;
import static io.perigee.journal.storage.JournalException.Kind.INVALID;
import static io.perigee.journal.storage.JournalException.Kind.IN_USE;
import static io.perigee.journal.upgrade.OldLogWriter.TIME_MS;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class JournalUpgradeTest
{
    private static final Path DIRECTORY = Path.of("/data");
    private static final Path NEW_SEGMENTS = DIRECTORY.resolve("unfinished-upgrade/commitlog");
    private static final byte[] NONE = {};

    private final List<String> notices = new ArrayList<>();
    private final List<Message> messages = new ArrayList<>();
    private SimulatedStorageIo storage = new SimulatedStorageIo();
    private SplittableRandom random = new SplittableRandom(1);
    private int segmentLength = 4096;
    private long acceptLossFrom = -1;
    private String brokerName = "b0";

    @Test
    void shouldKeepEveryMessageAtItsPosition()
    {
        for (int seed = 0; seed < 60; seed++)
        {
            begin(seed);
            segmentLength = 4096 << random.nextInt(3);
            write(random.nextInt(60), 1 + random.nextInt(3900)).stop();

            assertEquals(messages.size(), upgrade().messages(), "seed " + seed);
            assertEquals(positions(), read(), "seed " + seed);
        }
    }

    @Test
    void shouldConvertRecordsLongerThanItsBuffers()
    {
        segmentLength = 2 * 1024 * 1024;
        final OldLogWriter writer = write(3, 100);
        messages.add(writer.message(0, TIME_MS, bytes(65_535), bytes(1), bytes(700_000)));
        messages.add(writer.message(0, TIME_MS, NONE, NONE, bytes(1_500_001)));
        writer.stop();

        upgrade();
        assertEquals(positions(), read());
    }

    @Test
    void shouldKeepBornTimesOfWrongClocksAndCountTheMovedMessages()
    {
        final OldLogWriter writer = write(0, 0);
        for (int i = 0; i < 200; i++)
        {
            messages.add(writer.message(0, random.nextBoolean() ? i : TIME_MS, NONE, NONE, bytes(random.nextInt(90))));
        }
        writer.stop();

        final long moved = upgrade().movedMessages();
        final List<Long> positions = read();
        for (int i = 0; i < messages.size(); i++)
        {
            final boolean mayMove = i > 0 && TIME_MS != messages.get(i - 1).bornMs();
            final long distance = messages.get(i).position() - positions.get(i);
            assertTrue(0 == distance || 40 == distance && mayMove, "message " + i);
        }
        positions.removeAll(positions());
        assertEquals(positions.size(), moved);
        assertTrue(moved > 0 && notices.get(notices.size() - 1).contains(moved + " have moved"), notices.toString());
    }

    @Test
    void shouldReportProgressEveryTwoSeconds()
    {
        write(40, 2000).stop();
        upgrade();

        assertEquals("upgrading /data from format 1 to 3: 1 MiB of log", notices.get(0));
        assertTrue(notices.get(1).matches("converted 0 of 1 MiB \\(\\d+ %\\)"), notices.toString());
        assertEquals("upgraded /data to format 3: 40 messages", notices.get(notices.size() - 1));
    }

    @Test
    void shouldDropTornTail()
    {
        final OldLogWriter writer = write(10, 500);
        writer.stopForcing();
        final Message torn = writer.message(0, TIME_MS, NONE, NONE, bytes(50));
        writer.message(1, TIME_MS, NONE, NONE, bytes(3900));
        writer.finish(Checkpoint.EMPTY);
        damage(torn.position() + 140);
        // The search for durable marks must not visit each missing segment before this one.
        storage.create(segment(1L << 60)).close();

        upgrade();
        assertEquals(positions(), read());
    }

    @Test
    void shouldCompleteTruncationOfOldVersion()
    {
        final OldLogWriter writer = write(10, 500);
        final long end = writer.position();
        writer.message(0, TIME_MS, NONE, NONE, bytes(50));
        writer.finish(new Checkpoint(end, 0, 0, 0, 1, TIME_MS, end, false));

        upgrade();
        assertEquals(positions(), read());
    }

    @Test
    void shouldRefuseRotUnlessItsLossIsAccepted()
    {
        for (final boolean isKilled : new boolean[] {false, true})
        {
            begin(2);
            final OldLogWriter writer = write(30, 900);
            if (isKilled)
            {
                // Only later records show that it was durable.
                writer.finish(Checkpoint.EMPTY);
            }
            else
            {
                writer.stop();
            }
            final long position = messages.get(20).position();
            damage(position + 50);

            assertRefused(CORRUPT, "--accept-loss-from " + position);
            assertEquals(position, OldDirectory.find(context()).verify(InspectionListener.NONE).defects().get(0)
                .position());
            assertRefused(CORRUPT, isKilled ? "format: restore" : "until retention has deleted that segment");
            acceptLossFrom = position - 8;
            assertRefused(CORRUPT, "--accept-loss-from " + position);
            acceptLossFrom = position;
            upgrade();
            acceptLossFrom = -1;
            messages.subList(20, 30).clear();
            assertEquals(positions(), read());
        }
    }

    @Test
    void shouldRefuseOrKeepAllAfterAnyFlippedBit()
    {
        int refusals = 0;
        for (int seed = 0; seed < 150; seed++)
        {
            begin(seed);
            write(12, 900).stop();
            final Path file = storage.files().get(random.nextInt(storage.files().size()));
            storage.flipBit(file, random.nextInt(random.nextBoolean() ? 100 : 4096), random.nextInt(8));
            final Map<Path, Integer> before = contents();
            try
            {
                upgrade();
            }
            catch (final JournalException ex)
            {
                assertEquals(before, contents(), "seed " + seed);
                refusals++;
                continue;
            }
            assertEquals(positions(), read(), "seed " + seed);
        }
        assertTrue(refusals > 30 && refusals < 140, refusals + " refusals");
    }

    @Test
    void shouldRecogniseOldRecordsWithoutIdentityAndCheckpoint()
    {
        write(20, 900).stop();
        storage.lose(DIRECTORY.resolve("identity"));
        storage.lose(DIRECTORY.resolve("checkpoint"));

        upgrade();
        assertEquals(positions(), read());
    }

    @Test
    void shouldRefuseMissingSegmentsAndMetadata()
    {
        write(30, 900).stop();
        storage.lose(segment(0));
        assertRefused(CORRUPT, segment(0) + " is missing");
        storage.lose(DIRECTORY.resolve("checkpoint"));
        assertRefused(CORRUPT, "no snapshot");
    }

    @Test
    void shouldRefuseWhatTodaysFormatCannotHold()
    {
        segmentLength = 128 * 1024;
        final OldLogWriter writer = write(3, 100);
        writer.message(0, TIME_MS, bytes(65_536), NONE, NONE);
        writer.stop();
        assertRefused(INVALID, "more than 65535 bytes of keys");

        begin(1);
        final OldLogWriter other = write(3, 100);
        other.record(9, 1, NONE);
        other.stop();
        assertRefused(INVALID, "unknown type 9");
    }

    @Test
    void shouldRefuseDirectoryOfOthers()
    {
        write(5, 100).stop();
        brokerName = "b1";
        assertRefused(INVALID, "belongs to the broker b0");
        brokerName = "b0";
        segmentLength = 8192;
        assertRefused(INVALID, "perigee.journal.segment.length=4096");
        segmentLength = 4096;
        for (final String name : List.of("notes", "commitlog/notes", "unfinished-backup"))
        {
            storage.create(DIRECTORY.resolve(name)).close();
            assertRefused(INVALID, name);
            storage.delete(DIRECTORY.resolve(name));
        }
        for (final String name : List.of("perigee.lock", "identity"))
        {
            final StorageLock lock = storage.lock(DIRECTORY.resolve(name));
            assertRefused(IN_USE, "is in use");
            lock.close();
        }
    }

    @Test
    void shouldLeaveNewerFormatAlone()
    {
        write(5, 100).stop();
        storage.createDirectories(NEW_SEGMENTS, true);
        try (TwoSlotFile file = TwoSlotFile.open(storage, DIRECTORY.resolve("identity"), LogIdentity.MAGIC, 4))
        {
            file.write(new UnsafeBuffer(new byte[8]), 0, 8);
        }
        assertFalse(JournalUpgrade.isDue(context()));
    }

    @Test
    void shouldCheckSpaceBeforeItWrites()
    {
        segmentLength = 256 * 1024;
        write(30_000, 2).stop();
        final long needed = OldDirectory.find(context()).checkUpgrade(context());
        final long writeCount = storage.writeCount();
        storage.capacityBytes(storage.usedSpaceBytes(DIRECTORY) + needed - 1);

        assertRefused(FULL, "its upgrade needs " + OldDirectory.mibText(needed));
        assertEquals(writeCount, storage.writeCount());
        storage.capacityBytes(storage.usedSpaceBytes(DIRECTORY) + needed);
        assertEquals(30_000, upgrade().messages());
    }

    @Test
    void shouldChangeNothingIfDiskFillsOrForceFailsOrUpgradeIsCancelled()
    {
        write(30, 900).stop();
        final Map<Path, Integer> before = contents();
        try (JournalUpgrade upgrade = new JournalUpgrade(context(), notices::add))
        {
            upgrade.doWork(0);
            upgrade.doWork(0);
            storage.capacityBytes(storage.usedSpaceBytes(DIRECTORY));
            assertTrue(assertThrows(JournalException.class, () -> upgrade.doWork(0)).getMessage().contains("full"));
        }
        assertEquals(before, contents());

        storage.capacityBytes(Long.MAX_VALUE);
        storage.failForce(4);
        assertRefused(FAILED, "");

        try (JournalUpgrade upgrade = new JournalUpgrade(context(), notices::add))
        {
            upgrade.doWork(0);
            upgrade.doWork(0);
            assertNull(upgrade.result());
        }
        assertEquals(before, contents());
    }

    @Test
    void shouldKeepOldFilesIfNewOnesAreReadBackWrong()
    {
        storage = new SimulatedStorageIo()
        {
            @Override
            public StorageFile openForReading(final Path file)
            {
                if (NEW_SEGMENTS.resolve(PositionName.of(4096)).equals(file))
                {
                    flipBit(file, 70, 0);
                }
                return open(file);
            }
        };
        write(30, 900).stop();
        assertRefused(FAILED, "differs from the old one near position 4096");
    }

    @Test
    void shouldCopySegmentsToAnotherMount()
    {
        storage = new SimulatedStorageIo()
        {
            @Override
            public void rename(final Path from, final Path to)
            {
                if (NEW_SEGMENTS.equals(from.getParent()))
                {
                    throw new JournalException(FAILED, "invalid cross-device link");
                }
                super.rename(from, to);
            }
        };
        write(30, 900).stop();

        upgrade();
        storage.crash(random);
        assertEquals(positions(), read());
    }

    private void begin(final int seed)
    {
        storage = new SimulatedStorageIo();
        random = new SplittableRandom(seed);
        messages.clear();
    }

    private OldLogWriter write(final int count, final int maxBodyLength)
    {
        final OldLogWriter writer = new OldLogWriter(storage, DIRECTORY, segmentLength);
        for (int i = 0; i < count; i++)
        {
            messages.add(writer.message(random.nextInt(OldLogWriter.QUEUE_COUNT), TIME_MS + random.nextInt(-9, 9),
                bytes(random.nextInt(9)), bytes(random.nextInt(9)), bytes(random.nextInt(maxBodyLength))));
        }
        return writer;
    }

    private JournalContext context()
    {
        return new JournalContext().storageIo(storage)
            .set(JournalContext.DIRECTORY, DIRECTORY)
            .set(JournalContext.BROKER_NAME, brokerName)
            .set(JournalContext.SEGMENT_LENGTH, segmentLength)
            .set(JournalContext.MAX_PAYLOAD_LENGTH, 1024)
            .set(JournalContext.QUEUE_PAGE_POOL, 256 * 1024L)
            .set(JournalContext.ACCEPT_LOSS_FROM, acceptLossFrom)
            .conclude();
    }

    private JournalUpgrade.Result upgrade()
    {
        assertTrue(JournalUpgrade.isDue(context()));
        try (JournalUpgrade upgrade = new JournalUpgrade(context(), notices::add))
        {
            for (int second = 0; null == upgrade.result(); second++)
            {
                upgrade.doWork(TimeUnit.SECONDS.toNanos(second));
            }
            assertFalse(JournalUpgrade.isDue(context()));
            return upgrade.result();
        }
    }

    private void assertRefused(final JournalException.Kind kind, final String text)
    {
        final Map<Path, Integer> before = contents();
        final List<String> names = storage.list(DIRECTORY);
        final JournalException refusal = assertThrows(JournalException.class, this::upgrade);
        assertEquals(kind, refusal.kind(), refusal.getMessage());
        assertTrue(refusal.getMessage().contains(text), refusal.getMessage());
        assertEquals(before, contents());
        assertEquals(names, storage.list(DIRECTORY));
    }

    /** Compare the messages of the upgraded log with those that were written, and return their positions. */
    private List<Long> read()
    {
        assertEquals(
            List.of(), new JournalInspector(storage, DIRECTORY).verify(true, InspectionListener.NONE).defects());
        final List<Long> positions = new ArrayList<>();
        try (CommitLog log = CommitLog.open(context(), (verifiedFrom, minPosition, endPosition) -> minPosition);
            LogReader reader = log.newReader())
        {
            while (reader.next(log.appendPosition()) > 0)
            {
                final UnsafeBuffer bytes = new UnsafeBuffer(ByteBuffer.allocate(reader.length()));
                reader.copy(reader.position(), reader.length(), bytes, 0);
                final RecordView record = new RecordView().wrap(bytes, 0);
                if (RecordType.MESSAGE == record.type())
                {
                    assertSame(messages.get(positions.size()), record);
                    positions.add(reader.position());
                }
            }
        }
        return positions;
    }

    private static void assertSame(final Message message, final RecordView record)
    {
        assertEquals(
            List.of(message.queueId(), message.queueOffset(), message.bornMs(), TIME_MS, -message.queueOffset(),
                message.body().length),
            List.of(record.queueId(), record.queueOffset(), record.bornTimestampMs(), record.storeTimestampMs(),
                record.tagHash(), record.userFlag()));
        assertArrayEquals(message.keys(), part(record, record.keysOffset(), record.keysLength()));
        assertArrayEquals(message.properties(), part(record, record.propertiesOffset(), record.propertiesLength()));
        assertArrayEquals(message.body(), part(record, record.bodyOffset(), record.bodyLength()));
    }

    private static byte[] part(final RecordView record, final int offset, final int length)
    {
        return Arrays.copyOfRange(record.buffer().byteArray(), offset, offset + length);
    }

    private List<Long> positions()
    {
        return messages.stream().map(Message::position).toList();
    }

    private Map<Path, Integer> contents()
    {
        final Map<Path, Integer> contents = new TreeMap<>();
        storage.files().forEach((file) -> contents.put(file, Arrays.hashCode(storage.content(file))));
        return contents;
    }

    private void damage(final long position)
    {
        storage.flipBit(segment(position), position % segmentLength, 0);
    }

    private Path segment(final long position)
    {
        return DIRECTORY.resolve("commitlog").resolve(PositionName.of(position - position % segmentLength));
    }

    private byte[] bytes(final int length)
    {
        final byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }
}
