package io.perigee.perf.load;

import com.sun.management.ThreadMXBean;
import io.perigee.client.Admin;
import io.perigee.client.MessageHandler;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.journal.record.RecordView;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadSettings;
import org.agrona.concurrent.UnsafeBuffer;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Arrays;
import java.util.BitSet;
import java.util.concurrent.TimeUnit;

/**
 * The load of {@code perf last-value}. One thread publishes and subscribes. A body carries the number of its key and
 * its intended send time.
 */
final class LastValueLoad
{
    private static final int QUEUES = 4;
    private static final int KEY_LENGTH = 8;
    private static final int SNAPSHOTS = 11;
    private static final int BATCH = 256;
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final ThreadMXBean THREADS = (ThreadMXBean)ManagementFactory.getThreadMXBean();

    private final PerigeeClient client;
    private final UnsafeBuffer body;
    private final OutgoingMessage message = new OutgoingMessage();
    private final BitSet receivedKeys = new BitSet();
    private UnsafeBuffer keys;
    private Publisher publisher;
    private long refusedCount;
    /** Intended send time of the value that the subscriber has for each key. */
    private long[] valueNs;
    private long measureNs;
    private long maxAgeNs;
    private long maxStaleNs;
    private long maxSendDelayNs;
    private long takenCount;

    private LastValueLoad(final PerigeeClient client, final int sizeBytes)
    {
        this.client = client;
        body = new UnsafeBuffer(new byte[sizeBytes]);
    }

    /** The number of messages is that of the keys of the snapshot. */
    static ObjectNode measure(final PerigeeClient client, final LoadSettings settings)
    {
        final LastValueLoad load = new LastValueLoad(client, settings.get(LoadKey.SIZE_BYTES));
        final ObjectNode result = JsonNodeFactory.instance.objectNode();
        load.snapshots(settings.get(LoadKey.MESSAGES).intValue(), result.putArray("snapshotMs"));
        load.conflate(settings.get(LoadKey.CONFLATED_KEYS), settings.get(LoadKey.RATE), settings.get(LoadKey.TAKE_RATE),
            settings.get(LoadKey.WARMUP_NS), settings.get(LoadKey.DURATION_NS), result);
        return result.put("refused", load.refusedCount);
    }

    /** Each snapshot counts from the moment when its subscriber is connected, and has sent its pulls. */
    private void snapshots(final int keyCount, final ArrayNode timesMs)
    {
        open("perf-snapshot", keyCount);
        for (int key = 0; key < keyCount; key++)
        {
            while (!offer(key, 0))
            {
                idle(publisher.poll());
            }
        }
        close();

        final MessageHandler handler = (record) -> receivedKeys.set(record.buffer().getInt(record.bodyOffset()));
        for (int i = 0; i < SNAPSHOTS; i++)
        {
            receivedKeys.clear();
            try (Subscriber subscriber =
                client.addSubscriber(new Subscription().topic("perf-snapshot").fromLastValues()))
            {
                subscriber.awaitConnected(TIMEOUT);
                final long startNs = System.nanoTime();
                while (!subscriber.isSnapshotComplete() && System.nanoTime() - startNs < TIMEOUT.toNanos())
                {
                    idle(subscriber.poll(handler, BATCH));
                }
                timesMs.add(millis(System.nanoTime() - startNs));
            }
            if (keyCount != receivedKeys.cardinality())
            {
                throw new IllegalStateException("a snapshot had " + receivedKeys.cardinality() + " keys");
            }
        }
    }

