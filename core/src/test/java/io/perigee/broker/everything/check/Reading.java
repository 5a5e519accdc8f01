package io.perigee.broker.everything.check;

import io.perigee.client.Admin;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The messages of a topic that a group or a single reader must consume, and those that it has consumed. */
public final class Reading
{
    public final String name;
    public final String topic;
    /** Retries that must fail before a message is a dead letter. */
    public int maxRetries;
    /** Whether its program has asked to skip missing messages, so that no report must name each queue. */
    public boolean skipsGaps;

    final Checker checker;
    final Predicate<Sent> filter;
    /** The running orderly calls of all members, each with whether it still excludes the others. */
    final Map<Place, BooleanSupplier> calls = new HashMap<>();

    /** Resets that may have taken effect. */
    int resetCount;
    private final Set<Sent> seen = new HashSet<>();
    /** How often each message has failed. The only member has these in its memory, and needs no record of them. */
    private final Map<Sent, Integer> failures = new HashMap<>();
    private final Set<Stored> waived = new HashSet<>();
    /** The number of the last event in which a message was consumed. */
    private final Map<Sent, Long> consumed = new HashMap<>();
    private final Map<Stored, Repeat> repeats = new HashMap<>();
    private final List<Collection<String>> reports = new ArrayList<>();
    private final Set<Place> reportedQueues = new HashSet<>();
    private long eventCount;
    private int firstId;
    private int riskCount;
    private int moveCount;

    /** A reset demands a message again after an event, unless the log loses the reset. */
    private record Repeat(long event, int takeBackCount)
    {
    }

    public Reading(final Checker checker, final String name, final String topic, final Predicate<Sent> filter)
    {
        this.checker = checker;
        this.name = name;
        this.topic = topic;
        this.filter = filter;
    }

    /** The group need not get the messages that were sent so far. */
    public void startNow()
    {
        firstId = checker.sends.count() + 1;
    }

    public void onFailed(final Sent sent)
    {
        failures.merge(sent, 1, Integer::sum);
    }

    /** The warnings and events that a process of the reader gets, also later. They can name a gap. */
    public void addReports(final Collection<String> texts)
    {
        reports.add(texts);
    }

    /** A member may give its queues up, with the messages in its memory. */
    public void onQueuesAtRisk()
    {
        riskCount++;
    }

    /** The application is done with a message. */
    public void onConsumed(final Sent sent)
    {
        consumed.put(sent, ++eventCount);
    }

    /**
     * An operator starts to move the group to an offset.
     *
     * @return to be run if the reset succeeds.
     */
    public Runnable onReset(final BrokerLog log, final int queueCount, final long offset)
    {
        resetCount++;
        final Repeat repeat = new Repeat(eventCount, log.takeBackCount);
        final List<Stored> records = IntStream.range(0, queueCount).boxed()
            .flatMap((queueId) -> log.queue(topic, queueId).stream()).toList();
        records.stream().filter((record) -> record.offset < offset).forEach(waived::add);
        onQueuesAtRisk();
        return () -> records.forEach((record) -> repeats.put(record, repeat));
    }

    /**
     * An operator starts to reset the group. The broker takes it past all messages that are removed by then.
     *
     * @return to be run when the reset can no longer take effect.
     */
    public Runnable onMove(final BrokerLog log)
    {
        moveCount++;

        return () ->
        {
            moveCount--;
            log.records.stream().filter((record) -> record.isRemoved && !record.isWaiting()).forEach(waived::add);
        };
    }

    /** An operator moves the group past messages that are gone. */
    public void onSkipped(final List<Stored> records)
    {
        waived.addAll(records);
        onQueuesAtRisk();
    }

    public Stream<Violation> debts()
    {
        return debts((place) -> true);
    }

    public Stream<Violation> debts(final Predicate<Place> queues)
    {
        return Stream.concat(unread(queues), skipsGaps ? Stream.empty() : silentGaps(queues));
    }

    void onGapReported(final Place place)
    {
        reportedQueues.add(place);
    }

    /** A reader that promises order must not get a message after a gap, unless the operator has moved it there. */
    void requireNoGapBefore(final Stored record, final String member)
    {
        if (!record.isTakenBack && record.topic.exists() && 0 == moveCount)
        {
            final List<Stored> queue = record.topic.queue(record.place.queueId());
            firstMissed(queue.subList(0, (int)record.offset)).ifPresent((missed) -> checker.require(false,
                Verdict.SKIPPED, () -> member + " has got " + record + " instead of waiting for " + missed.sent));
        }
    }

    /** The first removed or damaged message that the reader lacks after its first one. A shorter log hides a gap. */
    private Optional<Stored> firstMissed(final List<Stored> queue)
    {
        return queue.stream().dropWhile((record) -> record.isRemoved && !seen.contains(record.sent))
            .filter((record) -> record.isGone() && lacks(record) && 0 == record.topic.log.takeBackCount).findFirst();
    }

    private Stream<Violation> silentGaps(final Predicate<Place> queues)
    {
        return checker.topics(topic).flatMap((stored) -> stored.queues.values().stream())
            .flatMap((queue) -> firstMissed(queue).stream())
            .filter((missed) -> queues.test(missed.place) && !reportedQueues.contains(missed.place))
            .filter((missed) -> reports.stream().flatMap(Collection::stream)
            .noneMatch(Obstacle.namingQueue(topic, missed.place.queueId())))
            .map((missed) -> new Violation(Verdict.SILENT, name + " has no report that it lacks " + missed.sent));
    }

    private Stream<Violation> unread(final Predicate<Place> queues)
    {
        return checker.topics(topic).flatMap((stored) -> stored.queues.values().stream()).flatMap(List::stream)
            .filter((record) -> queues.test(record.place) && wants(record) && isOwed(record))
            .map((record) -> new Violation(Verdict.UNREAD, name + (consumed.containsKey(record.sent) ?
                " after a reset" : seen.contains(record.sent) ? " again" : "") + " lacks " + record.sent));
    }

    void onSeen(final Sent sent)
    {
        seen.add(sent);
    }

    void waive(final Stored record)
    {
        waived.add(record);
    }

    boolean lacks(final Stored record)
    {
        return !seen.contains(record.sent) && wants(record);
    }

    boolean wants(final Stored record)
    {
        return record.sent.id >= firstId && filter.test(record.sent) && !waived.contains(record);
    }

    private boolean isOwed(final Stored record)
    {
        final Long event = consumed.get(record.sent);
        final Stored copy = record.sent.last((each) -> each.topic.name.endsWith("%" + name));
        if (null != copy)
        {
            return null == event && (copy.topic.name.startsWith(Admin.DEAD_LETTER_TOPIC_PREFIX) ?
                failures.getOrDefault(record.sent, 0) <= maxRetries : !copy.isGone());
        }

        final Repeat repeat = repeats.get(record);
        final boolean isHeld =
            null == event && 1 == riskCount && !checker.risks.contains(Risk.LEASES) &&
            failures.containsKey(record.sent);
        return isHeld || !record.isGone() && (null == event ||
            null != repeat && event <= repeat.event && repeat.takeBackCount == record.topic.log.takeBackCount);
    }
}
