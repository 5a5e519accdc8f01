package io.perigee.faultlab.group;

import io.perigee.client.Admin;
import io.perigee.client.MessageHandler;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.faultlab.load.DelayedLoad;
import io.perigee.faultlab.load.LoadSetup;
import io.perigee.journal.record.RecordView;
import io.perigee.process.RunException;
import org.HdrHistogram.Histogram;

import java.io.PrintWriter;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.BitSet;
import java.util.Locale;
import java.util.stream.IntStream;

/**
 * Reads the messages of a {@link DelayedLoad}, and records how late they arrive. Used by one thread.
 */
final class DueReader implements AutoCloseable
{
    private static final int POLL_LIMIT = 256;
    private static final long US_PER_MS = 1_000;
    /** A message that is due this long after a kill was not on its way. */
    private static final long KILL_MS = 50;

    private final Histogram allUs = new Histogram(3);
    private final Histogram steadyUs = new Histogram(3);
    private final Histogram storedUs = new Histogram(3);
    private final BitSet received = new BitSet();
    private final MessageHandler handler = this::onMessage;
    private final PerigeeClient client;
    private final Subscriber subscriber;
    private final String topic;
    private final int count;
    private final long limitMs;
    private long killMs = Long.MAX_VALUE;
    private long caughtUpMs = Long.MAX_VALUE;
    private long early;
    private long doubled;

    DueReader(final PerigeeClient client, final String topic, final int count, final long limitMs)
    {
        this.client = client;
        this.topic = topic;
        this.count = count;
        this.limitMs = limitMs;
        subscriber = client.addSubscriber(new Subscription().topic(topic).fromOffset(0));
    }

    int poll()
    {
        return subscriber.poll(handler, POLL_LIMIT);
    }

    void onKill()
    {
        killMs = System.currentTimeMillis();
    }

    boolean hasAll()
    {
        return allUs.getTotalCount() == count;
    }

    void verify()
    {
        try (Admin admin = client.admin())
        {
            // A copy after the last message is not read.
            doubled = Math.max(doubled, admin.describeReplica().storage().delayedMessages() - count +
                IntStream.range(0, LoadSetup.QUEUE_COUNT)
                .mapToLong((queueId) -> admin.queueOffsets(topic, queueId).maxOffset()).sum());
        }
        if (!hasAll() || early + doubled > 0)
        {
            throw new RunException("messages were lost, early or doubled");
        }
        if (allUs.getValueAtPercentile(99) > limitMs * US_PER_MS)
        {
            throw new RunException("the 99th percentile is more than " + limitMs + " ms");
        }
    }

    void print(final PrintWriter out)
    {
        out.printf(Locale.ROOT, "%,d received, %,d lost, %,d doubled, %,d early%n",
            allUs.getTotalCount(), count - allUs.getTotalCount(), doubled, early);
        print(out, "all", allUs);
        print(out, "outside the failover", steadyUs);
        print(out, "those in the leader's log, in whole ms", storedUs);
        out.println(Long.MAX_VALUE == caughtUpMs ? "the subscriber has not caught up after the kill" :
            "the subscriber has caught up " + (caughtUpMs - killMs) + " ms after the kill");
    }

    @Override
    public void close()
    {
        subscriber.close();
    }

    private void onMessage(final RecordView message)
    {
        final int number = (int)message.buffer().getLong(message.bodyOffset());
        final long dueMs = message.buffer().getLong(message.bodyOffset() + Long.BYTES);
        final long lateUs = ChronoUnit.MICROS.between(Instant.ofEpochMilli(dueMs), Instant.now());
        if (received.get(number))
        {
            doubled++;
            return;
        }

        received.set(number);
        early += lateUs < 0 || message.storeTimestampMs() < dueMs ? 1 : 0;
        allUs.recordValue(Math.max(0, lateUs));
        if (dueMs - KILL_MS > killMs && lateUs <= limitMs * US_PER_MS)
        {
            caughtUpMs = Math.min(caughtUpMs, dueMs);
        }
        if (Long.MAX_VALUE == killMs || dueMs >= caughtUpMs)
        {
            steadyUs.recordValue(Math.max(0, lateUs));
            storedUs.recordValue(Math.max(0, message.storeTimestampMs() - dueMs) * US_PER_MS);
        }
    }

    private static void print(final PrintWriter out, final String name, final Histogram lateUs)
    {
        out.printf(Locale.ROOT, "late, %s: p50 %.1f ms, p99 %.1f ms, p99.9 %.1f ms, max %.1f ms, of %,d%n", name,
            lateUs.getValueAtPercentile(50) / 1e3, lateUs.getValueAtPercentile(99) / 1e3,
            lateUs.getValueAtPercentile(99.9) / 1e3, lateUs.getMaxValue() / 1e3, lateUs.getTotalCount());
    }
}
