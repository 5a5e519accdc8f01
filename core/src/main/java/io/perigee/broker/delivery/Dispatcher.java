package io.perigee.broker.delivery;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.delivery.queue.WakeQueue;
import io.perigee.broker.lastvalue.LastValueFeed;
import io.perigee.broker.latency.LatencyTracer;
import io.perigee.broker.state.PlainMessages;
import io.perigee.broker.state.ReplicaState;
import io.perigee.broker.topic.Topic;
import io.perigee.broker.topic.TopicQueue;
import io.perigee.broker.topic.TopicTable;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.log.LogReader;
import io.perigee.journal.log.RepairingReader;
import io.perigee.journal.queue.ConsumeQueue;
import io.perigee.journal.record.BatchLayout;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.pipeline.Duty;
import io.perigee.pipeline.Position;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;
import java.util.concurrent.atomic.AtomicLong;

import static io.perigee.broker.config.BrokerContext.RECORDS_PER_CYCLE;

/**
 * Enters every committed message in its consume queue, the index from queue offsets to log positions. Each duty cycle
 * has these steps:
 * <ol>
 * <li>A bounded number of records is read, as far as they are committed and the required slaves have them.
 * <li>Each message is entered in its consume queue, and offered to the store of the last value of each key. A record
 *     that finds no room stays pending, and is entered again in a later cycle.
 * <li>The dispatch position is published.
 * <li>The pulls that wait at the queues with new messages are woken.
 * </ol>
 * Invariants:
 * <ul>
 * <li>Only committed records are entered, so a consume queue never has to be cut.
 * <li>The dispatch position never goes back, and never passes a pending record.
 * </ul>
 */
public final class Dispatcher implements Duty
{
    private final LogReader reader;
    private final RepairingReader records;
    private final TopicTable topics;
    private final WakeQueue wakeQueue;
    private final LastValueFeed lastValues;
    private final Position commit;
    private final ReplicaState replica;
    private final Position dispatch;
    private final PlainMessages plainMessages;
    private final LatencyTracer tracer;
    private final ArrayList<TopicQueue> passedQueues = new ArrayList<>();
    private final AtomicLong messageCount = new AtomicLong();
    private final AtomicLong changePosition = new AtomicLong();
    /**
     * The number of the current wake-up round for waiting pulls. A queue that gets a message is marked with this
     * number, so that it is woken only once in a round, however many messages it gets.
     */
    private long round = 1;
    private boolean isRecordPending;
    private long plainPosition;
    private long lastPosition;

    public Dispatcher(
        final BrokerContext ctx,
        final CommitLog log,
        final TopicTable topics,
        final WakeQueue wakeQueue,
        final LastValueFeed lastValues,
        final long startPosition)
    {
        this.reader = log.newReader();
        this.records = new RepairingReader(log, reader);
        this.topics = topics;
        this.wakeQueue = wakeQueue;
        this.lastValues = lastValues;
        this.commit = ctx.positions().commit();
        this.replica = ctx.replica();
        this.dispatch = ctx.positions().dispatch();
        this.plainMessages = ctx.positions().plainMessages();
        this.tracer = ctx.tracer();
        plainPosition = startPosition;
        plainMessages.set(plainPosition, lastPosition);
        reader.seek(startPosition);
        dispatch.reset(startPosition);
        changePosition.set(startPosition);
    }

    @Override
    public int perform(final long nowNs)
    {
        final long limit = Math.min(commit.get(), replica.visiblePosition);
        if (!isRecordPending && dispatch.get() >= limit)
        {
            return 0;
        }

        if (isRecordPending && reader.isOvertaken())
        {
            // The pending record, which is not indexed yet, is no longer in the in-memory buffer of the newest records.
            // Read it again from its segment file, so that the bytes from the disk are verified before use.
            reader.seek(reader.position());
            isRecordPending = false;
        }

        int workCount = 0;
        while (workCount < RECORDS_PER_CYCLE && (isRecordPending || records.next(limit) > 0))
        {
            final int count = enter();
            isRecordPending = 0 == count;
            if (isRecordPending)
            {
                break;
            }
            lastPosition = reader.position();
            workCount += count;
        }
        plainMessages.set(plainPosition, lastPosition);
        // Publish how far the log is indexed. Unless a record is still pending, this position also skips the padding at
        // the end of a segment, even if no record follows that padding yet.
        dispatch.set(isRecordPending ? reader.position() : reader.cursor());
        if (workCount > 0)
        {
            messageCount.setRelease(messageCount.getPlain() + workCount);
            tracer.onDispatched(dispatch.get());
            wakePassedQueues();
        }

        return workCount;
    }

    @Override
    public String roleName()
    {
        return "dispatcher";
    }

