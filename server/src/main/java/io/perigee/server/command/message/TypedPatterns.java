package io.perigee.server.command.message;

import io.perigee.settings.TypedText;

import java.io.PrintStream;
import java.util.regex.Pattern;

/** Finds the slips in a typed or pasted pattern that leave it valid, so that it would select nothing in silence. */
public final class TypedPatterns
{
    private static final Pattern QUOTED = Pattern.compile("['\"\\p{Pi}].*['\"\\p{Pf}]");

    private TypedPatterns()
    {
    }

    /** Print a warning if a pattern has characters that are probably not meant as a part of the key. */
    public static void warn(final String pattern, final PrintStream err)
    {
        final String slip = slip(pattern);
        if (null != slip)
        {
            err.println("warning: the pattern '" + pattern + "' selects only a key that includes " + slip);
        }
    }

    private static String slip(final String pattern)
    {
        if (!pattern.equals(TypedText.strip(pattern)))
        {
            return "the blank at its start or end";
        }
        if (QUOTED.matcher(pattern).matches())
        {
            return "its quotes";
        }
        if (pattern.contains(" #"))
        {
            return "its comment";
        }
        return pattern.contains(",") ? "its commas: name each pattern separately" : null;
    }
}
