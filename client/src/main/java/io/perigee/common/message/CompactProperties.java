package io.perigee.common.message;

import java.io.Serializable;
import java.util.AbstractMap;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReferenceFieldUpdater;
import java.util.function.BiConsumer;

/**
 * The properties of a message in one short array, which costs a fraction of a {@link HashMap}. They move into such a
 * map when there are many, or for any operation but a look-up or a put. Applications get only that map, also when they
 * serialize the message. Any number of threads may read while none writes.
 */
final class CompactProperties extends AbstractMap<String, String> implements Serializable
{
    private static final long serialVersionUID = 1L;
    /** Room for the properties of a consumed message with tag and keys. */
    private static final int INITIAL_LENGTH = 12;
    private static final int MAX_LENGTH = 2 * INITIAL_LENGTH;
    private static final AtomicReferenceFieldUpdater<CompactProperties, Object> EXPANDED =
        AtomicReferenceFieldUpdater.newUpdater(CompactProperties.class, Object.class, "expanded");

    /** Names and values in turn, up to the first null name. */
    private transient String[] entries = new String[INITIAL_LENGTH];
    /** The map that has replaced the array; null before. */
    private transient volatile Object expanded;

    @Override
    public String get(final Object name)
    {
        if (null != expanded || null == name)
        {
            return expand().get(name);
        }
        final String[] current = entries;
        final int index = indexOf(name, current);
        // Threads that send one message put its id while others read: a free entry may have a value already.
        return index < current.length && name.equals(current[index]) ? current[index + 1] : null;
    }

    @Override
    public boolean containsKey(final Object name)
    {
        return null != get(name) || null != expanded && expand().containsKey(name);
    }

    @Override
    public String put(final String name, final String value)
    {
        String[] current = entries;
        final int index = null != expanded || null == name || null == value ? MAX_LENGTH : indexOf(name, current);
        if (MAX_LENGTH == index)
        {
            return expand().put(name, value);
        }
        if (current.length == index)
        {
            current = Arrays.copyOf(current, MAX_LENGTH);
            entries = current;
        }
        final String previous = current[index + 1];
        current[index + 1] = value;
        current[index] = name;
        return previous;
    }

    @Override
    public String remove(final Object name)
    {
        return expand().remove(name);
    }

    @Override
    public void forEach(final BiConsumer<? super String, ? super String> action)
    {
        if (null != expanded)
        {
            expand().forEach(action);
        }
        else
        {
            forEachInArray(action);
        }
    }

    @Override
    public Set<Entry<String, String>> entrySet()
    {
        return expand().entrySet();
    }

    /** The map that holds the properties from now on. */
    @SuppressWarnings("unchecked")
    Map<String, String> expand()
    {
        if (null == expanded)
        {
            final Map<String, String> map = new HashMap<>();
            forEachInArray(map::put);
            EXPANDED.compareAndSet(this, null, map);
        }
        return (Map<String, String>)expanded;
    }

    private void forEachInArray(final BiConsumer<? super String, ? super String> action)
    {
        final String[] current = entries;
        for (int i = 0; i < current.length && null != current[i]; i += 2)
        {
            action.accept(current[i], current[i + 1]);
        }
    }

    /** Index of the name; otherwise of the first free entry, or the length of a full array. */
    private static int indexOf(final Object name, final String[] current)
    {
        final int hash = name.hashCode();
        int i = 0;
        while (i < current.length && null != current[i] && name != current[i] &&
            !(hash == current[i].hashCode() && name.equals(current[i])))
        {
            i += 2;
        }
        return i;
    }

    private Object writeReplace()
    {
        return expand();
    }
}
