package io.perigee.broker.metadata;

import java.util.Collection;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * Values by an id that is never reused. Its memory depends on the number of values, not on the highest id. One agent
 * writes; any agent reads.
 *
 * @param <T> of the values.
 */
public final class IdMap<T extends IdMap.Value>
{
    private static final long GOLDEN_RATIO = 0x9E37_79B9L;

    /** A value that has its id. */
    public interface Value
    {
        int id();
    }

    private record Node<T extends Value>(int id, T value, Node<T> next)
    {
    }

    private final NavigableMap<Integer, T> sorted = new ConcurrentSkipListMap<>();
    private volatile AtomicReferenceArray<Node<T>> buckets = new AtomicReferenceArray<>(16);

    /** Null if the id, which may be any number, has no value. Does not allocate. */
    public T get(final int id)
    {
        final AtomicReferenceArray<Node<T>> current = buckets;
        Node<T> node = current.get(index(id, current));
        while (null != node && id != node.id)
        {
            node = node.next;
        }
        return null == node ? null : node.value;
    }

    public void put(final T value)
    {
        if (2 * sorted.size() >= buckets.length())
        {
            final AtomicReferenceArray<Node<T>> longer = new AtomicReferenceArray<>(2 * buckets.length());
            sorted.forEach((knownId, known) -> replace(longer, knownId, known));
            buckets = longer;
        }
        replace(buckets, value.id(), value);
        sorted.put(value.id(), value);
    }

    public void remove(final int id)
    {
        sorted.remove(id);
        replace(buckets, id, null);
    }

    /** A view in the order of the ids, which may be iterated while it changes. */
    public Collection<T> values()
    {
        return sorted.values();
    }

    /** The lowest id above this one that has a value; the largest number if there is none. */
    public int idAfter(final int id)
    {
        final Integer next = sorted.higherKey(id);
        return null == next ? Integer.MAX_VALUE : next;
    }

    /** Readers may be in the chain, so it is copied. */
    private void replace(final AtomicReferenceArray<Node<T>> target, final int id, final T value)
    {
        final int index = index(id, target);
        Node<T> chain = null == value ? null : new Node<>(id, value, null);
        for (Node<T> node = target.get(index); null != node; node = node.next)
        {
            chain = id == node.id ? chain : new Node<>(node.id, node.value, chain);
        }
        target.set(index, chain);
    }

    private static int index(final int id, final AtomicReferenceArray<?> target)
    {
        return (int)((id * GOLDEN_RATIO & 0xFFFF_FFFFL) * target.length() >>> Integer.SIZE);
    }
}
