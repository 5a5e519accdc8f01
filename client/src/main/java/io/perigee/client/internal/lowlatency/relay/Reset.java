package io.perigee.client.internal.lowlatency.relay;

import io.perigee.client.Bookmark;

import java.time.Instant;
import java.util.Locale;

/**
 * An operator's order where a relay continues. It can skip or repeat messages.
 *
 * @param kind     of the place.
 * @param bookmark for {@link Kind#BOOKMARK}; otherwise null.
 * @param timeMs   for {@link Kind#TIME}, in milliseconds since the epoch.
 */
public record Reset(Kind kind, Bookmark bookmark, long timeMs)
{
    public static final Reset EARLIEST = new Reset(Kind.EARLIEST, null, 0);
    public static final Reset LATEST = new Reset(Kind.LATEST, null, 0);
    public static final Reset CURRENT = new Reset(Kind.CURRENT, null, 0);

    /** The places in the source's log. */
    public enum Kind
    {
        /** Before the first stored message. */
        EARLIEST,
        /** After the last stored message. */
        LATEST,
        /** At the stored bookmark, with the topics that exist now. */
        CURRENT,
        BOOKMARK,
        /** Before the first message with this store time or a later one. */
        TIME
    }

    public static Reset to(final Bookmark bookmark)
    {
        return new Reset(Kind.BOOKMARK, bookmark, 0);
    }

    public static Reset toTime(final long timeMs)
    {
        return new Reset(Kind.TIME, null, timeMs);
    }

    /** The value of the option {@code --reset}. */
    @Override
    public String toString()
    {
        return switch (kind)
        {
            case BOOKMARK -> bookmark.toString();
            case TIME -> Instant.ofEpochMilli(timeMs).toString();
            default -> kind.name().toLowerCase(Locale.ROOT);
        };
    }
}
