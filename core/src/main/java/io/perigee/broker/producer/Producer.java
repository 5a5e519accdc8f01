package io.perigee.broker.producer;

import io.perigee.protocol.ProducerSequence;

import java.util.Arrays;

/**
 * An idempotent producer: its epoch, and where its last sends are stored. A send is one message or one batch, named by
 * the sequence of its first message. The ring of sends grows up to {@link #NARROW_SENDS}, and the table widens it to
 * {@link #WIDE_SENDS} and then to {@link #MAX_SENDS} if it has room. A full ring forgets its oldest send. The sequences
 * in a ring rise, because a send that arrives after later ones is refused.
 */
public final class Producer
{
    /** Sends that are remembered at most. */
    static final int MAX_SENDS = ProducerSequence.MAX_GRANTED;
    static final int WIDE_SENDS = 4096;
    static final int NARROW_SENDS = ProducerSequence.MAX_UNANSWERED;
    /** Result of {@link #find(long)}: the send is not stored. */
    public static final int NOT_STORED = -1;
    /** Result of {@link #find(long)}: it is not known any more whether the send is stored. */
    public static final int FORGOTTEN = -2;

    static final int MIN_SENDS = 4;

    /** Sends for which a ring stays narrow, so that its copies cost little for each send. */
    private static final int NARROWED_SENDS = NARROW_SENDS / 2;
    private static final int FIELDS = 4;
    private static final int POSITION = 1;
    private static final int QUEUE_OFFSET = 2;
    private static final int LENGTHS = 3;

    /** Neighbours in the order of the last sends; kept by the table. */
    Producer older;
    Producer newer;

    private final long id;
    private int epoch;
    /** Four numbers for each send; a ring whose length is a power of two. */
    private long[] sends = new long[MIN_SENDS * FIELDS];
    private int first;
    private int count;
    private int sendsUntilWidening;
    /** Highest sequence that was stored; sends that were cut off the log since count too. */
    private long highestSequence;
    private long forgottenSequence;

    Producer(final long id, final int epoch, final long forgottenSequence)
    {
        this.id = id;
        begin(epoch, forgottenSequence);
    }

    public long id()
    {
        return id;
    }

    public int epoch()
    {
        return epoch;
    }

    /** The producer whose last send follows that of this one, null if there is none. */
    public Producer newer()
    {
        return newer;
    }

    /** Sends up to this sequence may be stored without being remembered. */
    public long forgottenSequence()
    {
        return forgottenSequence;
    }

    /** How many sends are remembered. */
    public int count()
    {
        return count;
    }

    /**
     * Find a send.
     *
     * @param sequence of its first message.
     * @return its index, {@link #NOT_STORED} or {@link #FORGOTTEN}.
     */
    public int find(final long sequence)
    {
        if (sequence > highestSequence)
        {
            return NOT_STORED;
        }
        int low = 0;
        int high = count - 1;
        while (low <= high)
        {
            final int middle = low + high >>> 1;
            if (sequence == sequence(middle))
            {
                return middle;
            }
            if (sequence > sequence(middle))
            {
                low = middle + 1;
            }
            else
            {
                high = middle - 1;
            }
        }

        return sequence > forgottenSequence ? NOT_STORED : FORGOTTEN;
    }

    /** Whether this send or a later one is stored. */
    public boolean hasPassed(final long sequence)
    {
        return count > 0 && sequence <= sequence(count - 1);
    }

    /** Sequence of the first message of a send; sends are numbered from the oldest, 0. */
    public long sequence(final int index)
    {
        return sends[at(index)];
    }

    /** Log position of the first record of a send. */
    public long position(final int index)
    {
        return sends[at(index) + POSITION];
    }

    /** Queue offset of the first message of a send. */
    public long queueOffset(final int index)
    {
        return sends[at(index) + QUEUE_OFFSET];
    }

    /** Length of the first record of a send. */
    public int recordLength(final int index)
    {
        return (int)sends[at(index) + LENGTHS];
    }

