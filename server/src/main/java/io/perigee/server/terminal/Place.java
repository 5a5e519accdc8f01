package io.perigee.server.terminal;

import io.perigee.client.Admin;

import java.time.Instant;

/**
 * A place in each queue of a topic.
 *
 * @param offset    {@link Admin#EARLIEST}, {@link Admin#LATEST} or an offset; 0 with a time.
 * @param time      of the first message, or null.
 * @param lastCount number of messages before {@link Admin#LATEST}.
 */
public record Place(long offset, Instant time, long lastCount)
{
    public static final Place EARLIEST = at(Admin.EARLIEST);
    public static final Place LATEST = at(Admin.LATEST);

    public static Place at(final long offset)
    {
        return new Place(offset, null, 0);
    }

    public static Place at(final Instant time)
    {
        return new Place(0, time, 0);
    }
}
