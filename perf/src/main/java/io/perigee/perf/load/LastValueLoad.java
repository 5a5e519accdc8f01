package io.perigee.perf.load;

import com.sun.management.ThreadMXBean;
import io.perigee.client.MessageHandler;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.Publisher;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.journal.record.RecordView;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import org.agrona.concurrent.UnsafeBuffer;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.BitSet;
import java.util.concurrent.TimeUnit;

/**
 * The load of {@code perf last-value}. One thread publishes and subscribes. A body carries the number of its key and
 * its intended send time.
 */
final class LastValueLoad extends FeatureLoad
{
    private static final int QUEUES = 4;
    private static final int KEY_LENGTH = 8;
    private static final int SNAPSHOTS = 11;
    private static final int BATCH = 256;
    private static final ThreadMXBean THREADS = (ThreadMXBean)ManagementFactory.getThreadMXBean();

    private final UnsafeBuffer body = new UnsafeBuffer(new byte[settings.get(LoadKey.SIZE_BYTES)]);
    private final MessageHandler onValue = this::onValue;
    private final long rate = settings.get(LoadKey.RATE);
    private final long takeIntervalNs = TimeUnit.SECONDS.toNanos(1) / settings.get(LoadKey.TAKE_RATE);
    private final OutgoingMessage message = new OutgoingMessage();
    private final BitSet receivedKeys = new BitSet();
    /** Intended send time of the value that the subscriber has for each key. */
    private final long[] valueNs = new long[settings.get(LoadKey.CONFLATED_KEYS)];
    private UnsafeBuffer keys;
    private long measureNs;
    private long maxAgeNs;
    private long maxStaleNs;
    private long maxSendDelayNs;
    private long takenCount;

    LastValueLoad(final LoadSettings settings)
    {
        super(settings.copy().with(LoadKey.TOPICS, 2).with(LoadKey.QUEUES, QUEUES));
    }

    /** The number of messages is that of the keys of the snapshot. */
    @Override
    void measure(final LoadResult result)
    {
        snapshots(topic(0), settings.get(LoadKey.MESSAGES).intValue(), result.json().putArray("snapshotMs"));
        conflate(topic(1), result.json());
    }

    /** Each snapshot counts from the moment when its subscriber is connected, and has sent its pulls. */
    private void snapshots(final String topic, final int keyCount, final ArrayNode timesMs)
    {
        useKeys(topic, keyCount);
        store(topic, keyCount, (key) -> value(key, 0));
        final MessageHandler handler = (record) -> receivedKeys.set(record.buffer().getInt(record.bodyOffset()));
        for (int i = 0; i < SNAPSHOTS; i++)
        {
            receivedKeys.clear();
            try (Subscriber subscriber = openSubscriber(new Subscription().topic(topic).fromLastValues()))
            {
                final long startNs = System.nanoTime();
                pollUntil(() -> subscriber.poll(handler, BATCH), subscriber::isSnapshotComplete);
                timesMs.add(millis(System.nanoTime() - startNs));
            }
            if (keyCount != receivedKeys.cardinality())
            {
                throw new IllegalStateException("a snapshot had " + receivedKeys.cardinality() + " keys");
            }
        }
    }

    private void conflate(final String topic, final ObjectNode result)
    {
        useKeys(topic, valueNs.length);
        try (Publisher publisher = openPublisher(topic);
            Subscriber subscriber = openSubscriber(new Subscription().topic(topic).conflate()))
        {
            final long durationNs = settings.get(LoadKey.DURATION_NS);
            exchange(publisher, subscriber, settings.get(LoadKey.WARMUP_NS));

            // Values of the warm-up count as new, because its publisher may have fallen behind.
            measureNs = System.nanoTime();
            Arrays.fill(valueNs, measureNs);
            maxAgeNs = 0;
            maxStaleNs = 0;
            maxSendDelayNs = 0;
            takenCount = 0;
            final long before = THREADS.getCurrentThreadAllocatedBytes();
            final long sentCount = exchange(publisher, subscriber, durationNs);
            final long allocatedBytes = THREADS.getCurrentThreadAllocatedBytes() - before;
            final long endNs = System.nanoTime();
            maxStaleNs = Math.max(maxStaleNs, endNs - Arrays.stream(valueNs).min().orElseThrow());

            final double seconds = millis(durationNs) / TimeUnit.SECONDS.toMillis(1);
            result.put("sentPerSecond", sentCount / seconds).put("takenPerSecond", takenCount / seconds)
                .put("maxAgeMs", millis(maxAgeNs)).put("maxStaleMs", millis(maxStaleNs))
                .put("maxSendDelayMs", millis(maxSendDelayNs))
                .put("allocatedBytesPerMessage", (double)allocatedBytes / sentCount);
            publisher.awaitAnswers(CONNECT_TIMEOUT);
        }
    }

    /** Publish and take values, each at its rate. Returns the number of published ones. */
    private long exchange(final Publisher publisher, final Subscriber subscriber, final long durationNs)
    {
        final long startNs = System.nanoTime();
        final Schedule sends = new Schedule(startNs, rate);
        long nextTakeNs = startNs;
        long next = 0;
        for (long nowNs = startNs; nowNs - startNs < durationNs; nowNs = System.nanoTime())
        {
            final long first = next;
            maxSendDelayNs = Math.max(maxSendDelayNs, nowNs - sends.intendedNs(next));
            while (next - first < BATCH && nowNs - sends.intendedNs(next) >= 0 &&
                publisher.offer(value((int)(next % valueNs.length), sends.intendedNs(next))) > 0)
            {
                next++;
            }
            if (nowNs - nextTakeNs >= 0 && subscriber.poll(onValue, 1) > 0)
            {
                nextTakeNs += takeIntervalNs;
            }
            idleStrategy.idle((int)(next - first) + publisher.poll());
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

    private void useKeys(final String topic, final int keyCount)
    {
        keepLastValues(topic, keyCount, KEY_LENGTH + body.capacity());
        keys = new UnsafeBuffer(new byte[keyCount * KEY_LENGTH]);
        for (int key = 0; key < keyCount; key++)
        {
            keys.putNaturalPaddedIntAscii(key * KEY_LENGTH, KEY_LENGTH, key);
        }
    }

    private OutgoingMessage value(final int key, final long intendedNs)
    {
        body.putInt(0, key);
        body.putLong(Long.BYTES, intendedNs);
        return message.queueId(key % QUEUES).keys(keys, key * KEY_LENGTH, KEY_LENGTH).body(body, 0, body.capacity());
    }

    private static double millis(final long durationNs)
    {
        return (double)durationNs / TimeUnit.MILLISECONDS.toNanos(1);
    }
}
