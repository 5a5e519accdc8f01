package io.perigee.broker.history;

import io.perigee.broker.history.SentMessages.Outcome;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import org.agrona.collections.Int2IntCounterMap;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The oracle: everything that publishers and readers have observed, and its rules.
 * <ul>
 * <li>Every message that is read was sent, with the same content.</li>
 * <li>An offset of a queue always contains the same message, the acknowledged one, for all readers.</li>
 * <li>Offsets are dense.</li>
 * <li>A message is stored at most as often as it was sent.</li>
 * <li>A batch is stored as a whole or not at all.</li>
 * <li>The messages of a sender to a queue are stored in the order in which they were sent.</li>
 * </ul>
 * Messages may be missing after retention. A broker in async flush may lose the end of its log with the power, but
 * nothing below its durable position and nothing in the middle.
 */
public final class History
{
    private final boolean isSync;
    private final SentMessages sent;
    private final QueueHistory[] queues;
    private final List<PowerLoss> powerLosses = new ArrayList<>();
    private int era = 1;
    private long acknowledgedCount;
    private long endPosition;
    private long readCount;

    /**
     * An empty history.
     *
     * @param isSync     whether the broker acknowledges only durable messages.
     * @param queueCount number of queues of all topics.
     */
    public History(final boolean isSync, final int queueCount)
    {
        this(isSync, queueCount, new SentMessages(false));
    }

    private History(final boolean isSync, final int queueCount, final SentMessages sent)
    {
        this.isSync = isSync;
        this.sent = sent;
        queues = new QueueHistory[queueCount];
        Arrays.setAll(queues, (queue) -> new QueueHistory());
    }

    private History(final History other)
    {
        isSync = other.isSync;
        sent = other.sent.copy();
        queues = Arrays.stream(other.queues).map(QueueHistory::copy).toArray(QueueHistory[]::new);
        powerLosses.addAll(other.powerLosses);
        era = other.era;
        acknowledgedCount = other.acknowledgedCount;
        endPosition = other.endPosition;
        readCount = other.readCount;
    }

    /**
     * An empty history of classic producers: they choose the queue of each message, also again for a retry, and add
     * properties.
     */
    public static History ofClassicProducers(final int queueCount)
    {
        return new History(true, queueCount, new SentMessages(true));
    }

    /** A copy that grows independently. */
    public History copy()
    {
        return new History(this);
    }

    /** The highest known position of a message. */
    public long endPosition()
    {
        return endPosition;
    }

    public SentMessages sent()
    {
        return sent;
    }

    public long acknowledgedCount()
    {
        return acknowledgedCount;
    }

    public long readCount()
    {
        return readCount;
    }

    public QueueHistory queue(final int queue)
    {
        return queues[queue];
    }

    /** Number of the current life of the broker, from 1. */
    public int era()
    {
        return era;
    }

    /** Whether the broker may lose messages that it has acknowledged in a life. */
    public boolean mayForget(final int ofEra)
    {
        return !isSync && !powerLosses.isEmpty() && powerLosses.get(powerLosses.size() - 1).era >= ofEra;
    }

    /**
     * The broker has died.
     *
     * @param isPowerLoss     whether data that was not forced may be lost.
     * @param durablePosition that it has published.
     */
    public void onBrokerDied(final boolean isPowerLoss, final long durablePosition)
    {
        if (isPowerLoss)
        {
            powerLosses.add(new PowerLoss(era, durablePosition));
        }

        era++;
    }

    /**
     * A message was acknowledged.
     *
     * @param id          of the message.
     * @param queueOffset of the message.
     * @param position    of its record, or {@link SentMessages#UNKNOWN}.
     * @param ofEra       life of the broker in which it was sent and stored.
     */
    public void onAcknowledged(final long id, final long queueOffset, final long position, final int ofEra)
    {
        onAcknowledged(id, sent.queue(id), queueOffset, position, ofEra);
    }

    /** A message of a classic producer was acknowledged in a queue. */
    public void onAcknowledged(
        final long id, final int queue, final long queueOffset, final long position, final int ofEra)
    {
        if (Outcome.PENDING != sent.outcome(id))
        {
            throw violation("message " + id + " was acknowledged when it was " + sent.outcome(id));
        }

        place(queue, queueOffset, id, 0, position, ofEra);
        sent.onAcknowledged(id, ofEra, queue, queueOffset, position);
        acknowledgedCount++;
    }

    /**
     * A record was delivered.
     *
     * @param queue  of the reader.
     * @param record that was delivered.
     * @param ofEra  life of the broker that has sent it, or an earlier one.
     * @return id of the message.
     */
    public long onRead(final int queue, final RecordView record, final int ofEra)
    {
        final long id = MessageContent.idOf(record);
        if (RecordType.MESSAGE != record.type() || !sent.isKnown(id) || Outcome.NONE == sent.outcome(id))
        {
            throw violation("phantom: message " + id + " was never sent, but is read from queue " + queue + " offset " +
                record.queueOffset());
        }

        if (Outcome.REFUSED == sent.outcome(id) || !sent.mayBeIn(id, queue))
        {
            throw violation("message " + id + " was sent to queue " + sent.queue(id) + " and is " +
                sent.outcome(id) + ", but is read from queue " + queue + " offset " + record.queueOffset());
        }

        final String fault = sent.fault(record, id);
        if (null != fault)
        {
            throw violation("message " + id + " is not what was sent: " + fault);
        }

        place(queue, record.queueOffset(), id, record.term(), record.position(), ofEra);
        readCount++;
        return id;
    }

