package io.perigee.client;

import io.perigee.protocol.ErrorCode;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.SplittableRandom;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

class BookmarkTest
{
    private final SplittableRandom random = new SplittableRandom(1);

    @Test
    void shouldReadItsTextAndItsBytes()
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[1 + Bookmark.LENGTH]);
        for (int i = 0; i < 200; i++)
        {
            final Bookmark bookmark = draw();
            bookmark.encode(buffer, 1);
            assertEquals(bookmark, Bookmark.decode(buffer, 1));
            assertEquals(bookmark, Bookmark.parse(bookmark + "\n"));
        }
    }

    @Test
    void shouldRefuseOtherTexts()
    {
        final List<String> strangers = List.of(":", "-", "+", "x", "\u0663", "9".repeat(20));
        for (int i = 0; i < 200; i++)
        {
            final StringBuilder text = new StringBuilder(draw().toString());
            assertInvalid(text.insert(random.nextInt(text.length()), strangers.get(i % strangers.size())).toString());
        }
        List.of("", "1:2:3", "0:1:2:3").forEach(BookmarkTest::assertInvalid);
    }

    private Bookmark draw()
    {
        return new Bookmark(number() | 1, number(), number(), random.nextInt(Integer.MAX_VALUE));
    }

    private long number()
    {
        return random.nextLong() >>> random.nextInt(1, Long.SIZE);
    }

    private static void assertInvalid(final String text)
    {
        assertEquals(
            ErrorCode.BOOKMARK_INVALID, assertThrows(PerigeeException.class, () -> Bookmark.parse(text), text).code());
    }
}
