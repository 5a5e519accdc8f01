package io.perigee.journal.index;

import io.perigee.journal.log.LogReader;
import io.perigee.journal.storage.SimulatedStorageIo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Random;

import static org.junit.jupiter.api.Assertions.assertEquals;

class KeyIndexOfferTest
{
    private static final int SEGMENT_LENGTH = 64 * 1024;

    @Test
    void shouldIndexOfferedRecordsWithoutReadingThem()
    {
        try (KeyIndexFixture fixture = open(); LogReader reader = fixture.log.newReader())
        {
            fixture.append(1, "a", null, 10);
            fixture.index();
            fixture.append(1, "a b", "id", 10);
            fixture.append(2, "b", null, 10);
            while (reader.next(fixture.appendPosition()) > 0)
            {
                fixture.index.offer(reader);
            }

            assertEquals(0, fixture.work());
            assertEquals(fixture.appendPosition(), fixture.index.indexedPosition());
            fixture.assertFindsAll();
        }
    }

    /** Records of 256 bytes fill a segment exactly; the others leave padding. */
    @ParameterizedTest
    @ValueSource(ints = {256, 296})
    void shouldFindEachMessageOnceWhicheverReaderIsAhead(final int recordLength)
    {
        final Random random = new Random(recordLength);
        try (KeyIndexFixture fixture = open(); LogReader reader = fixture.log.newReader())
        {
            final long start = fixture.append(1, "k10", null, 0);
            final int bodyLength = recordLength - (int)(fixture.appendPosition() - start);
            fixture.append(1, "k10", null, 2 * bodyLength - recordLength);
            for (int i = 0; i < 1_500; i++)
            {
                fixture.append(1, "k" + random.nextInt(10, 100), null, bodyLength);
                while (0 != random.nextInt(5) && reader.next(fixture.appendPosition()) > 0)
                {
                    fixture.index.offer(reader);
                }
                if (0 == random.nextInt(30))
                {
                    fixture.force();
                    fixture.work();
                }
            }
            fixture.force();
            fixture.index();

            fixture.assertFindsAll();
            assertEquals(0, fixture.index.discardedFiles());
        }
    }

    private static KeyIndexFixture open()
    {
        return new KeyIndexFixture(KeyIndexFixture.context(new SimulatedStorageIo(), SEGMENT_LENGTH), KeyHash.STANDARD);
    }
}
