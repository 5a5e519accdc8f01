package io.perigee.client.internal.lowlatency.subscribe.delivery;

import io.perigee.client.internal.lowlatency.subscribe.queue.DirectPull;
import io.perigee.client.internal.lowlatency.subscribe.queue.GroupMembership;
import io.perigee.client.internal.lowlatency.subscribe.queue.QueueSubscription;
import io.perigee.client.internal.lowlatency.subscribe.queue.SubscriberTopics;
import io.perigee.journal.record.BatchLayout;
import io.perigee.journal.record.LeaseRows;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Makes a pass in the broker's tail window: reads the committed records, and hands out the messages of the
 * {@link DirectPulls}. In every unusual case a pull returns to the broker.
 */
final class WindowPass extends PassRecords
{
    /** A poll checks its bounds after each stretch of the log that has this length. */
    private static final int STRETCH_LENGTH = 256 * 1024;
    /** After so many stretches in a row without a message, a pull is faster, unless the next poll is far away. */
    private static final int MAX_EMPTY_STRETCHES = 16;
    private static final long NO_SAMPLE = Long.MAX_VALUE;

    private final SubscriberTopics topics;
    private final GroupMembership membership;
    private final DirectWindow window;
    private final DirectPulls pulls;
    private final NanoClock clock;
    /** False while all pulls are returned: the next one restarts the scan. */
    private boolean hasPosition;
    private int emptyStretches;
    private long messageCount;
    /** The next message whose latency is sampled, and when the broker has shown it. */
    private long samplePosition = NO_SAMPLE;
    private long sampleSentNs;

    WindowPass(
        final QueueStream delivery,
        final SubscriberTopics topics,
        final GroupMembership membership,
        final DirectWindow window,
        final NanoClock clock)
    {
        super(delivery, topics, DirectPull.State.READING);
        this.topics = topics;
        this.membership = membership;
        this.window = window;
        this.clock = clock;
        this.pulls = delivery.pulls().direct();
    }

    /** Messages that were handed out. */
    long messageCount()
    {
        return messageCount;
    }

    /** The next message of a pull is at a position, or after it. */
    void add(final QueueSubscription queue, final long position, final long nowNs)
    {
        final WindowReader reader = window.reader();
        if (null != reader && (!hasPosition || pulls.isEmpty() || position < reader.position() + distance))
        {
            reader.seek(position);
            distance = 0;
            hasPosition = true;
            samplePosition = NO_SAMPLE;
        }
        forgetTopic();
        pulls.add(queue, nowNs);
        if (null == reader)
        {
            // The broker had not learnt yet that the window is not read.
            pulls.giveBack(queue);
            window.leave();
        }
    }

    /** The broker names a sampled message. While an earlier one waits, it is omitted. */
    void onSample(final long position, final long sentNs)
    {
        if (hasPosition && NO_SAMPLE == samplePosition && position >= window.reader().position() + distance)
        {
            samplePosition = position;
            sampleSentNs = sentNs;
        }
    }

    /**
     * Hand out messages up to the limit of the poll. Like its pulls, a subscriber gets all that has arrived since the
     * last poll, whatever lies between its messages. The poll ends where the log has ended, or at its deadline.
     */
    void read()
    {
        if (!hasPosition || pulls.isEmpty() || !delivery.session().isOpen() || !delivery.takesMessages())
        {
            return;
        }
        final WindowReader reader = window.reader();
        long endPosition = Long.MAX_VALUE;
        while (readStretch(reader))
        {
            endPosition = Math.min(endPosition, reader.visiblePosition());
            if (reader.position() >= endPosition || !delivery.takesMessages() || !pulls.isReading() ||
                invoker.isPastDeadline(clock.nanoTime()))
            {
                break;
            }
        }
        if (!hasPosition && window.isPolledRarely())
        {
            window.leave();
        }
    }

    /** Return all pulls. The result is false: the current record is not done. */
    boolean stop()
    {
        pulls.giveBackAll();
        hasPosition = false;
        return false;
    }

    @Override
    boolean admits(final QueueSubscription queue, final long queueOffset)
    {
        if (queueOffset > queue.position().nextOffset() || !pulls.hasCredit(queue))
        {
            pulls.giveBack(queue);
            return false;
        }

        return true;
    }

