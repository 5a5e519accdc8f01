package io.perigee.gateway.consume;

import io.perigee.client.StoredMessage;
import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.session.Filter;
import io.perigee.gateway.session.GroupOffset;
import io.perigee.gateway.session.GroupSession;
import io.perigee.gateway.session.QueueName;
import io.perigee.gateway.session.QueueReader;
import io.perigee.gateway.session.QueueReaders;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;

import static io.perigee.gateway.session.GroupOffset.NONE;
import static java.util.concurrent.CompletableFuture.completedFuture;

/**
 * Detects that a push consumer's offset may be from before a reset, a recreation of the topic, or a loss of the log's
 * end. RocketMQ's requests carry only the number.
 */
final class StaleOffsets
{
    /** The oldest entry makes room for another one. */
    private static final int MAX_NEW_QUEUES = 16 * 1024;
    private static final long NO_PULL = Long.MAX_VALUE;
    private static final long UNKNOWN_TERM = -1;
    private static final long READ_WAIT_MS = 2000;

    /** Of the queues in which a query has found no offset, so that the consumer has chosen one. */
    private final Map<Key, Long> firstPulls = new LinkedHashMap<>();
    private final Loop loop;
    private final GroupSession session;
    private final QueueReaders readers;

    StaleOffsets(final Loop loop, final GroupSession session, final QueueReaders readers)
    {
        this.loop = loop;
        this.session = session;
        this.readers = readers;
    }

    void onNewGroup(final String group, final QueueName name)
    {
        firstPulls.putIfAbsent(new Key(group, name), NO_PULL);
        if (firstPulls.size() > MAX_NEW_QUEUES)
        {
            firstPulls.remove(firstPulls.keySet().iterator().next());
        }
    }

    void onPull(final String group, final QueueName name, final long offset)
    {
        if (!firstPulls.isEmpty())
        {
            firstPulls.computeIfPresent(new Key(group, name), (key, first) -> Math.min(first, offset));
        }
    }

    /** Where a new group has started; negative if that is unknown. */
    long firstPull(final String group, final QueueName name)
    {
        final long offset = firstPulls.getOrDefault(new Key(group, name), NO_PULL);
        return NO_PULL == offset ? NONE : offset;
    }

    void removeStarted(final BiPredicate<String, QueueName> hasOffset)
    {
        firstPulls.keySet().removeIf((key) -> hasOffset.test(key.group, key.name));
    }

    /**
     * Whether a consumer at an offset could skip messages. A log that has lost its end continues in a new term, so
     * none was replaced if the last committed message and the consumer's last one have the same term.
     */
    CompletableFuture<Boolean> isSuspect(
        final Object owner, final String group, final QueueName name, final GroupOffset stored, final long offset)
    {
        final long committed = stored.queueOffset();
        if (NONE == committed)
        {
            return completedFuture(!firstPulls.containsKey(new Key(group, name)));
        }
        if (stored.resetEpoch() > 0 || offset <= committed)
        {
            return completedFuture(stored.resetEpoch() > 0);
        }

        return session.range(name).thenCompose((range) -> committed <= range.minOffset() || offset > range.maxOffset() ?
            completedFuture(true) : termAt(owner, name, committed - 1).thenCombine(
            termAt(owner, name, offset - 1), (first, last) -> UNKNOWN_TERM == first || !first.equals(last)));
    }

    private CompletableFuture<Long> termAt(final Object owner, final QueueName name, final long offset)
    {
        final CompletableFuture<Long> term = new CompletableFuture<>();
        final QueueReader reader = readers.open(owner, name, Filter.of("TAG", "*"), offset);
        reader.listen(() -> readTerm(reader, term));
        loop.after(READ_WAIT_MS, () -> term.complete(UNKNOWN_TERM));
        return term.whenComplete((ignored, failure) -> reader.close());
    }

    private static void readTerm(final QueueReader reader, final CompletableFuture<Long> term)
    {
        try
        {
            final StoredMessage message = reader.peek();
            if (null != message)
            {
                term.complete(message.record().term());
            }
        }
        catch (final RuntimeException ignore)
        {
            term.complete(UNKNOWN_TERM);
        }
    }

    private record Key(String group, QueueName name)
    {
    }
}
