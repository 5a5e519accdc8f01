package io.perigee.broker.sequencer;

import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.feed.FeedTable;
import io.perigee.broker.lastvalue.LastValueKeys;
import io.perigee.broker.lastvalue.TopicKeys;
import io.perigee.broker.producer.Producer;
import io.perigee.broker.producer.ProducerTable;
import io.perigee.broker.request.BrokerEvent;
import io.perigee.broker.request.EventKind;
import io.perigee.broker.request.SendKind;
import io.perigee.broker.session.User;
import io.perigee.broker.topic.Topic;
import io.perigee.broker.topic.TopicQueue;
import io.perigee.broker.topic.TopicTable;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.storage.StoragePages;
import io.perigee.protocol.BatchEntry;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.SystemTopics;
import org.agrona.DirectBuffer;

import java.util.function.LongSupplier;

import static io.perigee.broker.sequencer.AppendResult.DONE;
import static io.perigee.broker.sequencer.AppendResult.NOT_READY;
import static io.perigee.broker.sequencer.AppendResult.REFUSED;

/**
 * Decides whether a send may be appended, whether it is a message, a run of consecutive sends, or an atomic step. Part
 * of the sequencer. A send passes these checks in order, and the first that fails writes the answer into the send's
 * event:
 * <ol>
 * <li>The send is no duplicate from an idempotent producer. A duplicate gets the original result. The
 *     {@link FeedTable} decides that for a feed.
 * <li>The sender may write to the topic, the queue exists and is writable, and required slaves keep up.
 * <li>The scratch messages of a warm-up are within the space that the log can spare.
 * <li>The keys are within the limits of the topic's last values.
 * <li>The log has space for all records of the send.
 * </ol>
 * Invariants:
 * <ul>
 * <li>A duplicate is never refused because of its topic: the producer would then send it to another broker, which would
 *     store a second copy.
 * <li>No send is admitted while the {@link OpenChain} is open, so {@link #target()} stays valid for a whole chain.
 * </ul>
 */
public final class SendAdmission
{
    /** Length of a record's header, with the extension that holds the producer's id and sequence. */
    private static final int HEADERS_LENGTH = RecordLayout.HEADER_LENGTH + RecordLayout.EXTENSION_LENGTH;
    /** The bytes that a scratch message takes in the log on average, rounded up. */
    private static final int SCRATCH_LENGTH = 128;

    private final RecordWriter writer;
    private final TopicTable topics;
    private final ProducerTable producers;
    private final FeedTable feeds;
    private final LastValueKeys lastValues;
    private final SendPayloads payloads;
    private final LongSupplier spareBytes;
    private TopicQueue target;
    /**
     * The key table of the last admitted message's topic, if that topic keeps the last value of each key; otherwise
     * null.
     */
    private TopicKeys targetKeys;
    private boolean areSlavesBehind;

    public SendAdmission(
        final RecordWriter writer,
        final TopicTable topics,
        final ProducerTable producers,
        final FeedTable feeds,
        final LastValueKeys lastValues,
        final SendPayloads payloads,
        final LongSupplier spareBytes)
    {
        this.spareBytes = spareBytes;
        this.writer = writer;
        this.topics = topics;
        this.producers = producers;
        this.feeds = feeds;
        this.lastValues = lastValues;
        this.payloads = payloads;
    }

    TopicTable topics()
    {
        return topics;
    }

    ProducerTable producers()
    {
        return producers;
    }

    LastValueKeys lastValues()
    {
        return lastValues;
    }

    /** Set whether new messages are refused because required slaves are too far behind. */
    void areSlavesBehind(final boolean areBehind)
    {
        areSlavesBehind = areBehind;
    }

    /** The queue of the message that was admitted last. */
    TopicQueue target()
    {
        return target;
    }

    /** Whether the topic of the message that was admitted last keeps the last value of each key. */
    boolean keepsLastValues()
    {
        return null != targetKeys;
    }

    /** Whether a message or batch may be appended to its queue. */
    boolean admit(final BrokerEvent event)
    {
        return !isDecided(event) && findTarget(event) && fitsKeys(event);
    }

    /**
     * Whether the first message of a run (consecutive sends of one session) may be appended. If access is denied, this
     * method writes no audit entry; that happens later, when the message is retried as a single send.
     */
    boolean admitFirst(final BrokerEvent run)
    {
        return !isDecided(run) && !isDenied(run, topics.byId(run.topicId)) && findTarget(run);
    }

