package io.perigee.server.terminal;

import java.time.Instant;

/** Parses a time of the console. */
public final class TimeConverter
{
    public Instant convert(final String text)
    {
        return PlaceParser.local().time(text);
    }
}
