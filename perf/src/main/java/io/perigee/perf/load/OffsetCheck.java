package io.perigee.perf.load;

import io.perigee.perf.load.Progress.Count;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.Peer;
import io.perigee.perf.scenario.UseCase;

import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.Stream;

/**
 * Checks the offsets that acknowledgements name, without memory for each message. The <em>offset</em> of a message is
 * its queue offset, its sequence in a stream of NATS, or its position in a recording of Archive.
 * <p>
 * Producers and subscriptions each sum up a {@linkplain #term term} of sequence, stream and offset. Once all messages
 * have arrived, the sums must be equal. If no subscription reads all messages, the offsets of each queue must instead
 * have the same sum as the numbers from 0 on, and the producers sum up the difference.
 */
final class OffsetCheck
{
    private static final int STREAM_BITS = 16;

    private final Traffic traffic;
    private final boolean isRead;
    /** For each stream, the messages that it has acknowledged; null unless the offsets are compared with that. */
    private final AtomicLongArray counts;

    OffsetCheck(final LoadSettings settings, final Traffic traffic)
    {
        this.traffic = traffic;
        final Peer peer = settings.get(LoadKey.PEER);
        final boolean hasOffsets = UseCase.PUB_SUB == settings.get(LoadKey.USE_CASE) && Peer.CLUSTER != peer &&
            !settings.get(LoadKey.WORKLOAD).isEcho() && 0 == settings.get(LoadKey.FEED_STEP);
        isRead = hasOffsets && settings.subscriptions() > 0 && 0 == settings.get(LoadKey.WATCHED_KEYS);
        counts = hasOffsets && !isRead && Peer.ARCHIVE != peer && !settings.hasSeveralHosts() ?
            new AtomicLongArray(traffic.topics() * traffic.queues()) : null;
    }

    /** The first factor is odd, so that any other place changes the sum. */
    static long term(final long sequence, final int stream, final long offset)
    {
        return (2 * sequence + 1) * ((offset << STREAM_BITS) + stream + 1);
    }

    /** The part of the producers' sum for consecutive messages with one queue id, of any topics. Any thread. */
    long ofAcknowledged(final long sequence, final int count, final int queue, final long offset)
    {
        if (1 == traffic.topics())
        {
            return ofOneTopic(sequence, count, queue, offset);
        }
        long sum = 0;
        for (int i = 0; i < count; i++)
        {
            sum += ofOneTopic(sequence + i, 1, queue, offset + i);
        }
        return sum;
    }

    private long ofOneTopic(final long sequence, final int count, final int queue, final long offset)
    {
        final int stream = traffic.topic(sequence) * traffic.queues() + queue;
        if (null != counts)
        {
            final boolean isKnown = 0 <= queue && queue < traffic.queues();
            return isKnown ? count * (offset - counts.getAndAdd(stream, count)) : 1;
        }
        long sum = 0;
        for (int i = 0; i < count; i++)
        {
            sum += term(sequence + i, stream, offset + i);
        }
        return sum;
    }

    /**
     * Fail a result whose offsets are wrong, or mark it as checked.
     *
     * @param late null without late subscriptions.
     */
    LoadResult judge(final LoadResult result, final LoadControl control, final SubscriberLoop late)
    {
        final long sent = control.ofPublishers(Count.SENT);
        final boolean isComplete = sent == control.ofPublishers(Count.SETTLED) && 0 == control.lag() &&
            0 == control.ofPublishers(Count.REFUSED);
        if (result.isBroken() || !isComplete || !isRead && null == counts)
        {
            return result;
        }
        final long sum = control.ofPublishers(Count.ACKED_OFFSETS);
        if (isRead ? !isReadAs(sum, control, late) : 0 != sum)
        {
            return result.judge(isRead ? "acknowledgements named other queues or offsets than subscribers found" :
                "the offsets in the acknowledgements of a queue have a gap or a duplicate");
        }
        result.json().put("offsetsChecked", true);
        return result;
    }

    private static boolean isReadAs(final long sum, final LoadControl control, final SubscriberLoop late)
    {
        return Stream.of(Count.MIN_READ_OFFSETS, Count.MAX_READ_OFFSETS).allMatch((count) ->
            sum == control.ofSubscribers(count, sum) && (null == late || sum == late.progress().get(count)));
    }
}
