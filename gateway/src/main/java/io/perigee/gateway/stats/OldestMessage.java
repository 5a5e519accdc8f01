package io.perigee.gateway.stats;

import io.perigee.client.Admin;
import io.perigee.client.MessageLocation;
import io.perigee.client.PerigeeException;
import io.perigee.gateway.session.QueueName;

import java.util.ArrayDeque;
import java.util.stream.IntStream;

/**
 * Finds the store time of a broker's oldest message, on a worker. That takes a search in each queue, so the result is
 * kept until the start of the log moves, and many queues are spread over several calls.
 */
final class OldestMessage
{
    private static final int SEARCHES_PER_CALL = 512;
    private static final long NONE = Long.MAX_VALUE;

    private final ArrayDeque<QueueName> remaining = new ArrayDeque<>();
    private long searchedLogStart;
    private long candidateMs;
    private long resultMs = NONE;

    /** Returns {@link Admin#UNKNOWN} until a search of all queues has found a message. */
    long storeTimestampMs(final Admin admin, final long logStart)
    {
        if (remaining.isEmpty() && (NONE == resultMs || logStart != searchedLogStart))
        {
            admin.listTopics().forEach((topic) -> IntStream.range(0, topic.queueCount())
                .forEach((queueId) -> remaining.add(new QueueName(topic.name(), queueId))));
            searchedLogStart = logStart;
            candidateMs = NONE;
        }

        try
        {
            for (int i = 0; i < SEARCHES_PER_CALL && !remaining.isEmpty(); i++)
            {
                final QueueName queue = remaining.remove();
                final MessageLocation first = admin.searchOffset(queue.topic(), queue.queueId(), 0);
                candidateMs = Math.min(candidateMs, first.isMessage() ? first.storeTimestampMs() : NONE);
            }
            resultMs = remaining.isEmpty() ? candidateMs : resultMs;
        }
        catch (final PerigeeException ignore)
        {
            // A deleted topic or a damaged queue must not fail the status. The next call starts again.
            remaining.clear();
            resultMs = NONE;
        }

        return NONE == resultMs ? Admin.UNKNOWN : resultMs;
    }
}
