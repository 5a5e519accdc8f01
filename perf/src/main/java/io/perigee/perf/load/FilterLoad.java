package io.perigee.perf.load;

import io.perigee.client.MessageHandler;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.Publisher;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.journal.record.RecordView;
import io.perigee.perf.scenario.LatencyRecorder;
import io.perigee.perf.scenario.LatencySummary;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import org.HdrHistogram.Histogram;
import org.agrona.concurrent.UnsafeBuffer;
import tools.jackson.databind.node.ObjectNode;

import java.util.concurrent.TimeUnit;

/**
 * The load of {@code perf filter}. One thread publishes to a topic open loop and reads it at the tail. In every
 * second phase a filtered subscriber reads the backlog of another topic, again and again.
 */
public final class FilterLoad extends FeatureLoad
{
    /** One message in so many passes the filter. */
    public static final int PERIOD = 1_000;

    private static final String SQL = "TAGS IN ('new', 'changed') AND venue = 'XNAS' AND qty > " + (PERIOD - 2);
    private static final long PHASE_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long FILTER_POLL_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final int BODY_LENGTH = 100;
    private static final int BATCH = 64;

    private final UnsafeBuffer body = new UnsafeBuffer(new byte[BODY_LENGTH]);
    private final MessageHandler onTail = this::onTail;
    private final MessageHandler onMatch = this::onMatch;
    private final LatencyRecorder latencies = new LatencyRecorder();
    private final String backlogTopic = createTopic("-backlog");
    /** The number of messages in the backlog, a multiple of the period. */
    private final int backlog = settings.get(LoadKey.MESSAGES).intValue();
    private Publisher publisher;
    private Subscriber tail;
    private Subscriber filtered;
    private long unreadCount;
    private long nextMatch = backlog + PERIOD - 1;
    private long examinedCount;
    private long besideNs;

    FilterLoad(final LoadSettings settings)
    {
        super(settings);
    }

    @Override
    void measure(final LoadResult result)
    {
        // Only the last comparison leaves messages out, so each costs the whole filter.
        final OutgoingMessage message = new OutgoingMessage();
        store(backlogTopic, backlog, (number) -> message.clear().body(body, 0, BODY_LENGTH).tagHash("new".hashCode())
            .property("TAGS", "new").property("venue", "XNAS").property("qty", Integer.toString(number % PERIOD)));
        publisher = openPublisher(topic());
        tail = openSubscriber(new Subscription().topic(topic()));
        filtered = openSubscriber(new Subscription().topic(backlogTopic).fromOffset(backlog).sql(SQL));
        runPhases(settings.get(LoadKey.WARMUP_NS), result.json());
        runPhases(settings.get(LoadKey.DURATION_NS), result.json());
    }

    private void runPhases(final long durationNs, final ObjectNode result)
    {
        final Histogram alone = LatencyRecorder.newHistogram();
        final Histogram beside = LatencyRecorder.newHistogram();
        examinedCount = 0;
        besideNs = 0;
        for (long leftNs = durationNs; leftNs > 0; leftNs -= 2 * PHASE_NS)
        {
            alone.add(runPhase(false));
            beside.add(runPhase(true));
        }

        result.put("examinedPerSecond", 1e9 * examinedCount / besideNs);
        result.set("alone", LatencySummary.of(alone).toJson());
        result.set("beside", LatencySummary.of(beside).toJson());
    }

    /** A phase with the filter ends with a pass over the backlog. Returns the latencies at the tail. */
    private Histogram runPhase(final boolean isFiltering)
    {
        final long startNs = System.nanoTime();
        final Schedule schedule = new Schedule(startNs, settings.get(LoadKey.RATE));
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
                    filtered.seek(filtered.topicId(backlogTopic), 0, 0);
                }
            }
        }

        besideNs += isFiltering ? System.nanoTime() - startNs : 0;
        pollUntil(this::pollTail, () -> 0 == unreadCount);
        return latencies.takeInterval();
    }

    private int pollTail()
    {
        final int count = tail.poll(onTail, BATCH);
        idleStrategy.idle(count + publisher.poll());
        return count;
    }

    private void onTail(final RecordView message)
    {
        latencies.record(System.nanoTime() - message.buffer().getLong(message.bodyOffset()));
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
