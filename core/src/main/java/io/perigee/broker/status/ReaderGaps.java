package io.perigee.broker.status;

import io.perigee.broker.group.CommittedOffset;
import io.perigee.broker.group.Group;
import io.perigee.broker.group.GroupTable;
import io.perigee.broker.session.Session;
import io.perigee.broker.topic.TopicTable;
import io.perigee.journal.Names;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.GapReportDecoder;
import io.perigee.protocol.WaitingQueue;
import io.perigee.protocol.access.Right;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The reports of readers about messages that they cannot get: where they wait, and how many they have skipped. Only
 * delivery writes, and any thread may read. A waiting reader repeats its report. A wait after a loss is also
 * stored with the offset of its group, and is listed while the group is stopped.
 */
public final class ReaderGaps
{
    private static final int MAX_WAITS = 4096;
    private static final int MAX_SKIPPING_GROUPS = 1024;
    /** A RocketMQ client repeats a failed pull after 3 s, and the gateway reports the wait only then. */
    private static final long REPORT_LIFE_NS = TimeUnit.SECONDS.toNanos(5);

    private final GroupTable groups;
    private final TopicTable topics;
    private final Map<Place, Wait> waits = new ConcurrentHashMap<>();
    private final Map<String, Long> skipped = new ConcurrentHashMap<>();

    public ReaderGaps(final GroupTable groups)
    {
        this.groups = groups;
        this.topics = groups.topics();
    }

    /** Ignores a report about a queue that does not exist, or that the session may not consume. */
    public void onReport(final Session session, final GapReportDecoder report, final long nowNs)
    {
        final String group = report.groupName();
        final String topic = topics.nameOf(report.topicId());
        if (null == topic || null == topics.queue(report.topicId(), report.queueId()) ||
            !mayConsume(session, group, topic))
        {
            return;
        }

        final ErrorCode reason = ErrorCode.of(report.status());
        final Place place = new Place(group, topic, report.queueId());
        if (WaitingQueue.isReported(reason) && (waits.size() < MAX_WAITS || waits.containsKey(place)))
        {
            waits.put(place,
                new Wait(new WaitingQueue(group, topic, place.queueId, report.queueOffset(), reason), nowNs));
        }
        if (report.skippedCount() > 0 && (skipped.size() < MAX_SKIPPING_GROUPS || skipped.containsKey(group)))
        {
            skipped.merge(group, report.skippedCount(), Long::sum);
        }
    }

    /** Drop the waits that are no longer reported. */
    public void expire(final long nowNs)
    {
        if (!waits.isEmpty())
        {
            waits.values().removeIf((wait) -> nowNs - wait.reportNs >= REPORT_LIFE_NS);
        }
    }

    /** Sorted by group, topic and queue. */
    public List<WaitingQueue> waits()
    {
        final Map<Place, WaitingQueue> all = new HashMap<>();
        waits.forEach((place, wait) -> all.put(place, wait.queue));
        groups.shared().forEach((group) -> addLosses(group, all));

        return all.values().stream().sorted(Comparator.comparing(WaitingQueue::group)
            .thenComparing(WaitingQueue::topic).thenComparingInt(WaitingQueue::queueId)).toList();
    }

    /** By group, the messages that were skipped since the start. Readers without a group have an empty name. */
    public Map<String, Long> skippedMessages()
    {
        return new TreeMap<>(skipped);
    }

    private void addLosses(final Group group, final Map<Place, WaitingQueue> all)
    {
        for (final CommittedOffset offset : group.sharedOffsets())
        {
            final String topic = offset.isAfterLoss() ? topics.nameOf(offset.topicId()) : null;
            if (null != topic && all.size() < MAX_WAITS)
            {
                all.putIfAbsent(new Place(group.name(), topic, offset.queueId()), new WaitingQueue(
                    group.name(), topic, offset.queueId(), offset.currentOffset(), ErrorCode.WAITS_AFTER_LOSS));
            }
        }
    }

    private static boolean mayConsume(final Session session, final String group, final String topic)
    {
        final boolean isGroupAllowed = group.isEmpty() ||
            Names.isGroup(group) && (null == session.user || session.user.rights().allows(Right.GROUPS, group));
        return isGroupAllowed && (null == session.user || session.user.rights().allows(Right.READ, topic));
    }

    private record Place(String group, String topic, int queueId)
    {
    }

    private record Wait(WaitingQueue queue, long reportNs)
    {
    }
}
