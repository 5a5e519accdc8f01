package io.perigee.broker.request;

import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.append.UncommittedMetadata;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.group.GroupTable;
import io.perigee.broker.metadata.CreatedNames;
import io.perigee.broker.topic.Topic;
import io.perigee.broker.topic.TopicRecords;
import io.perigee.broker.topic.TopicTable;
import io.perigee.journal.Names;
import io.perigee.journal.record.RecordType;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Limit;
import io.perigee.protocol.Permission;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.charset.StandardCharsets;
import java.util.Map;

import static io.perigee.broker.config.BrokerContext.AUTO_CREATE_QUEUES;
import static io.perigee.broker.config.BrokerContext.MAX_OFFSETS;
import static io.perigee.broker.config.BrokerContext.MAX_QUEUES;
import static io.perigee.broker.config.BrokerContext.MAX_QUEUES_PER_TOPIC;
import static io.perigee.broker.config.BrokerContext.MAX_TOPICS;

/**
 * Answers requests about topics and the broker's permission. A change takes effect when its record is committed; until
 * then further requests about topics wait, so that each of them meets the result of those before it. Part of the
 * sequencer.
 */
final class TopicCoordinator
{
    /** A number that a change leaves as it is. */
    private static final int UNCHANGED = 0;
    /** Result of {@link #findOrCreate}: the broker has as many topics or queues as it may have. */
    static final int NO_ROOM = 0;
    private static final int SCRATCH_LENGTH = 1024;

    private final BrokerContext ctx;
    private final RecordWriter writer;
    private final TopicTable topics;
    private final GroupTable groups;
    private final UncommittedMetadata uncommitted;
    private final UnsafeBuffer scratch = new UnsafeBuffer(new byte[SCRATCH_LENGTH]);

    TopicCoordinator(
        final BrokerContext ctx,
        final RecordWriter writer,
        final GroupTable groups,
        final UncommittedMetadata uncommitted)
    {
        this.ctx = ctx;
        this.writer = writer;
        this.topics = groups.topics();
        this.groups = groups;
        this.uncommitted = uncommitted;
    }

    /**
     * Answer a request.
     *
     * @param event about a topic or the broker.
     * @return false if it must be tried again in the next cycle.
     */
    boolean answer(final BrokerEvent event)
    {
        if (uncommitted.isChanging())
        {
            return false;
        }

        return switch (event.kind)
        {
            case TOPIC_CREATE -> create(event);
            case TOPIC_ALTER -> alter(event);
            case TOPIC_DELETE -> delete(event);
            case BROKER_ALTER -> alterBroker(event);
            default -> describe(event);
        };
    }

    /**
     * Append the configured topics that do not exist, if the disk has room.
     *
     * @return false if the log is not ready ahead: call again in the next cycle.
     */
    boolean createInitialTopics()
    {
        for (final Map.Entry<String, Integer> topic : ctx.initialTopics().entrySet())
        {
            if (null == topics.byName(topic.getKey()) && null == topics.created().get(topic.getKey()) &&
                RecordWriter.NOT_READY == append(topic.getKey(), topic.getValue()))
            {
                return false;
            }
        }

        return true;
    }

    /**
     * Find a topic of the broker's own, or create it with one queue.
     *
     * @param event that is refused at a limit.
     * @return its id, {@link #NO_ROOM}, or why its record was not appended, as of {@link RecordWriter}.
     */
    int findOrCreate(final BrokerEvent event, final String name)
    {
        if (uncommitted.isChanging())
        {
            return RecordWriter.NOT_READY;
        }
        final Topic topic = topics.byName(name);
        if (null != topic)
        {
            return topic.id();
        }
        if (null == topics.created().get(name))
        {
            if (!hasRoomForTopic(event, 1))
            {
                return NO_ROOM;
            }
            final long end = append(name, 1);
            if (end < 0)
            {
                return (int)end;
            }
        }

        return topics.created().get(name).id();
    }

    private boolean create(final BrokerEvent event)
    {
        final boolean isAutomatic = 0 == event.writeQueueCount;
        final int queueCount = isAutomatic ? ctx.get(AUTO_CREATE_QUEUES) : event.writeQueueCount;
        if (!Names.isTopic(event.name))
        {
            event.status = ErrorCode.TOPIC_NAME_INVALID.status();
        }
        else if (isAutomatic && 0 == queueCount)
        {
            return describe(event);
        }
        else if (!isQueueCount(queueCount))
        {
            event.refuse(Limit.QUEUES_PER_TOPIC, ctx.get(MAX_QUEUES_PER_TOPIC));
        }
        else if (0 == find(event))
        {
            if (!hasRoomForTopic(event, queueCount))
            {
                return true;
            }
            final long end = append(event.name, queueCount);
            if (end < 0)
            {
                return MetadataCoordinator.refuse(event, end);
            }
            find(event);
        }
        else if (!isAutomatic && queueCount != find(event))
        {
            event.status = ErrorCode.TOPIC_EXISTS.status();
        }

        return true;
    }

    private long append(final String name, final int queueCount)
    {
        final int length = TopicRecords.putTopic(scratch, 0, queueCount, name.getBytes(StandardCharsets.UTF_8));
        final int topicId = topics.lastId() + topics.created().count() + 1;
        final long end = writer.appendMetadata(RecordType.TOPIC, topicId, scratch, length);
        if (end > 0)
        {
            topics.created().add(name, new CreatedNames.Entry(topicId, queueCount, end));
        }

        return end;
    }

