package io.perigee.server.command.admin;

import io.perigee.client.Admin;
import io.perigee.server.terminal.Place;

/**
 * Moves a group in all queues of a topic.
 *
 * @param group  name.
 * @param topic  name.
 * @param target in each queue.
 */
public record OffsetReset(String group, String topic, Place target)
{
    /** Move the group, and print its new offsets. */
    public String apply(final BrokerAdmins brokers, final boolean isJson)
    {
        if (brokers.areSeveral())
        {
            brokers.request((admin) -> admin.describeTopic(topic));
            brokers.checkNoneMissing("group '" + group + "' was not moved");
        }
        brokers.request(this::reset);
        brokers.checkAllAnswered("group '" + group + "' was moved");
        return TopicQueues.text(brokers, topic, group, isJson);
    }

    private boolean reset(final Admin admin)
    {
        if (null == target.time())
        {
            admin.resetOffsets(group, topic, target.offset());
        }
        else
        {
            admin.resetOffsetsByTime(group, topic, target.time().toEpochMilli());
        }
        return true;
    }
}
