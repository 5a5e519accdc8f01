package io.perigee.broker.metadata;

import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * Values by a dense id, in an array that doubles. One agent writes; any agent reads, without allocation.
 *
 * @param <T> of the values.
 */
public final class IdArray<T>
{
    private volatile AtomicReferenceArray<T> values = new AtomicReferenceArray<>(0);

    /** Null if the id, which may be any number, has no value. */
    public T get(final int id)
    {
        final AtomicReferenceArray<T> current = values;
        return id >= 0 && id < current.length() ? current.get(id) : null;
    }

    public void set(final int id, final T value)
    {
        final AtomicReferenceArray<T> current = values;
        if (id >= current.length())
        {
            final AtomicReferenceArray<T> longer = new AtomicReferenceArray<>(Math.max(id + 1, 2 * current.length()));
            for (int i = 0; i < current.length(); i++)
            {
                longer.setPlain(i, current.getPlain(i));
            }
            values = longer;
        }
        values.set(id, value);
    }
}
