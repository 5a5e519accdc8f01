package io.perigee.example.lowlatency;

import io.perigee.client.Admin;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.example.ExampleSettings;
import io.perigee.protocol.ErrorCode;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteOrder;
import java.time.Duration;

/**
 * Sends numbers as fast as the broker takes them, in this thread, without allocation and without waiting: back-pressure
 * is a negative result. Only back-pressure and a missing session are retried; other negative results are permanent.
 */
public final class LowLatencyPublisher
{
    /** Topic of the low-latency examples. */
    static final String TOPIC = "LowLatencyTest";
    /** Length of a message. */
    static final int LENGTH_BYTES = 16;

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private LowLatencyPublisher()
    {
    }

    /**
     * Send messages.
     *
     * @param args how many, 10 by default.
     */
    public static void main(final String[] args)
    {
        final int count = ExampleSettings.count(args);
        final long[] stored = new long[1];
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[LENGTH_BYTES]);
        try (PerigeeClient client = PerigeeClient.connect(
            new ClientContext().nameServers(ExampleSettings.nameServers())))
        {
            createTopic(client);
            try (Publisher publisher = client.addPublisher(TOPIC, 0).ackHandler(
                (sequence, answers, status, queueId, queueOffset, position, length) ->
                    stored[0] += ErrorCode.OK.status() == status ? answers : 0))
            {
                publisher.awaitConnected(TIMEOUT);
                for (int i = 0; i < count; i++)
                {
                    buffer.putLong(0, i, ByteOrder.LITTLE_ENDIAN);
                    buffer.putLong(Long.BYTES, System.nanoTime(), ByteOrder.LITTLE_ENDIAN);
                    offer(publisher, buffer);
                }
                publisher.awaitAnswers(TIMEOUT);
            }
        }
        System.out.printf("stored %d of %d messages%n", stored[0], count);
    }

    private static void createTopic(final PerigeeClient client)
    {
        try (Admin admin = client.admin())
        {
            admin.createTopic(TOPIC, 1);
        }
    }

    private static void offer(final Publisher publisher, final UnsafeBuffer buffer)
    {
        long result;
        while ((result = publisher.offer(buffer, 0, LENGTH_BYTES)) < 0)
        {
            if (Publisher.BACK_PRESSURED != result && Publisher.NOT_CONNECTED != result)
            {
                throw new IllegalStateException("offer returned " + result + ": " + publisher.fault());
            }
            if (0 == publisher.poll())
            {
                Thread.onSpinWait();
            }
        }
        publisher.poll();
    }
}