    /**
     * The broker has reported the end of a queue, which does not grow any more. Known offsets after it are lost.
     *
     * @param queue     that ends.
     * @param maxOffset next offset.
     */
    public void onEnd(final int queue, final long maxOffset)
    {
        final QueueHistory history = queues[queue];
        for (long offset = maxOffset; offset < history.length(); offset++)
        {
            if (0 != history.id(offset) && !mayForget(history.era(offset)))
            {
                throw violation("queue " + queue + " ends at " + maxOffset + " but had " + history.length());
            }
        }

        history.cut(maxOffset);
    }

    /**
     * Check the end of a run, after every queue was read completely.
     *
     * @param maxOffsets next offset of every queue.
     */
    public void verify(final long[] maxOffsets)
    {
        final int[] occurrences = new int[sent.count() + 1];
        for (int queue = 0; queue < queues.length; queue++)
        {
            onEnd(queue, maxOffsets[queue]);
            verifyQueue(queue, maxOffsets[queue], occurrences);
        }

        for (int id = 1; id <= sent.count(); id++)
        {
            if (occurrences[id] > sent.attempts(id))
            {
                throw violation("message " + id + " is stored " + occurrences[id] + " times and was sent " +
                    sent.attempts(id) + " times");
            }

            final int first = (int)sent.batch(id);
            if (0 != first && 1 == sent.attempts(id) && 1 == sent.attempts(first) &&
                occurrences[id] != occurrences[first] && 0 == queues[sent.queue(id)].minOffset())
            {
                throw violation("message " + id + " is stored " + occurrences[id] + " times, and message " + first +
                    " of the same batch " + occurrences[first] + " times");
            }

            if (0 == occurrences[id] && Outcome.ACKNOWLEDGED == sent.outcome(id) && !mayForget(sent.era(id)) &&
                sent.queueOffset(id) >= queues[sent.queue(id)].minOffset())
            {
                throw violation("message " + id + " was acknowledged at queue " + sent.queue(id) + " offset " +
                    sent.queueOffset(id) + " and is lost");
            }
        }

        powerLosses.forEach(this::verifyPrefix);
    }

    private void verifyQueue(final int queue, final long maxOffset, final int[] occurrences)
    {
        final QueueHistory history = queues[queue];
        final Int2IntCounterMap lastIds = new Int2IntCounterMap(0);
        for (long offset = 0; offset < maxOffset; offset++)
        {
            if (0 == history.term(offset) && offset >= history.minOffset())
            {
                throw violation(
                    "offset " + offset + " of queue " + queue + " with its " + maxOffset + " was never read");
            }

            final int id = (int)history.id(offset);
            final int sender = sent.sender(id);
            if (0 != sender && lastIds.put(sender, id) > id)
            {
                throw violation("message " + id + " is stored at queue " + queue + " offset " + offset +
                    ", after a message that its producer sent later");
            }

            occurrences[id]++;
        }
    }

    /** A power loss destroys only the end of the log, above the durable position. */
    private void verifyPrefix(final PowerLoss powerLoss)
    {
        long firstLost = Long.MAX_VALUE;
        long lastKept = -1;
        for (long id = 1; id <= sent.count(); id++)
        {
            // A message that was sent twice may be lost once without a trace.
            final boolean isWitness = Outcome.ACKNOWLEDGED == sent.outcome(id) && powerLoss.era == sent.era(id) &&
                1 == sent.attempts(id) && SentMessages.UNKNOWN != sent.position(id);
            if (isWitness)
            {
                final QueueHistory history = queues[sent.queue(id)];
                final long offset = sent.queueOffset(id);
                if (id != history.id(offset))
                {
                    firstLost = Math.min(firstLost, sent.position(id));
                }
                else if (offset >= history.minOffset() || history.era(offset) > powerLoss.era)
                {
                    // Retention may have removed what took the place of a lost message before anybody read it.
                    lastKept = Math.max(lastKept, sent.position(id));
                }
            }
        }

        if (lastKept > firstLost || powerLoss.durablePosition > firstLost)
        {
            throw violation("a power loss took back position " + firstLost + ", kept " + lastKept +
                " and had made durable up to " + powerLoss.durablePosition);
        }
    }

    private void place(
        final int queue, final long offset, final long id, final long term, final long position, final int ofEra)
    {
        endPosition = Math.max(endPosition, position);
        final QueueHistory history = queues[queue];
        final long known = history.id(offset);
        final long knownTerm = history.term(offset);
        final long knownPosition = history.position(offset);
        final boolean isSame = known == id && (0 == term || 0 == knownTerm || term == knownTerm) &&
            (SentMessages.UNKNOWN == position || SentMessages.UNKNOWN == knownPosition || position == knownPosition);
        if (isSame)
        {
            history.put(offset, id, Math.max(term, knownTerm), Math.max(position, knownPosition),
                Math.max(ofEra, history.era(offset)));
        }
        else if (0 == known)
        {
            history.put(offset, id, term, position, ofEra);
        }
        else if (mayForget(history.era(offset)) && ofEra >= history.era(offset) && (0 == term || term > knownTerm))
        {
            history.cut(offset);
            history.put(offset, id, term, position, ofEra);
        }
        else if (!mayForget(ofEra) || ofEra >= history.era(offset))
        {
            throw violation("offset " + offset + " of queue " + queue + " held message " + known + " of term " +
                knownTerm + " at position " + knownPosition + " and now holds " + id + " of term " + term +
                " at " + position);
        }
    }

    private static AssertionError violation(final String text)
    {
        return new AssertionError(text);
    }

    /** A power loss: the life that it has ended, and the durable position. */
    private record PowerLoss(int era, long durablePosition)
    {
    }
}
