package io.perigee.broker.timer;

import io.perigee.broker.metadata.RowReader;
import io.perigee.broker.metadata.RowType;
import io.perigee.broker.metadata.RowWriter;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The messages that the latest retries are copies of, so that a repeated request makes no second copy. Part of the
 * {@link TimerTable}.
 * <pre>
 *   row RETRY  id: topicId; position of the source i64, due time i64, order i64
 * </pre>
 */
final class RecentRetries
{
    private static final int MAX_COUNT = 10_000;

    private final Map<Source, TimerKey> retries = new LinkedHashMap<>();
    private final TimerKey cursor;

    RecentRetries(final TimerKey cursor)
    {
        this.cursor = cursor;
    }

    boolean contains(final long sourcePosition, final int topicId)
    {
        final TimerKey key = retries.get(new Source(sourcePosition, topicId));
        return null != key && cursor.isBefore(key);
    }

    void add(final long sourcePosition, final int topicId, final long dueMs, final long order)
    {
        final Source source = new Source(sourcePosition, topicId);
        retries.remove(source);
        retries.put(source, new TimerKey().setAfter(dueMs, order));
        if (retries.size() > MAX_COUNT)
        {
            retries.remove(retries.keySet().iterator().next());
        }
    }

    void writeRows(final RowWriter rows)
    {
        retries.values().removeIf((key) -> !cursor.isBefore(key));
        rows.add(retries.entrySet(), (retry) -> rows.row(RowType.RETRY, retry.getKey().topicId())
            .putLong(retry.getKey().position()).putLong(retry.getValue().dueMs).putLong(retry.getValue().order));
    }

    boolean readRow(final RowReader row)
    {
        if (RowType.RETRY == row.type())
        {
            add(row.getLong(), row.id(), row.getLong(), row.getLong());
        }
        return RowType.RETRY == row.type();
    }

    private record Source(long position, int topicId)
    {
    }
}
