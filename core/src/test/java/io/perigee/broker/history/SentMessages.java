package io.perigee.broker.history;

import io.perigee.client.OutgoingMessage;
import io.perigee.journal.record.PropertiesCodec;
import io.perigee.journal.record.RecordView;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.Arrays;
import java.util.BitSet;

/**
 * The sent messages and their outcomes. A message can be sent several times under the same id.
 */
public final class SentMessages
{
    /** An unknown offset or position. */
    public static final long UNKNOWN = -1;

    private static final int INITIAL_CAPACITY = 1024;

    private final MutableDirectBuffer keys = new ExpandableArrayBuffer();
    private final MutableDirectBuffer body = new ExpandableArrayBuffer();
    private final MutableDirectBuffer properties = new ExpandableArrayBuffer();
    private final BitSet withUniqueId = new BitSet();
    private int[] queues = new int[INITIAL_CAPACITY];
    private int[] bodyLengths = new int[INITIAL_CAPACITY];
    private int[] keysLengths = new int[INITIAL_CAPACITY];
    private int[] attempts = new int[INITIAL_CAPACITY];
    private long[] batches = new long[INITIAL_CAPACITY];
    private int[] eras = new int[INITIAL_CAPACITY];
    private int[] senders = new int[INITIAL_CAPACITY];
    private long[] queueOffsets = new long[INITIAL_CAPACITY];
    private long[] positions = new long[INITIAL_CAPACITY];
    private Outcome[] outcomes = new Outcome[INITIAL_CAPACITY];
    private final boolean areClassic;
    private int count;

    /**
     * No messages.
     *
     * @param areClassic whether classic producers send them: see {@link History#ofClassicProducers(int)}.
     */
    SentMessages(final boolean areClassic)
    {
        this.areClassic = areClassic;
    }

    /**
     * Add a message that is not sent yet.
     *
     * @return its id, from 1.
     */
    public long add(final int queue, final int keysLength, final int bodyLength)
    {
        final int index = ++count;
        if (index == queues.length)
        {
            grow();
        }

        queues[index] = queue;
        keysLengths[index] = keysLength;
        bodyLengths[index] = bodyLength;
        queueOffsets[index] = UNKNOWN;
        positions[index] = UNKNOWN;
        outcomes[index] = Outcome.NONE;
        return index;
    }

    /** Write the content that follows from an id, without topic and queue. */
    public OutgoingMessage fill(final OutgoingMessage message, final long id)
    {
        MessageContent.writeKeys(keys, 0, id, keysLength(id));
        MessageContent.writeBody(body, 0, id, bodyLength(id));
        return message.clear()
            .tagHash(MessageContent.tagHash(modelId(id)))
            .userFlag(MessageContent.userFlag(modelId(id)))
            .keys(keys, 0, keysLength(id))
            .properties(properties, 0, writeProperties(id))
            .body(body, 0, bodyLength(id));
    }

    /** Before its first send: let a message resemble its neighbours, so that a broker can pack them. */
    public void giveUniqueId(final long id)
    {
        withUniqueId.set((int)id);
    }

    /** The difference between a record and the message of an id; null if there is none. */
    String fault(final RecordView record, final long id)
    {
        final int length = areClassic ? record.propertiesLength() : writeProperties(id);
        final String fault = MessageContent.fault(record, id, modelId(id), keysLength(id), length, bodyLength(id));

        return null != fault || !withUniqueId.get((int)id) || new UnsafeBuffer(properties, 0, length).equals(
            new UnsafeBuffer(record.buffer(), record.propertiesOffset(), length)) ? fault : "properties differ";
    }

    SentMessages copy()
    {
        final SentMessages copy = new SentMessages(areClassic);
        copy.queues = queues.clone();
        copy.bodyLengths = bodyLengths.clone();
        copy.keysLengths = keysLengths.clone();
        copy.attempts = attempts.clone();
        copy.batches = batches.clone();
        copy.eras = eras.clone();
        copy.senders = senders.clone();
        copy.queueOffsets = queueOffsets.clone();
        copy.positions = positions.clone();
        copy.outcomes = outcomes.clone();
        copy.withUniqueId.or(withUniqueId);
        copy.count = count;
        return copy;
    }

