package io.perigee.client;

import io.perigee.protocol.RecordSearch;

import java.util.List;

/**
 * The result of a {@link RecordSearch} at one broker.
 *
 * @param rows               the first matches.
 * @param matchCount         of a list of last values: all matching keys.
 * @param nextDueTimestampMs where a search of delayed messages has stopped, or {@link RecordSearch#COMPLETE}.
 */
public record RecordList(List<Row> rows, int matchCount, long nextDueTimestampMs)
{
    /**
     * A match.
     *
     * @param message        in a list only with the start of a long body.
     * @param bodyLength     as stored.
     * @param dueTimestampMs of a delayed message.
     */
    public record Row(StoredMessage message, int bodyLength, long dueTimestampMs)
    {
    }
}