    /** End of the last record of a send. */
    public long endPosition(final int index)
    {
        return position(index) + (sends[at(index) + LENGTHS] >>> Integer.SIZE);
    }

    /** Start another epoch, with a table of the same length. */
    void begin(final int newEpoch, final long newForgottenSequence)
    {
        epoch = newEpoch;
        count = 0;
        sendsUntilWidening = 0;
        forgottenSequence = newForgottenSequence;
        highestSequence = newForgottenSequence;
    }

    void add(
        final long sequence,
        final long position,
        final long queueOffset,
        final int recordLength,
        final long endPosition)
    {
        assert !hasPassed(sequence) : "the sequences of a producer's sends rise";
        if (count == capacity())
        {
            makeRoom();
        }
        final int at = at(count);
        sends[at] = sequence;
        sends[at + POSITION] = position;
        sends[at + QUEUE_OFFSET] = queueOffset;
        sends[at + LENGTHS] = endPosition - position << Integer.SIZE | recordLength;
        count++;
        highestSequence = Math.max(highestSequence, sequence);
    }

    /** The last send continues with another record. */
    void extend(final long endPosition)
    {
        final int at = at(count - 1);
        sends[at + LENGTHS] = endPosition - sends[at + POSITION] << Integer.SIZE | (int)sends[at + LENGTHS];
    }

    /** Forget the sends that are cut off the log. */
    void cut(final long endPosition)
    {
        while (count > 0 && position(count - 1) >= endPosition)
        {
            count--;
        }
    }

    int narrowCapacity()
    {
        return Math.min(NARROW_SENDS, capacity());
    }

    /** The room that the ring takes beyond that of a narrow one. */
    int extraCapacity()
    {
        return capacity() - narrowCapacity();
    }

    /** Whether the next send would displace one, although the ring may be longer. */
    boolean needsWidening(final int window)
    {
        return count == capacity() && count >= NARROW_SENDS && count < window && 0 == sendsUntilWidening;
    }

    /** Position of the last send, or -1. */
    long lastPosition()
    {
        return 0 == count ? -1 : position(count - 1);
    }

    /** Position of the first send that a narrowed ring still has when it may be widened again, or -1. */
    long narrowedPosition()
    {
        final int index = count - (NARROW_SENDS - NARROWED_SENDS);
        return index < 0 ? -1 : position(index);
    }

    /**
     * Widen or narrow the ring.
     *
     * @param spare ring that is used if it has that length; may be null.
     * @return the former ring.
     */
    long[] resize(final int newCapacity, final long[] spare)
    {
        while (count > newCapacity)
        {
            forgetOldest();
        }
        sendsUntilWidening = newCapacity < capacity() ? NARROWED_SENDS : 0;

        final long[] former = sends;
        final int start = at(0);
        final int lengthToEnd = Math.min(count * FIELDS, former.length - start);
        sends = null != spare && newCapacity * FIELDS == spare.length ? spare : new long[newCapacity * FIELDS];
        System.arraycopy(former, start, sends, 0, lengthToEnd);
        System.arraycopy(former, 0, sends, lengthToEnd, count * FIELDS - lengthToEnd);
        first = 0;
        return former;
    }

    private int capacity()
    {
        return sends.length / FIELDS;
    }

    private void makeRoom()
    {
        if (count >= NARROW_SENDS)
        {
            forgetOldest();
            sendsUntilWidening = Math.max(0, sendsUntilWidening - 1);
            return;
        }
        final int split = at(0);
        final long[] longer = Arrays.copyOfRange(sends, split, split + 2 * sends.length);
        System.arraycopy(sends, 0, longer, sends.length - split, split);
        sends = longer;
        first = 0;
    }

    private void forgetOldest()
    {
        forgottenSequence = Math.max(forgottenSequence, sequence(0));
        first++;
        count--;
    }

    private int at(final int index)
    {
        return (first + index & capacity() - 1) * FIELDS;
    }
}