    public int count()
    {
        return count;
    }

    public boolean isKnown(final long id)
    {
        return id > 0 && id <= count;
    }

    boolean areClassic()
    {
        return areClassic;
    }

    /** Whether a queue may have a message. */
    boolean mayBeIn(final long id, final int queue)
    {
        return areClassic || queue == queue(id);
    }

    public int queue(final long id)
    {
        return queues[(int)id];
    }

    public int bodyLength(final long id)
    {
        return bodyLengths[(int)id];
    }

    public int keysLength(final long id)
    {
        return keysLengths[(int)id];
    }

    public int attempts(final long id)
    {
        return attempts[(int)id];
    }

    /** First message of the batch that a message was first sent in; 0 if it was sent alone. */
    public long batch(final long id)
    {
        return batches[(int)id];
    }

    /** Messages are about to be sent as a batch. */
    public void onBatch(final long[] ids)
    {
        for (final long id : ids)
        {
            batches[(int)id] = ids[0];
        }
    }

    /** The sender whose messages have the order of their ids in every queue; 0 if that does not matter. */
    int sender(final long id)
    {
        return senders[(int)id];
    }

    /**
     * A message must not be stored after a later one of the same sender in the same queue.
     *
     * @param sender above 0.
     */
    public void keepOrder(final long id, final int sender)
    {
        senders[(int)id] = sender;
    }

    public Outcome outcome(final long id)
    {
        return outcomes[(int)id];
    }

    /** Life of the broker in which the message was acknowledged. */
    public int era(final long id)
    {
        return eras[(int)id];
    }

    public long queueOffset(final long id)
    {
        return queueOffsets[(int)id];
    }

    public long position(final long id)
    {
        return positions[(int)id];
    }

    public void onSent(final long id)
    {
        attempts[(int)id]++;
        outcomes[(int)id] = Outcome.PENDING;
    }

    public void onAcknowledged(
        final long id, final int era, final int queue, final long queueOffset, final long position)
    {
        final int index = (int)id;
        queues[index] = queue;
        outcomes[index] = Outcome.ACKNOWLEDGED;
        eras[index] = era;
        queueOffsets[index] = queueOffset;
        positions[index] = position;
    }

    public void onOutcome(final long id, final Outcome outcome)
    {
        outcomes[(int)id] = outcome;
    }

    private long modelId(final long id)
    {
        return withUniqueId.get((int)id) ? MessageContent.modelOf(id) : id;
    }

    /** Returns their length. */
    private int writeProperties(final long id)
    {
        return withUniqueId.get((int)id) ?
            PropertiesCodec.append(properties, 0, 0, "UNIQ_KEY", MessageContent.uniqueId(id)) : 0;
    }

    private void grow()
    {
        final int capacity = queues.length * 2;
        queues = Arrays.copyOf(queues, capacity);
        keysLengths = Arrays.copyOf(keysLengths, capacity);
        bodyLengths = Arrays.copyOf(bodyLengths, capacity);
        attempts = Arrays.copyOf(attempts, capacity);
        batches = Arrays.copyOf(batches, capacity);
        eras = Arrays.copyOf(eras, capacity);
        senders = Arrays.copyOf(senders, capacity);
        queueOffsets = Arrays.copyOf(queueOffsets, capacity);
        positions = Arrays.copyOf(positions, capacity);
        outcomes = Arrays.copyOf(outcomes, capacity);
    }

    /** Outcome of a message for its publisher. */
    public enum Outcome
    {
        /** Never sent. A reader must not see it. */
        NONE,
        /** Sent, without an answer yet. */
        PENDING,
        /** Sent, without an answer for ever: it is stored or not. */
        UNKNOWN,
        /** Refused. A reader must not see it. */
        REFUSED,
        /** Acknowledged. */
        ACKNOWLEDGED
    }
}
