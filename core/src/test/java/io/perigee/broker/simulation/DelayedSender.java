package io.perigee.broker.simulation;

import io.perigee.client.OutgoingMessage;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Sends delayed messages to one queue, recalls some, and reads the queue. Each stored message that is not recalled must
 * be delivered once, not early, and in the order of the due times.
 */
final class DelayedSender implements ClientProcess.Program
{
    static final String TOPIC = "delayed";
    static final int MAX_DELAY_MS = 9_000;

    private static final Set<ErrorCode> REFUSALS = Set.of(ErrorCode.DELAY_UNSUPPORTED, ErrorCode.RECALL_TOO_LATE,
        ErrorCode.STORAGE_FULL, ErrorCode.SLAVES_BEHIND, ErrorCode.SESSION_EXPIRED, ErrorCode.TOO_MUCH_WAITING);

    private static final class Sent
    {
        long earliestNs;
        long dueTime;
        long position;
        boolean isStored;
        boolean isRecalled;
        boolean isRead;
    }

    private final SimulatedSet set;
    private final RandomGenerator random;
    private final List<Sent> messages = new ArrayList<>();
    private final List<Sent> read = new ArrayList<>();
    private final Long2ObjectHashMap<Sent> sends = new Long2ObjectHashMap<>();
    private final Long2ObjectHashMap<Sent> recalls = new Long2ObjectHashMap<>();
    private final OutgoingMessage message = new OutgoingMessage();
    private final UnsafeBuffer body;
    private Publisher publisher;
    private Subscriber subscriber;
    private int quota;
    private int burstDelayMs;
    private long nextOffset;

    DelayedSender(final SimulatedSet set)
    {
        this.set = set;
        body = new UnsafeBuffer(new byte[set.swarm.maxBodyLength()]);
        random = new ClientProcess(set.simulation, set.network, set.swarm, "delayed", set.nextClient++, this).random();
    }

    /** Send so many more messages. In some bursts all have the same delay. */
    void send(final int count)
    {
        quota += count;
        burstDelayMs = random.nextBoolean() ? -1 : random.nextInt(MAX_DELAY_MS);
    }

    boolean isAnswered()
    {
        return 0 == quota && sends.isEmpty() && recalls.isEmpty();
    }

    long expectedCount()
    {
        return messages.stream().filter((sent) -> sent.isStored && !sent.isRecalled).count();
    }

    long deliveredCount()
    {
        return nextOffset;
    }

    /** Retention may delete a message before it is read, so the length of the queue counts. */
    void verify()
    {
        assertEquals(expectedCount(), nextOffset, "delivered messages");
        for (int i = 0; i < read.size(); i++)
        {
            final Sent sent = read.get(i);
            final Sent last = read.get(Math.max(0, i - 1));
            assertTrue(sent.isStored && !sent.isRecalled, "a refused or recalled message was delivered");
            assertTrue(last.dueTime < sent.dueTime || last.dueTime == sent.dueTime && last.position <= sent.position,
                "messages were delivered out of order");
        }
    }

    @Override
    public void start(final PerigeeClient client)
    {
        publisher = client.addIdempotentPublisher(TOPIC, "", 0).ackHandler(this::onAck);
        subscriber = client.addSubscriber(new Subscription().topic(TOPIC).queue(0).fromOffset(0));
    }

    @Override
    public int step()
    {
        int workCount = publisher.poll() + subscriber.poll(this::onMessage, 16);
        while (quota > 0 && (0 == random.nextInt(6) && !messages.isEmpty() ? recall() : offer()))
        {
            quota--;
            workCount++;
        }
        return workCount;
    }

    @Override
    public void died()
    {
        throw new AssertionError("this client has no faults");
    }

    private boolean offer()
    {
        final int delayMs =
            burstDelayMs >= 0 ? burstDelayMs : random.nextInt(random.nextBoolean() ? 50 : MAX_DELAY_MS);
        final int length = random.nextInt(Integer.BYTES, 0 == random.nextInt(50) ? body.capacity() : 40);
        body.putInt(0, messages.size());
        final long sequence = publisher.offer(message.body(body, 0, length).delayMs(delayMs));
        if (sequence > 0)
        {
            final Sent sent = new Sent();
            sent.earliestNs = set.simulation.nowNs() + TimeUnit.MILLISECONDS.toNanos(delayMs);
            messages.add(sent);
            sends.put(sequence, sent);
        }
        return sequence > 0;
    }

    private boolean recall()
    {
        final Sent sent = messages.get(random.nextInt(messages.size()));
        final long sequence = sent.isStored ? publisher.recall(sent.dueTime, sent.position) : 0;
        if (sequence > 0)
        {
            recalls.put(sequence, sent);
        }
        return sequence >= 0;
    }

    private void onAck(
        final long sequence,
        final int count,
        final int status,
        final int queueId,
        final long dueTime,
        final long position,
        final int recordLength)
    {
        final ErrorCode code = ErrorCode.of(status);
        final boolean isStored = ErrorCode.OK == code || ErrorCode.SLAVE_NOT_AVAILABLE == code;
        assertTrue(1 == count && (isStored || REFUSALS.contains(code)), code::name);

        final Sent sent = sends.remove(sequence);
        if (null == sent)
        {
            recalls.remove(sequence).isRecalled |= isStored;
        }
        else
        {
            sent.isStored = isStored;
            sent.dueTime = dueTime;
            sent.position = position;
        }
    }

    private void onMessage(final RecordView record)
    {
        final Sent sent = messages.get(record.buffer().getInt(record.bodyOffset()));
        assertFalse(sent.isRead, "a message was delivered twice");
        assertTrue(set.simulation.nowNs() >= sent.earliestNs, "a message was delivered early");
        sent.isRead = true;
        read.add(sent);
        nextOffset = record.queueOffset() + 1;
    }
}
