package io.perigee.broker.everything.check;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The last values of one reader with a changing watch list. */
public final class WatchView
{
    private static final Map<String, Pattern> REGEXES = new ConcurrentHashMap<>();

    private final Checker checker;
    private final String name;
    private final boolean isConflated;
    private final ValueView values;
    private final Set<String> patterns = new TreeSet<>();
    /** The queues after their snapshots, in which every change must come once. */
    private final Set<Place> exact = new HashSet<>();

    public WatchView(final Checker checker, final String name, final String topic, final boolean isConflated)
    {
        this.checker = checker;
        this.name = name;
        this.isConflated = isConflated;
        values = new ValueView(checker, name, topic, this::isWatched);
    }

    public boolean has(final String pattern)
    {
        return patterns.contains(pattern);
    }

    public void watch(final String pattern)
    {
        checker.note(() -> name + " watches " + pattern);
        patterns.add(pattern);
    }

    public void unwatch(final String pattern)
    {
        checker.note(() -> name + " unwatches " + pattern);
        patterns.remove(pattern);
        values.dropUnselected();
    }

    public void onSnapshotStart(final Place place)
    {
        exact.remove(place);
        values.onSnapshotStart(place);
    }

    public void onSnapshotEnd(final Place place)
    {
        if (!isConflated)
        {
            exact.add(place);
        }
    }

    public void onValue(final Sent sent, final Place place, final long offset)
    {
        checker.require(isWatched(sent.key), Verdict.UNSELECTED, () -> name + " has got " + sent.key);
        final Stored former = values.values(place).get(sent.key);
        values.onValue(sent, place, offset);
        if (null != former && exact.contains(place) && 0 == former.topic.log.takeBackCount)
        {
            checker.require(former.offset != offset, Verdict.DOUBLED, () -> name + " has got " + former + " again");
            // A snapshot has only the first of several deletions.
            checker.require(former.topic.queue(place.queueId()).stream().limit(offset).skip(former.offset + 1)
                .noneMatch((each) -> sent.key.equals(each.sent.key) && each.sent.length + former.sent.length > 0),
                Verdict.SKIPPED, () -> name + " has a gap in " + sent.key + " from " + former + " to " + offset);
        }
    }

    /** The keys of a pattern must have had the values that precede any message of their queue. */
    public void onWatching(final String broker, final String pattern)
    {
        exact.stream().filter((place) -> broker.equals(place.broker()))
            .flatMap((place) -> values.values(place).values().stream())
            .filter((known) -> 0 == known.topic.log.takeBackCount).forEach((known) -> requireValues(pattern, known));
    }

    public Stream<Violation> debts()
    {
        return values.debts();
    }

    private void requireValues(final String pattern, final Stored known)
    {
        final Map<String, Stored> last = new HashMap<>();
        known.topic.queue(known.place.queueId()).forEach((each) -> last.put(each.sent.key, each));
        last.forEach((key, value) -> checker.require(
            !matches(pattern, key) || value.offset > known.offset || value.position <= known.topic.lastValuesPosition ||
            0 == value.sent.length || value == values.values(known.place).get(key),
            Verdict.STALE, () -> name + " is watching " + pattern + " without " + value));
    }

    private boolean isWatched(final String key)
    {
        return patterns.stream().anyMatch((pattern) -> matches(pattern, key));
    }

    private static boolean matches(final String pattern, final String key)
    {
        return REGEXES.computeIfAbsent(pattern, (text) -> Pattern.compile(
            text.replace(".", "[.]").replace("*", "[^.]*").replace(">", ".*"))).matcher(key).matches();
    }
}
