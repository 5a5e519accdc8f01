package io.perigee.logging.org.slf4j;

/**
 * Logs a text in which each {@code {}} stands for an argument. If the last argument is an exception, it is logged as
 * the cause.
 */
public final class Logger
{
    private static final String PLACEHOLDER = "{}";

    private final System.Logger logger;

    Logger(final System.Logger logger)
    {
        this.logger = logger;
    }

    /** Log at the level DEBUG. */
    public void debug(final String format, final Object... arguments)
    {
        log(System.Logger.Level.DEBUG, format, arguments);
    }

    /** Log at the level INFO. */
    public void info(final String format, final Object... arguments)
    {
        log(System.Logger.Level.INFO, format, arguments);
    }

    /** Log at the level WARNING. */
    public void warn(final String format, final Object... arguments)
    {
        log(System.Logger.Level.WARNING, format, arguments);
    }

    /** Log at the level ERROR. */
    public void error(final String format, final Object... arguments)
    {
        log(System.Logger.Level.ERROR, format, arguments);
    }

    private void log(final System.Logger.Level level, final String format, final Object[] arguments)
    {
        if (logger.isLoggable(level))
        {
            final Throwable failure =
                arguments.length > 0 && arguments[arguments.length - 1] instanceof final Throwable last ? last : null;
            final int count = arguments.length - (null == failure ? 0 : 1);
            final StringBuilder text = new StringBuilder(String.valueOf(format));
            int at = text.indexOf(PLACEHOLDER);
            for (int i = 0; i < count && at >= 0; i++)
            {
                final String value = String.valueOf(arguments[i]);
                at = text.replace(at, at + PLACEHOLDER.length(), value).indexOf(PLACEHOLDER, at + value.length());
            }
            logger.log(level, text.toString(), failure);
        }
    }
}
