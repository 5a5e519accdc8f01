package io.perigee.gateway.session;

import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeException;
import io.perigee.protocol.ErrorCode;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The readers of one broker, with a session for each SQL filter that is in use.
 */
public final class QueueReaders
{
    private static final int MAX_FILTERS = 256;

    private final ClientContext context;
    private final GroupSession requests;
    private final ReadAhead memory;
    private final Map<String, PullSession> bySql = new HashMap<>();
    /** A listener may open a session during the poll. */
    private final List<PullSession> sessions = new CopyOnWriteArrayList<>();

    public QueueReaders(final ClientContext context, final GroupSession requests, final ReadAhead memory)
    {
        this.context = context;
        this.requests = requests;
        this.memory = memory;
    }

    public QueueReader open(final QueueName queue, final Filter filter, final long queueOffset)
    {
        final PullSession pulls = sessionOf(filter.sql());
        final QueueReader reader = new QueueReader(pulls, memory, queue, filter, queueOffset);
        pulls.readers.add(reader);
        reader.request();
        return reader;
    }

    /** Fails if the broker refuses the filter. */
    public CompletableFuture<Void> check(final Filter filter)
    {
        return sessionOf(filter.sql()).accepted;
    }

    public int poll(final long nowNs)
    {
        int workCount = 0;
        for (final PullSession pulls : sessions)
        {
            workCount += pulls.poll(nowNs);
            memory.trim();
        }
        return workCount;
    }

    public void closeUnusedFilters()
    {
        bySql.entrySet().removeIf((entry) ->
        {
            final PullSession pulls = entry.getValue();
            final boolean isUnused = !entry.getKey().isEmpty() && pulls.readers.isEmpty() && pulls.accepted.isDone();
            if (isUnused)
            {
                pulls.session.close();
                sessions.remove(pulls);
            }
            return isUnused;
        });
    }

    public void close()
    {
        sessions.forEach((pulls) -> pulls.session.close());
    }

    private PullSession sessionOf(final String sql)
    {
        if (!bySql.containsKey(sql))
        {
            if (!sql.isEmpty() && bySql.size() >= MAX_FILTERS)
            {
                throw new PerigeeException(ErrorCode.TOO_MANY_FILTERS, "the gateway has " + MAX_FILTERS + " filters");
            }
            bySql.put(sql, new PullSession(context, requests, sql));
            sessions.add(bySql.get(sql));
        }
        return bySql.get(sql);
    }
}
