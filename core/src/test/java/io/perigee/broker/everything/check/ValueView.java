package io.perigee.broker.everything.check;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The state that one reader of last values has built, which must become that of the topic. */
public final class ValueView
{
    private final Checker checker;
    private final String name;
    private final String topic;
    private final Predicate<String> isSelected;
    private final Map<Place, Map<String, Stored>> queues = new HashMap<>();

    public ValueView(final Checker checker, final String name, final String topic)
    {
        this(checker, name, topic, (key) -> true);
    }

    ValueView(final Checker checker, final String name, final String topic, final Predicate<String> isSelected)
    {
        this.isSelected = isSelected;
        this.checker = checker;
        this.name = name;
        this.topic = topic;
    }

    public void onSnapshotStart(final Place place)
    {
        checker.note(() -> name + " starts a snapshot of " + place);
        queues.remove(place);
    }

    /** A snapshot without conflation ends, and must be the state before an offset. */
    public void onExactSnapshotEnd(final Place place, final long offset)
    {
        final Collection<Stored> values = values(place).values();
        // Only its records show to which life of the topic, and to which branch of the log, a snapshot belongs.
        values.stream().findAny().filter((any) -> 0 == any.topic.log.takeBackCount)
            .flatMap((any) -> difference(any.topic, place.queueId(), offset))
            .ifPresent((found) -> checker.require(false, found.verdict(), () -> "in a snapshot " + found.detail()));
    }

    public void onValue(final Sent sent, final Place place, final long offset)
    {
        final Stored record = checker.delivered(name, sent, place, offset);
        final Stored former = values(place).put(sent.key, record);
        checker.require(null == former || former.isTakenBack || former.position <= record.position,
            Verdict.REORDERED, () -> name + " has applied " + record + " after " + former);
    }

    public Stream<Violation> debts()
    {
        return checker.topics(topic).flatMap((stored) -> List.copyOf(stored.queues.keySet()).stream()
            .flatMap((queueId) -> difference(stored, queueId, Long.MAX_VALUE).stream()));
    }

    void dropUnselected()
    {
        queues.values().forEach((values) -> values.keySet().removeIf(isSelected.negate()));
    }

    Map<String, Stored> values(final Place place)
    {
        return queues.computeIfAbsent(place, (key) -> new TreeMap<>());
    }

    private Optional<Violation> difference(final StoredTopic stored, final int queueId, final long endOffset)
    {
        final Map<String, Stored> actual = values(new Place(stored.log.broker, topic, queueId));
        final Map<String, Stored> expected = new TreeMap<>();
        stored.queue(queueId).stream().limit(endOffset).filter((each) -> each.position > stored.lastValuesPosition)
            .forEach((each) -> expected.put(each.sent.key, each));
        return Stream.concat(expected.keySet().stream(), actual.keySet().stream()).filter(isSelected)
            .filter((key) -> valueOf(expected.get(key)) != valueOf(actual.get(key))).findFirst()
            .map((key) -> new Violation(
                Verdict.STALE, name + " has " + actual.get(key) + " for " + key + ", not " + expected.get(key)));
    }

    private static Sent valueOf(final Stored record)
    {
        return null == record || 0 == record.sent.length ? null : record.sent;
    }
}
