package io.perigee.protocol.watch;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * A set of patterns that finds those of a key without allocation. It takes one lookup for the key, and one for each of
 * its dots at which a prefix of the set could end, however many patterns there are. Most lookups without a match end
 * after one byte, and nearly all others touch no pattern. Patterns with {@code *} are in a {@link StarTree}. One owner.
 *
 * @param <P> a pattern with the owner's state.
 */
public final class PatternTable<P extends KeyPattern>
{
    private static final int MIN_CAPACITY = 4;
    private static final int FREE = 0;
    private static final long GOLDEN_RATIO = 0x9E37_79B9_7F4A_7C15L;

    private final UnsafeBuffer stem = new UnsafeBuffer();
    private final long multiplier;
    /** Open addressing with linear probing; between a fifth and a half of the slots are used. */
    private int[] hashes = new int[MIN_CAPACITY];
    private KeyPattern[] patterns = new KeyPattern[MIN_CAPACITY];
    /** By slot: a bit for each hash whose search starts there. The length of a search could not be predicted. */
    private byte[] marks = new byte[MIN_CAPACITY];
    private final Lengths lengths = new Lengths();
    /** Of the stems of the prefixes, in rising order. */
    private int[] prefixLengths = Lengths.NONE;
    /** Null without such patterns. */
    private StarTree stars;
    /** The matches that are in the slots. Those of the tree follow. */
    private int matchedCount;
    private int[] matchedSlots = new int[1];
    private int size;
    private int exactCount;

    /** @param seed of the hash. A table with the patterns of others needs a secret one, or they could all collide. */
    public PatternTable(final long seed)
    {
        multiplier = seed ^ GOLDEN_RATIO | 1;
    }

    public int size()
    {
        return size + (null == stars ? 0 : stars.size());
    }

    /** The equal pattern of this set, or null. */
    public P get(final KeyPattern pattern)
    {
        if (pattern.hasStar())
        {
            return null == stars ? null : cast(stars.get(pattern));
        }

        return at(slotOf(pattern, hash(pattern)));
    }

    /** Add a pattern, and return the equal one that it replaces, or null. */
    public P put(final P pattern)
    {
        if (pattern.hasStar())
        {
            return setStar(pattern, pattern);
        }

        final int hash = hash(pattern);
        final int slot = slotOf(pattern, hash);
        final P replaced = at(slot);
        hashes[slot] = hash;
        patterns[slot] = pattern;
        mark(hash);
        if (null == replaced)
        {
            count(pattern, 1);
        }

        return replaced;
    }

    /** Remove and return the equal pattern; null if there is none. */
    public P remove(final KeyPattern pattern)
    {
        if (pattern.hasStar())
        {
            return setStar(pattern, null);
        }

        final int hash = hash(pattern);
        int hole = slotOf(pattern, hash);
        final P removed = at(hole);
        if (null == removed)
        {
            return null;
        }

        final int mask = hashes.length - 1;
        for (int slot = hole + 1 & mask; FREE != hashes[slot]; slot = slot + 1 & mask)
        {
            // A pattern moves back, unless that would put it before its first slot.
            if ((slot - hashes[slot] & mask) >= (slot - hole & mask))
            {
                hashes[hole] = hashes[slot];
                patterns[hole] = patterns[slot];
                hole = slot;
            }
        }
        hashes[hole] = FREE;
        patterns[hole] = null;
        marks[hash & mask] = 0;
        for (int slot = hash & mask; FREE != hashes[slot]; slot = slot + 1 & mask)
        {
            mark(hashes[slot]);
        }
        count(removed, -1);

        return removed;
    }

    /**
     * Find the patterns that match a key.
     *
     * @return their number. They are {@link #matched} until the next match or change.
     */
    public int match(final DirectBuffer key, final int offset, final int length)
    {
        int count = 0;
        for (int i = 0; i < prefixLengths.length && prefixLengths[i] <= length; i++)
        {
            final int stemLength = prefixLengths[i];
            if (0 == stemLength || KeyPattern.SEPARATOR == key.getByte(offset + stemLength - 1))
            {
                count = find(key, offset, stemLength, true, count);
            }
        }

        if (exactCount > 0 && length <= KeyPattern.MAX_LENGTH_BYTES)
        {
            count = find(key, offset, length, false, count);
        }
        matchedCount = count;

        return null == stars ? count : count + stars.match(key, offset, length);
    }

    public P matched(final int index)
    {
        return index < matchedCount ? at(matchedSlots[index]) : cast(stars.matched(index - matchedCount));
    }

    /** Whether two keys are equal as far as any pattern reads them. False at the very end of their buffer. */
    public boolean areAlike(
        final DirectBuffer keys, final int offset, final int length, final int otherOffset, final int otherLength)
    {
        final int readLength = null != stars ? Integer.MAX_VALUE : exactCount > 0 || 0 == prefixLengths.length ?
            KeyPattern.MAX_LENGTH_BYTES + 1 : prefixLengths[prefixLengths.length - 1];
        final int compared = Math.min(length, readLength);
        boolean isEqual = compared == Math.min(otherLength, readLength) &&
            Math.max(offset, otherOffset) <= keys.capacity() - compared - Long.BYTES;
        for (int i = 0; isEqual && i < compared; i += Long.BYTES)
        {
            final long difference = keys.getLong(offset + i, ByteOrder.LITTLE_ENDIAN) ^
                keys.getLong(otherOffset + i, ByteOrder.LITTLE_ENDIAN);
            isEqual = 0 == difference << Byte.SIZE * Math.max(0, i + Long.BYTES - compared);
        }

        return isEqual;
    }

