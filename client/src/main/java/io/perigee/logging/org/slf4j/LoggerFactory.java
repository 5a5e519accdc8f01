package io.perigee.logging.org.slf4j;

/**
 * Makes loggers.
 */
public final class LoggerFactory
{
    private LoggerFactory()
    {
    }

    /** The logger with the name of a class. */
    public static Logger getLogger(final Class<?> type)
    {
        return getLogger(type.getName());
    }

    /** The logger that writes to the {@link System.Logger} of a name. */
    public static Logger getLogger(final String name)
    {
        return new Logger(System.getLogger(name));
    }
}