    private void conflate(
        final int keyCount,
        final long rate,
        final long takeRate,
        final long warmUpNs,
        final long durationNs,
        final ObjectNode result)
    {
        open("perf-conflation", keyCount);
        valueNs = new long[keyCount];
        try (Subscriber subscriber = client.addSubscriber(new Subscription().topic("perf-conflation").conflate()))
        {
            subscriber.awaitConnected(TIMEOUT);
            final MessageHandler handler = this::onValue;
            run(subscriber, handler, rate, takeRate, warmUpNs);

            // Values of the warm-up count as new, because its publisher may have fallen behind.
            measureNs = System.nanoTime();
            Arrays.fill(valueNs, measureNs);
            maxAgeNs = 0;
            maxStaleNs = 0;
            maxSendDelayNs = 0;
            takenCount = 0;
            final long before = THREADS.getCurrentThreadAllocatedBytes();
            final long sentCount = run(subscriber, handler, rate, takeRate, durationNs);
            final long allocatedBytes = THREADS.getCurrentThreadAllocatedBytes() - before;
            final long endNs = System.nanoTime();
            maxStaleNs = Math.max(maxStaleNs, endNs - Arrays.stream(valueNs).min().orElseThrow());

            final double seconds = millis(durationNs) / TimeUnit.SECONDS.toMillis(1);
            result.put("sentPerSecond", sentCount / seconds).put("takenPerSecond", takenCount / seconds)
                .put("maxAgeMs", millis(maxAgeNs)).put("maxStaleMs", millis(maxStaleNs))
                .put("maxSendDelayMs", millis(maxSendDelayNs))
                .put("allocatedBytesPerMessage", (double)allocatedBytes / sentCount);
        }
        close();
    }

    /** Publish and take values, each at its rate. Returns the number of published ones. */
    private long run(
        final Subscriber subscriber,
        final MessageHandler handler,
        final long rate,
        final long takeRate,
        final long durationNs)
    {
        final long startNs = System.nanoTime();
        final Schedule sends = new Schedule(startNs, rate);
        final long takeIntervalNs = TimeUnit.SECONDS.toNanos(1) / takeRate;
        long nextTakeNs = startNs;
        long next = 0;
        for (long nowNs = startNs; nowNs - startNs < durationNs; nowNs = System.nanoTime())
        {
            final long first = next;
            maxSendDelayNs = Math.max(maxSendDelayNs, nowNs - sends.intendedNs(next));
            while (next - first < BATCH && nowNs - sends.intendedNs(next) >= 0 &&
                offer((int)(next % valueNs.length), sends.intendedNs(next)))
            {
                next++;
            }
            if (nowNs - nextTakeNs >= 0 && subscriber.poll(handler, 1) > 0)
            {
                nextTakeNs += takeIntervalNs;
            }
            idle((int)(next - first) + publisher.poll());
        }
        return next;
    }

    /** The subscriber's value of a key is oldest just before it is replaced. */
    private void onValue(final RecordView record)
    {
        final long nowNs = System.nanoTime();
        final int key = record.buffer().getInt(record.bodyOffset());
        maxStaleNs = Math.max(maxStaleNs, nowNs - valueNs[key]);
        final long intendedNs = record.buffer().getLong(record.bodyOffset() + Long.BYTES);
        valueNs[key] = intendedNs - measureNs > 0 ? intendedNs : measureNs;
        maxAgeNs = Math.max(maxAgeNs, nowNs - valueNs[key]);
        takenCount++;
    }

    private void open(final String topic, final int keyCount)
    {
        try (Admin admin = client.admin())
        {
            admin.timeout(TIMEOUT).createTopic(topic, QUEUES);
            admin.keepLastValues(topic, keyCount, KEY_LENGTH + body.capacity());
        }
        keys = new UnsafeBuffer(new byte[keyCount * KEY_LENGTH]);
        for (int key = 0; key < keyCount; key++)
        {
            keys.putNaturalPaddedIntAscii(key * KEY_LENGTH, KEY_LENGTH, key);
        }
        publisher = client.addPublisher(topic, 0).ackHandler(
            (sequence, count, status, queueId, queueOffset, position, length) ->
            refusedCount += 0 == status ? 0 : count);
        publisher.awaitConnected(TIMEOUT);
    }

    private boolean offer(final int key, final long intendedNs)
    {
        body.putInt(0, key);
        body.putLong(Long.BYTES, intendedNs);
        return publisher.offer(
            message.queueId(key % QUEUES).keys(keys, key * KEY_LENGTH, KEY_LENGTH).body(body, 0, body.capacity())) > 0;
    }

    private void close()
    {
        publisher.awaitAnswers(TIMEOUT);
        publisher.close();
    }

    private static double millis(final long durationNs)
    {
        return (double)durationNs / TimeUnit.MILLISECONDS.toNanos(1);
    }

    private static void idle(final int workCount)
    {
        if (0 == workCount)
        {
            Thread.yield();
        }
    }
}
