package io.perigee.broker.timer;

import io.perigee.broker.append.RecordFields;
import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.topic.Topic;
import io.perigee.broker.topic.TopicQueue;
import io.perigee.broker.topic.TopicTable;
import io.perigee.journal.record.RecordLayout;
import io.perigee.protocol.ServiceNames;
import io.perigee.protocol.StepTick;

import java.util.List;
import java.util.Objects;

/**
 * Stores a {@link StepTick} for each service when the offset of the {@link TimerClock} changes. Part of the sequencer.
 */
final class StepTicks
{
    private final RecordFields fields = new RecordFields();
    private final RecordWriter writer;
    private final TopicTable topics;
    private final TimerClock clock;
    /** Kept until the topics change, because a full disk repeats the append in each duty cycle. */
    private List<Topic> tickTopics = List.of();
    private long topicsVersion = -1;

    StepTicks(final RecordWriter writer, final TopicTable topics, final TimerClock clock)
    {
        this.writer = writer;
        this.topics = topics;
        this.clock = clock;
    }

    boolean hasServices()
    {
        return !tickTopics().isEmpty();
    }

    /**
     * Append the ticks. They are repeated until a mark with the new offset follows them.
     *
     * @param markedOffsetMs of the clock, as the log has it.
     * @return 0, or why the log does not take them, as of {@link RecordWriter}.
     */
    int append(final long markedOffsetMs)
    {
        final List<Topic> targets = tickTopics();
        if (!writer.hasRoomForWaiting(targets.size() * RecordLayout.maxRecordLength(StepTick.LENGTH) +
            RecordLayout.recordLength(TimerRecords.MARK_LENGTH)))
        {
            return RecordWriter.STORAGE_FULL;
        }

        // Store times stand still after a small step back, so they have not stepped as far as the clock has.
        writer.readClock();
        final long stepMs = markedOffsetMs - clock.offsetMs() + writer.storeTimestampMs() - writer.clockMs();
        for (final Topic topic : targets)
        {
            final TopicQueue queue = topic.queue(0);
            fields.inQueue(queue.topicId(), queue.queueId(), queue.nextAppendOffset);
            fields.bornTimestampUs = writer.storeTimestampUs();
            final int body = writer.claim(fields, 0, 0, StepTick.LENGTH);
            if (body < 0)
            {
                return body;
            }
            StepTick.encode(writer.appender().buffer(), body, markedOffsetMs, stepMs);
            queue.nextAppendOffset++;
            writer.publishMetadata();
        }

        return 0;
    }

    private List<Topic> tickTopics()
    {
        if (topics.version() != topicsVersion)
        {
            topicsVersion = topics.version();
            tickTopics = topics.all().stream()
                .map((topic) -> ServiceNames.ofTopic(topic.name(), topic.storedQueueCount())).filter(Objects::nonNull)
                .map((names) -> topics.byName(names.ticks())).filter(Objects::nonNull).toList();
        }

        return tickTopics;
    }
}
