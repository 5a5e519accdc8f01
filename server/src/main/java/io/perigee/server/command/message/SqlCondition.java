package io.perigee.server.command.message;

import io.perigee.broker.filter.InvalidFilterException;
import io.perigee.broker.filter.SqlFilter;
import io.perigee.client.PerigeeException;
import io.perigee.client.StoredMessage;
import io.perigee.client.internal.shared.TopicFilter;
import io.perigee.journal.record.MessageCursor;
import io.perigee.journal.record.RecordView;

import java.util.function.Predicate;

/** The broker's SQL filter within a command, because the broker filters nothing in log order. */
public final class SqlCondition implements Predicate<RecordView>
{
    private final MessageCursor cursor = new MessageCursor();
    private final SqlFilter filter;

    public SqlCondition(final String condition)
    {
        try
        {
            filter = new SqlFilter(TopicFilter.checkSql(condition));
        }
        catch (final InvalidFilterException ex)
        {
            throw new PerigeeException(ex.code(), ex.getMessage(), ex);
        }
    }

    @Override
    public boolean test(final RecordView message)
    {
        final RecordView copy = new StoredMessage(null, null, message).record();
        return cursor.wrap(copy.buffer(), 0, copy.position()).next() && filter.accepts(cursor);
    }
}
