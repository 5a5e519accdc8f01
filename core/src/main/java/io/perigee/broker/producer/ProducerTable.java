package io.perigee.broker.producer;

import io.perigee.broker.metadata.ReplicatedTable;
import io.perigee.broker.metadata.RowReader;
import io.perigee.broker.metadata.RowType;
import io.perigee.broker.metadata.RowWriter;
import io.perigee.broker.timer.TimerTable;
import io.perigee.journal.record.BatchLayout;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.FeedLayout;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The idempotent producers that have sent last, as far as their sends fit a limit. A full table drops its oldest sends:
 * it narrows the ring of the slowest producer, or forgets the one that was silent for longest. One owner.
 * <p>
 * A ring widens up to the table's {@link #window()}. The widest rings are for a few busy producers: many would narrow
 * each other's rings, and their windows together keep the disk busy anyway.
 * <pre>
 *   row PRODUCER   id: epoch; producerId i64, forgottenSequence i64, for each send: sequence i64, position i64,
 *                  queueOffset i64, length of the first record i32, length of all its records i32
 * </pre>
 * Producers stand in the order of their last sends, each with one row or more. An incomplete table starts with a row
 * of the id -1 without sends, because the restored one may be larger, or have shorter rings.
 */
public final class ProducerTable implements ReplicatedTable
{
    /** Room for this many sends, of 32 bytes each, is shared by all producers. */
    public static final int MAX_SENDS = 1024 * Producer.NARROW_SENDS;
    /** The busy producers are counted after so many sends. */
    private static final int SENDS_PER_REVIEW = Producer.MAX_SENDS;
    /** A producer is busy if this much of the log, up to its end, holds half a narrow ring of its sends. */
    private static final long BUSY_LENGTH = 256L * 1024 * 1024;
    private static final int SENDS_PER_ROW = 128;
    private static final long NONE_FORGOTTEN = -1;
    /** The ids from this one to 0 mark the messages of timers, transactions and feeds, or those without a producer. */
    private static final long LOWEST_RESERVED_ID = FeedLayout.STATUS_ID;
    /** No client may use it. */
    private static final long INCOMPLETE_ID = TimerTable.PRODUCER_ID;

    private final Long2ObjectHashMap<Producer> producers = new Long2ObjectHashMap<>();
    private final ArrayList<Producer> widened = new ArrayList<>();
    private final int maxSends;
    /** Of all rings, if they were narrow. */
    private int capacity;
    /** The room that the widened rings take beyond {@link #capacity}. */
    private int extraCapacity;
    private int sendsUntilReview = SENDS_PER_REVIEW;
    private volatile int window;
    /** A full table narrows one ring for each that it widens, and then allocates none. */
    private long[] spareRing;
    private Producer oldest;
    private Producer newest;
    /** Whether the next message continues the send of the one before. */
    private boolean isInBatch;
    /** Whether the next messages are one send even in a batch record: a batch, or a step without inputs. */
    private boolean isOneSend;
    private boolean wasIncomplete;

    public ProducerTable()
    {
        this(MAX_SENDS);
    }

    public ProducerTable(final int maxSends)
    {
        this.maxSends = maxSends;
        this.window = windowFor(1);
    }

    /**
     * Find a producer.
     *
     * @param producerId from a frame.
     * @return null if it has sent nothing, or nothing for so long that it is forgotten.
     */
    public Producer get(final long producerId)
    {
        return producers.get(producerId);
    }

    /** Whether producers may have been forgotten. */
    public boolean isIncomplete()
    {
        // A producer that is forgotten takes much less than half of the table with it.
        return wasIncomplete || capacity > maxSends / 2;
    }

    /** The number of sends that the table now remembers for a busy producer. Any thread. */
    public int window()
    {
        return window;
    }

    /** The producer whose last send is the oldest, null if there is none. */
    public Producer oldest()
    {
        return oldest;
    }

    /**
     * A send was stored.
     *
     * @param producerId   of its producer.
     * @param epoch        not older than the one that is known.
     * @param sequence     of its first message.
     * @param position     of its first record.
     * @param queueOffset  of its first message.
     * @param recordLength of its first record.
     * @param endPosition  of its last record.
     */
    public void add(
        final long producerId,
        final int epoch,
        final long sequence,
        final long position,
        final long queueOffset,
        final int recordLength,
        final long endPosition)
    {
        enter(producerId, epoch, sequence, position, queueOffset, recordLength, endPosition);
        if (0 == --sendsUntilReview)
        {
            reviewWindow(position);
        }
    }

    @Override
    public boolean appliesMessages()
    {
        return true;
    }

