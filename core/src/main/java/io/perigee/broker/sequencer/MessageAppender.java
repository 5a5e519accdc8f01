package io.perigee.broker.sequencer;

import io.perigee.broker.append.RecordFields;
import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.lastvalue.LastValueKeys;
import io.perigee.broker.lastvalue.TopicKeys;
import io.perigee.broker.producer.Producer;
import io.perigee.broker.producer.ProducerTable;
import io.perigee.broker.request.BrokerEvent;
import io.perigee.broker.request.EventKind;
import io.perigee.broker.request.LargePayloadPool;
import io.perigee.broker.request.SendKind;
import io.perigee.broker.session.User;
import io.perigee.broker.topic.Topic;
import io.perigee.broker.topic.TopicQueue;
import io.perigee.broker.topic.TopicTable;
import io.perigee.journal.log.LogAppender;
import io.perigee.journal.record.RecordHeaderEncoder;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.storage.StoragePages;
import io.perigee.pipeline.PayloadSlab;
import io.perigee.protocol.BatchEntry;
import io.perigee.protocol.ErrorCode;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static io.perigee.broker.config.BrokerContext.RECORDS_PER_CYCLE;

/**
 * Appends the messages of ring events to the log. Large payloads are copied in slices, and long batches are appended in
 * several duty cycles, so that no event delays the others for long. What an idempotent producer sends again is not
 * appended, but gets the answer that it has missed. Part of the sequencer.
 */
public final class MessageAppender
{
    /** The event is done. */
    static final int DONE = 1;
    /** Part of the event was appended; continue in the next cycle. */
    static final int UNFINISHED = 0;
    /** The log is not prepared that far; try again in the next cycle. */
    static final int NOT_READY = -1;

    /** Nothing of the event is stored. */
    static final int REFUSED = 2;

    private static final int NONE = -1;
    /** No log of such short segments can store the batch as a whole. */
    private static final int TOO_LONG = RecordWriter.STORAGE_FULL - 1;
    /** Bytes that are copied at most in one duty cycle. */
    private static final int COPY_SLICE_LENGTH = 256 * 1024;
    /** Bytes of a step that count as a record in the budget of a cycle. */
    private static final int LENGTH_PER_RECORD = COPY_SLICE_LENGTH / RECORDS_PER_CYCLE;
    private static final int HEADERS_LENGTH = RecordLayout.HEADER_LENGTH + RecordLayout.EXTENSION_LENGTH;

    private final RecordWriter writer;
    private final LogAppender log;
    private final TopicTable topics;
    private final ProducerTable producers;
    private final LastValueKeys lastValues;
    private final PayloadSlab slab;
    private final LargePayloadPool largePayloads;

    /** Fields that each message of a batch has of its own. */
    private int keysLength;
    private int propertiesLength;
    private int bodyLength;
    private int userFlag;
    private long tagHash;

    private TopicQueue target;
    /** Of the deferred send at hand. */
    private final RecordFields fields = new RecordFields();
    /** Null if the topic of the target keeps no last values. */
    private TopicKeys targetKeys;
    private int batchRecordsLeft;
    private boolean areSlavesBehind;
    private int openPayload = NONE;
    private int extensionLength;
    private int copiedLength;
    private int batchIndex;
    private int batchOffset;
    /** End of the log before the event at hand. */
    private long startPosition;
    /** Reverts the queues of the step that is appended in part; null if there is none. */
    private Runnable openChain;
    private long slabReleased;
    private boolean hasSlabToRelease;

    public MessageAppender(
        final RecordWriter writer,
        final TopicTable topics,
        final ProducerTable producers,
        final LastValueKeys lastValues,
        final PayloadSlab slab,
        final LargePayloadPool largePayloads)
    {
        this.writer = writer;
        this.log = writer.appender();
        this.topics = topics;
        this.producers = producers;
        this.lastValues = lastValues;
        this.slab = slab;
        this.largePayloads = largePayloads;
    }

    /** Start a duty cycle with another budget of records; it stores no new messages if slaves are too far behind. */
    void beginCycle(final boolean areBehind)
    {
        areSlavesBehind = areBehind;
        batchRecordsLeft = RECORDS_PER_CYCLE;
    }

