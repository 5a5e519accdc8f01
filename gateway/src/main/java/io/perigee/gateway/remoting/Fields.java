package io.perigee.gateway.remoting;

/**
 * Named values from a client. A value that is malformed, or missing and without a default, is a {@link Refusal}.
 */
public interface Fields
{
    String text(String name, String defaultValue);

    default String text(final String name)
    {
        final String value = text(name, null);
        if (null == value)
        {
            throw Refusal.invalid(name + " is missing");
        }
        return value;
    }

    default long longValue(final String name)
    {
        try
        {
            return Long.parseLong(text(name));
        }
        catch (final NumberFormatException ex)
        {
            throw Refusal.invalid(name + " is not an integer");
        }
    }

    default long longValue(final String name, final long defaultValue)
    {
        return null == text(name, null) ? defaultValue : longValue(name);
    }

    default int intValue(final String name)
    {
        final long value = longValue(name);
        if (value != (int)value)
        {
            throw Refusal.invalid(name + " does not fit 32 bits");
        }
        return (int)value;
    }

    default int intValue(final String name, final int defaultValue)
    {
        return null == text(name, null) ? defaultValue : intValue(name);
    }

    /** The C++ client writes 1. */
    default boolean isTrue(final String name)
    {
        final String value = text(name, null);
        return Boolean.parseBoolean(value) || "1".equals(value);
    }
}
