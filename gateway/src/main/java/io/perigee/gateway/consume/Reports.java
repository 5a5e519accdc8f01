package io.perigee.gateway.consume;

import io.perigee.gateway.loop.Loop;

import java.util.HashSet;
import java.util.Set;

/** Logs a line about a subject once in ten minutes, for a bounded number of subjects. */
final class Reports
{
    private static final int MAX_SUBJECTS = 256;
    private static final long INTERVAL_MS = 600_000;

    private final Set<String> subjects = new HashSet<>();
    private final Loop loop;

    Reports(final Loop loop)
    {
        this.loop = loop;
        loop.every(INTERVAL_MS, subjects::clear);
    }

    void add(final String subject, final String line)
    {
        if (subjects.size() < MAX_SUBJECTS && subjects.add(subject))
        {
            loop.notice(line.replaceAll("\\p{Cntrl}", "?"));
        }
    }
}
