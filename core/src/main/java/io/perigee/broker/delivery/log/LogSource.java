package io.perigee.broker.delivery.log;

import io.perigee.broker.delivery.pull.PullAccess;
import io.perigee.broker.delivery.pull.PullSession;
import io.perigee.broker.delivery.pull.PullSource;
import io.perigee.broker.delivery.pull.Stretch;
import io.perigee.broker.delivery.stream.LogStream;
import io.perigee.broker.delivery.stream.StreamFilter;
import io.perigee.broker.topic.Topic;
import io.perigee.broker.topic.TopicQueue;
import io.perigee.broker.topic.TopicTable;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.PullEndEncoder;
import org.agrona.collections.IntHashSet;

import java.util.ArrayList;

/** Whole topics in log order, and the progress of a pull in them. The {@link LogOrderReader} sends the messages. */
final class LogSource implements PullSource, StreamFilter
{
    /** As the term of a bookmark that the broker has chosen. */
    static final long ANY_TERM = -1;

    /** Steps of the start, and of the end at a damaged record. */
    enum Start
    {
        /** The prefetcher must find the record that holds the bookmark. */
        SEARCH,
        /** That record must have the term of the bookmark. */
        CHECK,
        /** The bookmark has no record in the log. The next record must show that it has the same history. */
        CHECK_NEXT,
        /** The pull has met damage, and the prefetcher must find the next intact record. */
        SEARCH_INTACT,
        /** The pull ends with a bookmark directly before that record. */
        REPORT_INTACT,
        DONE
    }

    final PullSession pull;
    /** Until the start is done, its mark is the client's bookmark. */
    final LogStream stream = new LogStream(this);
    /** Written by the prefetcher too, as is the position of the stream at the search. */
    Start start = Start.DONE;
    /** Where the current block of the stream starts. */
    long blockPosition;
    /** The last term that the bookmark's log has in common with this one. */
    long lastSharedTerm = Long.MAX_VALUE;
    /** Of the last message that is wanted. */
    long lastPosition = Long.MAX_VALUE - 1;
    /** A record of a later term before that end has replaced lost ones. */
    long lastTerm = Long.MAX_VALUE;
    /** Of the first intact record after damage. Written by the prefetcher. */
    long intactPosition;
    /** The bookmark after the damage that has ended the pull; the position is 0 if there is none. */
    long resumePosition;
    long resumeTerm;
    /** Of the message at the stream's position, if that is too long for a block; otherwise 0. */
    int longLength;
    long nextMarkNs;

    private final LogOrderReader reader;
    private final IntHashSet topicIds = new IntHashSet();
    /** The first queue of each topic, whose status is that of the topic. */
    private final ArrayList<TopicQueue> queues = new ArrayList<>();
    private final ArrayList<PullAccess> rights = new ArrayList<>();

    LogSource(final PullSession pull, final LogOrderReader reader, final long nowNs)
    {
        this.pull = pull;
        this.reader = reader;
        nextMarkNs = nowNs;
    }

    @Override
    public boolean send(final long nowNs)
    {
        return reader.send(this, nowNs);
    }

    @Override
    public long position()
    {
        return stream.hasRest() ? blockPosition : stream.position();
    }

    @Override
    public long sentOffset()
    {
        return position();
    }

    @Override
    public long endOffset()
    {
        return reader.dispatchPosition();
    }

    @Override
    public boolean standsAlone()
    {
        return true;
    }

    @Override
    public boolean isInLogOrder()
    {
        return true;
    }

    /** At the start, the first record is the one that holds the bookmark. */
    @Override
    public long prefetch(final long from, final Stretch stretch)
    {
        if (Start.SEARCH_INTACT == start && pull.damagedPosition == from)
        {
            final long endPosition = reader.dispatchPosition();
            intactPosition = stretch.startAfter(from, endPosition);
            start = Start.REPORT_INTACT;
            return intactPosition < endPosition ? stretch.addRecords(intactPosition) : endPosition;
        }
        if (Start.SEARCH != start)
        {
            return stretch.addRecords(from);
        }
        stream.start(stretch.startAround(from));
        start = Start.CHECK;
        return stretch.addRecords(stream.recordPosition());
    }

    /** The client resumes at its bookmark. After damage, the first two offsets are the position and term of another. */
    @Override
    public void describeEnd(final PullEndEncoder end)
    {
        end.nextQueueOffset(resumePosition).minQueueOffset(resumeTerm).maxQueueOffset(0);
    }

    @Override
    public boolean isGap(final ErrorCode status)
    {
        return ErrorCode.OFFSET_MOVED == status || ErrorCode.PERIOD_INCOMPLETE == status ||
            PullSource.super.isGap(status);
    }

    /** @param access null without a user. */
    void add(final Topic topic, final PullAccess access)
    {
        topicIds.add(topic.id());
        queues.add(topic.queue(0));
        if (null != access)
        {
            rights.add(access);
        }
    }

    /** Record that the session reads the topics. */
    void listTopics()
    {
        queues.forEach((queue) -> pull.session().activity.onTopic(queue.topicId()));
    }

    @Override
    public boolean hasTopic(final int topicId)
    {
        return topicIds.contains(topicId);
    }

    /** Whether the log holds all messages that are still to be sent. */
    boolean isComplete(final TopicTable topics)
    {
        final long firstPosition = 0 == stream.markTerm ? stream.markPosition : stream.markPosition + 1;
        final long position = Start.DONE == start ? stream.position() : firstPosition;
        boolean isComplete = true;
        for (int i = 0; i < queues.size() && isComplete; i++)
        {
            final Topic topic = topics.byId(queues.get(i).topicId());
            isComplete = null != topic;
            for (int queueId = 0; isComplete && queueId < topic.storedQueueCount(); queueId++)
            {
                isComplete = topic.queue(queueId).consumeQueue().isCompleteFrom(position);
            }
        }
        return isComplete;
    }

    @Override
    public ErrorCode readStatus()
    {
        for (int i = 0; i < rights.size(); i++)
        {
            if (rights.get(i).isDenied())
            {
                return ErrorCode.ACCESS_DENIED;
            }
        }

        ErrorCode status = ErrorCode.OK;
        for (int i = 0; i < queues.size() && ErrorCode.OK == status; i++)
        {
            status = queues.get(i).readStatus();
        }
        return status;
    }
}
