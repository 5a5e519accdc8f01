package io.perigee.broker.sequencer;

import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.lastvalue.LastValueKeys;
import io.perigee.broker.producer.ProducerTable;
import io.perigee.broker.request.BrokerEvent;
import io.perigee.broker.request.EventKind;
import io.perigee.broker.request.RunResults;
import io.perigee.broker.topic.Topic;
import io.perigee.broker.topic.TopicQueue;
import io.perigee.broker.topic.TopicTable;
import io.perigee.journal.log.LogAppender;
import io.perigee.journal.record.BatchLayout;
import io.perigee.journal.record.BatchPacker;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.pipeline.PayloadSlab;
import io.perigee.protocol.ErrorCode;
import org.agrona.concurrent.UnsafeBuffer;

import static io.perigee.broker.sequencer.MessageAppender.DONE;
import static io.perigee.broker.sequencer.MessageAppender.NOT_READY;

/**
 * Appends a run as one batch record. If that is not possible for all its messages, or not yet for all replicas, each
 * message is appended or refused as if it had come alone. Part of the sequencer.
 */
final class RunAppender
{
    private static final int OK = ErrorCode.OK.status();

    private final RecordWriter writer;
    private final LogAppender log;
    private final TopicTable topics;
    private final ProducerTable producers;
    private final MessageAppender messages;
    private final LastValueKeys lastValues;
    private final PayloadSlab slab;
    private final UnsafeBuffer entries;
    private final RunResults results = new RunResults();
    private final BatchPacker packer = new BatchPacker();
    private final BrokerEvent single = new BrokerEvent();
    /** The queue of each message of the run at hand, unless the run has a stride. */
    private final TopicQueue[] queues = new TopicQueue[BatchLayout.MAX_LENGTH / BatchLayout.SHORT_HEADER_LENGTH];

    RunAppender(final RecordWriter writer, final MessageAppender messages)
    {
        this.writer = writer;
        this.messages = messages;
        log = writer.appender();
        topics = messages.topics();
        producers = messages.producers();
        lastValues = messages.lastValues();
        slab = messages.slab();
        entries = slab.buffer();
    }

    /** Returns {@link MessageAppender#DONE}, or {@link MessageAppender#NOT_READY} to continue in the next cycle. */
    int append(final BrokerEvent run)
    {
        if (0 == run.doneCount && !results.hasRoom(run))
        {
            return NOT_READY;
        }

        final TopicQueue first = 0 == run.doneCount ? messages.targetIfNew(run) : null;
        final boolean isBatch = null != first && (run.stride > 0 || findQueues(run, first)) &&
            lastValues.fitsRun(run, entries, slab.offset(run.slabPosition)) &&
            0 == writer.gate().admit(RecordType.BATCH) &&
            0 == writer.room(RecordLayout.maxRecordLength(run.payloadLength), 1);
        final int length = isBatch && 0 == run.stride ? pack(run) : run.payloadLength;
        final int record = isBatch ? writer.claim(RecordLayout.EXTENSION_LENGTH + length) : 0;
        run.status = OK;
        if (!isBatch || RecordWriter.STORAGE_FULL == record)
        {
            return appendSingly(run);
        }
        if (record < 0)
        {
            return NOT_READY;
        }

        appendBatch(run, first, record, length);
        messages.finish(run);
        return DONE;
    }

    /** Returns false if a queue refuses its message. */
    private boolean findQueues(final BrokerEvent run, final TopicQueue first)
    {
        int entry = slab.offset(run.slabPosition);
        for (int i = 0; i < run.messageCount; i++)
        {
            TopicQueue queue = first;
            if (BatchLayout.isFull(entries, entry))
            {
                final Topic topic = topics.byId(BatchLayout.topicId(entries, 0, entry));
                queue = null == topic ? null : topic.queue(BatchLayout.queueId(entries, 0, entry));
                if (null == queue || ErrorCode.OK != queue.writeStatus() || MessageAppender.isDenied(run, topic))
                {
                    return false;
                }
            }
            queues[i] = queue;
            entry += BatchLayout.entryLength(entries, entry);
        }
        return true;
    }

    /** Length of the entries in the log: less than in the slab if they are packed. No run waits for the gate. */
    private int pack(final BrokerEvent run)
    {
        final int length =
            packer.plan(entries, slab.offset(run.slabPosition), run.payloadLength, run.topicId, run.queueId);

        return length < run.payloadLength && 0 == writer.gate().admit(RecordType.PACKED_BATCH) ?
            length : run.payloadLength;
    }

