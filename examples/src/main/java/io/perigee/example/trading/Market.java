package io.perigee.example.trading;

import io.perigee.client.Admin;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.client.exception.MQBrokerException;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.producer.DefaultMQProducer;
import io.perigee.example.ExampleSettings;
import io.perigee.remoting.exception.RemotingException;

import java.util.Map;
import java.util.concurrent.TimeoutException;

/**
 * Runs a feed of prices beside a slow screen, and then trades at the last prices.
 */
public final class Market
{
    private static final int QUEUE_COUNT = 4;
    private static final int MAX_INSTRUMENTS = 1000;
    private static final int MAX_PRICE_LENGTH_BYTES = 64;
    private static final int TICKS = 100_000;
    private static final int TICKS_PER_FRAME = 10_000;

    private Market()
    {
    }

    /**
     * Run the market. A failure ends it with one line, and the exit code 1.
     *
     * @param args none.
     */
    public static void main(final String[] args) throws Exception
    {
        try
        {
            run();
        }
        catch (final PerigeeException ex)
        {
            exit(ex.describe());
        }
        catch (final MQClientException | MQBrokerException | RemotingException | TimeoutException |
            IllegalStateException ex)
        {
            exit(ex.getMessage());
        }
    }

    private static void exit(final String reason)
    {
        System.err.println("The market has stopped: " + reason);
        System.exit(1);
    }

    private static void run() throws Exception
    {
        final Map<String, Long> prices;
        try (PerigeeClient client = PerigeeClient.connect(
            new ClientContext().nameServers(ExampleSettings.nameServers())))
        {
            try (Admin admin = client.admin())
            {
                admin.createTopic(PriceFeed.TOPIC, 1);
                admin.keepLastValues(PriceFeed.TOPIC, MAX_INSTRUMENTS, MAX_PRICE_LENGTH_BYTES);
                admin.createTopic(Exchange.TOPIC, QUEUE_COUNT);
            }
            prices = showPrices(client);
        }
        trade(prices);
    }

    private static Map<String, Long> showPrices(final PerigeeClient client)
    {
        try (PriceFeed feed = new PriceFeed(client))
        {
            feed.publish(TICKS);
            System.out.printf("The feed has published %d prices. A screen watches four instruments:%n", feed.count());
            try (PriceScreen screen = new PriceScreen(client, "ACME", "BOLT", "DYNA", "EPIC"))
            {
                screen.awaitSnapshot();
                System.out.printf("  snapshot of %d values: %s%n", screen.count(), screen.prices());

                for (int i = 0; i < TICKS / TICKS_PER_FRAME; i++)
                {
                    feed.publish(TICKS_PER_FRAME);
                    screen.drawFrame();
                }
                screen.await(feed.prices());
                System.out.printf("After %d prices the slow screen has read %d, and is up to date:%n  %s%n",
                    feed.count(), screen.count(), screen.prices());

                screen.replace("DYNA", "CRUX");
                System.out.printf("It watches CRUX instead of DYNA:%n  %s%n", screen.prices());
                return screen.prices();
            }
        }
    }

    private static void trade(final Map<String, Long> prices) throws Exception
    {
        final DefaultMQProducer producer = new DefaultMQProducer("traders");
        producer.setNamesrvAddr(ExampleSettings.nameServers());
        producer.start();
        try (Exchange exchange = new Exchange(producer, prices))
        {
            System.out.printf("%nThree orders; each is good for %d ms:%n", Exchange.TIME_IN_FORCE_MS);
            exchange.buy("A", "ACME", prices.get("ACME"));
            exchange.buy("B", "BOLT", prices.get("BOLT") - 10);
            exchange.buy("C", "CRUX", prices.get("CRUX") - 10);
            exchange.cancel("B");
            exchange.awaitOutcomes(3);
        }
        finally
        {
            producer.shutdown();
        }
    }
}
