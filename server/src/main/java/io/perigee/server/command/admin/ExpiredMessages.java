package io.perigee.server.command.admin;

import io.perigee.client.Admin;
import io.perigee.client.TopicInfo;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.WaitingQueue;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The messages after a group's offsets in a topic that retention has removed. Its lag does not count them.
 *
 * @param group name.
 * @param topic name.
 * @param count more than 0.
 */
public record ExpiredMessages(String group, String topic, long count)
{
    /** The names of a broker's topics by id. */
    public static Map<Integer, String> topicNames(final Admin admin)
    {
        return admin.listTopics().stream().collect(Collectors.toMap(TopicInfo::topicId, TopicInfo::name));
    }

    /** At one broker, by topic. An offset in the group's own dead letters only marks how far they were resent. */
    public static List<ExpiredMessages> of(final Admin.Group group, final Map<Integer, String> topicNames)
    {
        final Map<String, Long> counts = new TreeMap<>();
        for (final Admin.GroupQueue queue : group.queues())
        {
            final String topic = topicNames.get(queue.topicId());
            final long count = queue.maxOffset() - queue.lag() - queue.committedOffset();
            if (null != topic && queue.committedOffset() >= 0 && count > 0 &&
                !topic.equals(Admin.DEAD_LETTER_TOPIC_PREFIX + group.name()))
            {
                counts.merge(topic, count, Long::sum);
            }
        }
        return counts.keySet().stream().map((topic) -> new ExpiredMessages(group.name(), topic, counts.get(topic)))
            .toList();
    }

    /** One line with the fix. */
    public String describe()
    {
        return "retention has removed " + count + (1 == count ? " message" : " messages") + " of '" + topic +
            "' that group '" + group + "' has not read, and that its lag does not count; " +
            new WaitingQueue(group, topic, 0, 0, ErrorCode.WAITS_AT_GAP).fix();
    }
}
