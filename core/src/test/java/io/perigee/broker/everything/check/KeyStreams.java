package io.perigee.broker.everything.check;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The messages that a reader without last values must get for the keys of a changing watch list. An added key brings
 * all messages that are stored later, and those after any message of their queue that the handler has or gets.
 */
public final class KeyStreams
{
    private final Checker checker;
    private final String name;
    private final String topic;
    /** By watched key, the messages that the reader may have passed before the key was added. */
    private final Map<String, Set<Stored>> passed = new TreeMap<>();
    private final Set<Stored> seen = new HashSet<>();
    private final Set<Stored> beforeStart = new HashSet<>();
    /** The key of a change that has not returned. Its messages may arrive or not. */
    private String changing;

    public KeyStreams(final Checker checker, final String name, final String topic)
    {
        this.checker = checker;
        this.name = name;
        this.topic = topic;
    }

    public boolean has(final String key)
    {
        return passed.containsKey(key);
    }

    public void onChangeStart(final String key)
    {
        changing = key;
    }

    /** @param isFromStart whether the reader is still before the first stored message. */
    public void watch(final String key, final boolean isFromStart)
    {
        checker.note(() -> name + " watches " + key);
        changing = null;
        passed.put(key, checker.allRecords(topic).filter((record) -> !isFromStart && key.equals(record.sent.key))
            .collect(Collectors.toCollection(HashSet::new)));
    }

    public void unwatch(final String key)
    {
        checker.note(() -> name + " unwatches " + key);
        changing = null;
        passed.remove(key);
    }

    /** The reader has started at the latest message of a broker. */
    public void onStartedAtEnd(final String broker)
    {
        beforeStart.addAll(checker.log(broker).records);
    }

    /** @param handler can change the list. */
    public void onMessage(final Sent sent, final Place place, final long offset, final Runnable handler)
    {
        final Stored record = checker.delivered(name, sent, place, offset);
        checker.require(
            has(sent.key) || sent.key.equals(changing), Verdict.UNSELECTED, () -> name + " has got " + sent.key);
        checker.require(seen.add(record) || record.topic.log.takeBackCount > 0, Verdict.DOUBLED,
            () -> name + " has got " + record + " again");
        handler.run();
        if (!record.isTakenBack)
        {
            record.topic.queue(place.queueId()).stream().limit(offset).filter((each) -> sent.key.equals(each.sent.key))
                .forEach((each) -> checker.require(!isOwed(each), Verdict.SKIPPED,
                    () -> name + " has got " + sent.key + " at " + record + " before " + each));
            passed.values().forEach((records) -> records.removeIf(
                (each) -> record.topic == each.topic && place.equals(each.place) && each.offset > offset));
        }
    }

    public Stream<Violation> debts(final Predicate<Place> queues)
    {
        return records().filter((record) -> queues.test(record.place) && isOwed(record))
            .map((record) -> new Violation(Verdict.UNREAD, name + " lacks " + record.sent.key + " at " + record));
    }

    private boolean isOwed(final Stored record)
    {
        return has(record.sent.key) && !passed.get(record.sent.key).contains(record) && !seen.contains(record) &&
            !beforeStart.contains(record) && !record.isGone();
    }

    private Stream<Stored> records()
    {
        return checker.topics(topic).flatMap((stored) -> stored.queues.values().stream()).flatMap(List::stream);
    }
}