    /** Whether the next record is damaged, and the dispatcher waits for its repair. */
    public boolean isRepairing()
    {
        return records.isRepairing();
    }

    /** The messages that were dispatched since the start. A record without messages counts as one. Any agent. */
    public long messageCount()
    {
        return messageCount.getAcquire();
    }

    /** End of the newest record that {@linkplain RecordType#mayEndPulls may end pulls}. Any agent. */
    long changePosition()
    {
        return changePosition.getAcquire();
    }

    WakeQueue wakeQueue()
    {
        return wakeQueue;
    }

    LastValueFeed lastValues()
    {
        return lastValues;
    }

    /**
     * Add the messages of the current record to their consume queues. Returns the number of messages, 1 for a record
     * without messages, or 0 if a queue has no room now.
     */
    private int enter()
    {
        final UnsafeBuffer buffer = reader.buffer();
        final int offset = reader.offset();
        final int type = RecordLayout.type(buffer, offset);
        if (RecordType.isBatch(type))
        {
            return enterBatch(buffer, offset);
        }
        if (!RecordLayout.isPlainMessage(buffer, offset))
        {
            plainPosition = reader.cursor();
            if (RecordType.mayEndPulls(type))
            {
                changePosition.setRelease(plainPosition);
            }
            if (!lastValues.onRecord(reader))
            {
                return 0;
            }
        }

        return RecordType.MESSAGE == type ? enterMessage(reader.buffer(), reader.offset()) : 1;
    }

    private int enterMessage(final UnsafeBuffer buffer, final int offset)
    {
        final ConsumeQueue queue = pass(RecordLayout.topicId(buffer, offset), RecordLayout.queueId(buffer, offset));
        return null == queue || queue.append(
            RecordLayout.queueOffset(buffer, offset),
            reader.position(),
            RecordLayout.length(buffer, offset),
            RecordLayout.tagHash(buffer, offset)) ? 1 : 0;
    }

    /**
     * Add the messages of a batch record to their consume queues. Returns their number, or 0 if a queue has no room.
     * The next attempt then adds all messages again, which has no effect for those that were added already.
     */
    private int enterBatch(final UnsafeBuffer buffer, final int record)
    {
        final ConsumeQueue first = pass(RecordLayout.topicId(buffer, record), RecordLayout.queueId(buffer, record));
        final long position = reader.position();
        boolean isPlain = 0 == buffer.getLong(record + RecordLayout.PRODUCER_ID_OFFSET);
        int count = 0;
        int distance = RecordLayout.headerLength(buffer, record);
        while (distance < reader.length())
        {
            final int entry = record + distance;
            ConsumeQueue queue = first;
            if (!BatchLayout.isShort(buffer, entry))
            {
                final int topicId = BatchLayout.topicId(buffer, record, entry);
                if (lastValues.keeps(topicId) && !lastValues.offer(buffer, record, position))
                {
                    return 0;
                }
                queue = pass(topicId, BatchLayout.queueId(buffer, record, entry));
                isPlain &= 0 == BatchLayout.keysLength(buffer, entry) + BatchLayout.propertiesLength(buffer, entry);
            }
            final int alike = BatchLayout.countAlike(buffer, record, entry, record + reader.length());
            final int stride = BatchLayout.entryLength(buffer, entry);
            if (null != queue && !queue.append(
                BatchLayout.queueOffset(buffer, record, entry),
                alike,
                stride,
                position + distance,
                BatchLayout.expandedLength(buffer, record, entry),
                BatchLayout.tagHash(buffer, record, entry),
                distance))
            {
                return 0;
            }
            distance += alike * stride;
            count += alike;
        }
        plainPosition = isPlain ? plainPosition : reader.cursor();

        return count;
    }

    /**
     * Return the consume queue for a message, and note that the pulls waiting at that queue must be woken. Returns null
     * if the topic was deleted.
     */
    private ConsumeQueue pass(final int topicId, final int queueId)
    {
        final Topic topic = topics.byId(topicId);
        if (null == topic)
        {
            // The message's topic was deleted, perhaps by a later record, so the message enters no consume queue. A
            // metadata snapshot normally takes queue offsets from the consume queues and skips the log. Moving this
            // position makes the next snapshot read the log up to and including this message.
            plainPosition = reader.cursor();
            return null;
        }

        final TopicQueue queue = topic.queue(queueId);
        if (round != queue.dispatchBatch)
        {
            queue.dispatchBatch = round;
            passedQueues.add(queue);
        }
        return queue.consumeQueue();
    }

    private void wakePassedQueues()
    {
        round++;
        wakeQueue.beforeWake();
        for (int i = passedQueues.size() - 1; i >= 0; i--)
        {
            wakeQueue.wake(passedQueues.remove(i));
        }
    }
}