    @Override
    public void apply(final RecordView record, final long position)
    {
        final int type = record.type();
        if (!RecordType.isOfQueues(type) && RecordType.HALF != type)
        {
            if (RecordType.TIMER == type)
            {
                applyTimer(record, position);
            }
            // A leader applies no messages, and of the offsets of its steps only those that have rows.
            isOneSend |= RecordType.OFFSETS == type && 0 == record.bodyLength() &&
                RecordLayout.isBatchContinued(record.buffer(), record.offset());
            return;
        }

        final long producerId = record.producerId();
        if (producerId > 0 || producerId < LOWEST_RESERVED_ID)
        {
            final long endPosition = position + record.length();
            if (RecordType.isBatch(type))
            {
                applyBatchRecord(record, position);
            }
            else if (isInBatch)
            {
                newest.extend(endPosition);
            }
            else
            {
                add(producerId, record.producerEpoch(), record.producerSequence(),
                    position, record.queueOffset(), record.length(), endPosition);
            }
        }
        isInBatch = RecordLayout.isBatchContinued(record.buffer(), record.offset());
        isOneSend = false;
    }

    @Override
    public void revert(final RecordView record, final long position)
    {
        final boolean isSend = RecordType.isOfQueues(record.type()) || RecordType.TIMER == record.type() ||
            RecordType.HALF == record.type();
        final Producer producer = isSend ? producers.get(record.producerId()) : null;
        if (null != producer)
        {
            producer.cut(position);
        }
    }

    @Override
    public void writeRows(final RowWriter rows)
    {
        if (isIncomplete())
        {
            rows.add(List.of(new Producer(INCOMPLETE_ID, 0, NONE_FORGOTTEN)), (mark) -> write(mark, rows));
        }
        rows.add(Stream.iterate(oldest, Objects::nonNull, Producer::newer)::iterator,
            (final Producer producer) -> write(producer, rows));
    }

    @Override
    public boolean readRow(final RowReader row)
    {
        if (RowType.PRODUCER != row.type())
        {
            return false;
        }

        final long producerId = row.getLong();
        row.check(0 != producerId);
        final long forgottenSequence = row.getLong();
        if (INCOMPLETE_ID == producerId)
        {
            wasIncomplete = true;
            return true;
        }

        begin(producerId, row.id(), forgottenSequence);
        while (row.hasMore())
        {
            final long sequence = row.getLong();
            final long position = row.getLong();
            final long queueOffset = row.getLong();
            final int recordLength = row.getInt();
            final int length = row.getInt();
            row.check(position >= 0 && queueOffset >= 0 && recordLength > 0 && recordLength <= length);
            enter(producerId, row.id(), sequence, position, queueOffset, recordLength, position + length);
        }

        return true;
    }

    private static void write(final Producer producer, final RowWriter rows)
    {
        int send = 0;
        do
        {
            rows.row(RowType.PRODUCER, producer.epoch()).putLong(producer.id()).putLong(producer.forgottenSequence());
            for (final int end = Math.min(producer.count(), send + SENDS_PER_ROW); send < end; send++)
            {
                final long position = producer.position(send);
                rows.putLong(producer.sequence(send)).putLong(position).putLong(producer.queueOffset(send))
                    .putInt(producer.recordLength(send)).putInt((int)(producer.endPosition(send) - position));
            }
        }
        while (send < producer.count());
    }

    /** As {@link #add}, without a review of the window: the sends of a snapshot are not in the order of the log. */
    private void enter(
        final long producerId,
        final int epoch,
        final long sequence,
        final long position,
        final long queueOffset,
        final int recordLength,
        final long endPosition)
    {
        final Producer producer = begin(producerId, epoch, isIncomplete() ? sequence - 1 : NONE_FORGOTTEN);
        if (producer.needsWidening(window) && (producer.count() < Producer.WIDE_SENDS || isBusy(producer, position)))
        {
            sendsUntilReview = 1;
            resize(producer, producer.count() < Producer.WIDE_SENDS ? Producer.WIDE_SENDS : Producer.MAX_SENDS);
        }
        final int capacityBefore = producer.narrowCapacity();
        producer.add(sequence, position, queueOffset, recordLength, endPosition);
        capacity += producer.narrowCapacity() - capacityBefore;
        while (capacity + extraCapacity > maxSends && oldest != newest)
        {
            shrink();
        }
    }

