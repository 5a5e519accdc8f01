package io.perigee.server.command.console;

import io.perigee.server.terminal.JsonText;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedDeque;

/**
 * Named values of the last hour, a row each second. With more than 277 names it is shorter, so that it stays within
 * 8 MB of values. One thread writes, and any reads.
 */
final class History
{
    static final int MAX_ROWS = 3_600;
    static final int MAX_VALUES = 1_000_000;

    private static final int MAX_POINTS = 360;
    private static final long MS_PER_S = 1_000;

    private final Deque<Row> rows = new ConcurrentLinkedDeque<>();
    private int rowCount;
    private long valueCount;

    /**
     * The values of one time.
     *
     * @param timeMs since the epoch.
     * @param names  sorted; shared with the previous row if they are the same.
     * @param values for each name.
     */
    record Row(long timeMs, String[] names, long[] values)
    {
        /** Null if there is none. */
        Long value(final String name)
        {
            final int index = Arrays.binarySearch(names, name);

            return index < 0 ? null : values[index];
        }
    }

    void add(final long timeMs, final Map<String, Long> values)
    {
        final Map<String, Long> sorted = new TreeMap<>(values);
        final String[] names = sorted.keySet().toArray(new String[0]);
        final Row last = rows.peekLast();
        rows.add(new Row(timeMs, null != last && Arrays.equals(last.names, names) ? last.names : names,
            sorted.values().stream().mapToLong(Long::longValue).toArray()));
        rowCount++;
        valueCount += names.length;
        while (rowCount > MAX_ROWS || valueCount > MAX_VALUES)
        {
            rowCount--;
            valueCount -= rows.removeFirst().values.length;
        }
    }

    /** The first row at a time or later; null if there is none. */
    Row since(final long timeMs)
    {
        return rows.stream().filter((row) -> row.timeMs >= timeMs).findFirst().orElse(null);
    }

    /** Appends a series of points for each name. A point of a long range is the maximum of several rows. */
    JsonText addTo(final JsonText json, final List<String> names, final long nowMs, final int rangeS)
    {
        final long fromMs = nowMs - rangeS * MS_PER_S;
        final long stepMs = ((rangeS - 1) / MAX_POINTS + 1) * MS_PER_S;
        final List<Row> shown = rows.stream().filter((row) -> row.timeMs >= fromMs).toList();
        json.beginObject().field("fromMs", fromMs).field("toMs", nowMs).field("stepMs", stepMs)
            .name("series").beginArray();
        for (final String name : names)
        {
            final Map<Long, Long> points = new TreeMap<>();
            shown.stream().filter((row) -> null != row.value(name)).forEach((row) ->
                points.merge(row.timeMs - row.timeMs % stepMs, row.value(name), Math::max));
            final List<List<Long>> pairs = new ArrayList<>();
            points.forEach((timeMs, value) -> pairs.add(List.of(timeMs, value)));
            json.beginObject().field("name", name).field("points", pairs).endObject();
        }

        return json.endArray().endObject();
    }
}
