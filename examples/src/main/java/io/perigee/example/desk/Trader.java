package io.perigee.example.desk;

import io.perigee.client.Admin;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.client.Publisher;
import io.perigee.client.ReplyHandler;
import io.perigee.client.Requester;
import io.perigee.client.ServiceInstance;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.function.BooleanSupplier;

/** Buys at the {@link Venue} while the price falls, and then reads that period again, as a backtest would. */
final class Trader implements ReplyHandler
{
    private static final String EURO = "fx.EUR.USD";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final PerigeeClient client;
    private final PrintStream out;
    private final IdleStrategy idle;
    /** The store times of the first reply and of the last one. */
    private Instant start;
    private Instant end;

    Trader(final PerigeeClient client, final PrintStream out)
    {
        this.client = client;
        this.out = out;
        idle = client.context().idleStrategy().get();
    }

    void run()
    {
        try (Admin admin = client.admin())
        {
            admin.createTopic(Venue.REQUESTS, 1);
            admin.createTopic(Venue.PRICES, 1);
            admin.keepLastValues(Venue.PRICES, 100, 256);
        }
        trade();
        backtest();
    }

    @Override
    public void onReply(final long requestId, final RecordView reply)
    {
        out.println("buy order " + requestId + " is " + Venue.body(reply));
        final Instant stored = Instant.EPOCH.plusNanos(reply.storeTimestampNs());
        start = null == start ? stored : start;
        end = Requester.isLast(reply) ? stored : null;
    }

    @Override
    public void onFailure(final long requestId, final ErrorCode code)
    {
        throw new PerigeeException(code, "buy order " + requestId);
    }

    private void trade()
    {
        try (Publisher prices = client.addIdempotentPublisher(Venue.PRICES, "", 0))
        {
            prices.awaitConnected(TIMEOUT);
            prices.offer(message(EURO, 10_850));
            prices.awaitAnswers(TIMEOUT);

            try (ServiceInstance venue = client.addService("desk-venue", Venue.inputs(), new Venue());
                Requester orders = client.addRequester(Venue.REQUESTS, "", TIMEOUT))
            {
                venue.awaitReady(TIMEOUT);
                await(() -> orders.request(message(EURO, 10_840)) > 0, venue, orders, prices);
                await(() -> null != start, venue, orders, prices);
                for (final OutgoingMessage price : new OutgoingMessage[]{
                    message(EURO, 10_845), message("fx.EUR.JPY", 16_300), message(EURO, 10_838)})
                {
                    await(() -> prices.offer(price) > 0, venue, orders, prices);
                }
                await(() -> null != end, venue, orders, prices);
            }
        }
    }

    private void backtest()
    {
        try (Subscriber history = client.addSubscriber(new Subscription().topic(Venue.REQUESTS)
            .topic(Venue.PRICES).keys("fx.*.USD").fromTime(start).untilTime(end).speed(10)))
        {
            while (!history.isAtEnd())
            {
                idle.idle(history.poll(
                    (next) -> out.println("backtest: " + Venue.key(next) + " " + Venue.body(next)), 64));
            }
        }
    }

    private void await(
        final BooleanSupplier isDone, final ServiceInstance venue, final Requester orders, final Publisher prices)
    {
        while (!isDone.getAsBoolean())
        {
            idle.idle(venue.poll() + orders.poll(this, 10) + prices.poll());
        }
    }

    private static OutgoingMessage message(final String instrument, final long number)
    {
        final UnsafeBuffer key = new UnsafeBuffer(instrument.getBytes(StandardCharsets.US_ASCII));
        final UnsafeBuffer body = new UnsafeBuffer(Long.toString(number).getBytes(StandardCharsets.US_ASCII));

        return new OutgoingMessage().keys(key, 0, key.capacity()).body(body, 0, body.capacity());
    }
}
