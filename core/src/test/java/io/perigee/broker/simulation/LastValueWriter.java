package io.perigee.broker.simulation;

import io.perigee.client.ClientContext;
import io.perigee.client.MessageBatch;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.charset.StandardCharsets;
import java.util.random.RandomGenerator;

/** Sets and deletes more keys than the topic allows, alone, in runs and in batches. Key 0 changes rarely. */
final class LastValueWriter implements ClientProcess.Program
{
    static final int MAX_LENGTH = 1_600;

    private static final int KEYS = 5 * LastValueRun.MAX_KEYS;

    private final ClientProcess process;
    private final int queueCount;
    private final int number;
    private Publisher publisher;
    private int remaining;
    private int sentCount;

    LastValueWriter(final SimulatedSet set)
    {
        number = set.nextClient++;
        queueCount = set.swarm.queuesPerTopic();
        process = new ClientProcess(set.simulation, set.network, set.swarm, "writer-" + number, number, this);
    }

    void send(final int count)
    {
        remaining = count;
    }

    boolean isDone()
    {
        return null != publisher && 0 == remaining + publisher.inFlight();
    }

    @Override
    public void configure(final ClientContext context)
    {
        context.maxMessageLengthBytes(2 * MAX_LENGTH);
    }

    @Override
    public void start(final PerigeeClient client)
    {
        publisher = 0 == number % 2 ? client.addIdempotentPublisher(LastValueRun.TOPIC, "", 0) :
            client.addPublisher(LastValueRun.TOPIC, 0);
    }

    @Override
    public int step()
    {
        int workCount = publisher.poll();
        for (int i = process.random().nextInt(6); i > 0 && remaining > 0 && publisher.isConnected() && offer(); i--)
        {
            remaining--;
            workCount++;
        }
        return workCount;
    }

    @Override
    public void died()
    {
    }

    private boolean offer()
    {
        final RandomGenerator random = process.random();
        final int key = 0 == random.nextInt(300) || 0 == sentCount ? 0 : random.nextInt(1, KEYS);
        if (random.nextInt(8) > 0)
        {
            return publisher.offer(message(key, 0 == random.nextInt(20) ? MAX_LENGTH - 20 : 100)) > 0;
        }

        final MessageBatch batch = new MessageBatch(1024);
        batch.add(message(key, 100));
        batch.add(message(key + queueCount, 100));
        return publisher.offerBatch(key % queueCount, batch) > 0;
    }

    private OutgoingMessage message(final int key, final int maxLength)
    {
        final RandomGenerator random = process.random();
        final UnsafeBuffer name = ascii("k" + key);
        final UnsafeBuffer body = ascii(number + "/" + ++sentCount + ".".repeat(random.nextInt(maxLength)));
        final boolean isDeletion = key > 0 && random.nextInt(3) > 0;
        return new OutgoingMessage().queueId(key % queueCount)
            .keys(name, 0, name.capacity()).body(body, 0, isDeletion ? 0 : body.capacity());
    }

    private static UnsafeBuffer ascii(final String text)
    {
        return new UnsafeBuffer(text.getBytes(StandardCharsets.US_ASCII));
    }
}