    /**
     * Whether one message of an atomic multi-message send (a step) may be appended to its queue. The caller must have
     * put the message's topic id and queue id into the event, and called {@link LastValueKeys#beginCheck} once for the
     * whole send.
     */
    boolean admitEntry(final BrokerEvent step, final DirectBuffer source, final int entry)
    {
        if (findTarget(step) && null != targetKeys && !LastValueKeys.isUncheckedCopy(source, entry))
        {
            step.status = lastValues.checkEntry(targetKeys, source, entry).status();
        }
        return ErrorCode.OK.status() == step.status;
    }

    /**
     * Check a deferred send, such as a delayed message, and return DONE if it may be appended. During this check, the
     * {@link SendKind} that handles the send may append other records to the log.
     */
    AppendResult admitDeferred(final BrokerEvent event)
    {
        final SendKind kind = event.sendKind;
        if (isDecided(event) || kind.hasMessage() && !(findTarget(event) && takesDeferred(event)))
        {
            return REFUSED;
        }
        final ErrorCode status = kind.admit(event, payloads.buffer(event), payloads.offset(event));
        if (ErrorCode.OK != status)
        {
            return null == status ? NOT_READY : refuse(event, status);
        }
        if (kind.hasMessage() &&
            !writer.waiting().hasRoom(
                event.session.user, RecordLayout.maxRecordLength(event.session.sender.length() + event.payloadLength)))
        {
            return refuse(event, event.session.refuseWaiting("send", topics.nameOf(event.topicId)));
        }

        return DONE;
    }

    /**
     * Whether a send from an idempotent producer must be answered without being appended. That is so if it is a
     * duplicate, if the broker can no longer determine whether it is one, if a later send of the producer is stored
     * already, or if a newer instance of the producer has taken over.
     */
    boolean isDecided(final BrokerEvent event)
    {
        if (event.isOfFeed())
        {
            return feeds.isDecided(event, writer.appendPosition());
        }
        return 0 != event.producerId && isDecidedBy(producers.get(event.producerId), event);
    }

    /**
     * Remember the result of an idempotent producer's send, so that a duplicate of that send can be answered with the
     * original result.
     */
    void remember(final BrokerEvent event)
    {
        if (event.isOfFeed())
        {
            feeds.onAppended(event);
        }
        else if (0 != event.producerId)
        {
            producers.add(event.producerId, event.producerEpoch, event.producerSequence, event.position,
                event.queueOffset, event.recordLength, event.endPosition);
        }
    }

    /** A send has its result. The refusal of a feed's send holds up its later ones. */
    void onAnswered(final BrokerEvent event)
    {
        if (event.isOfFeed() && ErrorCode.OK.status() != event.status)
        {
            feeds.onRefused(event);
        }
    }

    /**
     * Returns DONE if the log has space for all records of a message, a batch or a deferred send (such as a delayed
     * message).
     */
    AppendResult checkRoom(final BrokerEvent event)
    {
        if (EventKind.SEND_DEFERRED == event.kind && !event.sendKind.hasMessage())
        {
            return writer.hasRoomForWaiting(HEADERS_LENGTH) ? DONE : refuse(event, ErrorCode.STORAGE_FULL);
        }
        final int headersLength = headersLength(event);
        if (1 == event.messageCount)
        {
            // The settings leave room for the longest message, but not for its sender.
            return writer.fitsSegment(event.payloadLength + headersLength) ?
                checkSpace(event, event.payloadLength + headersLength + RecordLayout.ALIGNMENT, 1) :
                refuse(event, ErrorCode.MESSAGE_TOO_LARGE);
        }

        final long recordsLength =
            event.payloadLength + event.messageCount * (long)(headersLength - BatchEntry.HEADER_LENGTH);
        final long longestLength =
            event.payloadLength - (event.messageCount - 1L) * BatchEntry.HEADER_LENGTH + headersLength;

        return checkRoomForChain(event, recordsLength, longestLength, event.messageCount);
    }

    /** Returns DONE if the log has space for all records of one send, which must be stored together. */
    AppendResult checkRoomForChain(
        final BrokerEvent event, final long recordsLength, final long longestLength, final int count)
    {
        // If the records do not fit the current segment, the rest of that segment is padded. This padding is shorter
        // than the longest record, so that length is added to the space needed.
        final long length = recordsLength + longestLength;
        // The records of one send are written to the disk only after all of them are appended, so together they must
        // fit into the in-memory buffer of the newest records.
        if (length > writer.appender().buffer().capacity() - StoragePages.PAGE_LENGTH)
        {
            return refuse(event, ErrorCode.MESSAGE_TOO_LARGE);
        }

        return checkSpace(event, length, count);
    }

    /**
     * Handle a send for which the {@link RecordWriter} has no space. If the log is only not ready yet, for example
     * because disk space is still being prepared, return NOT_READY so that the send is retried. Otherwise refuse the
     * send because the disk is full.
     */
    static AppendResult onNoRoom(final BrokerEvent event, final int writerResult)
    {
        return RecordWriter.NOT_READY == writerResult ? NOT_READY : refuse(event, ErrorCode.STORAGE_FULL);
    }

