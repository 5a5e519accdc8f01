package io.perigee.broker.metadata;

import org.agrona.collections.Long2ObjectHashMap;

/**
 * The idempotent producers that have sent last, as far as their sends fit a limit. One owner.
 */
public final class ProducerTable
{
    /** Room for this many sends, of 32 bytes each, is shared by all producers. */
    private static final int MAX_SENDS = 1024 * Producer.MAX_SENDS;
    private static final long NONE_FORGOTTEN = -1;

    private final Long2ObjectHashMap<Producer> producers = new Long2ObjectHashMap<>();
    private final int maxSends;
    private int capacity;
    private Producer oldest;
    private Producer newest;

    ProducerTable()
    {
        this(MAX_SENDS);
    }

    ProducerTable(final int maxSends)
    {
        this.maxSends = maxSends;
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
        return capacity > maxSends / 2;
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
        final Producer producer = begin(producerId, epoch, isIncomplete() ? sequence - 1 : NONE_FORGOTTEN);
        final int capacityBefore = producer.capacity();
        producer.add(sequence, position, queueOffset, recordLength, endPosition);
        capacity += producer.capacity() - capacityBefore;
        while (capacity > maxSends && oldest != newest)
        {
            remove(oldest);
        }
    }

    /**
     * A producer of an epoch is about to send. It becomes the newest.
     *
     * @param forgottenSequence if it is new: sends up to this sequence may be stored all the same.
     */
    public Producer begin(final long producerId, final int epoch, final long forgottenSequence)
    {
        Producer producer = null != newest && producerId == newest.id() ? newest : producers.get(producerId);
        if (null == producer)
        {
            producer = new Producer(producerId, epoch, forgottenSequence);
            producers.put(producerId, producer);
            capacity += producer.capacity();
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

    /** The last send that was added continues with another record. */
    void extendLast(final long endPosition)
    {
        newest.extend(endPosition);
    }

    /**
     * Forget the sends that are cut off the log.
     *
     * @param endPosition of the log.
     */
    public void cut(final long endPosition)
    {
        for (Producer producer = oldest; null != producer; producer = producer.newer)
        {
            producer.cut(endPosition);
        }
    }

    private void remove(final Producer producer)
    {
        unlink(producer);
        producers.remove(producer.id());
        capacity -= producer.capacity();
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
