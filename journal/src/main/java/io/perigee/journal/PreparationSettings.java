package io.perigee.journal;

import io.perigee.settings.FormerSettings;

/**
 * A view of the settings of filling the log ahead, none of which has an effect any more, as version 0.1 grouped them.
 *
 * @deprecated use {@code get} and {@code set} with the settings of {@link JournalContext}.
 */
@Deprecated(since = "0.2")
public final class PreparationSettings
{
    public static final String TOUCH_AHEAD_PROP_NAME = "perigee.journal.touch.ahead";
    public static final int TOUCH_AHEAD_DEFAULT = 16 * 1024 * 1024;
    public static final String FORCE_AHEAD_PROP_NAME = "perigee.journal.force.ahead";
    public static final String FILL_WRITE_LENGTH_PROP_NAME = "perigee.journal.fill.write.length";
    public static final int FILL_WRITE_LENGTH_DEFAULT = 4096;

    private final JournalContext context;

    PreparationSettings(final JournalContext context)
    {
        this.context = context;
    }

    public int touchAheadBytes()
    {
        return context.get(JournalContext.IGNORED_TOUCH_AHEAD);
    }

    public PreparationSettings touchAheadBytes(final int value)
    {
        FormerSettings.warnIgnored(TOUCH_AHEAD_PROP_NAME);
        context.set(JournalContext.IGNORED_TOUCH_AHEAD, value);
        return this;
    }

    public boolean forceAhead()
    {
        return context.get(JournalContext.IGNORED_FORCE_AHEAD);
    }

    public PreparationSettings forceAhead(final boolean value)
    {
        FormerSettings.warnIgnored(FORCE_AHEAD_PROP_NAME);
        context.set(JournalContext.IGNORED_FORCE_AHEAD, value);
        return this;
    }

    public int fillWriteLengthBytes()
    {
        return context.get(JournalContext.IGNORED_FILL_WRITE_LENGTH);
    }

    public PreparationSettings fillWriteLengthBytes(final int value)
    {
        FormerSettings.warnIgnored(FILL_WRITE_LENGTH_PROP_NAME);
        context.set(JournalContext.IGNORED_FILL_WRITE_LENGTH, value);
        return this;
    }
}
