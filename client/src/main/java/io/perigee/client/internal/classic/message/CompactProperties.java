package io.perigee.client.internal.classic.message;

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
public final class CompactProperties extends AbstractMap<String, String> implements Serializable
{
    private static final long serialVersionUID = 1L;
    private static final CommonProperty[] COMMON = CommonProperty.values();
    /** Room for eight further properties. */
    private static final int MAX_LENGTH = COMMON.length + 16;
    private static final AtomicReferenceFieldUpdater<CompactProperties, Object> EXPANDED =
        AtomicReferenceFieldUpdater.newUpdater(CompactProperties.class, Object.class, "expanded");

    /** The value of each {@link CommonProperty}; then other names and values in turn, up to the first null name. */
    private transient String[] entries = new String[COMMON.length];
    /** The map that has replaced the array; null before. */
    private transient volatile Object expanded;

    @Override
    public String get(final Object name)
    {
        if (null != expanded || null == name)
        {
            return expand().get(name);
        }
        final CommonProperty common = CommonProperty.named(name);
        final int index = null == common ? indexOf(name) + 1 : common.ordinal();
        return index < entries.length ? entries[index] : null;
    }

    @Override
    public boolean containsKey(final Object name)
    {
        return null != get(name) || null != expanded && expand().containsKey(name);
    }

    @Override
    public String put(final String name, final String value)
    {
        if (null != expanded || null == name || null == value)
        {
            return expand().put(name, value);
        }
        final CommonProperty common = CommonProperty.named(name);
        return null == common ? putOther(name, value) : replace(common.ordinal(), value);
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

    String valueOf(final CommonProperty property)
    {
        return null == expanded ? entries[property.ordinal()] : expand().get(property.key());
    }

    /** Returns false if it takes {@link #put}. */
    boolean trySet(final CommonProperty property, final String value)
    {
        if (null != expanded || null == value)
        {
            return false;
        }
        entries[property.ordinal()] = value;
        return true;
    }

    /** See {@link CommonProperty#arePlain}. */
    boolean arePlain()
    {
        final String wait = valueOf(CommonProperty.WAIT);
        return null == expanded && COMMON.length == entries.length && (null == wait || "true".equals(wait)) &&
            null == valueOf(CommonProperty.COMPRESSED) && null == valueOf(CommonProperty.MIN_OFFSET) &&
            null == valueOf(CommonProperty.MAX_OFFSET) && null == valueOf(CommonProperty.CONSUME_START);
    }

    /** The map that holds the properties from now on. */
    @SuppressWarnings("unchecked")
    public Map<String, String> expand()
    {
        if (null == expanded)
        {
            final Map<String, String> map = new HashMap<>();
            forEachInArray(map::put);
            EXPANDED.compareAndSet(this, null, map);
        }
        return (Map<String, String>)expanded;
    }

    private String putOther(final String name, final String value)
    {
        final int index = indexOf(name);
        if (MAX_LENGTH == index)
        {
            return expand().put(name, value);
        }
        if (entries.length == index)
        {
            entries = Arrays.copyOf(entries, MAX_LENGTH);
        }
        final String previous = replace(index + 1, value);
        entries[index] = name;
        return previous;
    }

    private String replace(final int index, final String value)
    {
        final String previous = entries[index];
        entries[index] = value;
        return previous;
    }

    private void forEachInArray(final BiConsumer<? super String, ? super String> action)
    {
        final String[] current = entries;
        for (int i = 0; i < COMMON.length; i++)
        {
            if (null != current[i])
            {
                action.accept(COMMON[i].key(), current[i]);
            }
        }
        for (int i = COMMON.length; i < current.length && null != current[i]; i += 2)
        {
            action.accept(current[i], current[i + 1]);
        }
    }

    /** Index of a name that is not common; otherwise of the first free entry, or the length of a full array. */
    private int indexOf(final Object name)
    {
        final String[] current = entries;
        int i = COMMON.length;
        while (i < current.length && null != current[i] && !name.equals(current[i]))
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
