package io.perigee.broker.feed;

import io.perigee.broker.append.RecordFields;
import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.append.UncommittedMetadata;
import io.perigee.broker.lastvalue.LastValueKeys;
import io.perigee.broker.lastvalue.LastValueLimits;
import io.perigee.broker.request.Request;
import io.perigee.broker.topic.Topic;
import io.perigee.broker.topic.TopicCoordinator;
import io.perigee.broker.topic.TopicQueue;
import io.perigee.broker.topic.TopicTable;
import io.perigee.journal.log.LogAppender;
import io.perigee.journal.record.RecordLayout;
import io.perigee.protocol.FeedLayout;
import io.perigee.protocol.FeedState;
import io.perigee.protocol.access.SystemTopics;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Appends the statuses of feeds as messages of {@link SystemTopics#FEEDS}, so that each kind of reader gets them in the
 * order of the log, and a late one as last values. Part of the sequencer.
 */
final class StatusWriter
{
    /** For the longest name, with the properties and the body of a {@link Status}. */
    private static final int MAX_PAYLOAD_LENGTH = 256;
    private static final LastValueLimits LIMITS = new LastValueLimits(FeedLayout.MAX_FEEDS, MAX_PAYLOAD_LENGTH);

    private final RecordFields fields = new RecordFields();
    private final UnsafeBuffer payload = new UnsafeBuffer(new byte[MAX_PAYLOAD_LENGTH]);
    private final RecordWriter writer;
    private final UncommittedMetadata uncommitted;
    private final TopicTable topics;
    private final TopicCoordinator topicCoordinator;
    private final LastValueKeys lastValues;
    private final FeedTable table;

    StatusWriter(
        final RecordWriter writer,
        final UncommittedMetadata uncommitted,
        final TopicTable topics,
        final TopicCoordinator topicCoordinator,
        final LastValueKeys lastValues,
        final FeedTable table)
    {
        this.writer = writer;
        this.uncommitted = uncommitted;
        this.topics = topics;
        this.topicCoordinator = topicCoordinator;
        this.lastValues = lastValues;
        this.table = table;
    }

    /** Whether the topic exists, and keeps last values. */
    boolean hasTopic()
    {
        final Topic topic = topics.byName(SystemTopics.FEEDS);
        return null != topic && null != lastValues.topic(topic.id());
    }

    /**
     * Take the next step towards {@link #hasTopic()}.
     *
     * @return true if the request is refused, and false if it must wait for a commit.
     */
    boolean createTopic(final Request request)
    {
        final int topicId = topicCoordinator.findOrCreate(request, SystemTopics.FEEDS);
        if (topicId <= TopicCoordinator.NO_ROOM)
        {
            return TopicCoordinator.NO_ROOM == topicId || request.refuseAppend(topicId);
        }

        final long end = LIMITS.append(writer, topicId);
        uncommitted.onChange(Math.max(0, end));
        return end < 0 && request.refuseAppend(end);
    }

    /**
     * Give a feed another status. It may use the reserve of a full disk, so that readers learn of it then too.
     *
     * @return the result of the {@link RecordWriter}.
     */
    long append(final Feed feed, final Status status)
    {
        final int keyLength = payload.putStringWithoutLengthAscii(0, feed.name);
        final int propertiesLength = status.putProperties(payload, keyLength);
        final int bodyLength = FeedState.DELETED == status.state() ?
            0 : payload.putStringWithoutLengthAscii(keyLength + propertiesLength, status.state().label());
        final int length = keyLength + propertiesLength + bodyLength;
        final TopicQueue queue = topics.byName(SystemTopics.FEEDS).queue(0);
        fields.inQueue(queue.topicId(), queue.queueId(), queue.nextAppendOffset);
        fields.userFlag = status.state().number();
        fields.bornTimestampUs = writer.storeTimestampUs();
        fields.producerId = FeedLayout.STATUS_ID;
        fields.producerSequence = feed.position;
        fields.producerEpoch = status.epoch();
        final int keys = writer.hasRoomForWaiting(RecordLayout.maxRecordLength(length)) ?
            writer.claim(fields, keyLength, propertiesLength, bodyLength) : RecordWriter.STORAGE_FULL;
        if (keys < 0)
        {
            return keys;
        }

        final LogAppender log = writer.appender();
        final long position = log.position();
        log.buffer().putBytes(keys, payload, 0, length);
        final long end = writer.publish();
        queue.nextAppendOffset++;
        lastValues.onStatusAppended(
            log.buffer(), keys - RecordLayout.HEADER_LENGTH - RecordLayout.EXTENSION_LENGTH, position);
        table.onAppended(feed, status, position);
        return end;
    }
}
