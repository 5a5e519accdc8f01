package io.perigee.client.internal.shared;

import io.perigee.client.Bookmark;
import io.perigee.client.PerigeeException;
import io.perigee.protocol.ErrorCode;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The end of a subscription. The topics have their starts, and the offsets of such an end.
 *
 * @param end      the kind of the end.
 * @param endNs    the first store time after the period, for {@link End#TIME}.
 * @param bookmark for {@link End#BOOKMARK}.
 */
public record Period(End end, long endNs, Bookmark bookmark)
{
    public static final Period OPEN = new Period(End.NONE, 0, null);

    /** The kinds of ends. */
    public enum End
    {
        NONE, LATEST, TIME, OFFSET, BOOKMARK
    }

    /** Nanoseconds since 1970. Times before that year or after 2262 become the nearest that fit. */
    public static long nanos(final Instant time)
    {
        return Math.max(0, TimeUnit.NANOSECONDS.convert(Duration.between(Instant.EPOCH, time)));
    }

    public static Instant instant(final long timeNs)
    {
        return Instant.EPOCH.plusNanos(timeNs);
    }

    public boolean hasEnd()
    {
        return End.NONE != end;
    }

    /**
     * Throw if this end does not fit the starts.
     *
     * @param start null unless the subscription starts at a bookmark.
     */
    public void check(final List<TopicFilter> topics, final Bookmark start)
    {
        refuseIf(null != start && null != bookmark && start.logId() == bookmark.logId() &&
            start.position() > bookmark.position(), "the end " + bookmark + " is before the start " + start);
        for (final TopicFilter topic : topics)
        {
            final String of = " of '" + topic.name() + "'";
            refuseIf((End.OFFSET == end) != (topic.endOffset() >= 0),
                "an end at an offset excludes other ends: call untilOffset for each topic, or for none");
            refuseIf(topic.readsLastValues() && hasEnd() && End.LATEST != end,
                "the last values" + of + " have no history: end with untilLatest(), or start at a time");
            refuseIf(null == start && End.OFFSET == end && topic.startOffset() > topic.endOffset(),
                "the end" + of + " at offset " + topic.endOffset() + " is before its start " + topic.startOffset());
            refuseIf(null == start && End.TIME == end && topic.startNs() > endNs,
                "the end " + instant(endNs) + " is before the start " + instant(topic.startNs()));
        }
    }

    private static void refuseIf(final boolean isRefused, final String text)
    {
        if (isRefused)
        {
            throw new PerigeeException(ErrorCode.CONFIGURATION_INVALID, text);
        }
    }
}