    /** A leader has entered this send when it appended it, and perhaps later ones. */
    private void applyTimer(final RecordView record, final long position)
    {
        final Producer producer = producers.get(record.producerId());
        final boolean isEntered =
            null != producer && producer.count() > 0 && producer.position(producer.count() - 1) >= position;
        if (0 != record.producerId() && !isEntered)
        {
            add(record.producerId(), record.producerEpoch(), record.producerSequence(),
                position, record.queueOffset(), record.length(), position + record.length());
        }
    }

    private void applyBatchRecord(final RecordView record, final long position)
    {
        final DirectBuffer buffer = record.buffer();
        final long producerId = record.producerId();
        final int epoch = record.producerEpoch();
        final int length = record.length();
        long sequence = record.producerSequence();
        int distance = record.bodyOffset() - record.offset();
        while (distance < length)
        {
            final int entry = record.offset() + distance;
            final int entryLength = BatchLayout.entryLength(buffer, entry);
            final long queueOffset = BatchLayout.queueOffset(buffer, record.offset(), entry);
            add(producerId, epoch, sequence, position + distance, queueOffset, entryLength, position + length);
            sequence++;
            distance = isOneSend ? length : distance + entryLength;
        }
    }

    /**
     * A producer of an epoch is about to send. It becomes the newest.
     *
     * @param forgottenSequence if it is new: sends up to this sequence may be stored all the same.
     */
    private Producer begin(final long producerId, final int epoch, final long forgottenSequence)
    {
        Producer producer = null != newest && producerId == newest.id() ? newest : producers.get(producerId);
        if (null == producer)
        {
            producer = new Producer(producerId, epoch, forgottenSequence);
            producers.put(producerId, producer);
            capacity += producer.narrowCapacity();
            append(producer);
        }
        else if (newest != producer)
        {
            unlink(producer);
            append(producer);
        }
        if (producer.epoch() != epoch)
        {
            producer.begin(epoch, NONE_FORGOTTEN);
        }
        return producer;
    }

    private void shrink()
    {
        Producer slowest = null;
        for (int i = 0; i < widened.size(); i++)
        {
            final Producer producer = widened.get(i);
            if (Producer.NARROW_SENDS + producer.extraCapacity() > window)
            {
                resize(producer, window);
                return;
            }
            slowest = null == slowest || producer.narrowedPosition() < slowest.narrowedPosition() ? producer : slowest;
        }

        // Without the oldest producer the table must count as incomplete, or a repeat of its would be stored again.
        final boolean mayForget = capacity - oldest.narrowCapacity() > maxSends / 8 * 5;
        if (null == slowest || mayForget && oldest.lastPosition() < slowest.narrowedPosition())
        {
            remove(oldest);
        }
        else
        {
            resize(slowest, Producer.NARROW_SENDS);
        }
    }

    private void resize(final Producer producer, final int newCapacity)
    {
        extraCapacity -= producer.extraCapacity();
        spareRing = producer.resize(newCapacity, spareRing);
        extraCapacity += producer.extraCapacity();
        widened.remove(producer);
        if (newCapacity > Producer.NARROW_SENDS)
        {
            widened.add(producer);
        }
    }

    /** The widest rings are allowed if those of all busy producers fit beside the producers that shrink() keeps. */
    private int windowFor(final int busyCount)
    {
        return busyCount <= maxSends / 8 * 3 / Producer.MAX_SENDS ? Producer.MAX_SENDS : Producer.WIDE_SENDS;
    }

    private static boolean isBusy(final Producer producer, final long position)
    {
        return producer.narrowedPosition() >= Math.max(0, position - BUSY_LENGTH);
    }

    private void reviewWindow(final long position)
    {
        int busyCount = 0;
        for (int i = 0; i < widened.size(); i++)
        {
            busyCount += isBusy(widened.get(i), position) ? 1 : 0;
        }
        window = windowFor(busyCount);
        sendsUntilReview = SENDS_PER_REVIEW;
    }

    /** Its ring is narrow: the narrowed position of a wide one is not after its last position. */
    private void remove(final Producer producer)
    {
        unlink(producer);
        producers.remove(producer.id());
        capacity -= producer.narrowCapacity();
    }

    private void append(final Producer producer)
    {
        producer.older = newest;
        producer.newer = null;
        if (null == newest)
        {
            oldest = producer;
        }
        else
        {
            newest.newer = producer;
        }
        newest = producer;
    }

    private void unlink(final Producer producer)
    {
        if (null == producer.older)
        {
            oldest = producer.newer;
        }
        else
        {
            producer.older.newer = producer.newer;
        }
        if (null == producer.newer)
        {
            newest = producer.older;
        }
        else
        {
            producer.newer.older = producer.older;
        }
    }
}
