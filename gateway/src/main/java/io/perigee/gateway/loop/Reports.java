package io.perigee.gateway.loop;

import java.util.HashSet;
import java.util.Set;

/** Logs a line about a subject once in ten minutes, for a bounded number of subjects. */
public final class Reports
{
    private static final int MAX_SUBJECTS = 256;
    private static final long INTERVAL_MS = 600_000;

    private final Set<String> subjects = new HashSet<>();
    private final Loop loop;

    public Reports(final Loop loop)
    {
        this.loop = loop;
        loop.every(INTERVAL_MS, subjects::clear);
    }

    /** Returns true if the line was logged. It may quote a client's input. */
    public boolean add(final String subject, final String line)
    {
        final boolean isNew = subjects.size() < MAX_SUBJECTS && subjects.add(subject);
        if (isNew)
        {
            loop.notice(printable(line) +
                (MAX_SUBJECTS == subjects.size() ? " (further lines of this kind are omitted for up to 10 min)" : ""));
        }

        return isNew;
    }

    public static String printable(final String line)
    {
        return line.replaceAll("\\p{Cc}", "?");
    }
}
