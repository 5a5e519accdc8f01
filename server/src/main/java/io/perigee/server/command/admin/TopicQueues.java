package io.perigee.server.command.admin;

import io.perigee.client.Admin;
import io.perigee.client.QueueOffsets;
import io.perigee.client.TopicInfo;
import io.perigee.protocol.Permission;
import io.perigee.server.command.print.PermissionText;
import io.perigee.server.terminal.JsonText;
import io.perigee.server.terminal.Table;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Prints the offsets of a topic's queues, and those of a consumer group.
 */
public final class TopicQueues
{
    private TopicQueues()
    {
    }

    /** The group may be null. */
    public static String text(
        final BrokerAdmins brokers, final String topic, final String group, final boolean isJson)
    {
        final Map<String, List<Queue>> queues = brokers.request((admin) -> queues(admin, topic, group));
        final boolean isUsual = queues.values().stream().flatMap(List::stream)
            .allMatch((queue) -> Permission.READ_WRITE == queue.permission());
        final Table table = new Table(brokers.column(), "QUEUE", isUsual ? "=access" : "ACCESS",
            "FIRST=minOffset", "NEXT=maxOffset", "MESSAGES=",
            null == group ? "=" : "COMMITTED=committedOffset", null == group ? "=" : "LAG");
        queues.forEach((broker, ofBroker) -> ofBroker.forEach((queue) -> table.row(queue.cells(broker, isJson))));
        if (!isJson)
        {
            return table.text(false);
        }

        final JsonText json = new JsonText().beginObject().field("topic", topic);
        if (null != group)
        {
            json.field("group", group);
        }
        return table.addTo(json.name("queues")).endObject().toString();
    }

    private static List<Queue> queues(final Admin admin, final String topic, final String group)
    {
        final List<Queue> queues = new ArrayList<>();
        final TopicInfo info = admin.describeTopic(topic);
        for (int queueId = 0; queueId < info.queueCount(); queueId++)
        {
            final int counted = (queueId < info.readQueueCount() ? Permission.READ : Permission.NONE) |
                (queueId < info.writeQueueCount() ? Permission.WRITE : Permission.NONE);
            queues.add(new Queue(admin.queueOffsets(topic, queueId), info.permission() & counted,
                null == group ? -1 : admin.committedOffset(group, topic, queueId)));
        }
        return queues;
    }

    /**
     * Offsets of a queue.
     *
     * @param offsets    of its first and next messages.
     * @param permission what clients may do with it.
     * @param committed  by the group; -1 if there is none.
     */
    private record Queue(QueueOffsets offsets, int permission, long committed)
    {
        private Object[] cells(final String broker, final boolean isJson)
        {
            final long messages = offsets.maxOffset() - offsets.minOffset();
            // A group without an offset has all messages before it.
            final long lag = offsets.maxOffset() - Math.max(offsets.minOffset(), committed);
            return new Object[]{broker, offsets.queueId(), PermissionText.of(permission),
                offsets.minOffset(), offsets.maxOffset(), messages, committed < 0 && !isJson ? null : committed, lag};
        }
    }
}
