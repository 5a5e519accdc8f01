package io.perigee.perf.load;

import io.perigee.perf.scenario.LatencyRecorder;
import io.perigee.perf.scenario.LoadFlag;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.Peer;
import org.agrona.DirectBuffer;

import java.util.BitSet;
import java.util.function.LongToIntFunction;

/**
 * Checks that the messages of one subscriber are complete and in the order of their queue, and records latencies.
 */
final class MessageCheck implements LoadHandler
{
    /** A body starts with the intended send time, which the number of the message follows. */
    static final int SEQUENCE_OFFSET = Long.BYTES;

    private final LatencyRecorder recorder;
    private final int sizeBytes;
    private final boolean isMixed;
    private final LongToIntFunction streamOfSequence;
    private final long[] minSequenceByStream = new long[Math.max(MixedLoad.QUEUES, Market.VENUES)];
    /** Null if order is checked. Asynchronous sends of Apache's client overtake each other. */
    private final BitSet seen;
    private Sampling sampling;
    private long received;
    private long duplicates;
    private long malformed;

    MessageCheck(final LoadSettings settings, final LatencyRecorder recorder)
    {
        this.recorder = recorder;
        this.sampling = new Sampling(settings);
        this.sizeBytes = settings.sizeBytes();
        this.isMixed = settings.has(LoadFlag.MIXED);
        this.streamOfSequence = streams(settings);
        this.seen = settings.isRocketMq() ? new BitSet() : null;
    }

    @Override
    public void onMessage(final DirectBuffer buffer, final int offset, final int length)
    {
        if (isMixed ? !isMixedBody(buffer, offset, length) : length != sizeBytes)
        {
            malformed++;
            return;
        }

        final long sequence = buffer.getLong(offset + SEQUENCE_OFFSET);
        final int stream = streamOfSequence.applyAsInt(sequence);
        if (null == seen ? sequence < minSequenceByStream[stream] : !markSeen(Math.toIntExact(sequence)))
        {
            duplicates++;
            return;
        }

        // Missing messages are counted as lost.
        minSequenceByStream[stream] = sequence + 1;
        received++;
        if (sampling.isTimed(sequence))
        {
            recorder.record(System.nanoTime() - buffer.getLong(offset));
        }
    }

    void sampling(final Sampling next)
    {
        sampling = next;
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

    /** The messages of one stream must keep their order. */
    private static LongToIntFunction streams(final LoadSettings settings)
    {
        return switch (settings.useCase())
        {
            case KEYS, TAGS, PREFIXES -> Market::venue;
            case LOG_ORDER -> Peer.PLAIN == settings.peer() ? LogOrderTarget::topicIndex : (sequence) -> 0;
            default -> settings.has(LoadFlag.MIXED) ? MixedLoad::queueId : (sequence) -> 0;
        };
    }

    private boolean markSeen(final int sequence)
    {
        final boolean isNew = !seen.get(sequence);
        seen.set(sequence);
        return isNew;
    }

    private static boolean isMixedBody(final DirectBuffer buffer, final int offset, final int length)
    {
        if (length < MixedLoad.MIN_LENGTH)
        {
            return false;
        }

        final long sequence = buffer.getLong(offset + SEQUENCE_OFFSET);
        return MixedLoad.length(sequence) == length && sequence == buffer.getLong(offset + length - Long.BYTES);
    }
}
