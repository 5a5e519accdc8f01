package io.perigee.broker;

import java.util.Locale;

/**
 * When a message counts as stored, in the package of version 0.1.
 *
 * @deprecated use {@link io.perigee.broker.config.FlushMode}.
 */
@Deprecated(since = "0.2")
public enum FlushMode
{
    SYNC,
    ASYNC;

    /** The mode of a name in any case. */
    public static FlushMode of(final String name)
    {
        return valueOf(name.toUpperCase(Locale.ROOT));
    }

    /** The same mode as a value of the setting. */
    public io.perigee.broker.config.FlushMode successor()
    {
        return io.perigee.broker.config.FlushMode.valueOf(name());
    }
}
