package io.perigee.client.internal.classic.message;

import io.perigee.client.internal.classic.consumer.TestRecords;
import io.perigee.journal.record.RecordView;
import org.agrona.MutableDirectBuffer;
import org.junit.jupiter.api.Test;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

import static org.junit.jupiter.api.Assertions.assertEquals;

class PropertyReaderTest
{
    private static final List<String> TEXTS =
        List.of("", "a", "b", "ab", "bb", "UNIQ_KEY", "KEYS", "\u00e4", "\u00c3\u00a4", "\uffc3\uffa4", "x".repeat(70));

    @Test
    void shouldReadWhatTheRecordViewReads()
    {
        final PropertyReader reader = new PropertyReader();
        for (int seed = 0; seed < 2_000; seed++)
        {
            final Random random = new Random(seed);
            final Map<String, String> written = new LinkedHashMap<>();
            for (int i = random.nextInt(0 == seed % 10 ? 24 : 4); i > 0; i--)
            {
                written.put(text(random) + random.nextInt(3), text(random));
            }
            final String keys = text(random);
            final RecordView view = TestRecords.record(0, 0, new byte[1], keys, written, 0);
            if (0 == seed % 7 && !written.isEmpty())
            {
                ((MutableDirectBuffer)view.buffer()).putByte(
                    view.propertiesOffset() + random.nextInt(view.propertiesLength()), (byte)random.nextInt());
            }
            final Map<String, String> expected = new HashMap<>();
            view.properties(expected);
            if (!keys.isEmpty())
            {
                expected.put("KEYS", keys);
            }
            final Map<String, String> read = new HashMap<>();
            reader.read(view, read);

            assertEquals(expected, read, "seed " + seed);
        }
    }

    private static String text(final Random random)
    {
        return TEXTS.get(random.nextInt(TEXTS.size()));
    }
}