    /** The exact pattern of a key, or null. */
    P exact(final DirectBuffer key, final int offset, final int length)
    {
        return length > KeyPattern.MAX_LENGTH_BYTES || 0 == find(key, offset, length, false, 0) ?
            null : at(matchedSlots[0]);
    }

    /** Never {@link #FREE}. */
    int hash(final DirectBuffer key, final int offset, final int length)
    {
        long hash = multiplier * (length + 1);
        if (length < Long.BYTES && offset <= key.capacity() - Long.BYTES)
        {
            hash ^= key.getLong(offset, ByteOrder.LITTLE_ENDIAN) & (1L << length * Byte.SIZE) - 1;
        }
        else if (length < Long.BYTES)
        {
            for (int i = 0; i < length; i++)
            {
                hash ^= (key.getByte(offset + i) & 0xFFL) << i * Byte.SIZE;
            }
        }
        else
        {
            for (int i = 0; i < length - Long.BYTES; i += Long.BYTES)
            {
                hash = mix(hash ^ key.getLong(offset + i));
            }
            hash ^= key.getLong(offset + length - Long.BYTES);
        }

        return (int)(mix(hash) * GOLDEN_RATIO >>> Integer.SIZE) | Integer.MIN_VALUE;
    }

    private int hash(final KeyPattern pattern)
    {
        stem.wrap(pattern.stem());
        return hash(stem, 0, stem.capacity());
    }

    /** Without the upper half of the product, a change of the highest bit would have the same effect for all seeds. */
    private long mix(final long value)
    {
        return value * multiplier ^ Math.multiplyHigh(value, multiplier);
    }

    /** Returns the new count of matches. */
    private int find(
        final DirectBuffer key, final int offset, final int length, final boolean isPrefix, final int count)
    {
        final int hash = hash(key, offset, length);
        final int mask = hashes.length - 1;
        if (0 == (marks[hash & mask] & markOf(hash)))
        {
            return count;
        }

        for (int slot = hash & mask; FREE != hashes[slot]; slot = slot + 1 & mask)
        {
            if (hash == hashes[slot] && isPrefix == patterns[slot].isPrefix() &&
                patterns[slot].hasStem(key, offset, length))
            {
                matchedSlots[count] = slot;
                return count + 1;
            }
        }

        return count;
    }

    private void mark(final int hash)
    {
        marks[hash & marks.length - 1] |= (byte)markOf(hash);
    }

    /** From bits that no slot depends on. */
    private static int markOf(final int hash)
    {
        return 1 << (hash >>> 28 & Byte.SIZE - 1);
    }

    /** The slot of a pattern, or the free one that it would get. */
    private int slotOf(final KeyPattern pattern, final int hash)
    {
        final int mask = hashes.length - 1;
        int slot = hash & mask;
        while (FREE != hashes[slot] && !(hash == hashes[slot] && pattern.equals(patterns[slot])))
        {
            slot = slot + 1 & mask;
        }

        return slot;
    }

    private P at(final int slot)
    {
        return cast(patterns[slot]);
    }

    @SuppressWarnings("unchecked")
    private P cast(final KeyPattern pattern)
    {
        return (P)pattern;
    }

    private P setStar(final KeyPattern pattern, final P value)
    {
        final StarTree tree = null == stars ? new StarTree(multiplier) : stars;
        final P former = cast(tree.set(pattern, value));
        stars = 0 == tree.size() ? null : tree;

        return former;
    }

    private void count(final KeyPattern pattern, final int added)
    {
        size += added;
        if (pattern.isPrefix())
        {
            prefixLengths = lengths.add(pattern.stem().length, added);
            matchedSlots = Arrays.copyOf(matchedSlots, prefixLengths.length + 1);
        }
        else
        {
            exactCount += added;
        }

        if (size > hashes.length / 2)
        {
            resize(2 * hashes.length);
        }
        else if (size < hashes.length / 5)
        {
            resize(hashes.length / 2);
        }
    }

    private void resize(final int capacity)
    {
        final int[] oldHashes = hashes;
        final KeyPattern[] oldPatterns = patterns;
        hashes = new int[capacity];
        marks = new byte[capacity];
        patterns = new KeyPattern[capacity];
        for (int i = 0; i < oldHashes.length; i++)
        {
            if (FREE != oldHashes[i])
            {
                int slot = oldHashes[i] & capacity - 1;
                while (FREE != hashes[slot])
                {
                    slot = slot + 1 & capacity - 1;
                }
                hashes[slot] = oldHashes[i];
                patterns[slot] = oldPatterns[i];
                mark(oldHashes[i]);
            }
        }
    }
}
