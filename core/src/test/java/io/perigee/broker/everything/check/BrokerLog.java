package io.perigee.broker.everything.check;

import io.perigee.journal.record.RecordView;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

/** The committed records of one broker and its replicas, and the rules for what may enter and leave them. */
public final class BrokerLog
{
    /** Clocks and due times are rounded to milliseconds. */
    private static final long ROUNDING_MS = 2;

    public final String broker;
    public final List<Stored> records = new ArrayList<>();
    public final List<Tap> taps = new ArrayList<>();
    public long endPosition;
    /** Of all parts of the snapshots that services have stored. */
    public long snapshotsLength;
    /** Of the last start or election. */
    public long termPosition;
    public int takeBackCount;
    /** Whether the log was taken back, or a term has begun after the deletion of a topic. */
    public boolean mayLackLeases;

    /** Of the master or leader. A restore or an election can lower it. */
    public long startPosition;

    long highestStartPosition;

    private final Checker checker;
    private final Map<Integer, StoredTopic> topics = new TreeMap<>();
    private final Map<String, Long> snapshotPositions = new TreeMap<>();
    /** By the time of the first term on another host or after a reboot: how wrong a clock could be then. */
    private final TreeMap<Long, Long> bootErrorsMs = new TreeMap<>();
    private final Map<String, Creation> creations = new HashMap<>();
    private int removedCount;
    private long clockErrorMs;
    private String lastBoot;

    /** Checks messages that a workload computes from others, and that are no {@link Sent} therefore. */
    public interface Tap
    {
        /** A message enters its queue. Returns whether only this tap can check it. */
        boolean onMessage(String topic, RecordView message, long position);

        void onTakenBack(long position);
    }

    BrokerLog(final Checker checker, final String broker)
    {
        this.checker = checker;
        this.broker = broker;
    }

    /** @param boot names the host of the new master or leader, and its time between two power losses. */
    public void onTerm(final long position, final String boot)
    {
        termPosition = position;
        if (!boot.equals(lastBoot))
        {
            lastBoot = boot;
            bootErrorsMs.merge(checker.nowMs(), clockErrorMs, Long::sum);
        }
        mayLackLeases |= !topics.values().stream().allMatch(StoredTopic::exists);
    }

    public void onClockStep(final long stepMs)
    {
        clockErrorMs += Math.abs(stepMs);
    }

    /** A timer that a service has set for an input is due now. Its ticks have no step from before their topic. */
    public void onServiceTimer(final String ticks, final RecordView input, final long delayMs)
    {
        final Sent sent = checker.sends.identify(input);
        final Creation creation = creations.get(ticks);
        checkDelay(sent, sent.sentMs <= creation.timeMs ? delayMs - creation.clockErrorMs : delayMs);
    }

    public void onTopic(final int topicId, final String name, final long position)
    {
        topics.put(topicId, new StoredTopic(this, name, position));
        creations.put(name, new Creation(checker.nowMs(), clockErrorMs));
    }

    /** Also of a deleted topic. */
    public String topicName(final int topicId)
    {
        return topics.get(topicId).name;
    }

    public boolean hasDeleted(final String name)
    {
        return topics.values().stream().anyMatch((topic) -> name.equals(topic.name) && !topic.exists());
    }

    public boolean isTapped(final RecordView message, final long position)
    {
        final String topic = topicName(message.topicId());
        if (null != topic && topic.endsWith("%snapshots"))
        {
            snapshotPositions.put(topic, position);
            snapshotsLength += message.length();
        }
        return taps.stream().anyMatch((tap) -> tap.onMessage(topic, message, position));
    }

    /** Bytes of the log since the last snapshot of the service that has gone longest without one. */
    public long lengthSinceSnapshots()
    {
        return endPosition - snapshotPositions.values().stream().min(Long::compare).orElse(endPosition);
    }

    public void onTopicDeleted(final int topicId, final long position)
    {
        topics.get(topicId).deletePosition = position;
    }

    public void onLastValues(final int topicId, final long position)
    {
        final StoredTopic topic = topics.get(topicId);
        topic.lastValuesPosition = Math.min(topic.lastValuesPosition, position);
    }

    public void onRecord(final Sent sent, final int topicId, final int queueId, final long offset, final long position)
    {
        final Stored record = new Stored(sent, topics.get(topicId), queueId, offset, position);
        checker.note(() -> "stored " + sent.id + " of " + sent.sender + " in " + record);
        if (!record.isWaiting() && record.topic.exists())
        {
            final List<Stored> queue = record.topic.queue(queueId);
            checker.require(queue.size() == offset, Verdict.MISPLACED, () -> record + " follows " + queue.size());
            if (sent.topic.equals(record.topic.name))
            {
                checkPlace(record);
                checkIntent(sent);
            }
            queue.add(record);
        }
        sent.records.add(record);
        checker.require(!sent.isGivenUp(), Verdict.LOST, () -> "a transaction is given up: " + sent);
        records.add(record);
        checker.sends.onStored(sent);
    }

