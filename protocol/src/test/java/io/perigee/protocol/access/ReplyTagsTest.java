package io.perigee.protocol.access;

import org.junit.jupiter.api.Test;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ReplyTagsTest
{
    @Test
    void shouldPutEachTagInTheRangeOfItsUserOnly()
    {
        final Identity ann = new Identity(new Principal("prod", Principal.Kind.USER, "ann"), "1", Long.MAX_VALUE);
        final long count = new SplittableRandom(1).longs(2000).mapToObj((random) ->
        {
            final String tag = ReplyTags.tag(ann, random);
            assertTrue(tag.matches("[0-9a-z]+") && ReplyTags.isInRange(tag.hashCode(), ReplyTags.range("ann")), tag);
            assertFalse(ReplyTags.isInRange(tag.hashCode(), ReplyTags.range("bob")));
            assertFalse(ReplyTags.isInRange(Integer.toUnsignedLong(tag.hashCode()), ReplyTags.range("ann")));
            assertTrue(ReplyTags.tag(null, random).hashCode() > 0);
            return tag;
        }).distinct().count();

        assertEquals(2000, count);
    }

    @Test
    void shouldRejectTwoRequestersWithOneRange()
    {
        final Map<Integer, String> names = new HashMap<>();
        String first = null;
        String second = null;
        for (int i = 0; null == first; i++)
        {
            second = "user" + i;
            first = names.put(ReplyTags.range(second), second);
        }
        final Policy both = new Policy(Map.of(first, reading("*"), second, reading("%REPLY%")), Quotas.NONE, Set.of());

        ReplyTags.checkRanges(new Policy(Map.of(first, reading("*"), second, reading("x")), Quotas.NONE, Set.of()));
        assertTrue(assertThrows(IllegalArgumentException.class, () -> ReplyTags.checkRanges(both))
            .getMessage().contains(second));
    }

    private static UserRules reading(final String topic)
    {
        return new UserRules(List.of(topic), List.of(), List.of(), List.of(), false, Quotas.NONE);
    }
}
