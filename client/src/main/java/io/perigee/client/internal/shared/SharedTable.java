package io.perigee.client.internal.shared;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Objects that clients with equal keys share, with a count of their users. Thread-safe.
 *
 * @param <T> compared by identity.
 */
public final class SharedTable<T>
{
    /**
     * Creates an object that clients share.
     *
     * @param <T> the object.
     * @param <E> the failure.
     */
    public interface Opener<T, E extends Exception>
    {
        T open() throws E;
    }

    private final Map<Object, T> byKey = new HashMap<>();
    private final Map<T, Integer> userCounts = new HashMap<>();
    private volatile List<T> values = List.of();

    public synchronized <E extends Exception> T acquire(final Object key, final Opener<? extends T, E> opener) throws E
    {
        final T value = byKey.containsKey(key) ? byKey.get(key) : opener.open();
        byKey.put(key, value);
        userCounts.merge(value, 1, Integer::sum);
        values = List.copyOf(byKey.values());
        return value;
    }

    /** Let the next user of its key open a new object. The present users still release this one. */
    public synchronized void retire(final T value)
    {
        byKey.values().remove(value);
        values = List.copyOf(byKey.values());
    }

    /** Returns true if no user is left. */
    public synchronized boolean release(final T value)
    {
        if (null != userCounts.computeIfPresent(value, (key, count) -> count > 1 ? count - 1 : null))
        {
            return false;
        }
        retire(value);
        return true;
    }

    public List<T> values()
    {
        return values;
    }
}