    /** The records before a position must have had their retention, in true time since they were sent. */
    public void requireAge(final long position, final long retentionNs)
    {
        records.stream().skip(removedCount).takeWhile((record) -> record.position < position).forEach((record) ->
            checker.require(checker.nowMs() - record.sent.sentMs + ROUNDING_MS >= NANOSECONDS.toMillis(retentionNs),
            Verdict.LOST, () -> "removed at " + checker.nowMs() + " ms, before its retention ends: " + record.sent));
    }

    /** The broker never returns, and the operator has given its topics up. */
    public void onGivenUp()
    {
        topics.values().forEach((topic) -> topic.deletePosition = endPosition);
    }

    /** Retention has removed the records before a position. */
    public void onRemoved(final long position)
    {
        startPosition = position;
        highestStartPosition = Math.max(highestStartPosition, position);
        while (removedCount < records.size() && records.get(removedCount).position < position)
        {
            records.get(removedCount++).isRemoved = true;
        }
    }

    /** The only copy of a record is damaged. */
    public void onDamaged(final long position)
    {
        records.forEach((record) -> record.isDamaged |= position == record.position);
    }

    /**
     * The broker continues with a shorter log.
     *
     * @param safePosition before which the fault may not take a message that was acknowledged or delivered.
     */
    public void onTakenBack(final long position, final long safePosition)
    {
        checker.note(() -> broker + " is taken back from " + endPosition + " to " + position);
        for (final Stored record : records)
        {
            record.isTakenBack = record.position >= position;
            checker.require(!record.isTakenBack || !record.isPromised || record.position >= safePosition,
                Verdict.LOST, () -> "the log has dropped " + record.sent);
            record.mayBeLost = record.position >= safePosition;
            record.sent.recallPosition = record.sent.recallPosition > position ? 0 : record.sent.recallPosition;
        }
        records.removeIf((record) -> record.isTakenBack);
        removedCount = Math.min(removedCount, records.size());
        topics.values().forEach((topic) -> topic.takeBack(position));
        endPosition = position;
        takeBackCount++;
        taps.forEach((tap) -> tap.onTakenBack(position));
        mayLackLeases = true;
    }

    /** Whether a reader can have a reason to wait. */
    public boolean hasLostMessages()
    {
        return takeBackCount > 0 || records.stream().anyMatch(Stored::isGone);
    }

    /** Whether retention has removed a part of the log at any time. */
    public boolean mayHaveRemoved()
    {
        return highestStartPosition > 0;
    }

    /** Whether the clock of a replica has stepped. */
    public boolean hasClockError()
    {
        return clockErrorMs > 0;
    }

    /** The entries of a queue; none if its topic does not exist. */
    public List<Stored> queue(final String name, final int queueId)
    {
        return topic(name).map((topic) -> topic.queue(queueId)).orElse(List.of());
    }

    /** The messages of a queue since its topic keeps last values. */
    public List<Stored> values(final String name, final int queueId)
    {
        return queue(name, queueId).stream().filter((each) -> each.position > each.topic.lastValuesPosition).toList();
    }

    Optional<StoredTopic> topic(final String name)
    {
        return topics.values().stream().filter((topic) -> topic.exists() && name.equals(topic.name)).findAny();
    }

    private void checkPlace(final Stored record)
    {
        final Sent sent = record.sent;
        final Stored earlier = sent.current();
        checker.require(null == earlier || earlier.isWaiting(), Verdict.DOUBLED, () -> sent + " and " + record);
        checker.require(null == sent.place || sent.place.equals(record.place) ||
            sent.isDeferred() && checker.risks.contains(Risk.QUEUES),
            Verdict.MISPLACED, () -> sent + " for " + sent.place + " is in " + record);
        checker.require(Sends.NO_OFFSET == sent.expectedOffset || record.offset == sent.expectedOffset,
            Verdict.MISPLACED, () -> sent + " for offset " + sent.expectedOffset + " is in " + record);
        checker.require(
            null == sent.previous || !records.isEmpty() && sent.previous == records.get(records.size() - 1).sent,
            Verdict.TORN, () -> sent + " does not follow " + sent.previous);
    }

    private void checkIntent(final Sent sent)
    {
        checker.require(null == sent.refusal, Verdict.UNWANTED, () -> "refused with " + sent.refusal + ": " + sent);
        checker.require(null == sent.dependsOn || !sent.dependsOn.records.isEmpty(),
            Verdict.UNWANTED, () -> sent + " is stored without " + sent.dependsOn);
        checker.require(0 == sent.recallPosition, Verdict.UNWANTED, () -> "recalled: " + sent);
        checker.require(!sent.isTransactional || Boolean.TRUE.equals(sent.isCommitted),
            Verdict.UNWANTED, () -> "not committed: " + sent);
        checkDelay(sent, sent.delayMs);
    }

    /** A wrong clock counts only where no monotonic clock covers the whole delay. */
    private void checkDelay(final Sent sent, final long delayMs)
    {
        final long earlyMs = sent.sentMs + delayMs - checker.nowMs();
        checker.require(earlyMs <= bootErrorsMs.tailMap(sent.sentMs).values().stream().reduce(ROUNDING_MS, Long::sum),
            Verdict.EARLY, () -> "by " + earlyMs + " ms: " + sent);
    }

    private record Creation(long timeMs, long clockErrorMs)
    {
    }
}
