package io.perigee.perf.load;

import io.perigee.client.Admin;
import io.perigee.client.MessageHandler;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.journal.record.RecordView;
import io.perigee.perf.scenario.LatencyRecorder;
import io.perigee.perf.scenario.LatencySummary;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadSettings;
import org.HdrHistogram.Histogram;
import org.agrona.concurrent.UnsafeBuffer;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * The load of {@code perf filter}. One thread publishes to a topic open loop and reads it at the tail. In every
 * second phase a filtered subscriber reads the backlog of another topic, again and again.
 */
public final class FilterLoad
{
    /** One message in so many passes the filter. */
    public static final int PERIOD = 1_000;

    private static final String SQL = "TAGS IN ('new', 'changed') AND venue = 'XNAS' AND qty > " + (PERIOD - 2);
    private static final String TAIL = "perf-tail";
    private static final String BACKLOG = "perf-backlog";
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final long PHASE_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long FILTER_POLL_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final int BODY_LENGTH = 100;
    private static final int BATCH = 64;

    private final UnsafeBuffer body = new UnsafeBuffer(new byte[BODY_LENGTH]);
    private final MessageHandler onTail = this::onTail;
    private final MessageHandler onMatch = this::onMatch;
    private final Publisher publisher;
    private final Subscriber tail;
    private final Subscriber filtered;
    private final long backlog;
    private final long rate;
    private Histogram latencies;
    private long unreadCount;
    private long nextMatch;
    private long examinedCount;
    private long besideNs;

    private FilterLoad(
        final Publisher publisher,
        final Subscriber tail,
        final Subscriber filtered,
        final long backlog,
        final long rate)
    {
        this.publisher = publisher;
        this.tail = tail;
        this.filtered = filtered;
        this.backlog = backlog;
        this.rate = rate;
        this.nextMatch = backlog + PERIOD - 1;
    }

    /** The number of messages is that of the backlog, a multiple of the period. */
    static ObjectNode measure(final PerigeeClient client, final LoadSettings settings)
    {
        final long backlog = settings.get(LoadKey.MESSAGES);
        try (Admin admin = client.admin().timeout(TIMEOUT))
        {
            admin.createTopic(TAIL, 1);
            admin.createTopic(BACKLOG, 1);
        }
        store(client, backlog);
        try (Publisher publisher = client.addPublisher(TAIL, 0);
            Subscriber tail = client.addSubscriber(new Subscription().topic(TAIL));
            Subscriber filtered = client.addSubscriber(new Subscription().topic(BACKLOG).fromOffset(backlog).sql(SQL)))
        {
            publisher.awaitConnected(TIMEOUT);
            tail.awaitConnected(TIMEOUT);
            filtered.awaitConnected(TIMEOUT);
            final FilterLoad load = new FilterLoad(publisher, tail, filtered, backlog, settings.get(LoadKey.RATE));
            load.run(settings.get(LoadKey.WARMUP_NS));
            return load.run(settings.get(LoadKey.DURATION_NS));
        }
    }

    /** Only the last comparison leaves messages out, so each costs the whole filter. */
    private static void store(final PerigeeClient client, final long count)
    {
        final UnsafeBuffer body = new UnsafeBuffer(new byte[BODY_LENGTH]);
        final OutgoingMessage message = new OutgoingMessage();
        try (Publisher publisher = client.addPublisher(BACKLOG, 0))
        {
            publisher.awaitConnected(TIMEOUT);
            for (long i = 0; i < count; i++)
            {
                message.clear().body(body, 0, BODY_LENGTH).tagHash("new".hashCode())
                    .property("TAGS", "new").property("venue", "XNAS").property("qty", Long.toString(i % PERIOD));
                while (publisher.offer(message) < 0)
                {
                    publisher.poll();
                    Thread.yield();
                }
            }
            if (!publisher.awaitAnswers(TIMEOUT))
            {
                throw new IllegalStateException("the backlog was not stored");
            }
        }
    }

    private ObjectNode run(final long durationNs)
    {
        final Histogram alone = LatencyRecorder.newHistogram();
        final Histogram beside = LatencyRecorder.newHistogram();
        examinedCount = 0;
        besideNs = 0;
        for (long leftNs = durationNs; leftNs > 0; leftNs -= 2 * PHASE_NS)
        {
            runPhase(alone, false);
            runPhase(beside, true);
        }

        final ObjectNode result = JsonNodeFactory.instance.objectNode()
            .put("examinedPerSecond", 1e9 * examinedCount / besideNs);
        result.set("alone", LatencySummary.of(alone).toJson());
        result.set("beside", LatencySummary.of(beside).toJson());
        return result;
    }

    /** A phase with the filter ends with a pass over the backlog. */
    private void runPhase(final Histogram histogram, final boolean isFiltering)
    {
        final long startNs = System.nanoTime();
        final Schedule schedule = new Schedule(startNs, rate);
        latencies = histogram;
        long sentCount = 0;
        long filterPollNs = startNs;
        boolean isOver = false;
        while (!isOver)
        {
            final long nowNs = System.nanoTime();
            body.putLong(0, schedule.intendedNs(sentCount));
            if (nowNs - schedule.intendedNs(sentCount) >= 0 && publisher.offer(0, body, 0, BODY_LENGTH) > 0)
            {
                sentCount++;
                unreadCount++;
            }
            else if (0 == pollTail() && nowNs - filterPollNs >= 0)
            {
                filterPollNs = nowNs + FILTER_POLL_NS;
                filtered.poll(onMatch, BATCH);
                isOver = nextMatch > backlog && nowNs - startNs >= PHASE_NS;
                if (isFiltering && nextMatch > backlog && !isOver)
                {
                    nextMatch = PERIOD - 1;
                    filtered.seek(filtered.topicId(BACKLOG), 0, 0);
                }
            }
        }

        besideNs += isFiltering ? System.nanoTime() - startNs : 0;
        while (unreadCount > 0)
        {
            pollTail();
        }
    }

    private int pollTail()
    {
        final int count = tail.poll(onTail, BATCH);
        if (0 == count + publisher.poll())
        {
            Thread.yield();
        }
        return count;
    }

    private void onTail(final RecordView message)
    {
        final long latencyNs = System.nanoTime() - message.buffer().getLong(message.bodyOffset());
        latencies.recordValue(Math.min(latencyNs, LatencyRecorder.HIGHEST_NS));
        unreadCount--;
    }

    private void onMatch(final RecordView message)
    {
        if (nextMatch != message.queueOffset())
        {
            throw new IllegalStateException("the filter passed offset " + message.queueOffset() + ", not " + nextMatch);
        }
        nextMatch += PERIOD;
        examinedCount += PERIOD;
    }
}
