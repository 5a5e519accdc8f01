package io.perigee.journal.replica;

import io.perigee.journal.log.LogFixture;
import io.perigee.journal.record.RecordDefect;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.storage.SimulatedStorageIo;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class RecordStreamTest
{
    private static final int SEGMENT_LENGTH = 16 * 1024;
    private static final int SEEDS = 2_000;

    private final RecordStream stream = new RecordStream(SEGMENT_LENGTH);
    private final List<Long> messages;
    private final byte[] log;

    RecordStreamTest()
    {
        try (LogFixture fixture = new LogFixture(LogFixture.context(new SimulatedStorageIo(), SEGMENT_LENGTH)))
        {
            for (int i = 0; i < 200; i++)
            {
                fixture.append(i, 8 * (i * 37 % 200));
            }
            fixture.force();
            messages = fixture.positions;
            log = new byte[(int)fixture.appender.appendPosition()];
            for (int at = 0; at < log.length; at += SEGMENT_LENGTH)
            {
                final int length = Math.min(SEGMENT_LENGTH, log.length - at);
                assertTrue(fixture.reader.copy(at, length, new UnsafeBuffer(log), at));
            }
        }
    }

    @Test
    void shouldReturnAllRecordsFromSlicesOfAnyLength()
    {
        for (int seed = 0; seed < SEEDS / 10; seed++)
        {
            stream.begin(0, false, 0);
            assertEquals(messages, read(log, new SplittableRandom(seed)), "seed " + seed);
        }
    }

    @Test
    void shouldStopBeforeADamagedRecord()
    {
        for (int seed = 0; seed < SEEDS; seed++)
        {
            final SplittableRandom random = new SplittableRandom(seed);
            final int index = random.nextInt(messages.size());
            final int start = messages.get(index).intValue();
            final int offset = random.nextInt(
                random.nextBoolean() ? RecordLayout.HEADER_LENGTH : RecordLayout.length(new UnsafeBuffer(log), start));
            final byte[] damaged = log.clone();
            damaged[start + offset] ^= (byte)random.nextInt(1, 256);
            final boolean isMark = offset / Long.BYTES == RecordLayout.DURABLE_MARK_OFFSET / Long.BYTES;

            stream.begin(0, false, 0);
            assertEquals(isMark ? messages : messages.subList(0, index), read(damaged, random), "seed " + seed);
        }
    }

    @Test
    void shouldRejectARecordThatContinuesAnotherLog()
    {
        stream.begin(messages.get(1), true, ~RecordLayout.crc(new UnsafeBuffer(log), 0));

        assertEquals(List.of(), read(log, new SplittableRandom(0)));
        assertEquals(RecordDefect.CHAIN, stream.defect());
    }

    private List<Long> read(final byte[] bytes, final SplittableRandom random)
    {
        final List<Long> positions = new ArrayList<>();
        while (stream.receivedPosition() < bytes.length && RecordDefect.NONE == stream.defect())
        {
            final int at = (int)stream.receivedPosition();
            final int length = Math.min(bytes.length - at, random.nextInt(1 << random.nextInt(18)));
            stream.add(new UnsafeBuffer(bytes), at, length);
            for (; stream.hasNext(); stream.advance())
            {
                assertEquals(0, stream.buffer().getLong(stream.offset() + RecordLayout.DURABLE_MARK_OFFSET));
                if (RecordType.MESSAGE == RecordLayout.type(stream.buffer(), stream.offset()))
                {
                    positions.add(stream.position());
                }
            }
        }
        return positions;
    }
}
