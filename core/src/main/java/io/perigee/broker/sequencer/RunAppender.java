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
import io.perigee.journal.record.RecordType;
import io.perigee.pipeline.PayloadSlab;
import io.perigee.platform.invariant.Invariant;
import io.perigee.protocol.ErrorCode;
import org.agrona.concurrent.UnsafeBuffer;

import static io.perigee.broker.sequencer.AppendResult.DONE;
import static io.perigee.broker.sequencer.AppendResult.NOT_READY;

/**
 * Appends a run, which is consecutive sends of one session, as one batch record. Part of the sequencer.
 * <ol>
 * <li>{@link SendAdmission} checks the first message. All queues must then be writable, the keys must fit the
 *     last-value limits, and the disk must have space.
 * <li>The entries are copied from the ring's buffer of payloads, and shared properties are stored only once if that
 *     makes them shorter.
 * <li>Each message gets its queue offset and its result, and the record is published.
 * </ol>
 * If a check fails, {@link MessageAppender} appends or refuses each message as if it had come alone. The run of a
 * feed lacks the positions for that, so it is refused, and the client repeats its messages singly. Invariants:
 * <ul>
 * <li>Each message gets exactly one result, in the order of the sends.
 * <li>A run is never left partly appended, so any record may follow it at once.
 * </ul>
 */
final class RunAppender
{
    private static final int OK = ErrorCode.OK.status();

    private final RecordWriter writer;
    private final LogAppender log;
    private final TopicTable topics;
    private final ProducerTable producers;
    private final SendAdmission admission;
    private final OpenChain chain;
    private final SendPayloads payloads;
    private final MessageAppender messages;
    private final LastValueKeys lastValues;
    private final PayloadSlab slab;
    private final UnsafeBuffer entries;
    private final RunResults results = new RunResults();
    private final BatchPacker packer = new BatchPacker();
    private final BrokerEvent single = new BrokerEvent();
    /**
     * The target queue of each message in the run (consecutive sends of one session) that is being appended. The array
     * is not filled if all messages of the run have the same length and the same queue.
     */
    private final TopicQueue[] queues = new TopicQueue[BatchLayout.MAX_LENGTH / BatchLayout.SHORT_HEADER_LENGTH];

    RunAppender(
        final RecordWriter writer,
        final SendAdmission admission,
        final OpenChain chain,
        final SendPayloads payloads,
        final MessageAppender messages)
    {
        this.writer = writer;
        this.admission = admission;
        this.chain = chain;
        this.payloads = payloads;
        this.messages = messages;
        log = writer.appender();
        topics = admission.topics();
        producers = admission.producers();
        lastValues = admission.lastValues();
        slab = payloads.slab();
        entries = slab.buffer();
    }

    /**
     * Append a run (consecutive sends of one session). Returns DONE when each of its messages has a result, or
     * NOT_READY if the next duty cycle must continue.
     */
    AppendResult append(final BrokerEvent run)
    {
        if (0 == run.doneCount && !results.hasRoom(run))
        {
            return NOT_READY;
        }

        final TopicQueue first = firstQueue(run);
        final boolean isBatch = null != first && (run.stride > 0 || findQueues(run, first)) &&
            lastValues.fitsRun(run, entries, slab.offset(run.slabPosition)) &&
            0 == writer.room(SendAdmission.headersLength(run) + run.payloadLength, 1);
        final int length = isBatch && 0 == run.stride ? pack(run) : run.payloadLength;
        final int record = isBatch ? BatchAppender.claim(writer, run, length) : 0;
        run.status = OK;
        if (!isBatch || RecordWriter.STORAGE_FULL == record)
        {
            return run.isOfFeed() ? refuse(run) : appendSingly(run);
        }
        if (record < 0)
        {
            return NOT_READY;
        }

        appendBatch(run, first, record, length);
        if (run.isOfFeed())
        {
            admission.remember(run);
        }
        payloads.finish(run);
        return DONE;
    }

    /**
     * The target queue of the first message in a run (consecutive sends of one session); null if that message may not
     * be appended, or has been processed already.
     */
    private TopicQueue firstQueue(final BrokerEvent run)
    {
        return 0 == run.doneCount && admission.admitFirst(run) ? admission.target() : null;
    }

