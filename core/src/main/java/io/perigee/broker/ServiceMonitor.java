package io.perigee.broker;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.group.Group;
import io.perigee.broker.topic.Topic;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.log.LogReader;
import io.perigee.journal.queue.ConsumeQueue;
import io.perigee.journal.queue.ConsumeQueueEntry;
import io.perigee.journal.record.MessageCursor;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ServiceNames;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntUnaryOperator;

/**
 * Reads the state of services from the ends of their topics, in the manner of {@link BrokerMonitor}. Only
 * retention also distinguishes them from ordinary clients.
 * <p>
 * An alert must not end because its message is gone. A removed message therefore counts as stored at time 0 and
 * position 0, and a message that cannot be read now has the values of the last one that was read.
 */
public final class ServiceMonitor
{
    /** In the place of a value whose message was never stored, or not read yet. */
    public static final long UNKNOWN = -1;

    private final ConsumeQueueEntry entry = new ConsumeQueueEntry();
    private final MessageCursor cursor = new MessageCursor();
    private final BrokerContext ctx;
    private final Tables tables;
    private final IntUnaryOperator memberCounts;
    private final CommitLog log;
    private final LogReader reader;
    private Map<ConsumeQueue, Reading> readings = Map.of();

    /**
     * One service.
     *
     * @param name          of it.
     * @param instances     that are ready.
     * @param progressAgeMs of its last step; before the first step, of its first snapshot.
     * @param snapshotAgeMs of its newest snapshot.
     * @param replayBytes   from that snapshot's bookmark to the end of the log.
     * @param isExpired     whether retention has passed that bookmark.
     */
    public record State(
        String name, int instances, long progressAgeMs, long snapshotAgeMs, long replayBytes, boolean isExpired)
    {
        /** A service whose snapshot has not expired. */
        public State(
            final String name,
            final int instances,
            final long progressAgeMs,
            final long snapshotAgeMs,
            final long replayBytes)
        {
            this(name, instances, progressAgeMs, snapshotAgeMs, replayBytes, false);
        }
    }

    /**
     * The values of one message.
     *
     * @param timeMs   at which it was stored.
     * @param position of its bookmark, if it is a manifest.
     */
    private record Reading(long timeMs, long position)
    {
        static final Reading NONE = new Reading(UNKNOWN, UNKNOWN);
        static final Reading REMOVED = new Reading(0, 0);
    }

    /** @param memberCounts by the id of a group. */
    ServiceMonitor(
        final BrokerContext ctx, final Tables tables, final IntUnaryOperator memberCounts, final CommitLog log)
    {
        this.ctx = ctx;
        this.tables = tables;
        this.memberCounts = memberCounts;
        this.log = log;
        this.reader = log.newReader();
    }

    public List<State> read()
    {
        final List<State> states = new ArrayList<>();
        final Map<String, Integer> members = new HashMap<>();
        final Map<ConsumeQueue, Reading> before = readings;
        readings = new HashMap<>();
        for (final Topic topic : tables.topics.all())
        {
            final ServiceNames names = ServiceNames.ofTopic(topic.name(), topic.storedQueueCount());
            if (null != names)
            {
                if (states.isEmpty())
                {
                    countMembers(members);
                }
                states.add(stateOf(names.service(), members.getOrDefault(names.instances(), 0), topic, before));
            }
        }
        return states;
    }

    private void countMembers(final Map<String, Integer> members)
    {
        for (final Group group : tables.groups.shared())
        {
            members.put(group.name(), memberCounts.applyAsInt(group.id()));
        }
    }

    private State stateOf(
        final String name, final int instances, final Topic topic, final Map<ConsumeQueue, Reading> before)
    {
        final ConsumeQueue steps = topic.queue(ServiceNames.PROGRESS_QUEUE).consumeQueue();
        final ConsumeQueue manifests = topic.queue(ServiceNames.MANIFEST_QUEUE).consumeQueue();
        final Reading lastStep = before.getOrDefault(steps, Reading.NONE);
        final Reading step = 0 == steps.maxOffset() ?
            read(manifests, 0, lastStep) : read(steps, steps.maxOffset() - 1, lastStep);
        final Reading snapshot =
            read(manifests, manifests.maxOffset() - 1, before.getOrDefault(manifests, Reading.NONE));
        readings.put(steps, step);
        readings.put(manifests, snapshot);

        final boolean isKnown = snapshot.position >= 0;
        return new State(name, instances, ageMs(step), ageMs(snapshot),
            isKnown ? Math.max(UNKNOWN, ctx.positions().append().get() - snapshot.position) : UNKNOWN,
            isKnown && snapshot.position + 1 < log.minPosition());
    }

    private long ageMs(final Reading message)
    {
        return UNKNOWN == message.timeMs ? UNKNOWN : Math.max(0, ctx.epochClock().time() - message.timeMs);
    }

    private Reading read(final ConsumeQueue queue, final long offset, final Reading last)
    {
        if (offset < queue.minOffset())
        {
            return offset < 0 ? Reading.NONE : Reading.REMOVED;
        }

        try
        {
            if (ConsumeQueue.FOUND != queue.read(offset, entry) || entry.isLost() ||
                reader.verifiedAt(entry.recordPosition()) <= 0 || !reader.loadBody() ||
                !cursor.wrap(reader.buffer(), reader.offset(), entry.recordPosition()).seek(entry.position()))
            {
                return last;
            }
            final RecordView message = cursor.view();
            final long position =
                ServiceNames.snapshotPosition(message.buffer(), message.bodyOffset(), message.bodyLength());
            return new Reading(message.storeTimestampMs(), position < 0 ? last.position : position);
        }
        finally
        {
            reader.release();
        }
    }
}