    private void appendBatch(final BrokerEvent run, final TopicQueue first, final int record, final int length)
    {
        final boolean isPacked = length < run.payloadLength;
        final long storeTimestampMs = writer.storeTimestampMs();
        log.header().type(isPacked ? RecordType.PACKED_BATCH : RecordType.BATCH)
            .termAndTopic(writer.term(), run.topicId)
            .queueOffset(first.nextAppendOffset)
            .storeTimestampAndQueue(storeTimestampMs, run.queueId)
            .tagHashAndUserFlag(run.tagHash, run.userFlag)
            .bornDelayAndLengths(storeTimestampMs - run.bornTimestampMs, 0, 0)
            .extension(run.producerId, run.producerSequence, run.producerEpoch, 0, run.bornTimestampMs);
        run.position = log.position() + BatchLayout.FIRST_ENTRY_OFFSET;
        run.endPosition = run.position + length;

        final int start = record + BatchLayout.FIRST_ENTRY_OFFSET;
        if (isPacked)
        {
            packer.write(log.buffer(), start);
        }
        else
        {
            log.buffer().putBytes(start, entries, slab.offset(run.slabPosition), length);
        }

        if (run.stride > 0)
        {
            for (int i = 0; 0 != run.producerId && i < run.messageCount; i++)
            {
                remember(run, i, run.position + (long)i * run.stride, first.nextAppendOffset + i, run.stride);
            }
            results.add(run, run.messageCount, OK, run.queueId, first.nextAppendOffset, run.position, run.stride);
            first.nextAppendOffset += run.messageCount;
        }
        else
        {
            assignOffsets(run, log.buffer(), start);
        }

        writer.publish();
        if (0 == run.stride)
        {
            lastValues.onAppended(log.buffer(), record, run.position - BatchLayout.FIRST_ENTRY_OFFSET);
        }
    }

    private void assignOffsets(final BrokerEvent run, final UnsafeBuffer buffer, final int start)
    {
        int entry = start;
        for (int i = 0; i < run.messageCount; i++)
        {
            final TopicQueue queue = queues[i];
            final long queueOffset = queue.nextAppendOffset++;
            final long position = run.position + entry - start;
            final int length = BatchLayout.entryLength(buffer, entry);
            if (BatchLayout.hasQueue(buffer, entry))
            {
                BatchLayout.putQueue(buffer, entry, queue.queueId(), queueOffset);
            }
            if (0 != run.producerId)
            {
                remember(run, i, position, queueOffset, length);
            }
            results.add(run, 1, OK, queue.queueId(), queueOffset, position, length);
            entry += length;
        }
    }

    private void remember(
        final BrokerEvent run, final int index, final long position, final long queueOffset, final int length)
    {
        producers.add(run.producerId, run.producerEpoch, run.producerSequence + index,
            position, queueOffset, length, run.endPosition);
    }

    /** The messages are too short to be copied in slices, so each is done or not begun. */
    private int appendSingly(final BrokerEvent run)
    {
        while (run.doneCount < run.messageCount)
        {
            final int entry = slab.offset(run.slabPosition) + run.doneLength;
            readSingle(run, entry);
            final int length = BatchLayout.entryLength(entries, entry);
            if (DONE != messages.append(single))
            {
                return NOT_READY;
            }

            results.add(
                run, 1, single.status, single.queueId, single.queueOffset, single.position, single.recordLength);
            run.position = 0 == run.doneCount ? single.position : run.position;
            run.isSampled &= run.doneCount > 0 || OK == single.status;
            run.endPosition = Math.max(run.endPosition, single.endPosition);
            run.doneCount++;
            run.doneLength += length;
        }
        return DONE;
    }

    private void readSingle(final BrokerEvent run, final int entry)
    {
        single.begin(run.session);
        single.copyMessage(run);
        single.kind = EventKind.SEND;
        single.messageCount = 1;
        single.slabPosition = run.slabPosition + run.doneLength + BatchLayout.payloadOffset(entries, entry) - entry;
        single.payloadLength = BatchLayout.payloadLength(entries, entry);
        single.keysLength = BatchLayout.keysLength(entries, entry);
        single.propertiesLength = BatchLayout.propertiesLength(entries, entry);
        single.bornTimestampMs += BatchLayout.bornOffsetMs(entries, entry);
        single.producerSequence += 0 == run.producerId ? 0 : run.doneCount;
        if (BatchLayout.isFull(entries, entry))
        {
            single.topicId = BatchLayout.topicId(entries, 0, entry);
            single.queueId = BatchLayout.queueId(entries, 0, entry);
            single.tagHash = BatchLayout.tagHash(entries, 0, entry);
            single.userFlag = BatchLayout.userFlag(entries, 0, entry);
        }
    }
}
