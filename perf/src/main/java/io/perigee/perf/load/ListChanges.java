package io.perigee.perf.load;

import io.perigee.client.Admin;
import io.perigee.client.AdminRequest;
import io.perigee.client.MessageHandler;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.SubscriptionListener;
import io.perigee.journal.record.RecordView;
import io.perigee.perf.scenario.LatencyRecorder;
import io.perigee.perf.scenario.LatencySummary;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.process.Deadline;
import io.perigee.process.RunException;
import io.perigee.process.Shell;
import org.HdrHistogram.Histogram;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Measures changes of a watch list: the time from {@code watch} to the value, in turn with the round trip of a request
 * to the broker, and then the heap that patterns take there.
 */
final class ListChanges extends FeatureLoad implements MessageHandler, SubscriptionListener
{
    private static final int LIST_KEYS = 300;
    private static final int NONE = -1;
    private static final int POLL_LIMIT = 64;
    private static final Pattern HEAP_TOTAL = Pattern.compile("(?m)^Total +\\d+ +(\\d+)");

    private final Histogram watchTimes = LatencyRecorder.newHistogram();
    private final Histogram requestTimes = LatencyRecorder.newHistogram();
    private Subscriber subscriber;
    private int awaitedInstrument = NONE;
    private int unconfirmedCount;
    private long valueNs;

    ListChanges(final LoadSettings settings)
    {
        super(settings);
    }

    @Override
    void measure(final LoadResult result)
    {
        storeValues();
        measureTimes(result);
        measureHeap(result);
    }

    @Override
    public void onMessage(final RecordView message)
    {
        valueNs = System.nanoTime();
        if (awaitedInstrument != message.buffer().getInt(message.bodyOffset()))
        {
            throw new RunException("a value has arrived that was not awaited: " + message);
        }
        awaitedInstrument = NONE;
    }

    @Override
    public void onWatching(final String topic, final String pattern)
    {
        unconfirmedCount--;
    }

    private void storeValues()
    {
        final UnsafeBuffer key = Market.newKeyBuffer();
        final UnsafeBuffer body = new UnsafeBuffer(new byte[settings.get(LoadKey.SIZE_BYTES)]);
        final OutgoingMessage message = new OutgoingMessage().body(body, 0, body.capacity());
        keepLastValues(topic(), Market.KEYS, key.capacity() + body.capacity());
        store(topic(), Market.KEYS, (instrument) ->
        {
            body.putInt(0, instrument);
            return message.keys(Market.putKey(instrument, key), 0, key.capacity());
        });
    }

    private void measureTimes(final LoadResult result)
    {
        try (Admin admin = firstBroker(client());
            Subscriber opened = subscribe(new Subscription().topic(topic()).fromLastValues()))
        {
            IntStream.range(0, LIST_KEYS).forEach(this::timeWatch);
            admin.describeTopic(topic());
            final int topicId = opened.topicId(topic());
            final long pauseNs = TimeUnit.SECONDS.toNanos(1) / settings.get(LoadKey.RATE);
            timeRounds(admin, topicId, settings.get(LoadKey.WARMUP_NS) / 2, 0);
            timeRounds(admin, topicId, settings.get(LoadKey.WARMUP_NS) / 2, pauseNs);
            timeRounds(admin, topicId, settings.get(LoadKey.DURATION_NS), pauseNs);
        }
        final LatencySummary watch = LatencySummary.of(watchTimes);
        final LatencySummary request = LatencySummary.of(requestTimes);
        result.latency(watch).json().put("roundTrips", watch.micros("p50") / request.micros("p50"))
            .set("requestUs", request.toJson());
    }

    /** Each call is timed from its own start: on a schedule, a slow watch would lengthen the request after it. */
    private void timeRounds(final Admin admin, final int topicId, final long durationNs, final long pauseNs)
    {
        watchTimes.reset();
        requestTimes.reset();
        final Deadline end = Deadline.after(Duration.ofNanos(durationNs));
        for (long round = 0; 0 == round || !end.isOver(); round++)
        {
            final int instrument = LIST_KEYS + Market.instrument(round) % (Market.KEYS - LIST_KEYS);
            pause(pauseNs);
            timeWatch(instrument);
            pause(pauseNs);
            timeRequest(admin, topicId);
            subscriber.unwatch(topic(), Market.key(instrument));
        }
    }

    private void timeWatch(final int instrument)
    {
        final String key = Market.key(instrument);
        awaitedInstrument = instrument;
        final long startNs = System.nanoTime();
        watch(topic(), key);
        if (NONE != awaitedInstrument)
        {
            throw new RunException(key + " was confirmed without its value");
        }
        watchTimes.recordValue(valueNs - startNs);
    }

    private void timeRequest(final Admin admin, final int topicId)
    {
        final long startNs = System.nanoTime();
        final AdminRequest request = admin.requestMaxOffset(topicId, QUEUE_ID);
        pollUntil(admin::poll, request::isDone);
        requestTimes.recordValue(System.nanoTime() - startNs);
        if (Market.KEYS != request.queueOffset())
        {
            throw new RunException("the queue ends at " + request.queueOffset() + ", not at " + Market.KEYS);
        }
    }

    private void measureHeap(final LoadResult result)
    {
        // A new subscriber and topic, whose tables have not grown yet.
        final String topic = createTopic("-patterns");
        try (Subscriber opened = subscribe(new Subscription().topic(topic)))
        {
            final long emptyBytes = liveHeapBytes(opened);
            watchVenues(topic, 0, Market.VENUES / 10);
            final long tenthBytes = liveHeapBytes(opened) - emptyBytes;
            watchVenues(topic, Market.VENUES / 10, Market.VENUES);
            if (tenthBytes <= 0)
            {
                throw new RunException("the heap of the broker has not grown with the patterns");
            }
            final double bytes = liveHeapBytes(opened) - emptyBytes;
            result.json().put("heapBytesPerPattern", bytes / Market.KEYS).put("heapGrowth", bytes / tenthBytes);
        }
    }

    private void watchVenues(final String topic, final int from, final int to)
    {
        IntStream.range(from, to).forEach((venue) -> watch(topic, Market.keysOf(venue)));
    }

    /** After a full collection. The subscriber is polled meanwhile, because its patterns end with its session. */
    private long liveHeapBytes(final Subscriber polled)
    {
        final CompletableFuture<String> histogram = CompletableFuture.supplyAsync(() -> Shell.run(List.of(
            Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
            settings.get(LoadKey.SERVER_PIDS).get(0).toString(), "GC.class_histogram")));
        await(() -> polled.poll(this, POLL_LIMIT) >= 0 && histogram.isDone(), "jcmd did not end");
        return HEAP_TOTAL.matcher(histogram.join()).results().mapToLong((total) -> Long.parseLong(total.group(1)))
            .findFirst().orElseThrow(() -> new RunException("jcmd has printed no histogram of the broker's heap"));
    }

    private Subscriber subscribe(final Subscription subscription)
    {
        subscriber = openSubscriber(subscription.keys().listener(this));
        pollUntil(subscriber::isSnapshotComplete);
        return subscriber;
    }

    private void watch(final String topic, final String... keys)
    {
        unconfirmedCount = keys.length;
        subscriber.watch(topic, keys);
        pollUntil(() -> 0 == unconfirmedCount);
    }

    private void pause(final long pauseNs)
    {
        pollUntil(Deadline.after(Duration.ofNanos(pauseNs))::isOver);
    }

    private void pollUntil(final BooleanSupplier condition)
    {
        pollUntil(() -> subscriber.poll(this, POLL_LIMIT), condition);
    }
}
