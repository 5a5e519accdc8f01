package io.perigee.broker.topic;

import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.append.UncommittedMetadata;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.RowCost;
import io.perigee.broker.metadata.CreatedNames;
import io.perigee.broker.request.Feature;
import io.perigee.broker.request.Request;
import io.perigee.broker.request.RequestTable;
import io.perigee.journal.record.RecordType;
import io.perigee.protocol.Limit;
import io.perigee.protocol.Permission;
import io.perigee.protocol.access.SystemTopics;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;

import static io.perigee.broker.config.BrokerContext.MAX_QUEUES;
import static io.perigee.broker.config.BrokerContext.MAX_QUEUES_PER_TOPIC;
import static io.perigee.broker.config.BrokerContext.MAX_TOPICS;

/**
 * Creates and changes topics. A change takes effect when its record is committed; until then further requests about
 * topics wait, so that each of them meets the result of those before it. Part of the sequencer.
 */
public final class TopicCoordinator implements Feature
{
    /** Result of {@link #findOrCreate}: the broker has as many topics or queues as it may have. */
    public static final int NO_ROOM = 0;

    /** The groups that read the topics. */
    public interface Readers
    {
        /** Refuse the request unless each group of a topic can get an offset in so many new queues. */
        boolean hasRoomForQueues(Request request, int topicId, int queueCount);

        /** The offset of the group that has read least of a queue; 0 if its topic has no group. */
        long lowestOffset(TopicQueue queue);

        /** A record that alters or deletes a topic is appended. */
        void onTopicChange(int topicId, String reason);
    }

    final BrokerContext ctx;
    final TopicTable topics;
    final UncommittedMetadata uncommitted;
    final Readers readers;
    /** By topic id. Any agent. */
    final IntPredicate keepsLastValues;
    /** Holds the body of the next record. */
    final UnsafeBuffer scratch = new UnsafeBuffer(new byte[1024]);
    private final RecordWriter writer;
    private BooleanSupplier feedsTopic = () -> true;

    public TopicCoordinator(
        final BrokerContext ctx,
        final RecordWriter writer,
        final TopicTable topics,
        final UncommittedMetadata uncommitted,
        final Readers readers,
        final IntPredicate keepsLastValues)
    {
        this.ctx = ctx;
        this.writer = writer;
        this.topics = topics;
        this.uncommitted = uncommitted;
        this.readers = readers;
        this.keepsLastValues = keepsLastValues;
    }

    @Override
    public void addRequests(final RequestTable requests)
    {
        final RecentNames names = new RecentNames();
        requests.addReused(() -> new TopicDescribeRequest(this, names));
        requests.add(() -> new TopicCreateRequest(this));
        requests.add(() -> new TopicAlterRequest(this));
        requests.add(() -> new TopicDeleteRequest(this));
        requests.add(() -> new BrokerAlterRequest(this));
    }

    /** Append the configured topics that do not exist, if the disk has room. */
    @Override
    public boolean beginTerm(final long nowNs)
    {
        for (final Map.Entry<String, Integer> topic : ctx.initialTopics().entrySet())
        {
            if (null == topics.byName(topic.getKey()) && null == topics.created().get(topic.getKey()) &&
                RecordWriter.NOT_READY == create(topic.getKey(), topic.getValue()))
            {
                return false;
            }
        }

        return true;
    }

    /**
     * Find a topic of the broker's own, or create it with one queue.
     *
     * @param request that is refused at a limit.
     * @return its id, {@link #NO_ROOM}, or why its record was not appended, as of {@link RecordWriter}.
     */
    public int findOrCreate(final Request request, final String name)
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
            if (!hasRoomForTopic(request, 1))
            {
                return NO_ROOM;
            }
            final long end = create(name, 1);
            if (end < 0)
            {
                return (int)end;
            }
        }

        return topics.created().get(name).id();
    }

    /**
     * Set the creation of {@link SystemTopics#FEEDS}. Each request about that topic runs it, so that a reader can start
     * before the first feed. It returns false while the request must wait.
     */
    public void feedsTopic(final BooleanSupplier creation)
    {
        feedsTopic = creation;
    }

    /** As of the commit position. */
    public boolean isDrained()
    {
        return !Permission.isWritable(topics.permission());
    }

    /** Drain the broker, as an operator does. Returns true once that is committed. */
    public boolean tryDrain()
    {
        if (!uncommitted.isChanging() && !isDrained())
        {
            final int length = TopicRecords.putBrokerAlter(scratch, 0, Permission.READ);
            uncommitted.onChange(Math.max(0, writer.appendMetadata(RecordType.BROKER_ALTER, 0, scratch, length)));
        }

        return !uncommitted.isChanging() && isDrained();
    }

    boolean tryCreateFeedsTopic()
    {
        return feedsTopic.getAsBoolean();
    }

    /** Append the record of a new topic, with the result of the writer. */
    long create(final String name, final int queueCount)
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

    /** Append the record of a change from the scratch buffer, with the result of {@link Request#serve}. */
    boolean change(final Request request, final int type, final int topicId, final int length)
    {
        final long end = writer.appendMetadata(type, topicId, scratch, length);
        if (end < 0)
        {
            return request.refuseAppend(end);
        }
        uncommitted.onChange(end);
        request.endPosition = end;

        return true;
    }

    /** Refuses the request if the count is not valid. */
    boolean isQueueCount(final Request request, final int queueCount)
    {
        final int max = ctx.get(MAX_QUEUES_PER_TOPIC);
        return request.require(queueCount > 0 && queueCount <= max, Limit.QUEUES_PER_TOPIC, max);
    }

    /** Refuses the request if there is no room. */
    boolean hasRoomForTopic(final Request request, final int queueCount)
    {
        final int max = ctx.get(MAX_TOPICS);
        return request.require(topics.count() + topics.created().count() < max, Limit.TOPICS, max) &&
            hasRoomForQueues(request, queueCount) && request.requireHeap(writer, RowCost.TOPIC, 1);
    }

    /** Refuses the request if there is no room. */
    boolean hasRoomForQueues(final Request request, final int queueCount)
    {
        final int total = topics.queueCount() + topics.created().queueCount() + queueCount;
        return request.require(queueCount <= 0 || total <= ctx.get(MAX_QUEUES), Limit.QUEUES, ctx.get(MAX_QUEUES)) &&
            request.requireHeap(writer, RowCost.QUEUE, queueCount);
    }
}
