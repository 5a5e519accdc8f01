package io.perigee.gateway.consume;

import io.perigee.client.StoredMessage;
import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.loop.Reports;
import io.perigee.gateway.remoting.RemotingConnection;
import io.perigee.gateway.session.Filter;
import io.perigee.gateway.session.GroupOffset;
import io.perigee.gateway.session.GroupSession;
import io.perigee.gateway.session.QueueName;
import io.perigee.gateway.session.QueueReadAhead;
import io.perigee.gateway.session.QueueReaders;

import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import static io.perigee.gateway.session.GroupOffset.NONE;
import static java.util.concurrent.CompletableFuture.completedFuture;

/**
 * Detects that a consumer's offset may be from before a reset, a recreation of the topic, or a loss of the log's
 * end. RocketMQ's requests carry only the number.
 */
final class StaleOffsets
{
    /** The least recently used entry makes room for another one. */
    private static final int MAX_CLIENT_QUEUES = 16 * 1024;
    private static final long CHOICE_NS = TimeUnit.SECONDS.toNanos(1);

    /** Queries for the offsets of a queue name no group. */
    private static final String NO_GROUP = "";
    /** RocketMQ's tools read as this group, and choose the offset of each pull. */
    private static final String TOOLS_GROUP = "TOOLS_CONSUMER";
    private static final long UNKNOWN_TERM = -1;
    private static final long READ_WAIT_MS = 2000;

    private final Map<Key, ClientOffsets> clients = new LinkedHashMap<>(16, 0.75f, true);
    private final Reports reports;
    private final Loop loop;
    private final GroupSession session;
    private final QueueReaders readers;

    StaleOffsets(final Loop loop, final GroupSession session, final QueueReaders readers)
    {
        this.loop = loop;
        this.session = session;
        this.readers = readers;
        reports = new Reports(loop);
    }

    ClientOffsets of(final RemotingConnection connection, final String group, final QueueName name)
    {
        final ClientOffsets client =
            clients.computeIfAbsent(new Key(connection.remoteAddress(), group, name), (key) -> new ClientOffsets());
        if (clients.size() > MAX_CLIENT_QUEUES)
        {
            clients.remove(clients.keySet().iterator().next());
        }
        return client;
    }

    /** @param isStart whether the client has queried the start of the queue, as each seek does. */
    void onQueueQuery(final RemotingConnection connection, final QueueName name, final boolean isStart)
    {
        final ClientOffsets client = of(connection, NO_GROUP, name);
        client.isChoosing |= isStart;
        client.queueQueryNs = loop.nowNs();
    }

    boolean hasSought(final RemotingConnection connection, final QueueName name)
    {
        return hasQueriedQueue(connection, name) && of(connection, NO_GROUP, name).isChoosing;
    }

    /** Log an offset that may be stale, and stays. */
    void report(final RemotingConnection connection, final String group, final QueueName name, final long offset)
    {
        final boolean isJustChosen = hasQueriedQueue(connection, name) &&
            loop.nowNs() - of(connection, NO_GROUP, name).queueQueryNs < CHOICE_NS;
        if (!isJustChosen && !TOOLS_GROUP.equals(group))
        {
            reports.add(group + ' ' + name.topic(),
                "group '" + group + "' at " + connection.source() + " continues in " + name +
                " at its own offset " + offset + ", which cannot be checked. If the topic was recreated or restored " +
                "since it got that offset, it skips messages: move that consumer back");
        }
    }

    /**
     * Whether a consumer at an offset could skip messages. A log that has lost its end continues in a new term, so
     * none was replaced if the last committed message and the consumer's last one have the same term.
     */
    CompletableFuture<Boolean> isSuspect(
        final Object owner, final QueueName name, final GroupOffset stored, final long offset)
    {
        final long committed = stored.queueOffset();
        if (NONE == committed)
        {
            return completedFuture(offset > 0);
        }
        if (stored.resetEpoch() > 0 || offset <= committed)
        {
            return completedFuture(stored.resetEpoch() > 0);
        }

        return session.range(name).thenCompose((range) -> committed <= range.minOffset() || offset > range.maxOffset() ?
            completedFuture(true) : termAt(owner, name, committed - 1).thenCombine(
            termAt(owner, name, offset - 1), (first, last) -> UNKNOWN_TERM == first || !first.equals(last)));
    }

    private boolean hasQueriedQueue(final RemotingConnection connection, final QueueName name)
    {
        return clients.containsKey(new Key(connection.remoteAddress(), NO_GROUP, name));
    }

    private CompletableFuture<Long> termAt(final Object owner, final QueueName name, final long offset)
    {
        final CompletableFuture<Long> term = new CompletableFuture<>();
        final QueueReadAhead reader = readers.open(owner, name, Filter.of("TAG", "*"), offset);
        reader.listen(() -> readTerm(reader, offset, term));
        loop.after(READ_WAIT_MS, () -> term.complete(UNKNOWN_TERM));
        return term.whenComplete((ignored, failure) -> reader.close());
    }

    private static void readTerm(final QueueReadAhead reader, final long offset, final CompletableFuture<Long> term)
    {
        try
        {
            final StoredMessage message = reader.peek();
            if (null != message)
            {
                term.complete(offset == message.record().queueOffset() ? message.record().term() : UNKNOWN_TERM);
            }
        }
        catch (final RuntimeException ignore)
        {
            term.complete(UNKNOWN_TERM);
        }
    }

    private record Key(InetSocketAddress client, String group, QueueName name)
    {
    }
}
