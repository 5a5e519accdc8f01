package io.perigee.broker.delivery;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.PlainMessages;
import io.perigee.broker.config.ReplicaState;
import io.perigee.broker.latency.LatencyTracer;
import io.perigee.broker.metadata.Topic;
import io.perigee.broker.metadata.TopicQueue;
import io.perigee.broker.metadata.TopicTable;
import io.perigee.journal.log.LogReader;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.pipeline.Duty;
import io.perigee.pipeline.Position;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;

import static io.perigee.broker.config.BrokerContext.RECORDS_PER_CYCLE;

/**
 * Enters every committed message in its consume queue, and wakes the pulls that wait for it. Records that are not
 * committed are never entered, so a consume queue never has to be cut.
 */
public final class Dispatcher implements Duty
{
    private final LogReader reader;
    private final TopicTable topics;
    private final WakeQueue wakeQueue;
    private final Position commit;
    private final ReplicaState replica;
    private final Position dispatch;
    private final PlainMessages plainMessages;
    private final LatencyTracer tracer;
    private final ArrayList<TopicQueue> passedQueues = new ArrayList<>();
    private long batch;
    private boolean isRecordPending;
    private long plainPosition;
    private long lastPosition;

    public Dispatcher(
        final BrokerContext ctx,
        final LogReader reader,
        final TopicTable topics,
        final WakeQueue wakeQueue,
        final long startPosition)
    {
        this.reader = reader;
        this.topics = topics;
        this.wakeQueue = wakeQueue;
        this.commit = ctx.positions().commit();
        this.replica = ctx.replica();
        this.dispatch = ctx.positions().dispatch();
        this.plainMessages = ctx.positions().plainMessages();
        this.tracer = ctx.tracer();
        plainPosition = startPosition;
        plainMessages.set(plainPosition, lastPosition);
        reader.seek(startPosition);
        dispatch.set(startPosition);
    }

    @Override
    public int perform(final long nowNs)
    {
        final long limit = Math.min(commit.get(), replica.visiblePosition);
        if (!isRecordPending && dispatch.get() >= limit)
        {
            return 0;
        }

        batch++;
        int workCount = 0;
        while (workCount < RECORDS_PER_CYCLE && (isRecordPending || reader.next(limit) > 0))
        {
            isRecordPending = !enter();
            if (isRecordPending)
            {
                break;
            }
            lastPosition = reader.position();
            workCount++;
        }
        plainMessages.set(plainPosition, lastPosition);
        // Past padding, even if no record follows it yet.
        dispatch.set(isRecordPending ? reader.position() : reader.cursor());
        if (workCount > 0)
        {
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

    private boolean enter()
    {
        final UnsafeBuffer buffer = reader.buffer();
        final int offset = reader.offset();
        if (!RecordLayout.isPlainMessage(buffer, offset))
        {
            plainPosition = reader.cursor();
        }
        if (RecordType.MESSAGE != RecordLayout.type(buffer, offset))
        {
            return true;
        }

        final Topic topic = topics.byId(RecordLayout.topicId(buffer, offset));
        if (null == topic)
        {
            // It was deleted, perhaps by a record that follows. The queue does not have the offset, so the next
            // snapshot needs the record itself.
            plainPosition = reader.cursor();
            return true;
        }

        final TopicQueue queue = topic.queue(RecordLayout.queueId(buffer, offset));
        final boolean isEntered = queue.consumeQueue().append(
            RecordLayout.queueOffset(buffer, offset),
            reader.position(),
            RecordLayout.length(buffer, offset),
            RecordLayout.tagHash(buffer, offset));
        if (isEntered && batch != queue.dispatchBatch)
        {
            queue.dispatchBatch = batch;
            passedQueues.add(queue);
        }

        return isEntered;
    }

    private void wakePassedQueues()
    {
        wakeQueue.beforeWake();
        for (int i = passedQueues.size() - 1; i >= 0; i--)
        {
            wakeQueue.wake(passedQueues.remove(i));
        }
    }
}