    static AppendResult refuse(final BrokerEvent event, final ErrorCode status)
    {
        event.status = status.status();
        event.endPosition = 0;
        return REFUSED;
    }

    /** The longest header of a record of a send, with its extension and sender. */
    static int headersLength(final BrokerEvent send)
    {
        return HEADERS_LENGTH + send.session.sender.length();
    }

    /** Whether the topic exists, and the sender may not write to it. */
    static boolean isDenied(final BrokerEvent send, final Topic topic)
    {
        final User user = send.session.user;
        return null != user && null != topic && !user.rights().mayWrite(topic.id(), topic.name());
    }

    /** Returns DONE if the log has space for so many records, of this length together. */
    AppendResult checkSpace(final BrokerEvent event, final long length, final int recordCount)
    {
        final int room = writer.room(length, recordCount);
        return 0 == room ? DONE : onNoRoom(event, room);
    }

    private boolean isDecidedBy(final Producer producer, final BrokerEvent event)
    {
        if (null == producer)
        {
            final boolean isForgotten = event.isRepeated && producers.isIncomplete();
            event.status = (isForgotten ? ErrorCode.OUTCOME_UNKNOWN : ErrorCode.OK).status();
        }
        else if (event.producerEpoch != producer.epoch())
        {
            final boolean isReplaced = event.producerEpoch < producer.epoch();
            event.status = (isReplaced ? ErrorCode.PRODUCER_REPLACED : ErrorCode.OK).status();
        }
        else
        {
            final int send = producer.find(event.producerSequence);
            if (send >= 0)
            {
                event.position = producer.position(send);
                event.queueOffset = producer.queueOffset(send);
                event.recordLength = producer.recordLength(send);
                // This send is a duplicate. Its original may not be committed yet, so the answer waits until the
                // original's end position is committed.
                event.endPosition = producer.endPosition(send);
                return true;
            }
            if (Producer.FORGOTTEN == send)
            {
                event.status = ErrorCode.OUTCOME_UNKNOWN.status();
                return true;
            }
            // Reject a send if a later send of the same producer is stored already, to preserve their order.
            final boolean isLate = producer.hasPassed(event.producerSequence);
            event.status = (isLate ? ErrorCode.SESSION_EXPIRED : ErrorCode.OK).status();
        }

        return ErrorCode.OK.status() != event.status;
    }

    private boolean findTarget(final BrokerEvent event)
    {
        final Topic topic = topics.byId(event.topicId);
        if (isDenied(event, topic))
        {
            event.status = ErrorCode.ACCESS_DENIED.status();
            event.session.onRefusal("send", topic.name(), null, ErrorCode.ACCESS_DENIED);
            return false;
        }

        target = null == topic ? null : topic.queue(event.queueId);
        targetKeys = lastValues.topic(event.topicId);
        event.status = (null == topic ? ErrorCode.TOPIC_NOT_FOUND : targetStatus(event.session.isScratch)).status();
        if (null != target)
        {
            event.session.activity.onTopic(event.topicId);
        }

        return ErrorCode.OK.status() == event.status;
    }

    private ErrorCode targetStatus(final boolean isScratch)
    {
        if (null == target)
        {
            return ErrorCode.QUEUE_NOT_FOUND;
        }
        if (isScratch && target.nextAppendOffset - target.consumeQueue().minOffset() >=
            spareBytes.getAsLong() / (SystemTopics.WARM_UP_QUEUES * SCRATCH_LENGTH))
        {
            return ErrorCode.NO_SPARE_SPACE;
        }
        return areSlavesBehind ? ErrorCode.SLAVES_BEHIND : target.writeStatus();
    }

    /**
     * Whether a send respects the limits on the number of keys and on the message length, which apply if its topic
     * keeps the last value of each key.
     */
    private boolean fitsKeys(final BrokerEvent event)
    {
        if (null != targetKeys)
        {
            event.status = lastValues.check(targetKeys, event, payloads.buffer(event), payloads.offset(event)).status();
        }
        return ErrorCode.OK.status() == event.status;
    }

    /**
     * Whether the target topic accepts a deferred send, such as a delayed message. A topic that keeps the last value of
     * each key refuses such sends, because its limits on keys can be checked only at the moment a message enters a
     * queue.
     */
    private boolean takesDeferred(final BrokerEvent event)
    {
        event.status = (null == targetKeys ? ErrorCode.OK : ErrorCode.VALUE_DEFERRED).status();
        return null == targetKeys;
    }
}
