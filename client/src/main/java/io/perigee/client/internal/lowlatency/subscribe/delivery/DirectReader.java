package io.perigee.client.internal.lowlatency.subscribe.delivery;

import io.perigee.client.DirectReadState;
import io.perigee.client.Subscription;
import io.perigee.client.internal.lowlatency.subscribe.queue.QueueSubscription;
import io.perigee.client.internal.lowlatency.subscribe.queue.SubscriberProxy;
import io.perigee.client.internal.lowlatency.subscribe.queue.SubscriberTopics;
import io.perigee.client.internal.lowlatency.subscribe.queue.TopicSubscription;
import io.perigee.journal.record.BatchLayout;
import io.perigee.journal.record.EntryReader;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.protocol.DirectStartDecoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.WindowReplyDecoder;
import io.perigee.transport.session.BrokerSession;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Hands out the messages of {@link DirectPulls} from the broker's tail window, in one pass over the log for all queues.
 * <ol>
 * <li>The {@link DirectWindow} maps the window, and reports that to the broker.</li>
 * <li>The broker hands a pull over with a DirectStart, which names a position in the log.</li>
 * <li>Each poll reads the committed records, and gives the messages of those pulls to the {@link HandlerInvoker}.</li>
 * <li>In every unusual case the pull returns to the broker.</li>
 * </ol>
 * Queue offsets decide which message is next, so a record may be passed twice.
 */
public final class DirectReader
{
    /** Bounds a poll while the log has records of other queues only. */
    private static final int MAX_POLL_LENGTH = 256 * 1024;
    /** After so many of these polls in a row, a pull is the faster way to the next message. */
    private static final int MAX_EMPTY_POLLS = 16;

    private final QueueStream delivery;
    private final HandlerInvoker invoker;
    private final BrokerSession session;
    private final SubscriberTopics topics;
    private final DirectWindow window;
    private final DirectPulls pulls;
    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final WindowReplyDecoder replyDecoder = new WindowReplyDecoder();
    private final DirectStartDecoder startDecoder = new DirectStartDecoder();
    /** Topic of the last message; null if the subscriber does not read it. */
    private TopicSubscription topic;
    private int topicId;
    /** Distance of the next entry from the start of the current record, if that is a batch record. */
    private int distance;
    /** False while all pulls are returned: the next one restarts the scan. */
    private boolean hasPosition;
    /** Whether frames have used up the last poll. */
    private boolean isStarved;
    private int emptyPolls;
    private long nowNs;
    private long messageCount;

    DirectReader(final QueueStream delivery, final Subscription subscription, final SubscriberTopics topics)
    {
        this.delivery = delivery;
        this.invoker = delivery.invoker();
        this.session = delivery.session();
        this.topics = topics;
        this.pulls = delivery.pulls().direct();
        this.window = new DirectWindow(session, new SubscriberProxy(session),
            null == subscription.windowMapper() ? new FileWindowMapper() : subscription.windowMapper());
    }

    public DirectReadState state()
    {
        if (DirectReadState.READY != window.state())
        {
            return window.state();
        }
        for (final QueueSubscription queue : topics.queues())
        {
            final boolean isSent = 0 != queue.pull().id() && !queue.pull().direct().isReading();
            if (isSent && queue.position().nextOffset() < queue.maxOffset())
            {
                return DirectReadState.BEHIND;
            }
        }

        return pulls.isReading() ? DirectReadState.ACTIVE : DirectReadState.READY;
    }

    /** Messages that were handed out from the window. */
    public long messageCount()
    {
        return messageCount;
    }

    /** A session starts. */
    void begin(final boolean isSameHost)
    {
        window.begin(isSameHost);
    }

    /** Handle a WindowReply or a DirectStart. */
    void onFrame(final int templateId, final DirectBuffer buffer, final int offset)
    {
        if (WindowReplyDecoder.TEMPLATE_ID == templateId)
        {
            window.onReply(replyDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder));
            return;
        }

        startDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder);
        final QueueSubscription queue = delivery.pulls().find(startDecoder.pullId());
        final WindowReader reader = window.reader();
        final long position = startDecoder.position();
        if (null == reader || position < 0 || 0 != position % RecordLayout.ALIGNMENT)
        {
            session.end(ErrorCode.FRAME_INVALID, "the broker sent a DirectStart that is not valid");
        }
        else if (null != queue)
        {
            if (!hasPosition || pulls.isEmpty() || position < reader.position() + distance)
            {
                reader.seek(position);
                distance = 0;
                hasPosition = true;
            }
            topicId = 0;
            topic = null;
            queue.position().skipTo(startDecoder.nextQueueOffset());
            pulls.add(queue, nowNs);
        }
    }

    /** Poll the session, hand out messages from the window as far as the poll allows, and send what is due. */
    void poll(final long newNowNs, final int frameLimit)
    {
        nowNs = newNowNs;
        if (isStarved)
        {
            read();
        }
        session.poll(nowNs, frameLimit);
        // A queue that catches up by frames and the window take turns.
        isStarved = !isStarved && invoker.delivered() > 0 && !delivery.takesMessages();
        read();
        if (session.isOpen())
        {
            window.poll();
            pulls.poll(nowNs);
        }
    }

    /** The session ends. */
    void close()
    {
        pulls.close();
        window.close();
    }

    private void read()
    {
        if (!hasPosition || pulls.isEmpty() || !session.isOpen() || !delivery.takesMessages())
        {
            return;
        }
        final long countBefore = messageCount;
        final boolean isBounded = read(window.reader());
        emptyPolls = isBounded && countBefore == messageCount ? emptyPolls + 1 : 0;
        if (MAX_EMPTY_POLLS == emptyPolls)
        {
            emptyPolls = 0;
            stop();
        }
    }

    /** Returns whether it has passed as much of the log as a poll may. */
    private boolean read(final WindowReader reader)
    {
        final long endPosition = reader.position() + MAX_POLL_LENGTH;
        while (reader.position() < endPosition)
        {
            final int record = reader.record();
            if (record < 0)
            {
                return WindowReader.LOST == record && stop();
            }
            final int length = RecordLayout.length(reader.buffer(), record);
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
        return switch (RecordLayout.type(reader.buffer(), record))
        {
            case RecordType.MESSAGE -> onMessage(reader, record, length);
            case RecordType.BATCH, RecordType.PACKED_BATCH -> onBatch(reader, record, length);
            case RecordType.PADDING, RecordType.OFFSETS, RecordType.DELAYED, RecordType.TOPIC, RecordType.GROUP -> true;
            case RecordType.TIMER, RecordType.TIMER_COPY, RecordType.TIMER_MARK -> true;
            case RecordType.HALF, RecordType.TRANSACTION_END -> true;
            // A term, lease or permission may have changed: the broker decides who reads on.
            default -> stop();
        };
    }

    private boolean onMessage(final WindowReader reader, final int header, final int length)
    {
        final UnsafeBuffer buffer = reader.buffer();
        final QueueSubscription queue = nextReader(RecordLayout.topicId(buffer, header),
            RecordLayout.queueId(buffer, header), RecordLayout.queueOffset(buffer, header));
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
            return stop();
        }
        buffer.putLong(record + RecordLayout.DELIVERED_POSITION_OFFSET, reader.position(), LITTLE_ENDIAN);
        final int before = invoker.delivered();
        return count(queue, invoker.onRecord(queue, buffer, record), before);
    }

    private boolean onBatch(final WindowReader reader, final int record, final int length)
    {
        final EntryReader entry = delivery.entries();
        if (!entry.wrap(reader.buffer(), record, length, reader.position()))
        {
            return stop();
        }
        distance = Math.max(distance, BatchLayout.FIRST_ENTRY_OFFSET);
        while (distance < length)
        {
            if (!entry.moveTo(distance))
            {
                return stop();
            }
            final QueueSubscription queue = nextReader(entry.topicId(), entry.queueId(), entry.queueOffset());
            final int before = invoker.delivered();
            if (null != queue && !count(queue, invoker.onEntries(queue, entry), before))
            {
                distance = entry.offset();
                return false;
            }
            distance = entry.endOffset();
        }

        return true;
    }

    /** The queue whose next message this is, if it is read directly and has credit; otherwise null. */
    private QueueSubscription nextReader(final int messageTopicId, final int queueId, final long queueOffset)
    {
        if (messageTopicId != topicId)
        {
            topicId = messageTopicId;
            topic = topics.topic(messageTopicId);
        }
        final QueueSubscription queue = null == topic ? null : topic.queue(queueId);

        return null != queue && isNext(queue, queueOffset) ? queue : null;
    }

    private boolean isNext(final QueueSubscription queue, final long queueOffset)
    {
        if (!queue.pull().direct().isReading() || queueOffset < queue.position().nextOffset())
        {
            return false;
        }
        if (queueOffset > queue.position().nextOffset() || !pulls.hasCredit(queue))
        {
            pulls.giveBack(queue);
            return false;
        }

        return true;
    }

    /** Count the messages that were just handed out, and return whether the last one is done. */
    private boolean count(final QueueSubscription queue, final boolean isDone, final int deliveredBefore)
    {
        final int count = invoker.delivered() - deliveredBefore;
        messageCount += count;
        queue.pull().direct().messageCount += count;
        return isDone;
    }

    /** Return all pulls. The result is false: the current record is not done. */
    private boolean stop()
    {
        pulls.giveBackAll();
        hasPosition = false;
        return false;
    }
}
