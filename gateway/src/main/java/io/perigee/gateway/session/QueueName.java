package io.perigee.gateway.session;

import io.perigee.protocol.access.SystemTopics;

/**
 * A queue of a broker, as clients name it.
 *
 * @param topic   name.
 * @param queueId within the topic.
 */
public record QueueName(String topic, int queueId)
{
    /** A broker creates the retry topic of a group at its first use. Until then it counts as empty. */
    public boolean holdsRetries()
    {
        return topic.startsWith(SystemTopics.RETRY_PREFIX);
    }

    @Override
    public String toString()
    {
        return "queue " + queueId + " of '" + topic + "'";
    }
}
