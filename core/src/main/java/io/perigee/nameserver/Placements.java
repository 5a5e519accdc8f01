package io.perigee.nameserver;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * One copy of the placements of a cluster. Each NameServer has one in memory, and each broker has one in its log.
 * Copies that have merged the same placements are equal, whatever the order, because of two rules:
 * <ol>
 * <li>Of two placements with the same names, the later one stays.</li>
 * <li>A membership voids the placements of its broker that are of an earlier generation. That removes a broker, and
 *     clears out ended placements.</li>
 * </ol>
 * Each change gets the next <i>version</i> of this copy, so that another copy can fetch what it lacks. One owner
 * changes it; any thread may call {@link #version()} and {@link #pageAfter}.
 */
public final class Placements
{
    /** Equal revisions come from two NameServers; any order that all copies share will do for them. */
    private static final Comparator<Placement> LATER = Comparator.comparingLong(Placement::revision)
        .thenComparingInt(Placement::readQueueCount).thenComparingInt(Placement::writeQueueCount)
        .thenComparingLong(Placement::logId).thenComparing(Placement::cluster);

    /**
     * Placements in the order of their changes.
     *
     * @param placements that fit the length.
     * @param version    up to which the page has all changes.
     */
    record Page(List<Placement> placements, long version)
    {
    }

    private record Held(Placement placement, long version)
    {
    }

    /** By the names of broker and topic. */
    private final Map<String, Map<String, Held>> brokers = new TreeMap<>();
    private final NavigableMap<Long, Placement> byVersion = new ConcurrentSkipListMap<>();
    private volatile long version;

    /** Whether {@link #merge} would take a placement. */
    public boolean isNews(final Placement placement)
    {
        final Placement membership = get(placement.brokerName(), "");
        final Placement held = get(placement.brokerName(), placement.topicName());
        return (null == membership || placement.revision() >= membership.generation()) &&
            (null == held || LATER.compare(placement, held) > 0);
    }

    /** Returns whether the placement has changed this copy. */
    public boolean merge(final Placement placement)
    {
        if (!isNews(placement))
        {
            return false;
        }

        final Map<String, Held> topics = brokers.computeIfAbsent(placement.brokerName(), (name) -> new HashMap<>());
        byVersion.put(version + 1, placement);
        final Held replaced = topics.put(placement.topicName(), new Held(placement, version + 1));
        if (null != replaced)
        {
            byVersion.remove(replaced.version);
        }
        if (placement.isMembership())
        {
            topics.values().removeIf((held) ->
                held.placement.revision() < placement.generation() && null != byVersion.remove(held.version));
        }
        version = version + 1;
        return true;
    }

    /** Null if there is none; it may have ended. */
    public Placement get(final String brokerName, final String topicName)
    {
        final Held held = brokers.getOrDefault(brokerName, Map.of()).get(topicName);
        return null == held ? null : held.placement;
    }

    /** Whether the membership of a broker has ended. */
    public boolean isRemoved(final String brokerName)
    {
        final Placement membership = get(brokerName, "");
        return null != membership && membership.hasEnded();
    }

    /** With those that have ended. */
    public int count()
    {
        return byVersion.size();
    }

    /** A view of all placements, in the order of their changes. */
    public Collection<Placement> all()
    {
        return byVersion.values();
    }

    /** Rises with each change; 0 before the first. */
    public long version()
    {
        return version;
    }

    /** Sorted. */
    Set<String> brokerNames()
    {
        return brokers.keySet();
    }

    /** The placements of a broker without its membership, sorted by topic. */
    List<Placement> topicsOf(final String brokerName)
    {
        return brokers.getOrDefault(brokerName, Map.of()).values().stream().map(Held::placement)
            .filter((placement) -> !placement.isMembership())
            .sorted(Comparator.comparing(Placement::topicName)).toList();
    }

    /** The first changes after a version that fit a number of bytes. */
    Page pageAfter(final long knownVersion, final int maxLengthBytes)
    {
        final long endVersion = version;
        final List<Placement> page = new ArrayList<>();
        int length = 0;
        for (final Map.Entry<Long, Placement> change : byVersion.tailMap(knownVersion, false).entrySet())
        {
            length += change.getValue().length();
            if (length > maxLengthBytes || change.getKey() > endVersion)
            {
                return new Page(page, Math.min(endVersion, change.getKey() - 1));
            }
            page.add(change.getValue());
        }
        return new Page(page, endVersion);
    }
}
