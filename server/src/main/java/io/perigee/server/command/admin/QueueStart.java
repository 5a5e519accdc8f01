package io.perigee.server.command.admin;

import io.perigee.server.terminal.Place;
import io.perigee.server.terminal.PlaceParser;

import java.time.Instant;

/**
 * The target of a reset.
 *
 * @param offset as in {@link Place}.
 * @param time   as in {@link Place}.
 */
public record QueueStart(long offset, Instant time)
{
    public static QueueStart of(final Place place)
    {
        return new QueueStart(place.offset(), place.time());
    }

    /** Parses a target of the console. */
    public static final class Converter
    {
        public QueueStart convert(final String text)
        {
            return of(PlaceParser.local().place(text));
        }
    }
}
