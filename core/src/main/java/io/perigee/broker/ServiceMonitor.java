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
import java.util.function.ToLongFunction;

/**
 * Reads the state of services from the ends of their topics, in the manner of {@link BrokerMonitor}. No other part of
 * the broker distinguishes them from ordinary clients.
 */
public final class ServiceMonitor
{
    /** In the place of a value whose message is missing, or cannot be read now. */
    public static final long UNKNOWN = -1;

    private final ConsumeQueueEntry entry = new ConsumeQueueEntry();
    private final MessageCursor cursor = new MessageCursor();
    private final BrokerContext ctx;
    private final Tables tables;
    private final IntUnaryOperator memberCounts;
    private final LogReader reader;

    /**
     * One service.
     *
     * @param name          of it.
     * @param instances     that are ready.
     * @param progressAgeMs of its last step.
     * @param snapshotAgeMs of its newest snapshot.
     * @param replayBytes   from that snapshot's bookmark to the end of the log.
     */
    public record State(String name, int instances, long progressAgeMs, long snapshotAgeMs, long replayBytes)
    {
    }

    /** @param memberCounts by the id of a group. */
    ServiceMonitor(
        final BrokerContext ctx, final Tables tables, final IntUnaryOperator memberCounts, final CommitLog log)
    {
        this.ctx = ctx;
        this.tables = tables;
        this.memberCounts = memberCounts;
        this.reader = log.newReader();
    }

    public List<State> read()
    {
        final List<State> states = new ArrayList<>();
        final Map<String, Integer> members = new HashMap<>();
        for (final Topic topic : tables.topics.all())
        {
            final ServiceNames names = ServiceNames.ofTopic(topic.name(), topic.storedQueueCount());
            if (null != names)
            {
                if (states.isEmpty())
                {
                    countMembers(members);
                }
                states.add(new State(names.service(), members.getOrDefault(names.instances(), 0),
                    ofLast(topic, ServiceNames.PROGRESS_QUEUE, this::ageMs),
                    ofLast(topic, ServiceNames.MANIFEST_QUEUE, this::ageMs),
                    ofLast(topic, ServiceNames.MANIFEST_QUEUE, this::replayBytes)));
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

    private long ageMs(final RecordView message)
    {
        return Math.max(0, ctx.epochClock().time() - message.storeTimestampMs());
    }

    private long replayBytes(final RecordView manifest)
    {
        final long position =
            ServiceNames.snapshotPosition(manifest.buffer(), manifest.bodyOffset(), manifest.bodyLength());
        return position < 0 ? UNKNOWN : Math.max(UNKNOWN, ctx.positions().append().get() - position);
    }

    private long ofLast(final Topic topic, final int queueId, final ToLongFunction<RecordView> value)
    {
        final ConsumeQueue queue = topic.queue(queueId).consumeQueue();
        final long offset = queue.maxOffset() - 1;
        try
        {
            if (offset < queue.minOffset() || ConsumeQueue.FOUND != queue.read(offset, entry) || entry.isLost() ||
                reader.verifiedAt(entry.recordPosition()) <= 0)
            {
                return UNKNOWN;
            }
            reader.loadBody();
            return cursor.wrap(reader.buffer(), reader.offset(), entry.recordPosition()).seek(entry.position()) ?
                value.applyAsLong(cursor.view()) : UNKNOWN;
        }
        finally
        {
            reader.release();
        }
    }
}