    /**
     * Append the messages of an event, or as many as this cycle allows.
     *
     * @param event of kind SEND, SEND_BATCH or SEND_DEFERRED.
     * @return {@link #DONE}, {@link #UNFINISHED} or {@link #NOT_READY}.
     */
    int append(final BrokerEvent event)
    {
        if (EventKind.SEND_DEFERRED == event.kind)
        {
            return appendDeferred(event);
        }

        // What has begun continues, even if the topic is deleted in the meantime. What is stored already is not refused
        // because of its topic: the producer would send it to another broker, too.
        if (!isUnfinished() && (0 != event.producerId && isDecided(event) || !findTarget(event) || !fitsKeys(event)))
        {
            finish(event);
            return DONE;
        }

        final UnsafeBuffer source = source(event);
        final int sourceOffset = sourceOffset(event);

        return EventKind.SEND == event.kind ?
            appendSingle(event, target, source, sourceOffset) : appendBatch(event, target, source, sourceOffset);
    }

    /** The queue of the first message of a run; null if that message would not be appended. */
    TopicQueue targetIfNew(final BrokerEvent run)
    {
        return 0 != run.producerId && isDecided(run) || isDenied(run, topics.byId(run.topicId)) || !findTarget(run) ?
            null : target;
    }

    /**
     * The queue that a step names for one of its messages, after {@link LastValueKeys#beginCheck}.
     *
     * @return null, with the reason in the status, if the message is refused.
     */
    TopicQueue targetOfEntry(final BrokerEvent step, final DirectBuffer source, final int entry)
    {
        if (findTarget(step) && null != targetKeys)
        {
            step.status = lastValues.checkEntry(targetKeys, source, entry).status();
        }
        return ErrorCode.OK.status() == step.status ? target : null;
    }

    /** Whether a step may start in this cycle. Cycles must end between steps too, or no timer would be served. */
    boolean hasBudget(final BrokerEvent step)
    {
        return batchRecordsLeft >=
            Math.min(RECORDS_PER_CYCLE, step.messageCount + step.payloadLength / LENGTH_PER_RECORD);
    }

    /** The messages of a batch record count too: steps would otherwise outrun the dispatcher. */
    void spendBudget(final int messageCount)
    {
        batchRecordsLeft -= messageCount;
    }

    /** The first record of a step is appended. The event is unfinished until {@link #endChain} or {@link #takeBack}. */
    void beginChain(final long position, final Runnable revertQueues)
    {
        startPosition = position;
        openChain = revertQueues;
    }

    /** Append a message of that step as a record, with the results of {@link #append}, or {@link #REFUSED}. */
    int appendToChain(
        final BrokerEvent step, final TopicQueue queue, final int index, final UnsafeBuffer source, final int entry)
    {
        if (batchRecordsLeft <= 0)
        {
            return UNFINISHED;
        }

        step.topicId = queue.topicId();
        step.queueId = queue.queueId();
        targetKeys = lastValues.topic(step.topicId);
        readFields(source, entry);
        batchRecordsLeft -= 1 + payloadLength() / LENGTH_PER_RECORD;

        return appendRecord(step, queue.nextAppendOffset, index, source, BatchEntry.payloadOffset(entry));
    }