    @Override
    void onHandedOut(final QueueSubscription queue, final int count)
    {
        messageCount += count;
        queue.pull().direct().messageCount += count;
    }

    @Override
    void onInvalid()
    {
        stop();
    }

    /** Returns whether the pass can go on. */
    private boolean readStretch(final WindowReader reader)
    {
        final long countBefore = messageCount;
        final boolean isWhole = read(reader);
        emptyStretches = isWhole && countBefore == messageCount && !window.isPolledRarely() ? emptyStretches + 1 : 0;
        if (MAX_EMPTY_STRETCHES == emptyStretches)
        {
            emptyStretches = 0;
            return stop();
        }
        return isWhole;
    }

    /** Returns whether it has passed a whole stretch. */
    private boolean read(final WindowReader reader)
    {
        final long endPosition = reader.position() + STRETCH_LENGTH;
        while (reader.position() < endPosition)
        {
            final int record = reader.record();
            if (record < 0)
            {
                return WindowReader.LOST == record && onLost();
            }
            final int length = RecordLayout.length(reader.buffer(), record);
            if (samplePosition < reader.position() + length)
            {
                delivery.session().tracer().onSample(samplePosition, sampleSentNs);
                samplePosition = NO_SAMPLE;
            }
            if (!onRecord(reader, record, length))
            {
                return false;
            }
            reader.pass(length);
            distance = 0;
        }

        return true;
    }

    /** Returns whether the record is done. */
    private boolean onRecord(final WindowReader reader, final int record, final int length)
    {
        final UnsafeBuffer buffer = reader.buffer();
        return switch (RecordLayout.type(buffer, record))
        {
            case RecordType.MESSAGE -> onMessage(reader, record, length);
            case RecordType.BATCH, RecordType.PACKED_BATCH -> onBatch(buffer, record, length, reader.position());
            case RecordType.PADDING, RecordType.OFFSETS, RecordType.DELAYED, RecordType.TOPIC, RecordType.GROUP -> true;
            case RecordType.TIMER, RecordType.TIMER_COPY, RecordType.TIMER_MARK, RecordType.TIMER_USAGE -> true;
            case RecordType.HALF, RecordType.TRANSACTION_END -> true;
            case RecordType.LEASES -> !membership.isMember() || onLeases(reader, record, length);
            case RecordType.TOPIC_ALTER, RecordType.TOPIC_DELETE ->
                null == topics.topic(RecordLayout.topicId(buffer, record)) || stop();
            // A term or permission may have changed: the broker decides who reads on.
            default -> stop();
        };
    }

    private boolean onMessage(final WindowReader reader, final int header, final int length)
    {
        final UnsafeBuffer buffer = reader.buffer();
        final QueueSubscription queue = nextReader(buffer, header);
        if (null == queue)
        {
            return true;
        }
        // As in a pull, the limit applies to records that need a buffer of their own.
        if (length > BatchLayout.MAX_LENGTH && length > delivery.maxRecordLength())
        {
            pulls.giveBack(queue);
            return true;
        }

        final int record = reader.whole(header, length);
        if (WindowReader.LOST == record)
        {
            return onLost();
        }
        buffer.putLong(record + RecordLayout.DELIVERED_POSITION_OFFSET, reader.position(), LITTLE_ENDIAN);
        return onMessage(queue, buffer, record);
    }

    private boolean onLost()
    {
        window.checkEpoch();
        return stop();
    }

    /** Return the pulls whose lease may have changed. */
    private boolean onLeases(final WindowReader reader, final int record, final int length)
    {
        if (length > BatchLayout.MAX_LENGTH)
        {
            return stop();
        }

        final UnsafeBuffer buffer = reader.buffer();
        final int body = RecordLayout.bodyOffset(buffer, record);
        final int end = body + RecordLayout.bodyLength(buffer, record);
        for (int row = body; row <= end - LeaseRows.LENGTH; row += LeaseRows.LENGTH)
        {
            final QueueSubscription queue = queue(LeaseRows.topicId(buffer, row), LeaseRows.queueId(buffer, row));
            if (null != queue && membership.groupId() == LeaseRows.groupId(buffer, row))
            {
                pulls.giveBack(queue);
            }
        }

        return true;
    }
}
