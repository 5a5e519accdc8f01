package io.perigee.server.command.message;

import io.perigee.client.OutgoingMessage;
import io.perigee.client.StoredMessage;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.command.message.TopicReader.Queue;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.DurationConverter;
import org.agrona.collections.Object2IntCounterMap;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.Comparator;
import java.util.HashSet;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The messages of all queues of a topic, in the order and with the spacing in which they were stored. Each is due at a
 * time that follows from the first one, so that delays do not add up. The credit of the subscribers bounds the messages
 * that wait.
 */
public final class ReplaySource implements MessageSource
{
    private static final int POLL_LIMIT = 512;
    private static final double NS_PER_MS = 1e6;

    private record Waiting(Queue queue, RecordView record)
    {
    }

    private final PriorityQueue<Waiting> waiting = new PriorityQueue<>(
        Comparator.comparingLong((Waiting it) -> it.record().storeTimestampMs())
        .thenComparingLong((it) -> it.record().position()));
    private final Object2IntCounterMap<Queue> waitingCounts = new Object2IntCounterMap<>(0);
    /** Queues without a waiting message: their next one may be the oldest. */
    private final Set<Queue> awaited;
    private final OutgoingMessage message = new OutgoingMessage();
    private final TopicReader reader;
    private final double speed;
    private final TargetQueues target;
    private boolean isStarted;
    private boolean wasStarved;
    private long starvedNs;
    private long releasedCount;
    private long firstMs;
    private long lastMs;
    private long startNs;
    private long elapsedNs;
    private long maxLateNs;

    /**
     * @param reader whose ends are known.
     * @param speed  1 for the recorded spacing, infinite for none.
     */
    public ReplaySource(final TopicReader reader, final double speed, final TargetQueues target)
    {
        this.reader = reader;
        this.speed = speed;
        this.target = target;
        awaited = new HashSet<>(reader.queues());
    }

    @Override
    public OutgoingMessage poll()
    {
        final int readCount = reader.poll(this::onMessage, () -> POLL_LIMIT);
        awaited.removeIf(reader::isAtEnd);
        checkProgress(0 == readCount && !awaited.isEmpty());
        if (!awaited.isEmpty() || waiting.isEmpty() || !isDue(waiting.peek().record().storeTimestampMs()))
        {
            return null;
        }

        final Waiting next = waiting.remove();
        final RecordView record = next.record();
        if (0 == waitingCounts.decrementAndGet(next.queue()))
        {
            awaited.add(next.queue());
        }
        reader.release(next.queue().broker(), record);
        releasedCount++;

        final UnsafeBuffer key = new UnsafeBuffer(record.buffer(), record.keysOffset(), record.keysLength());
        return message.queueId(target.indexFor(next.queue().broker(), record.queueId(), key))
            .userFlag(record.userFlag()).tagHash(record.tagHash())
            .keys(record.buffer(), record.keysOffset(), record.keysLength())
            .properties(record.buffer(), record.propertiesOffset(), record.propertiesLength())
            .body(record.buffer(), record.bodyOffset(), record.bodyLength());
    }

    @Override
    public boolean isAtEnd()
    {
        return awaited.isEmpty() && waiting.isEmpty();
    }

    /** How well the spacing was kept. */
    public String summary()
    {
        return "replayed " + DurationConverter.text(lastMs - firstMs) + " in " + text(elapsedNs) +
            (Double.isInfinite(speed) ? "" : ", at most " + text(maxLateNs) + " late");
    }

    private void checkProgress(final boolean isStarved)
    {
        if (isStarved && !wasStarved)
        {
            starvedNs = System.nanoTime();
        }
        else if (isStarved && System.nanoTime() - starvedNs > PublishRun.STUCK_TIMEOUT_NS)
        {
            final Queue queue = awaited.iterator().next();
            final ErrorCode code = reader.fault(queue.broker());
            throw new CommandException(code, "the replay has stopped after " + releasedCount + " messages, because " +
                "queue " + queue.queueId() + " of broker " + queue.broker() + " cannot be read: " + code.sentence());
        }
        wasStarved = isStarved;
    }

    private void onMessage(final String broker, final RecordView record)
    {
        final Queue queue = new Queue(broker, record.queueId());
        waiting.add(new Waiting(queue, new StoredMessage(null, null, record).record()));
        waitingCounts.incrementAndGet(queue);
        awaited.remove(queue);
    }

    private boolean isDue(final long storedMs)
    {
        final long nowNs = System.nanoTime();
        if (!isStarted)
        {
            isStarted = true;
            startNs = nowNs;
            firstMs = storedMs;
        }

        final long lateNs = nowNs - startNs - (long)((storedMs - firstMs) * NS_PER_MS / speed);
        if (lateNs >= 0)
        {
            lastMs = storedMs;
            elapsedNs = nowNs - startNs;
            maxLateNs = Math.max(maxLateNs, lateNs);
        }
        return lateNs >= 0;
    }

    private static String text(final long durationNs)
    {
        return DurationConverter.text(TimeUnit.NANOSECONDS.toMillis(durationNs));
    }
}
