package io.perigee.gateway.session;

/**
 * A queue, as frames name it.
 *
 * @param logId   of the log in which the topic has this id.
 * @param topicId 0 for a retry topic that does not exist yet.
 * @param queueId within the topic.
 */
public record QueueId(long logId, int topicId, int queueId)
{
    public boolean exists()
    {
        return 0 != topicId;
    }
}
