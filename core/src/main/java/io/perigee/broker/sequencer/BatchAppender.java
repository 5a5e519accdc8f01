package io.perigee.broker.sequencer;

import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.request.BrokerEvent;
import io.perigee.broker.topic.TopicQueue;
import io.perigee.journal.log.LogAppender;
import io.perigee.journal.record.BatchBuilder;
import io.perigee.journal.record.BatchLayout;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordTimes;
import io.perigee.journal.record.RecordType;
import io.perigee.protocol.BatchEntry;
import org.agrona.concurrent.UnsafeBuffer;

import static io.perigee.broker.sequencer.AppendResult.DONE;

/**
 * Appends a client's batch as one batch record, with the entries that a run of its messages would have. The batch of an
 * idempotent producer starts with an empty OFFSETS record, as a step does, so that recovery counts it as one send. Part
 * of {@link MessageAppender}, which admits the batch and closes its {@link OpenChain}.
 */
final class BatchAppender
{
    private final RecordWriter writer;
    private final LogAppender log;
    private final SendAdmission admission;
    private final OpenChain chain;
    private final CycleBudget budget;
    private final BatchBuilder entries = new BatchBuilder();
    private int length;

    BatchAppender(
        final RecordWriter writer, final SendAdmission admission, final OpenChain chain, final CycleBudget budget)
    {
        this.writer = writer;
        this.admission = admission;
        this.chain = chain;
        this.budget = budget;
        log = writer.appender();
    }

    /** Prepare the entries of a batch. Returns false for a single message, and for more than one record can hold. */
    boolean prepare(final BrokerEvent batch, final TopicQueue queue, final UnsafeBuffer source, final int offset)
    {
        final int leastLength =
            batch.payloadLength - batch.messageCount * (BatchEntry.HEADER_LENGTH - BatchLayout.SHORT_HEADER_LENGTH);
        boolean fits = batch.messageCount > 1 && leastLength <= BatchBuilder.MAX_LENGTH;
        entries.begin(batch.session.sender, queue.topicId(), queue.queueId(), queue.nextAppendOffset);
        for (int entry = offset; fits && entry < offset + batch.payloadLength;)
        {
            final int payloadLength = BatchEntry.payloadLength(source, entry);
            fits = entries.add((int)BatchEntry.tagHash(source, entry), BatchEntry.userFlag(source, entry),
                BatchEntry.keysLength(source, entry), BatchEntry.propertiesLength(source, entry),
                source, BatchEntry.payloadOffset(entry), payloadLength);
            entry += BatchEntry.entryLength(payloadLength);
        }
        length = fits ? entries.pack() : 0;

        return fits && batch.session.sender.length() + length <= writer.maxPayloadLength();
    }

    /** Append the batch that was prepared last. */
    AppendResult append(final BrokerEvent batch, final TopicQueue queue, final UnsafeBuffer source, final int offset)
    {
        final AppendResult begun = chain.isOpen() ? DONE : begin(batch);
        if (DONE != begun)
        {
            return begun;
        }
        final long startPosition = writer.appendPosition();
        final int record = claim(writer, batch, length);
        if (record < 0)
        {
            return SendAdmission.onNoRoom(batch, record);
        }
        if (!chain.isOpen())
        {
            chain.open(startPosition);
        }

        final long position = log.position();
        final int first = putHeader(writer, entries.type(), batch, queue,
            BatchEntry.tagHash(source, offset), BatchEntry.userFlag(source, offset));
        entries.write(log.buffer(), record + first);
        batch.position = position + first;
        batch.queueOffset = queue.nextAppendOffset;
        batch.recordLength = entries.entryLength(0);
        batch.endPosition = writer.publish();
        chain.onPublished();
        budget.spend(batch.messageCount);
        admission.lastValues().onAppended(log.buffer(), record, position);

        return DONE;
    }

    /** Claim a batch record with entries of this length, for a batch, a run or a step. */
    static int claim(final RecordWriter writer, final BrokerEvent send, final int entriesLength)
    {
        return writer.claim(RecordLayout.EXTENSION_LENGTH + send.session.sender.length() + entriesLength);
    }

    /** Write the header of that record, which describes the first message. Returns the distance of the first entry. */
    static int putHeader(
        final RecordWriter writer,
        final int type,
        final BrokerEvent send,
        final TopicQueue queue,
        final long tagHash,
        final int userFlag)
    {
        writer.appender().header().type(type)
            .termAndTopic(writer.term(), queue.topicId())
            .queueOffset(queue.nextAppendOffset)
            .storeTimestampAndQueue(writer.storeTimestampMs(), queue.queueId())
            .tagHashAndUserFlag(tagHash, userFlag)
            .bornDelayAndLengths(0, 0, 0)
            .extension(send.producerId, send.producerSequence, send.producerEpoch, 0,
            RecordTimes.bornField(writer.storeTimestampUs(), send.bornTimestampUs)).stamp(send.session.sender);
        return SendAdmission.headersLength(send);
    }

    private AppendResult begin(final BrokerEvent batch)
    {
        if (budget.isSpent())
        {
            return AppendResult.UNFINISHED;
        }
        final int recordLength = SendAdmission.headersLength(batch) + length;
        final AppendResult room = 0 == batch.producerId ? admission.checkSpace(batch, recordLength, 1) :
            admission.checkRoomForChain(batch, RecordLayout.HEADER_LENGTH + recordLength, recordLength, 2);
        if (DONE != room || 0 == batch.producerId)
        {
            return room;
        }

        final long startPosition = writer.appendPosition();
        final int record = writer.claimMetadata(RecordType.OFFSETS, 0, 0);
        if (record < 0)
        {
            return SendAdmission.onNoRoom(batch, record);
        }
        chain.open(startPosition);
        log.header().continueBatch();
        writer.publish();
        chain.onPublished();

        return DONE;
    }
}
