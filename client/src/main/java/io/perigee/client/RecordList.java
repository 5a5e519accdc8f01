package io.perigee.client;

import io.perigee.protocol.RecordSearch;

import java.util.List;

/**
 * The result of a {@link RecordSearch} at one broker.
 *
 * @param rows               the first matches.
 * @param matchCount         number of all matching keys, in a list of last values.
 * @param nextDueTimestampMs the due time at which a search of delayed messages has stopped, or
 *                           {@link RecordSearch#COMPLETE}.
 */
public record RecordList(List<Row> rows, int matchCount, long nextDueTimestampMs)
{
    /**
     * A message that matches the search.
     *
     * @param message        that matches; in a list it has only the start of a long body.
     * @param bodyLength     as stored.
     * @param dueTimestampMs of a delayed message.
     */
    public record Row(StoredMessage message, int bodyLength, long dueTimestampMs)
    {
    }
}
