package io.perigee.settings;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The values of a component's settings: those that the program has set, else system properties, else defaults. A
 * context extends this class, declares its settings as public constants, and reads them when it is concluded or later,
 * but never on the data path.
 *
 * @param <C> the context.
 */
public abstract class Settings<C extends Settings<C>>
{
    private final List<Setting<?>> declared;
    private final Map<Setting<?>, Object> values = new HashMap<>();
    private final Set<Setting<?>> chosen = new HashSet<>();
    private boolean isConcluded;

    /** Create with the settings that the context itself declares. */
    protected Settings()
    {
        declared = declaredBy(getClass());
    }

    /** Create with the settings of several contexts, which take them over with {@link #setAll(Settings)}. */
    protected Settings(final Class<?>... contexts)
    {
        declared = declaredBy(contexts);
    }

    /** The settings that contexts declare, in the order of their code. */
    public static List<Setting<?>> declaredBy(final Class<?>... contexts)
    {
        final List<Setting<?>> settings = new ArrayList<>();
        for (final Class<?> context : contexts)
        {
            for (final Field field : context.getFields())
            {
                if (Setting.class == field.getType())
                {
                    settings.add(valueOf(field));
                }
            }
        }

        return settings;
    }

    private static Setting<?> valueOf(final Field constant)
    {
        try
        {
            return (Setting<?>)constant.get(null);
        }
        catch (final IllegalAccessException ex)
        {
            throw new IllegalStateException(ex);
        }
    }

    /** The value in use. */
    @SuppressWarnings("unchecked")
    public final <T> T get(final Setting<T> setting)
    {
        final Object value = values.get(setting);
        return null == value ? setting.configuredValue() : (T)value;
    }

    /** Whether the value in use equals the default of the setting. */
    public final boolean isDefault(final Setting<?> setting)
    {
        return setting.defaultValue().equals(get(setting));
    }

    /** Whether the program or an operator has given a value, even one that equals the default. */
    public final boolean isChosen(final Setting<?> setting)
    {
        return values.containsKey(setting) ? chosen.contains(setting) : setting.isConfigured();
    }

    /** Set a value, which is checked when the context is concluded. */
    @SuppressWarnings("unchecked")
    public final <T> C set(final Setting<T> setting, final T value)
    {
        if (!declared.contains(setting))
        {
            throw new IllegalArgumentException(setting + " is not a setting of " + getClass().getSimpleName());
        }
        values.put(setting, value);
        chosen.add(setting);

        return (C)this;
    }

    /** Take over the values that another context has for the settings of this one. */
    @SuppressWarnings("unchecked")
    public final C setAll(final Settings<?> other)
    {
        values.putAll(other.values);
        values.keySet().retainAll(declared);
        chosen.removeAll(other.values.keySet());
        chosen.addAll(other.chosen);

        return (C)this;
    }

    /** Use the default, and not the system property, of each setting that the program does not set. */
    @SuppressWarnings("unchecked")
    public final C ignoreProperties()
    {
        declared.forEach((setting) -> values.putIfAbsent(setting, setting.defaultValue()));
        return (C)this;
    }

    /** Whether all settings have been checked. */
    public final boolean isConcluded()
    {
        return isConcluded;
    }

    /**
     * Check every setting by itself. To be called once, first of all, when the context is concluded.
     *
     * @throws IllegalArgumentException if a value is not valid.
     * @throws IllegalStateException    if it was called before.
     */
    protected final void checkSettings()
    {
        if (isConcluded)
        {
            throw new IllegalStateException("context already concluded");
        }
        isConcluded = true;
        declared.forEach(this::check);
    }

    /**
     * Warn of each system property that is named like the settings of a part, such as {@code perigee.client.}, but is
     * none of them. Unlike a command, a program that embeds Perigee is not stopped by one.
     *
     * @param code   that starts each warning.
     * @param known  all settings of those parts.
     * @param others properties that the parts read and that are no settings.
     */
    protected static void warnOfUnknownProperties(
        final String code, final List<Setting<?>> known, final String... others)
    {
        final List<String> names =
            Stream.concat(known.stream().map(Setting::name).filter(Objects::nonNull), Stream.of(others)).toList();
        for (final String key : System.getProperties().stringPropertyNames())
        {
            final String part = key.substring(0, key.indexOf('.', key.indexOf('.') + 1) + 1);
            if (!part.isEmpty() && !names.contains(key) && names.stream().anyMatch((name) -> name.startsWith(part)))
            {
                SettingWarnings.log(code + " there is no setting '" + key +
                    "', so that system property has no effect: remove it, or correct its name");
            }
        }
    }

    /** Refuse a value that does not fit others. */
    protected final <T> void require(final boolean isValid, final Setting<T> setting, final String expected)
    {
        require(isValid, setting + " is " + setting.format(get(setting)) + ", but must be " + expected);
    }

    /** Refuse a context, with a message that says how to correct it. */
    protected static void require(final boolean isValid, final String message)
    {
        if (!isValid)
        {
            throw new IllegalArgumentException(message);
        }
    }

    /** The settings that differ from their defaults, as an operator would write them. */
    @Override
    public final String toString()
    {
        return SettingValue.of(this).stream().filter((setting) -> !setting.isDefault())
            .map((setting) -> setting.name() + "=" + setting.value()).collect(Collectors.joining(" "));
    }

    /** The settings that this context accepts. */
    protected final List<Setting<?>> declared()
    {
        return declared;
    }

    private <T> void check(final Setting<T> setting)
    {
        final T value = get(setting);
        setting.check(value);
        if (isChosen(setting))
        {
            chosen.add(setting);
        }
        values.put(setting, value);
    }
}
