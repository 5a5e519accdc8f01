package io.perigee.settings;

import java.io.PrintStream;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Gives each warning about a setting once in a process, however many contexts read it. Any thread.
 */
public final class SettingWarnings
{
    private static final Set<String> GIVEN = ConcurrentHashMap.newKeySet();

    private SettingWarnings()
    {
    }

    /** Prints warnings for the user of a command. They are not logged afterwards. */
    public static Consumer<String> to(final PrintStream out)
    {
        return (warning) ->
        {
            if (GIVEN.add(warning))
            {
                out.println("warning: " + warning);
            }
        };
    }

    /** Logs a warning, unless it was given before. */
    public static void log(final String warning)
    {
        if (GIVEN.add(warning))
        {
            System.getLogger("io.perigee.settings").log(System.Logger.Level.WARNING, warning);
        }
    }
}
