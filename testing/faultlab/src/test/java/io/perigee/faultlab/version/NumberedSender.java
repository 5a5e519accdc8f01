package io.perigee.faultlab.version;

import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.protocol.ErrorCode;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SleepingMillisIdleStrategy;

import java.util.ArrayDeque;

/**
 * Sends numbered orders for the matching example until it is ended, and prints each one that is acknowledged. It runs
 * with the jars of either version. Arguments: the NameServer, and the first number.
 */
public final class NumberedSender
{
    static final String TOPIC = "matcher-orders";
    static final String STORED = "stored ";

    /** Orders of one burst can share a batch record. */
    private static final int BURST = 4;
    private static final int PAUSE_MS = 8;

    private NumberedSender()
    {
    }

    public static void main(final String[] args)
    {
        final ArrayDeque<String> unanswered = new ArrayDeque<>();
        final ExpandableArrayBuffer body = new ExpandableArrayBuffer();
        final IdleStrategy pause = new SleepingMillisIdleStrategy(PAUSE_MS);
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext().nameServers(args[0]));
            Publisher publisher = client.addIdempotentPublisher(TOPIC, "", 0))
        {
            publisher.ackHandler((sequence, count, status, queueId, queueOffset, position, length) ->
            {
                for (int i = 0; i < count; i++)
                {
                    System.out.println((0 == status ? STORED : ErrorCode.of(status) + " ") + unanswered.remove());
                }
            });
            int number = Integer.parseInt(args[1]);
            while (!Thread.currentThread().isInterrupted())
            {
                for (int i = 0; i < BURST; i++)
                {
                    final String order = 1 == number ? "sell 999999999 at 1" : "buy 1 at " + number;
                    if (publisher.offer(body, 0, body.putStringWithoutLengthAscii(0, order)) > 0)
                    {
                        unanswered.add(order);
                        number++;
                    }
                }
                publisher.poll();
                pause.idle();
            }
        }
    }
}
