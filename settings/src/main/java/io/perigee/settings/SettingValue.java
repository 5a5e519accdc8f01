package io.perigee.settings;

import java.util.List;

/**
 * A setting as an operator sees it.
 *
 * @param name      of its system property.
 * @param value     in use; that of a secret is hidden.
 * @param isDefault whether that is the default.
 */
public record SettingValue(String name, String value, boolean isDefault)
{
    /** All settings of a context that an operator can write. */
    public static List<SettingValue> of(final Settings<?> context)
    {
        return context.declared().stream().filter((setting) -> null != setting.name())
            .map((setting) -> of(context, setting)).toList();
    }

    private static <T> SettingValue of(final Settings<?> context, final Setting<T> setting)
    {
        final String value = setting.format(context.get(setting));
        return new SettingValue(setting.name(), value, setting.defaultText().equals(value));
    }
}
