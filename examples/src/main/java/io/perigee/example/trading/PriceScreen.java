package io.perigee.example.trading;

import io.perigee.client.MessageHandler;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.SubscriptionListener;
import io.perigee.example.trading.codec.MessageHeaderDecoder;
import io.perigee.example.trading.codec.PriceDecoder;
import io.perigee.journal.record.RecordView;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * A slow reader of the prices on a watch list. It starts with the last price of each, and never has a backlog.
 */
final class PriceScreen implements MessageHandler, SubscriptionListener, AutoCloseable
{
    private static final int PRICES_PER_FRAME = 4;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final Map<String, Long> prices = new TreeMap<>();
    private final IdleStrategy idleStrategy = new BackoffIdleStrategy();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final PriceDecoder decoder = new PriceDecoder();
    private final Subscriber subscriber;
    private long count;

    PriceScreen(final PerigeeClient client, final String... instruments)
    {
        subscriber = client.addSubscriber(
            new Subscription().topic(PriceFeed.TOPIC).keys(instruments).conflate().listener(this));
        subscriber.awaitConnected(TIMEOUT);
    }

    /** A snapshot comes at the start, and again if the subscriber may have missed a change. */
    @Override
    public void onSnapshotStart(final String topic, final int queueId)
    {
        prices.clear();
    }

    @Override
    public void onMessage(final RecordView price)
    {
        count++;
        final String instrument = price.buffer().getStringWithoutLengthAscii(price.keysOffset(), price.keysLength());
        if (0 == price.bodyLength())
        {
            prices.remove(instrument);
        }
        else
        {
            // The decoder reads the message in place.
            prices.put(instrument, decoder.wrapAndApplyHeader(price.buffer(), price.bodyOffset(), header).cents());
        }
    }

    void awaitSnapshot()
    {
        drawUntil(subscriber::isSnapshotComplete);
    }

    /** Returns when the last price of the added instrument has arrived. The others are not sent again. */
    void replace(final String removed, final String added)
    {
        subscriber.unwatch(PriceFeed.TOPIC, removed);
        prices.remove(removed);
        subscriber.watch(PriceFeed.TOPIC, added);
        drawUntil(() -> subscriber.isWatching(PriceFeed.TOPIC, added));
    }

    void await(final Map<String, Long> market)
    {
        drawUntil(() -> market.entrySet().containsAll(prices.entrySet()));
    }

    int drawFrame()
    {
        return subscriber.poll(this, PRICES_PER_FRAME);
    }

    /** How many prices it has read. */
    long count()
    {
        return count;
    }

    Map<String, Long> prices()
    {
        return prices;
    }

    @Override
    public void close()
    {
        subscriber.close();
    }

    private void drawUntil(final BooleanSupplier condition)
    {
        final long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean())
        {
            if (System.nanoTime() - deadlineNs > 0)
            {
                throw new IllegalStateException("the prices have not arrived; the screen shows " + prices);
            }
            idleStrategy.idle(drawFrame());
        }
    }
}
