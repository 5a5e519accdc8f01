package io.perigee.server.command.console;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The place of a message in a list that merges those of several brokers by time. A page starts after a cursor, so it
 * neither repeats nor omits messages that share a millisecond. A list that goes back in time negates both numbers.
 *
 * @param timeMs   by which the list is sorted.
 * @param broker   of the message; empty for the place before all messages of that time.
 * @param position in the log of the broker.
 */
record TimeCursor(long timeMs, String broker, long position) implements Comparable<TimeCursor>
{
    private static final Pattern TEXT = Pattern.compile("(-?\\d{1,18}):(-?\\d{1,18}):(.*)");
    private static final Comparator<TimeCursor> ORDER = Comparator.comparingLong(TimeCursor::timeMs)
        .thenComparing(TimeCursor::broker).thenComparingLong(TimeCursor::position);

    /**
     * The rows after a cursor.
     *
     * @param <T>       type of a row.
     * @param rows      in the order of the list.
     * @param next      after which the next page starts; null at the end.
     * @param isCrowded whether a broker could not get through one millisecond, whose rest the next page leaves out.
     */
    record Page<T>(List<T> rows, TimeCursor next, boolean isCrowded)
    {
    }

    static TimeCursor before(final long timeMs)
    {
        return new TimeCursor(timeMs, "", 0);
    }

    /** The parameter {@code after}, or without it the place before a time. */
    static TimeCursor of(final Query query, final long timeMs)
    {
        if (!query.has("after"))
        {
            return before(timeMs);
        }

        final Matcher parts = TEXT.matcher(query.text("after"));
        if (!parts.matches())
        {
            throw Query.invalid("the parameter 'after' is not from an earlier page: start at the first page");
        }
        return new TimeCursor(Long.parseLong(parts.group(1)), parts.group(3), Long.parseLong(parts.group(2)));
    }

    /**
     * The page after this cursor. It ends where the first broker has stopped, so that it has no gap.
     *
     * @param stops for each broker that may have further rows, the place up to which it has given all.
     */
    <T> Page<T> page(final NavigableMap<TimeCursor, T> rows, final Collection<TimeCursor> stops, final int limit)
    {
        final TimeCursor stop = stops.stream().min(ORDER).orElse(null);
        if (null != stop && compareTo(stop) >= 0)
        {
            return new Page<>(List.of(), before(timeMs + 1), true);
        }

        final List<TimeCursor> places =
            List.copyOf((null == stop ? rows : rows.headMap(stop, true)).tailMap(this, false).keySet());
        return new Page<>(places.stream().limit(limit).map(rows::get).toList(),
            places.size() > limit ? places.get(limit - 1) : stop, false);
    }

    @Override
    public int compareTo(final TimeCursor other)
    {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString()
    {
        return timeMs + ":" + position + ":" + broker;
    }
}