    /**
     * Look up the target queue of each message in a run (consecutive sends of one session). Returns false if one of the
     * queues is missing or not writable, or the sender may not write to it.
     */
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
                if (null == queue || ErrorCode.OK != queue.writeStatus() || SendAdmission.isDenied(run, topic))
                {
                    return false;
                }
                run.session.activity.onTopic(topic.id());
            }
            queues[i] = queue;
            entry += BatchLayout.entryLength(entries, entry);
        }
        return true;
    }

    /**
     * Decide whether a run (consecutive sends of one session) is stored packed, with the properties that its messages
     * share written only once, and return the number of bytes that its messages will take in the log. Packing is used
     * only if it saves space.
     */
    private int pack(final BrokerEvent run)
    {
        final int length =
            packer.plan(entries, slab.offset(run.slabPosition), run.payloadLength, run.topicId, run.queueId);

        return Math.min(length, run.payloadLength);
    }

    private void appendBatch(final BrokerEvent run, final TopicQueue first, final int record, final int length)
    {
        final boolean isPacked = length < run.payloadLength;
        run.producerSequence = run.isOfFeed() ? run.lastProducerSequence : run.producerSequence;
        final int firstDistance = BatchAppender.putHeader(
            writer, isPacked ? RecordType.PACKED_BATCH : RecordType.BATCH, run, first, run.tagHash, run.userFlag);
        run.position = log.position() + firstDistance;
        run.endPosition = run.position + length;

        final int start = record + firstDistance;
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
            Invariant.checkEqual(run.messageCount * run.stride, length, "the entries of a run have its stride");
            for (int i = 0; remembersEach(run) && i < run.messageCount; i++)
            {
                remember(run, i, run.position + (long)i * run.stride, first.nextAppendOffset + i, run.stride);
            }
            results.addPlace(run, run.messageCount, run.queueId, first.nextAppendOffset, run.stride);
            first.nextAppendOffset += run.messageCount;
        }
        else
        {
            assignOffsets(run, log.buffer(), start);
        }

        final long endPosition = writer.publish();
        Invariant.checkEqual(run.endPosition, endPosition, "a run is acknowledged at the end of its record");
        if (0 == run.stride)
        {
            lastValues.onAppended(log.buffer(), record, run.position - firstDistance);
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
            if (remembersEach(run))
            {
                remember(run, i, position, queueOffset, length);
            }
            results.addPlace(run, 1, queue.queueId(), queueOffset, length);
            entry += length;
        }
        Invariant.checkEqual(run.position + entry - start, run.endPosition, "each entry of a run gets a queue offset");
    }

    private AppendResult refuse(final BrokerEvent run)
    {
        payloads.finish(run);
        return SendAdmission.refuse(run, ErrorCode.FEED_HELD);
    }

    private static boolean remembersEach(final BrokerEvent run)
    {
        return 0 != run.producerId && !run.isOfFeed();
    }

    private void remember(
        final BrokerEvent run, final int index, final long position, final long queueOffset, final int length)
    {
        producers.add(run.producerId, run.producerEpoch, run.producerSequence + index,
            position, queueOffset, length, run.endPosition);
    }

    /**
     * Append or refuse each message of a run (consecutive sends of one session) as if it had been sent alone. These
     * messages are short, so none takes more than one duty cycle to copy.
     */
    private AppendResult appendSingly(final BrokerEvent run)
    {
        while (run.doneCount < run.messageCount)
        {
            final int entry = slab.offset(run.slabPosition) + run.doneLength;
            readSingle(run, entry);
            final int length = BatchLayout.entryLength(entries, entry);
            if (messages.append(single).isPending())
            {
                Invariant.check(!chain.isOpen(), "a message of a run is appended in one cycle");
                return NOT_READY;
            }

            results.addOutcome(run, single);
            run.position = 0 == run.doneCount ? single.position : run.position;
            run.isSampled &= run.doneCount > 0 || OK == single.status;
            run.endPosition = Math.max(run.endPosition, single.endPosition);
            run.doneCount++;
            run.doneLength += length;
        }
        Invariant.checkEqual(run.doneLength, run.payloadLength, "each entry of a run gets a result");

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
        single.bornTimestampUs += BatchLayout.bornOffset(entries, entry);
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
