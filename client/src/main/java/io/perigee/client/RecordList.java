package io.perigee.client;

import io.perigee.protocol.RecordSearch;

import java.util.List;

/**
 * The result of a {@link RecordSearch} at one broker.
 *
 * @param rows               the first matches.
 * @param matchCount         for a search among the last messages of a topic's keys, the total number of matching keys,
 *                           including those that are not in the returned rows.
 * @param nextDueTimestampMs for a search of delayed messages, the due time at which the search has stopped, or
 *                           {@link RecordSearch#COMPLETE} if it has reached the last delayed message.
 */
public record RecordList(List<Row> rows, int matchCount, long nextDueTimestampMs)
{
    /**
     * A message that matches the search.
     *
     * @param message        the matching message. In the result of a listing, a long body is truncated.
     * @param bodyLength     the full length of the message's stored body, in bytes.
     * @param dueTimestampMs of a delayed message.
     */
    public record Row(StoredMessage message, int bodyLength, long dueTimestampMs)
    {
    }
}
