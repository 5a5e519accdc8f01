package io.perigee.example.desk;

import io.perigee.client.Admin;
import io.perigee.client.ClientContext;
import io.perigee.client.Feed;
import io.perigee.client.FeedStatus;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.example.ExampleSettings;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/**
 * Two instances of a feed enter orders, one after the other. Then {@link Risk} reads the log, and a
 * {@link Trader} buys at a {@link Venue}. To see senders, run it with
 * {@code -Dperigee.client.credentials=FILE -Dperigee.client.transport=udp} at a broker with credentials.
 */
public final class Desk
{
    private static final String ORDERS = "desk-orders";
    private static final String FEED = "desk-entry";
    private static final int ORDERS_PER_INSTANCE = 3;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private Desk()
    {
    }

    /**
     * Run the desk. A failure ends it with one line, and the exit code 1.
     *
     * @param args none.
     */
    public static void main(final String[] args)
    {
        final ClientContext context = new ClientContext().nameServers(ExampleSettings.nameServers());
        try (PerigeeClient client = PerigeeClient.connect(context))
        {
            run(client, System.out);
        }
        catch (final PerigeeException ex)
        {
            System.err.println("The desk has stopped: " + ex.describe());
            System.exit(1);
        }
    }

    static void run(final PerigeeClient client, final PrintStream out)
    {
        try (Admin admin = client.admin())
        {
            admin.createTopic(ORDERS, 1);
        }

        // The first instance stays open, as if its process hung. The second one fences it, and continues its orders.
        final Feed first = client.addFeed(FEED, ORDERS);
        enter(client, first);
        final long lastOrder;
        try (Feed second = client.addFeed(FEED, ORDERS))
        {
            lastOrder = enter(client, second);
        }
        first.closeNow();

        final Risk risk = new Risk(FEED, out);
        final IdleStrategy idle = client.context().idleStrategy().get();
        try (Subscriber log = client.addSubscriber(
            new Subscription().topic(ORDERS).topic(FeedStatus.TOPIC).inLogOrder()))
        {
            log.awaitConnected(TIMEOUT);
            while (risk.endedAt() < lastOrder)
            {
                idle.idle(log.poll(risk, 64));
            }
        }
        new Trader(client, out).run();
    }

    /** Returns the number of the last order, when that is stored. */
    private static long enter(final PerigeeClient client, final Feed feed)
    {
        final long stored = feed.awaitPosition(TIMEOUT);
        for (long next = stored + 1; next <= stored + ORDERS_PER_INSTANCE; next++)
        {
            final UnsafeBuffer order = new UnsafeBuffer(("order " + next).getBytes(StandardCharsets.US_ASCII));
            feed.offer(next, order, 0, order.capacity());
        }

        final IdleStrategy idle = client.context().idleStrategy().get();
        while (feed.position() < stored + ORDERS_PER_INSTANCE)
        {
            idle.idle(feed.poll());
        }
        return feed.position();
    }
}
