package io.perigee.protocol.watch;

import org.agrona.DirectBuffer;

import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * The patterns of a {@link PatternTable} that have {@code *}, as a tree of their parts. A key takes one lookup for each
 * of its parts on each path that still matches, however many patterns there are.
 */
final class StarTree
{
    private static final long ONES = 0x0101_0101_0101_0101L;
    private static final long SEPARATORS = ONES * KeyPattern.SEPARATOR;
    private static final long HIGH_BITS = ONES << 7;

    private final long seed;
    private final Node root = new Node(new byte[0]);
    /** Where the parts of the current key end, as far as they were needed. */
    private final int[] partEnds = new int[KeyPattern.MAX_STAR_PARTS];
    private KeyPattern[] matched = new KeyPattern[1];
    private int matchedCount;
    private int partCount;
    private int size;

    /** The patterns that start with the parts on the path to it. Its own key is the last of those parts. */
    private static final class Node extends KeyPattern
    {
        /** The nodes of literal parts, of {@code *}, and of last parts such as {@code EUR*}. Each may be null. */
        private PatternTable<Node> literals;
        private Node any;
        private PatternTable<Node> starts;
        private Lengths lengths;
        private int[] startLengths = Lengths.NONE;
        /** The pattern that ends here, and the one that continues with {@code >}. Each may be null. */
        private KeyPattern whole;
        private KeyPattern prefix;

        Node(final byte[] part)
        {
            super(exactly(part));
        }

        boolean hasChildren()
        {
            return null != literals || null != any || null != starts;
        }
    }

    StarTree(final long seed)
    {
        this.seed = seed;
    }

    int size()
    {
        return size;
    }

    KeyPattern get(final KeyPattern pattern)
    {
        Node node = root;
        for (final String part : pattern.parts())
        {
            node = null == node ? null : child(node, part);
        }

        return null == node ? null : pattern.isPrefix() ? node.prefix : node.whole;
    }

    /** Put a value, or null, in the place of a pattern, and return the former one. */
    KeyPattern set(final KeyPattern pattern, final KeyPattern value)
    {
        final KeyPattern former = set(root, pattern.parts(), pattern.isPrefix(), value);
        size += (null == value ? 0 : 1) - (null == former ? 0 : 1);
        if (size > matched.length)
        {
            matched = Arrays.copyOf(matched, 2 * size);
        }

        return former;
    }

    /** As {@link PatternTable#match}. */
    int match(final DirectBuffer key, final int offset, final int length)
    {
        matchedCount = 0;
        partCount = 0;
        visit(root, 0, key, offset, offset + length);

        return matchedCount;
    }

    KeyPattern matched(final int index)
    {
        return matched[index];
    }

    /** The parts before this start have led to the node, and a further part follows. */
    private void visit(final Node first, final int firstDepth, final DirectBuffer key, final int offset, final int end)
    {
        Node node = first;
        int start = offset;
        for (int depth = firstDepth; null != node; depth++)
        {
            add(node.prefix);
            if (!node.hasChildren())
            {
                return;
            }

            final int partEnd = partEnd(depth, key, start, end);
            final Node literal = null == node.literals ? null : node.literals.exact(key, start, partEnd - start);
            final Node any = partEnd > start ? node.any : null;
            if (partEnd == end)
            {
                addWhole(literal);
                addWhole(any);
                addStarts(node, key, start, end - start);
                return;
            }

            start = partEnd + 1;
            node = null == literal ? any : literal;
            if (null != any && node != any)
            {
                visit(any, depth + 1, key, start, end);
            }
        }
    }

    private void addStarts(final Node node, final DirectBuffer key, final int start, final int length)
    {
        for (int i = 0; i < node.startLengths.length && node.startLengths[i] <= length; i++)
        {
            addWhole(node.starts.exact(key, start, node.startLengths[i]));
        }
    }

    private void addWhole(final Node node)
    {
        add(null == node ? null : node.whole);
    }

    private void add(final KeyPattern pattern)
    {
        if (null != pattern)
        {
            matched[matchedCount++] = pattern;
        }
    }

    private int partEnd(final int depth, final DirectBuffer key, final int start, final int end)
    {
        if (depth == partCount)
        {
            partEnds[partCount++] = nextSeparator(key, start, end);
        }

        return partEnds[depth];
    }

    /** Returns the end if there is none before it. */
    private static int nextSeparator(final DirectBuffer key, final int start, final int end)
    {
        int index = start;
        for (; index < end && index <= key.capacity() - Long.BYTES; index += Long.BYTES)
        {
            final long word = key.getLong(index, ByteOrder.LITTLE_ENDIAN) ^ SEPARATORS;
            final long zeros = word - ONES & ~word & HIGH_BITS;
            if (0 != zeros)
            {
                return Math.min(end, index + Long.numberOfTrailingZeros(zeros) / Byte.SIZE);
            }
        }
        while (index < end && KeyPattern.SEPARATOR != key.getByte(index))
        {
            index++;
        }

        return Math.min(end, index);
    }

    /** Creates the missing nodes of a path, and removes those that are left empty. */
    private KeyPattern set(final Node node, final List<String> parts, final boolean isPrefix, final KeyPattern value)
    {
        if (parts.isEmpty())
        {
            final KeyPattern former = isPrefix ? node.prefix : node.whole;
            node.prefix = isPrefix ? value : node.prefix;
            node.whole = isPrefix ? node.whole : value;
            return former;
        }

        final String part = parts.getFirst();
        final Node known = child(node, part);
        final Node child = null == known ? newNode(part) : known;
        final KeyPattern former = set(child, parts.subList(1, parts.size()), isPrefix, value);
        final boolean isUsed = child.hasChildren() || null != child.whole || null != child.prefix;
        if (isUsed == (null == known))
        {
            link(node, part, child, isUsed);
        }

        return former;
    }

    private void link(final Node parent, final String part, final Node child, final boolean isLinked)
    {
        if ("*".equals(part))
        {
            parent.any = isLinked ? child : null;
        }
        else if (part.endsWith("*"))
        {
            parent.starts = with(parent.starts, child, isLinked);
            parent.lengths = null == parent.lengths ? new Lengths() : parent.lengths;
            parent.startLengths = parent.lengths.add(child.stem().length, isLinked ? 1 : -1);
        }
        else
        {
            parent.literals = with(parent.literals, child, isLinked);
        }
    }

    /** Null stands for an empty table. */
    private PatternTable<Node> with(final PatternTable<Node> table, final Node child, final boolean isLinked)
    {
        final PatternTable<Node> changed = null == table ? new PatternTable<>(seed) : table;
        if (isLinked)
        {
            changed.put(child);
        }
        else
        {
            changed.remove(child);
        }

        return 0 == changed.size() ? null : changed;
    }

    private static Node child(final Node node, final String part)
    {
        if ("*".equals(part))
        {
            return node.any;
        }
        final PatternTable<Node> table = part.endsWith("*") ? node.starts : node.literals;

        return null == table ? null : table.get(newNode(part));
    }

    private static Node newNode(final String part)
    {
        return new Node(part.replace("*", "").getBytes(UTF_8));
    }
}