    void endChain(final BrokerEvent step)
    {
        openChain = null;
        remember(step);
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

    PayloadSlab slab()
    {
        return slab;
    }

    /** Whether the topic exists, and the sender may not write to it. */
    static boolean isDenied(final BrokerEvent send, final Topic topic)
    {
        final User user = send.session.user;
        return null != user && null != topic && !user.rights().mayWrite(topic.id(), topic.name());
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
        event.status = (null == topic ? ErrorCode.TOPIC_NOT_FOUND :
            null == target ? ErrorCode.QUEUE_NOT_FOUND :
            areSlavesBehind ? ErrorCode.SLAVES_BEHIND : target.writeStatus()).status();

        return ErrorCode.OK.status() == event.status;
    }

    /** Whether the messages of an event are within the limits of their topic's last values, if it keeps any. */
    private boolean fitsKeys(final BrokerEvent event)
    {
        if (null != targetKeys)
        {
            event.status = lastValues.check(targetKeys, event, source(event), sourceOffset(event)).status();
        }
        return ErrorCode.OK.status() == event.status;
    }

    /** The limits of last values are checked when a message enters its queue, so its send must do that. */
    private boolean takesDeferred(final BrokerEvent event)
    {
        event.status = (null == targetKeys ? ErrorCode.OK : ErrorCode.VALUE_DEFERRED).status();
        return null == targetKeys;
    }

    private int appendSingle(
        final BrokerEvent event, final TopicQueue queue, final UnsafeBuffer source, final int sourceOffset)
    {
        readFields(event);
        final int result = appendRecord(event, queue.nextAppendOffset, 0, source, sourceOffset);
        if (result < DONE)
        {
            return result;
        }
        if (DONE == result)
        {
            onStored(event, queue);
        }
        finish(event);

        return DONE;
    }

    private int appendBatch(
        final BrokerEvent event, final TopicQueue queue, final UnsafeBuffer source, final int sourceOffset)
    {
        int budget = COPY_SLICE_LENGTH;
        while (batchIndex < event.messageCount)
        {
            if (budget <= 0 || batchRecordsLeft <= 0)
            {
                return UNFINISHED;
            }

            final int entry = sourceOffset + batchOffset;
            readFields(source, entry);
            final int result = appendRecord(
                event, queue.nextAppendOffset + batchIndex, batchIndex, source, entry + BatchEntry.HEADER_LENGTH);
            if (REFUSED == result)
            {
                takeBack();
                finish(event);
                return DONE;
            }
            if (DONE != result)
            {
                return result;
            }
            budget -= payloadLength();
            batchRecordsLeft--;
            batchOffset += BatchEntry.entryLength(payloadLength());
            batchIndex++;
        }

        batchIndex = 0;
        batchOffset = 0;
        onStored(event, queue);
        finish(event);

        return DONE;
    }

    private int appendDeferred(final BrokerEvent event)
    {
        event.isSampled = false;
        final int admitted = isUnfinished() ? DONE : admit(event, event.sendKind);
        readFields(event);
        final int result = DONE != admitted ? admitted :
            appendRecord(event, fields.queueOffset, 0, source(event), sourceOffset(event));
        if (result < DONE)
        {
            return result;
        }
        if (DONE == result)
        {
            remember(event);
            event.sendKind.onAppended(event);
        }
        finish(event);

        return DONE;
    }

    /** Returns {@link #DONE} with the fields of the record, {@link #REFUSED} or {@link #NOT_READY}. */
    private int admit(final BrokerEvent event, final SendKind kind)
    {
        targetKeys = null;
        if (0 != event.producerId && isDecided(event) ||
            kind.hasMessage() && !(findTarget(event) && takesDeferred(event)))
        {
            return REFUSED;
        }
        final ErrorCode status = kind.admit(event, source(event), sourceOffset(event));
        if (ErrorCode.OK != status)
        {
            return null == status ? NOT_READY : refuse(event, status);
        }
        if (kind.hasMessage() &&
            !writer.waiting().hasRoom(event.session.user, RecordLayout.maxRecordLength(event.payloadLength)))
        {
            return refuse(event, event.session.refuseWaiting("send", topics.nameOf(event.topicId)));
        }

        fields.inQueue(event.topicId, event.queueId, 0);
        fields.tagHash = event.tagHash;
        fields.userFlag = event.userFlag;
        fields.bornDelayMs = writer.storeTimestampMs() - event.bornTimestampMs;
        fields.bornTimestampMs = event.bornTimestampMs;
        fields.producerId = event.producerId;
        fields.producerSequence = event.producerSequence;
        fields.producerEpoch = event.producerEpoch;
        fields.reconsumeCount = 0;
        kind.header(event, fields);
        return DONE;
    }

    private void readFields(final BrokerEvent event)
    {
        keysLength = event.keysLength;
        propertiesLength = event.propertiesLength;
        bodyLength = event.payloadLength - event.keysLength - event.propertiesLength;
        userFlag = event.userFlag;
        tagHash = event.tagHash;
    }

    private void readFields(final UnsafeBuffer source, final int entry)
    {
        keysLength = BatchEntry.keysLength(source, entry);
        propertiesLength = BatchEntry.propertiesLength(source, entry);
        bodyLength = BatchEntry.bodyLength(source, entry);
        userFlag = BatchEntry.userFlag(source, entry);
        tagHash = BatchEntry.tagHash(source, entry);
    }

    UnsafeBuffer source(final BrokerEvent event)
    {
        return null == event.largePayload ? slab.buffer() : event.largePayload.buffer();
    }

    int sourceOffset(final BrokerEvent event)
    {
        return null == event.largePayload ? slab.offset(event.slabPosition) : 0;
    }

    /**
     * Whether an idempotent producer gets an answer without an append: the send is stored already, that is not known
     * any more, or another instance of the producer has taken over.
     */
    boolean isDecided(final BrokerEvent event)
    {
        final Producer producer = producers.get(event.producerId);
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
                // It may not be committed yet.
                event.endPosition = producer.endPosition(send);
                return true;
            }
            // Reject a send if a later one is stored, to preserve their order.
            final boolean isLate = producer.hasPassed(event.producerSequence);
            event.status = (Producer.FORGOTTEN == send ? ErrorCode.OUTCOME_UNKNOWN :
                isLate ? ErrorCode.SESSION_EXPIRED : ErrorCode.OK).status();
        }