    private boolean alter(final BrokerEvent event)
    {
        final Topic topic = topics.byName(event.name);
        if (null == topic)
        {
            return refuseMissing(event);
        }

        event.topicId = topic.id();
        final int readQueueCount =
            UNCHANGED == event.readQueueCount ? topic.readQueueCount() : event.readQueueCount;
        final int writeQueueCount =
            UNCHANGED == event.writeQueueCount ? topic.writeQueueCount() : event.writeQueueCount;
        final int permission = event.permission < 0 ? topic.permission() : event.permission;
        if (!isQueueCount(readQueueCount) || !isQueueCount(writeQueueCount))
        {
            event.refuse(Limit.QUEUES_PER_TOPIC, ctx.get(MAX_QUEUES_PER_TOPIC));
        }
        else if (!Permission.isValid(permission))
        {
            event.status = ErrorCode.REQUEST_INVALID.status();
        }
        else if (!hasRoomFor(Math.max(readQueueCount, writeQueueCount) - topic.storedQueueCount()))
        {
            event.refuse(Limit.QUEUES, ctx.get(MAX_QUEUES));
        }
        else if (!hasRoomForOffsets(topic, Math.max(readQueueCount, writeQueueCount) - topic.queueCount()))
        {
            event.refuse(Limit.OFFSETS, ctx.get(MAX_OFFSETS));
        }
        else if (readQueueCount != topic.readQueueCount() || writeQueueCount != topic.writeQueueCount() ||
            permission != topic.permission())
        {
            return append(event, RecordType.TOPIC_ALTER,
                TopicRecords.putTopicAlter(scratch, 0, readQueueCount, writeQueueCount, permission));
        }

        return true;
    }

    private boolean delete(final BrokerEvent event)
    {
        final Topic topic = topics.byName(event.name);
        if (null == topic)
        {
            return refuseMissing(event);
        }
        event.topicId = topic.id();

        return append(event, RecordType.TOPIC_DELETE, 0);
    }

    private boolean alterBroker(final BrokerEvent event)
    {
        if (event.permission < 0 || event.permission == topics.permission())
        {
            return true;
        }
        if (!Permission.isValid(event.permission))
        {
            event.status = ErrorCode.REQUEST_INVALID.status();
            return true;
        }

        return append(
            event, RecordType.BROKER_ALTER, TopicRecords.putBrokerAlter(scratch, 0, event.permission));
    }

    private boolean append(final BrokerEvent event, final int type, final int length)
    {
        final long end = writer.appendMetadata(type, event.topicId, scratch, length);
        if (end < 0)
        {
            return MetadataCoordinator.refuse(event, end);
        }
        uncommitted.onChange(end);
        event.endPosition = end;

        return true;
    }

    /** Refuse a request for a topic that does not exist. Returns false, to try again, if it is about to be created. */
    private boolean refuseMissing(final BrokerEvent event)
    {
        if (null != topics.created().get(event.name))
        {
            return false;
        }
        event.status = ErrorCode.TOPIC_NOT_FOUND.status();

        return true;
    }

    private boolean describe(final BrokerEvent event)
    {
        final boolean isFound = event.name.isEmpty() ? null != topics.byId(event.topicId) : 0 != find(event);
        if (!isFound)
        {
            event.topicId = 0;
            event.status = ErrorCode.TOPIC_NOT_FOUND.status();
        }

        return true;
    }

    /**
     * Enter the topic of a name in the answer, which waits until the topic is committed.
     *
     * @return its number of queues, 0 if there is no such topic.
     */
    private int find(final BrokerEvent event)
    {
        final Topic topic = topics.byName(event.name);
        if (null != topic)
        {
            event.topicId = topic.id();
            return topic.queueCount();
        }
        final CreatedNames.Entry created = topics.created().get(event.name);
        if (null != created)
        {
            event.topicId = created.id();
            event.endPosition = created.endPosition();
            return created.queueCount();
        }

        return 0;
    }

    private boolean isQueueCount(final int queueCount)
    {
        return queueCount > 0 && queueCount <= ctx.get(MAX_QUEUES_PER_TOPIC);
    }

    /** Enters the limit in the event if there is no room. */
    private boolean hasRoomForTopic(final BrokerEvent event, final int queueCount)
    {
        if (topics.count() + topics.created().count() >= ctx.get(MAX_TOPICS))
        {
            event.refuse(Limit.TOPICS, ctx.get(MAX_TOPICS));
        }
        else if (!hasRoomFor(queueCount))
        {
            event.refuse(Limit.QUEUES, ctx.get(MAX_QUEUES));
        }

        return Limit.NONE == event.limit;
    }

    private boolean hasRoomFor(final int queueCount)
    {
        return queueCount <= 0 || topics.queueCount() + topics.created().queueCount() + queueCount <= ctx.get(MAX_QUEUES);
    }

    /** Each group of the topic gets an offset in each new queue. */
    private boolean hasRoomForOffsets(final Topic topic, final int queueCount)
    {
        return queueCount <= 0 ||
            groups.offsetCount() + queueCount * groups.countIn(topic.id()) <= ctx.get(MAX_OFFSETS);
    }
}
