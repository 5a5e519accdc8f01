package io.perigee.example.trading;

import io.perigee.client.OutgoingMessage;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.example.trading.codec.MessageHeaderEncoder;
import io.perigee.example.trading.codec.PriceEncoder;
import io.perigee.protocol.ErrorCode;
import org.agrona.concurrent.UnsafeBuffer;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Publishes a random walk of prices as SBE messages, with the instrument as the key. A price allocates nothing.
 */
final class PriceFeed implements AutoCloseable
{
    static final String TOPIC = "prices";

    private static final List<String> INSTRUMENTS = List.of("ACME", "BOLT", "CRUX", "DYNA", "EPIC", "FLUX");
    private static final long FIRST_PRICE = 10_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final long[] prices = new long[INSTRUMENTS.size()];
    private final SplittableRandom random = new SplittableRandom(1);
    private final OutgoingMessage message = new OutgoingMessage();
    private final UnsafeBuffer key = new UnsafeBuffer(new byte[16]);
    private final UnsafeBuffer body =
        new UnsafeBuffer(new byte[MessageHeaderEncoder.ENCODED_LENGTH + PriceEncoder.BLOCK_LENGTH]);
    private final PriceEncoder price = new PriceEncoder().wrapAndApplyHeader(body, 0, new MessageHeaderEncoder());
    private final Publisher publisher;
    private long count;

    PriceFeed(final PerigeeClient client)
    {
        Arrays.fill(prices, FIRST_PRICE);
        publisher = client.addPublisher(TOPIC, 0).ackHandler(
            (sequence, answers, status, queueId, queueOffset, position, length) -> onAck(answers, status));
        publisher.awaitConnected(TIMEOUT);
    }

    /** Returns when the broker has stored the prices. */
    void publish(final int ticks)
    {
        for (int i = 0; i < ticks; i++)
        {
            final int instrument = random.nextInt(prices.length);
            prices[instrument] += random.nextBoolean() ? 1 : -1;
            price.cents(prices[instrument]).instrument(INSTRUMENTS.get(instrument));
            final int keyLength = key.putStringWithoutLengthAscii(0, INSTRUMENTS.get(instrument));
            message.clear().queueId(0).keys(key, 0, keyLength).body(body, 0, body.capacity());
            long result;
            while ((result = publisher.offer(message)) < 0)
            {
                if (Publisher.BACK_PRESSURED != result && Publisher.NOT_CONNECTED != result)
                {
                    throw new IllegalStateException("offer returned " + result + ": " + publisher.fault());
                }
                publisher.awaitConnected(TIMEOUT);
                publisher.poll();
            }
        }
        publisher.awaitAnswers(TIMEOUT);
    }

    /** How many prices are stored. */
    long count()
    {
        return count;
    }

    Map<String, Long> prices()
    {
        final Map<String, Long> byInstrument = new TreeMap<>();
        for (int i = 0; i < prices.length; i++)
        {
            byInstrument.put(INSTRUMENTS.get(i), prices[i]);
        }
        return byInstrument;
    }

    @Override
    public void close()
    {
        publisher.close();
    }

    private void onAck(final int answers, final int status)
    {
        if (ErrorCode.OK.status() != status)
        {
            throw new IllegalStateException("a price was not stored: " + ErrorCode.of(status).sentence());
        }
        count += answers;
    }
}
