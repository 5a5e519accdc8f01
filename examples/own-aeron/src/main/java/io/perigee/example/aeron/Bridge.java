package io.perigee.example.aeron;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.aeron.Publication;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.logbuffer.ControlledFragmentHandler;
import io.aeron.logbuffer.ControlledFragmentHandler.Action;
import io.perigee.client.Admin;
import io.perigee.client.ClientContext;
import io.perigee.client.MessageHandler;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import org.agrona.collections.MutableLong;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

import java.time.Duration;

/**
 * Forwards a stream of the application's own media driver to a topic, and reads the topic back. The application and
 * Perigee's client share the classes of Aeron, but no media driver.
 */
public final class Bridge
{
    private static final String TOPIC = "ticks";
    private static final String CHANNEL = CommonContext.IPC_CHANNEL + "?term-length=64k";
    private static final int STREAM_ID = 1;
    private static final int TICKS = 10_000;
    private static final int LIMIT = 64;
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private Bridge()
    {
    }

    /**
     * Run the example.
     *
     * @param args the NameServer, by default 127.0.0.1:9876.
     */
    public static void main(final String[] args)
    {
        final long sum = run(new ClientContext().nameServers(args.length > 0 ? args[0] : "127.0.0.1:9876"));
        System.out.println("read " + TICKS + " ticks with the sum " + sum);
    }

    /** Returns the sum of the ticks that were read back. */
    static long run(final ClientContext context)
    {
        try (MediaDriver driver = MediaDriver.launchEmbedded(
            new MediaDriver.Context().threadingMode(ThreadingMode.SHARED).dirDeleteOnShutdown(true));
            Aeron aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(driver.aeronDirectoryName()));
            PerigeeClient client = PerigeeClient.connect(context);
            Admin admin = client.admin().timeout(TIMEOUT))
        {
            admin.createTopic(TOPIC, 1);
            try (Publisher publisher = client.addIdempotentPublisher(TOPIC, "", 0);
                Subscriber subscriber = client.addSubscriber(new Subscription().topic(TOPIC).fromLatest()))
            {
                subscriber.awaitConnected(TIMEOUT);
                publisher.awaitConnected(TIMEOUT);
                return forward(aeron, publisher, subscriber);
            }
        }
    }

    private static long forward(final Aeron aeron, final Publisher publisher, final Subscriber subscriber)
    {
        final Publication feed = aeron.addExclusivePublication(CHANNEL, STREAM_ID);
        final io.aeron.Subscription stream = aeron.addSubscription(CHANNEL, STREAM_ID);
        // If the offer fails, the tick stays in the stream. The loop checks the result, because Aeron would catch an
        // exception of the handler and skip the tick.
        final MutableLong result = new MutableLong();
        final ControlledFragmentHandler toTopic = (buffer, offset, length, header) ->
        {
            result.set(publisher.offer(buffer, offset, length));
            return result.get() < 0 ? Action.ABORT : Action.CONTINUE;
        };
        final MutableLong sum = new MutableLong();
        final MessageHandler toSum = (message) -> sum.addAndGet(message.buffer().getLong(message.bodyOffset()));
        final UnsafeBuffer tick = new UnsafeBuffer(new byte[Long.BYTES]);
        final IdleStrategy idle = new BackoffIdleStrategy();

        int sent = 0;
        int read = 0;
        while (read < TICKS && !Thread.currentThread().isInterrupted())
        {
            tick.putLong(0, sent + 1);
            if (sent < TICKS && tryOffer(feed, tick))
            {
                sent++;
            }
            final int count = subscriber.poll(toSum, LIMIT);
            read += count;
            idle.idle(count + stream.controlledPoll(toTopic, LIMIT) + publisher.poll());
            throwIfPermanent(result.get(), publisher);
        }
        publisher.awaitAnswers(TIMEOUT);
        return sum.get();
    }

    /** Returns false if the offer should be repeated. */
    private static boolean tryOffer(final Publication feed, final UnsafeBuffer tick)
    {
        final long result = feed.offer(tick);
        if (Publication.CLOSED == result || Publication.MAX_POSITION_EXCEEDED == result)
        {
            throw new IllegalStateException("the offer to Aeron returned " + result);
        }
        return result > 0;
    }

    private static void throwIfPermanent(final long result, final Publisher publisher)
    {
        if (result < 0 && Publisher.BACK_PRESSURED != result && Publisher.NOT_CONNECTED != result)
        {
            throw new IllegalStateException("offer returned " + result + ": " + publisher.fault());
        }
    }
}
