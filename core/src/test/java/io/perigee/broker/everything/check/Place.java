package io.perigee.broker.everything.check;

import io.perigee.common.message.MessageQueue;

/** A queue, as clients name it. */
public record Place(String broker, String topic, int queueId)
{
    public static Place of(final MessageQueue queue)
    {
        return new Place(queue.getBrokerName(), queue.getTopic(), queue.getQueueId());
    }

    @Override
    public String toString()
    {
        return broker + "/" + topic + "/" + queueId;
    }
}
