package io.perigee.journal.index;

import io.perigee.journal.record.RecordLayout;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class MessageKeysTest
{
    @Test
    void shouldNotChangeHashes()
    {
        assertEquals(-929356120556111384L, hash(MessageKeys.KIND_KEY, 1, "order-1"));
        assertEquals(814195299435390528L, hash(MessageKeys.KIND_UNIQUE_ID, 7, "7F0000010D5C18B4AAC2"));
    }

    @Test
    void shouldHashDifferentTextsDifferently()
    {
        final Set<Long> upperBits = new HashSet<>();
        for (int i = 0; i < 20_000; i++)
        {
            assertTrue(upperBits.add(hash(MessageKeys.KIND_KEY, 1, "k" + i) >>> 28), "k" + i);
        }
        assertNotEquals(hash(MessageKeys.KIND_KEY, 1, "k"), hash(MessageKeys.KIND_KEY, 2, "k"));
        assertNotEquals(hash(MessageKeys.KIND_KEY, 1, "k"), hash(MessageKeys.KIND_UNIQUE_ID, 1, "k"));
        assertNotEquals(hash(MessageKeys.KIND_KEY, 1, "k\0"), hash(MessageKeys.KIND_KEY, 1, "k"));
    }

    @Test
    void shouldSortEntriesByKeyAndPosition()
    {
        final long hash = hash(MessageKeys.KIND_KEY, 1, "k");
        final long low = KeyIndexEntry.of(hash, 0);
        final long high = KeyIndexEntry.of(hash, (1 << 30) - 8);
        assertTrue(low >= 0 && low < high);
        assertEquals(high, KeyIndexEntry.last(hash));
        assertEquals((1 << 30) - 8, KeyIndexEntry.segmentOffset(high));
        assertTrue(KeyIndexEntry.isOf(low, hash) && KeyIndexEntry.isOf(high, hash));
        assertFalse(KeyIndexEntry.isOf(high + 1, hash) || KeyIndexEntry.isOf(low - 1, hash));
        assertFalse(KeyIndexEntry.isOf(KeyIndexEntry.NONE, -1));
    }

    @Test
    void shouldSplitKeysAtEachBlank()
    {
        // Blanks, and bytes that differ from a blank by one bit or by a borrow.
        final String letters = "  aaaaaaaaaaaaaaaaaaaa!\0\u001F\u00A0\u00FF";
        final Random random = new Random(1);
        final UnsafeBuffer record = new UnsafeBuffer(new byte[256]);
        for (int i = 0; i < 5_000; i++)
        {
            final String keys = random.ints(random.nextInt(60), 0, letters.length())
                .mapToObj((index) -> letters.substring(index, index + 1)).collect(Collectors.joining());
            record.putShort(RecordLayout.KEYS_LENGTH_OFFSET, (short)keys.length(), ByteOrder.LITTLE_ENDIAN);
            record.putBytes(RecordLayout.HEADER_LENGTH, keys.getBytes(StandardCharsets.ISO_8859_1));
            final List<String> seen = new ArrayList<>();
            new MessageKeys().visit(record, 0, (kind, topicId, distance, buffer, offset, length) ->
                seen.add(new String(buffer.byteArray(), offset, length, StandardCharsets.ISO_8859_1)));

            assertEquals(Stream.of(keys.split(" ")).filter((key) -> !key.isEmpty()).toList(), seen);
        }
    }

    private static long hash(final int kind, final int topicId, final String text)
    {
        final byte[] bytes = text.getBytes();
        return KeyHash.STANDARD.hash(kind, topicId, new UnsafeBuffer(bytes), 0, bytes.length);
    }
}
