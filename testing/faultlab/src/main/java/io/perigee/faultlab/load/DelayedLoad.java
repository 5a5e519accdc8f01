package io.perigee.faultlab.load;

import io.perigee.client.OutgoingMessage;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.process.RunException;
import io.perigee.process.Shutdown;
import io.perigee.protocol.ErrorCode;
import org.agrona.concurrent.UnsafeBuffer;

import java.time.Duration;
import java.util.function.LongUnaryOperator;

/**
 * Sends numbered, delayed messages at full speed, and waits for their answers. Used by one thread.
 */
public final class DelayedLoad
{
    /** A body has the number of its message i64, and its due time i64. */
    public static final int BODY_LENGTH = 64;

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private DelayedLoad()
    {
    }

    /** @param dueMs the time of the message with a number, in milliseconds since 1970. */
    public static void send(
        final PerigeeClient client, final String topic, final long count, final LongUnaryOperator dueMs)
    {
        final UnsafeBuffer body = new UnsafeBuffer(new byte[BODY_LENGTH]);
        final OutgoingMessage message = new OutgoingMessage().body(body, 0, BODY_LENGTH);
        try (Publisher publisher = client.addIdempotentPublisher(topic, "", 0))
        {
            publisher.ackHandler((sequence, sends, status, queueId, offset, position, length) -> check(status));
            publisher.awaitConnected(TIMEOUT);
            for (long number = 0; number < count; number++)
            {
                body.putLong(0, number);
                body.putLong(Long.BYTES, dueMs.applyAsLong(number));
                message.queueId((int)(number % publisher.topic().queueCount())).deliverAtMs(body.getLong(Long.BYTES));
                if (publisher.offer(message) < 0)
                {
                    offerAgain(publisher, message);
                }
            }
            if (!publisher.awaitAnswers(TIMEOUT))
            {
                throw new RunException(publisher.inFlight() + " delayed sends have no answer");
            }
        }
    }

    private static void offerAgain(final Publisher publisher, final OutgoingMessage message)
    {
        final long endNs = System.nanoTime() + TIMEOUT.toNanos();
        Shutdown.check();
        while (publisher.offer(message) < 0)
        {
            if (System.nanoTime() - endNs > 0)
            {
                throw new RunException("the broker takes no delayed message: " + publisher.fault());
            }
            if (0 == publisher.poll())
            {
                Thread.yield();
            }
        }
    }

    private static void check(final int status)
    {
        if (ErrorCode.OK.status() != status)
        {
            throw new RunException("a delayed message was refused: " + ErrorCode.of(status));
        }
    }
}
