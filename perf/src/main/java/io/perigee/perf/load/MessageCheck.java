package io.perigee.perf.load;

import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.Peer;
import io.perigee.perf.scenario.UseCase;
import org.agrona.DirectBuffer;

import java.util.Arrays;

/**
 * Checks that one subscription gets each message once, whole, from its topic, and in the order in which its producer
 * sent it to its stream. It sums up the offsets for the {@link OffsetCheck}. The conductor counts the missing messages.
 * <p>
 * The payload is compared for a sample of one in 64, and for the timed messages. All targets must pay the same. So the
 * checks that only some can have are left to a sixteenth of that sample: queue, key and tag.
 */
final class MessageCheck implements LoadHandler
{
    private static final int SAMPLE_SHIFT = 6;
    /** These bits are 0 in the first 4,096 of each 65,536 numbers, so a short run has its labels compared too. */
    private static final long UNLABELLED_BITS = 0xF000;

    private final Traffic traffic;
    private final TimedHandler timedHandler;
    private final int streamsPerTopic;
    /** Asynchronous sends of Apache's client overtake each other. */
    private final boolean isOrdered;
    /** Whether the load chooses the queue. Without keys, the clients of RocketMQ and Kafka do. */
    private final boolean isQueueKnown;
    private final SeenNumbers[] seenByProducer;
    /** For each producer and stream, the lowest number that can come next. */
    private final long[][] minNumbers;

    private long firstNs;
    private long received;
    private long duplicates;
    private long malformed;
    private long offsetSum;

    MessageCheck(final LoadSettings settings, final Traffic traffic, final TimedHandler timedHandler)
    {
        this.traffic = traffic;
        this.timedHandler = timedHandler;
        streamsPerTopic = streamsPerTopic(settings);
        isOrdered = !settings.isRocketMq();
        isQueueKnown = isQueueKnown(settings);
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
        onStored(stream, 0, buffer, offset, length);
    }

    @Override
    public boolean onStored(
        final int stream, final long queueOffset, final DirectBuffer buffer, final int offset, final int length)
    {
        if (!traffic.isWhole(buffer, offset, length))
        {
            malformed++;
            return false;
        }
        final long sequence = buffer.getLong(offset + Traffic.SEQUENCE_OFFSET);
        final long number = traffic.wantedBefore(Traffic.number(sequence));
        if (!isNext(stream, sequence, number))
        {
            return false;
        }
        offsetSum += OffsetCheck.term(sequence, stream, queueOffset);
        if (0 == received++)
        {
            firstNs = System.nanoTime();
        }
        // The place among the 64 rotates, so that the sample meets every queue. At full load it is the timed message.
        final boolean isSample = 0 == ((number ^ number >>> SAMPLE_SHIFT) & (1 << SAMPLE_SHIFT) - 1);
        if (!isSample && 0 == buffer.getLong(offset))
        {
            return false;
        }
        final boolean checksLabels = isSample && 0 == (number & UNLABELLED_BITS);
        examine(stream, checksLabels, buffer, offset, length);
        return checksLabels;
    }

    @Override
    public void onWrongLabels()
    {
        malformed++;
    }

    long offsetSum()
    {
        return offsetSum;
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

    private static boolean isQueueKnown(final LoadSettings settings)
    {
        final Peer peer = settings.get(LoadKey.PEER);
        final boolean isChosenByClient = settings.has(LoadKey.CLASSIC) || settings.isRocketMq() || Peer.KAFKA == peer;
        return UseCase.PUB_SUB == settings.get(LoadKey.USE_CASE) && Peer.ARCHIVE != peer &&
            !settings.get(LoadKey.WORKLOAD).isEcho() && (settings.get(LoadKey.KEYS) > 0 || !isChosenByClient);
    }

    /** Counts the fault otherwise. */
    private boolean isNext(final int stream, final long sequence, final long number)
    {
        final int producer = Traffic.producer(sequence);
        final int inTopic = stream - traffic.topic(sequence) * streamsPerTopic;
        if (producer >= seenByProducer.length || seenByProducer[producer].isTooFar(number) ||
            inTopic < 0 || inTopic >= streamsPerTopic)
        {
            malformed++;
            return false;
        }
        if (isOrdered && number < minNumbers[producer][stream] || !seenByProducer[producer].add(number))
        {
            duplicates++;
            return false;
        }
        minNumbers[producer][stream] = number + 1;
        return true;
    }

    private void examine(
        final int stream, final boolean checksQueue, final DirectBuffer buffer, final int offset, final int length)
    {
        final long intendedNs = buffer.getLong(offset);
        final long sequence = buffer.getLong(offset + Traffic.SEQUENCE_OFFSET);
        if (0 != intendedNs)
        {
            timedHandler.onTimed(sequence, intendedNs);
        }
        if (!traffic.hasPayload(buffer, offset, length) || checksQueue && isQueueKnown &&
            stream % traffic.queues() != traffic.queue(sequence))
        {
            malformed++;
        }
    }
}
