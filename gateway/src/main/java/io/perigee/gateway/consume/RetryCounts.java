package io.perigee.gateway.consume;

import io.perigee.client.StoredMessage;
import io.perigee.gateway.message.StoredFormat;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The counts of delivered retries that began with a client's own copy, after which the broker counts from 0. A missing
 * entry only causes another retry.
 */
final class RetryCounts
{
    private static final int MAX_ENTRIES = 4096;
    private static final int DEAD_LETTER = -1;

    private final Map<Long, Integer> countByPosition = new LinkedHashMap<>();

    void onDelivery(final StoredMessage message)
    {
        final int count = StoredFormat.reconsumeTimes(message.record(), message.topic());
        if (count != message.record().reconsumeCount())
        {
            countByPosition.put(message.record().position(), count);
            if (countByPosition.size() > MAX_ENTRIES)
            {
                countByPosition.remove(countByPosition.keySet().iterator().next());
            }
        }
    }

    /** The delay level for a message that is sent back: 0 for the broker's choice, negative for a dead letter. */
    int level(final long position, final int wantedLevel, final int maxRetries)
    {
        final Integer count = countByPosition.get(position);
        if (null == count)
        {
            return wantedLevel;
        }
        return count >= maxRetries ? DEAD_LETTER : 0 == wantedLevel ? Retries.FIRST_LEVEL + count : wantedLevel;
    }
}
