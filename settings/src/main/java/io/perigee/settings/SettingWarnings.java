package io.perigee.settings;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Gives each warning about a setting once in a process, however many contexts read it. Any thread.
 */
public final class SettingWarnings
{
    private static final Set<String> GIVEN = ConcurrentHashMap.newKeySet();

    private SettingWarnings()
    {
    }

    /** Print a warning for the user of a command. It is not logged afterwards. */
    public static void print(final String warning)
    {
        if (GIVEN.add(warning))
        {
            System.err.println("warning: " + warning);
        }
    }

    static void log(final String warning)
    {
        if (GIVEN.add(warning))
        {
            System.getLogger("io.perigee.settings").log(System.Logger.Level.WARNING, warning);
        }
    }
}
