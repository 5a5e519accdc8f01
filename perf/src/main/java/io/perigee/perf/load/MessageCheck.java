package io.perigee.perf.load;

import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.UseCase;
import org.agrona.DirectBuffer;

import java.util.Arrays;
import java.util.function.LongConsumer;

/**
 * Checks that one subscription gets each message once, whole, from its topic, and in the order in which its producer
 * sent it to its stream. The payload is compared for the timed messages, and one in 64 of the others. The conductor
 * counts the missing messages.
 */
final class MessageCheck implements LoadHandler
{
    private static final int PAYLOAD_PERIOD = 64;

    private final Traffic traffic;
    private final LongConsumer onTimed;
    private final int streamsPerTopic;
    /** Asynchronous sends of Apache's client overtake each other. */
    private final boolean isOrdered;
    /** In RocketMQ's API the load chooses the queue of a key. The low-latency target checks that itself. */
    private final boolean isQueueKnown;
    private final SeenNumbers[] seenByProducer;
    /** For each producer and stream, the lowest number that can come next. */
    private final long[][] minNumbers;

    private long firstNs;
    private long received;
    private long duplicates;
    private long malformed;

    /** @param onTimed gets the intended send time of each timed message. */
    MessageCheck(final LoadSettings settings, final Traffic traffic, final LongConsumer onTimed)
    {
        this.traffic = traffic;
        this.onTimed = onTimed;
        streamsPerTopic = streamsPerTopic(settings);
        isOrdered = !settings.isRocketMq();
        isQueueKnown = traffic.hasKeys() && (settings.has(LoadKey.CLASSIC) || settings.isRocketMq());
        seenByProducer = new SeenNumbers[settings.get(LoadKey.PRODUCERS) * settings.get(LoadKey.PUBLISHER_HOSTS)];
        Arrays.setAll(seenByProducer, (i) -> new SeenNumbers());
        minNumbers = new long[seenByProducer.length][traffic.topics() * streamsPerTopic];
    }

    /** A stream is a queue. Consumers with watch lists share the queues, so each has streams of its own. */
    static int streamsPerTopic(final LoadSettings settings)
    {
        if (UseCase.PUB_SUB != settings.get(LoadKey.USE_CASE))
        {
            return Market.VENUES;
        }
        return settings.get(LoadKey.QUEUES) *
            (settings.get(LoadKey.WATCHED_KEYS) > 0 ? settings.get(LoadKey.CONSUMERS) : 1);
    }

    @Override
    public void onMessage(final int stream, final DirectBuffer buffer, final int offset, final int length)
    {
        if (!traffic.isWhole(buffer, offset, length))
        {
            malformed++;
            return;
        }
        final long sequence = buffer.getLong(offset + Traffic.SEQUENCE_OFFSET);
        final int producer = Traffic.producer(sequence);
        final long number = traffic.wantedBefore(Traffic.number(sequence));

        if (producer >= seenByProducer.length || seenByProducer[producer].isTooFar(number) || !fits(stream, sequence))
        {
            malformed++;
            return;
        }
        if (isOrdered && number < minNumbers[producer][stream] || !seenByProducer[producer].add(number))
        {
            duplicates++;
            return;
        }
        minNumbers[producer][stream] = number + 1;
        final long intendedNs = buffer.getLong(offset);
        if (0 != intendedNs)
        {
            onTimed.accept(intendedNs);
        }
        if ((0 != intendedNs || 0 == number % PAYLOAD_PERIOD) && !traffic.hasPayload(buffer, offset, length))
        {
            malformed++;
        }
        if (0 == received++)
        {
            firstNs = System.nanoTime();
        }
    }

    /** When the first message arrived. */
    long firstNs()
    {
        return firstNs;
    }

    long received()
    {
        return received;
    }

    /** Messages that arrived twice or after a later one. */
    long duplicates()
    {
        return duplicates;
    }

    /** Messages that were changed. */
    long malformed()
    {
        return malformed;
    }

    private boolean fits(final int stream, final long sequence)
    {
        final int inTopic = stream - traffic.topic(sequence) * streamsPerTopic;
        return isQueueKnown ? inTopic == traffic.queue(sequence) : 0 <= inTopic && inTopic < streamsPerTopic;
    }
}
