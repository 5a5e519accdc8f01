package io.perigee.gateway.session;

import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeException;
import io.perigee.gateway.remoting.Budget;
import io.perigee.protocol.ErrorCode;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;

/**
 * The readers of one broker, with sessions for each SQL filter that is in use.
 */
public final class QueueReaders
{
    private static final int MAX_FILTERS = 256;
    /** Half of a broker's default limit, since the pulls of closed readers count until they are stopped. */
    private static final int READERS_PER_SESSION = 2048;

    private final ClientContext context;
    private final GroupSession requests;
    private final ReadAhead memory;
    private final BiConsumer<String, String> onGap;
    private final Budget filters = new Budget(MAX_FILTERS);
    /** A listener may open a session during the poll. */
    private final List<Entry> sessions = new CopyOnWriteArrayList<>();

    /** @param onGap gets a subject and a line when a reader waits at missing messages, or skips them. */
    public QueueReaders(
        final ClientContext context,
        final GroupSession requests,
        final ReadAhead memory,
        final BiConsumer<String, String> onGap)
    {
        this.onGap = onGap;
        this.context = context;
        this.requests = requests;
        this.memory = memory;
    }

    public QueueReadAhead open(final Object owner, final QueueName queue, final Filter filter, final long queueOffset)
    {
        final ReadSession pulls = sessionOf(owner, filter.sql());
        final QueueReadAhead reader = new QueueReadAhead(pulls, memory, owner, queue, filter, queueOffset);
        pulls.readers.add(reader);
        reader.request();
        return reader;
    }

    /** Fails if the broker refuses the filter. */
    public CompletableFuture<Void> check(final Object owner, final Filter filter)
    {
        return sessionOf(owner, filter.sql()).accepted;
    }

    public int poll(final long nowNs)
    {
        int workCount = 0;
        for (final Entry entry : sessions)
        {
            workCount += entry.pulls.poll(nowNs);
            memory.trim();
        }
        return workCount;
    }

    public void closeUnusedFilters()
    {
        for (final Entry entry : sessions)
        {
            if (null != entry.sql && entry.pulls.readers.isEmpty() && entry.pulls.accepted.isDone())
            {
                entry.pulls.reads.close();
                sessions.remove(entry);
                filters.take(entry.owner, -1);
            }
        }
    }

    public void close()
    {
        sessions.forEach((entry) -> entry.pulls.reads.close());
    }

    private ReadSession sessionOf(final Object owner, final String sql)
    {
        for (final Entry entry : sessions)
        {
            if (Objects.equals(entry.sql, sql) && entry.pulls.readers.size() < READERS_PER_SESSION)
            {
                return entry.pulls;
            }
        }
        if (null != sql && !filters.hasRoom(owner))
        {
            throw new PerigeeException(
                ErrorCode.TOO_MANY_FILTERS, "this client has its share of the gateway's " + MAX_FILTERS + " filters");
        }

        final ReadSession pulls = new ReadSession(context, requests, sql, onGap);
        sessions.add(new Entry(owner, sql, pulls));
        filters.take(owner, null == sql ? 0 : 1);
        return pulls;
    }

    private record Entry(Object owner, String sql, ReadSession pulls)
    {
    }
}