        return ErrorCode.OK.status() != event.status;
    }

    private void onStored(final BrokerEvent event, final TopicQueue queue)
    {
        queue.nextAppendOffset += event.messageCount;
        remember(event);
    }

    private void remember(final BrokerEvent event)
    {
        if (0 != event.producerId)
        {
            producers.add(event.producerId, event.producerEpoch, event.producerSequence, event.position,
                event.queueOffset, event.recordLength, event.endPosition);
        }
    }

    private int appendRecord(
        final BrokerEvent event,
        final long queueOffset,
        final int index,
        final UnsafeBuffer source,
        final int payloadOffset)
    {
        final int payloadLength = payloadLength();
        if (NONE == openPayload)
        {
            final boolean isFirst = 0 == index && null == openChain;
            if (isFirst)
            {
                startPosition = writer.appendPosition();
            }
            final int room = isFirst ? room(event) : 0;
            final int payload = room < 0 ? room : claim(event, queueOffset, index);
            if (payload < 0)
            {
                return onNoRoom(event, payload);
            }
            openPayload = payload;
            copiedLength = 0;
        }

        final int slice = Math.min(payloadLength - copiedLength, COPY_SLICE_LENGTH);
        log.buffer().putBytes(openPayload + copiedLength, source, payloadOffset + copiedLength, slice);
        copiedLength += slice;
        if (copiedLength < payloadLength)
        {
            log.checksumUpTo(extensionLength + copiedLength);
            return UNFINISHED;
        }

        final long position = log.position();
        event.endPosition = EventKind.SEND_DEFERRED == event.kind && event.sendKind.isAppliedAtCommit() ?
            writer.publishMetadata() : writer.publish();
        if (null != targetKeys)
        {
            lastValues.onAppended(log.buffer(), openPayload - extensionLength - RecordLayout.HEADER_LENGTH, position);
        }
        openPayload = NONE;
        if (0 == index)
        {
            event.position = position;
            event.queueOffset = queueOffset;
            event.recordLength = (int)(event.endPosition - position);
        }

        return DONE;
    }

    private int payloadLength()
    {
        return keysLength + propertiesLength + bodyLength;
    }

    /** Claim a record and write its header; where its keys begin, or why there is none. */
    private int claim(final BrokerEvent event, final long queueOffset, final int index)
    {
        if (EventKind.SEND_DEFERRED == event.kind)
        {
            extensionLength = RecordLayout.EXTENSION_LENGTH;
            return writer.claim(fields, keysLength, propertiesLength, bodyLength);
        }

        final long storeTimestampMs = writer.storeTimestampMs();
        final long bornDelayMs = storeTimestampMs - event.bornTimestampMs;
        final boolean isExtended = RecordHeaderEncoder.needsExtension(
            event.producerId, event.producerSequence, event.producerEpoch, 0, bornDelayMs);
        extensionLength = isExtended ? RecordLayout.EXTENSION_LENGTH : 0;
        final int record = writer.claim(extensionLength + payloadLength());
        if (record < 0)
        {
            return record;
        }

        log.header().type(RecordType.MESSAGE)
            .termAndTopic(writer.term(), event.topicId)
            .queueOffset(queueOffset)
            .storeTimestampAndQueue(storeTimestampMs, event.queueId)
            .tagHashAndUserFlag(tagHash, userFlag)
            .bornDelayAndLengths(bornDelayMs, keysLength, propertiesLength);
        if (isExtended)
        {
            log.header().extension(
                event.producerId, event.producerSequence + index, event.producerEpoch, 0, event.bornTimestampMs);
        }
        if (index < event.messageCount - 1)
        {
            log.header().continueBatch();
        }
        return record + RecordLayout.HEADER_LENGTH + extensionLength;
    }

    /** End of the log without the part of an unfinished event: readers and forces never come into a batch. */
    long endPosition()
    {
        return isUnfinished() ? startPosition : writer.appendPosition();
    }

    /** Take back the part of an unfinished event that was appended. */
    void takeBack()
    {
        if (NONE != openPayload)
        {
            log.abandon();
            openPayload = NONE;
        }
        if (batchIndex > 0 || null != openChain)
        {
            log.cut(startPosition);
            lastValues.revert(startPosition);
            batchIndex = 0;
            batchOffset = 0;
        }
        if (null != openChain)
        {
            openChain.run();
            openChain = null;
        }
    }

    /** Release the slab space of all finished events. */
    void releasePayloads()
    {
        if (hasSlabToRelease)
        {
            hasSlabToRelease = false;
            slab.release(slabReleased);
        }
    }

    /** Whether part of an event was appended and the rest is to follow, so that nothing else can be appended. */
    boolean isUnfinished()
    {
        return NONE != openPayload || batchIndex > 0 || null != openChain;
    }

    /** Store nothing of an event, which is refused. */
    void giveUp(final BrokerEvent event)
    {
        takeBack();
        event.endPosition = 0;
        finish(event);
    }

    /** Whether there is space for all records of an event: a batch is stored or refused as a whole. */
    private int room(final BrokerEvent event)
    {
        if (EventKind.SEND_DEFERRED == event.kind && !event.sendKind.hasMessage())
        {
            return writer.hasRoomForWaiting(HEADERS_LENGTH) ? 0 : RecordWriter.STORAGE_FULL;
        }
        if (1 == event.messageCount)
        {
            return writer.room(event.payloadLength + HEADERS_LENGTH + RecordLayout.ALIGNMENT, 1);
        }

        final long recordsLength =
            event.payloadLength + event.messageCount * (long)(HEADERS_LENGTH - BatchEntry.HEADER_LENGTH);
        final long longestLength =
            event.payloadLength - (event.messageCount - 1L) * BatchEntry.HEADER_LENGTH + HEADERS_LENGTH;

        return roomForChain(recordsLength, longestLength, event.messageCount);
    }

    /** Returns 0 if records that continue each other fit, otherwise a result for {@link #onNoRoom}. */
    int roomForChain(final long recordsLength, final long longestLength, final int count)
    {
        // The unused end of a segment is shorter than the longest record.
        final long length = recordsLength + longestLength;
        // The flusher does not write a part of a batch, so all of it must fit the tail window.
        return length > log.buffer().capacity() - StoragePages.PAGE_LENGTH ? TOO_LONG : writer.room(length, count);
    }

    /** Turn the negative result of a claim into {@link #NOT_READY} or {@link #REFUSED}. */
    int onNoRoom(final BrokerEvent event, final int result)
    {
        return NOT_READY == result ? NOT_READY :
            refuse(event, TOO_LONG == result ? ErrorCode.MESSAGE_TOO_LARGE : ErrorCode.STORAGE_FULL);
    }

    int refuse(final BrokerEvent event, final ErrorCode status)
    {
        event.status = status.status();
        event.endPosition = 0;
        return REFUSED;
    }

    /** The payload of an event is not needed any more. */
    void finish(final BrokerEvent event)
    {
        if (null == event.largePayload)
        {
            slabReleased = PayloadSlab.end(event.slabPosition, event.payloadLength);
            hasSlabToRelease = true;
        }
        else
        {
            largePayloads.release(event.largePayload);
            event.largePayload = null;
        }
    }
}
