package io.perigee.nameserver;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A NameServer's copy of the placements, which it keeps in line with the topics that masters register. A placement
 * outlasts its broker's registration, so that routes can name the brokers that are away. It ends when the same log no
 * longer has the topic, or when an operator removes the broker. A removed broker is in no topic's route until it sends
 * a later membership itself. A cluster with one broker needs no placements.
 */
final class PlacementTracker
{
    /** Ended placements that a broker may have beyond the number of its others. */
    private static final int MAX_SURPLUS = 256;

    private final Placements placements = new Placements();
    private final BrokerTable table;
    private final long maxCount;

    PlacementTracker(final BrokerTable table, final long maxCount)
    {
        this.table = table;
        this.maxCount = maxCount;
    }

    Placements placements()
    {
        return placements;
    }

    /** Changes whenever a route may have changed. */
    long version()
    {
        return table.version() + placements.version();
    }

    /** A broker has sent placements from its log. */
    void onStored(final List<Placement> stored)
    {
        for (final Placement placement : stored)
        {
            if (merge(placement) && placement.isMembership() && placement.hasEnded())
            {
                // A broker that was killed would stay in the routes until its timeout.
                table.removeIf((entry) -> entry.brokerName().equals(placement.brokerName()));
            }
        }
    }

    /**
     * A broker has sent a beat. Only that revises its placements, so that NameServers with outdated entries do not
     * contradict the others. The first placements do not wait for it, because it may be half a minute away.
     */
    void onBeat(final BrokerEntry entry)
    {
        if (entry.trackedVersion() == version())
        {
            return;
        }

        final Map<String, BrokerEntry> masters = table.masters();
        if (placements.count() > 0 || masters.values().stream().filter(BrokerEntry::hasAnswered).count() > 1)
        {
            masters.values().stream().filter(BrokerEntry::isAuthoritative)
                .filter((master) -> !placements.isRemoved(master.brokerName()))
                .filter((master) -> entry == master || null == placements.get(master.brokerName(), ""))
                .forEach((master) -> revise(master, masters));
        }
        entry.trackedVersion(entry.isAuthoritative() ? version() : entry.trackedVersion());
    }

    /**
     * The placements of the brokers that are away from a topic, sorted by name.
     *
     * @param topicName empty for the brokers that are away from the cluster.
     */
    List<Placement> away(final String topicName, final Map<String, BrokerEntry> masters)
    {
        final Set<String> present = table.entries().stream()
            .filter((entry) -> isInRoute(entry, topicName))
            .map(BrokerEntry::brokerName).collect(Collectors.toSet());
        final List<Placement> away = new ArrayList<>();
        for (final String brokerName : placements.brokerNames())
        {
            final Placement placement = placements.get(brokerName, topicName);
            if (null != placement && !placement.hasEnded() && !present.contains(brokerName) &&
                !isDeleted(placement, masters.get(brokerName)))
            {
                away.add(placement);
            }
        }
        return away;
    }

    /** Whether a registered broker belongs in the route of a topic, or with an empty name in that of the cluster. */
    boolean isInRoute(final BrokerEntry entry, final String topicName)
    {
        return topicName.isEmpty() || null != entry.topic(topicName) && !placements.isRemoved(entry.brokerName());
    }

    /** Empty, which stands for the default, until the broker's membership has arrived. */
    String clusterOf(final String brokerName)
    {
        final Placement membership = placements.get(brokerName, "");
        return null == membership ? "" : membership.cluster();
    }

    private void revise(final BrokerEntry master, final Map<String, BrokerEntry> masters)
    {
        final String name = master.brokerName();
        put(new Placement(name, "", 0, master.logId(), 1, 1, master.cluster()));
        master.forEachTopic((topicName, route) -> put(new Placement(
            name, topicName, 0, master.logId(), route.readQueueCount(), route.writeQueueCount(), "")));

        int surplus = 0;
        master.lostTopic(null);
        for (final Placement placement : placements.topicsOf(name))
        {
            final boolean isMissing = !placement.hasEnded() && null == master.topic(placement.topicName());
            if (isMissing && (isDeleted(placement, master) || isLostEverywhere(placement.topicName(), masters)))
            {
                put(new Placement(name, placement.topicName(), 0, master.logId(), 0, 0, ""));
            }
            else if (isMissing && null == master.lostTopic())
            {
                master.lostTopic(placement.topicName());
            }
            surplus += placement.hasEnded() ? 1 : -1;
        }
        if (surplus > MAX_SURPLUS)
        {
            // The membership is last, so that no copy is without the placements in between.
            final Placement membership = placements.get(name, "");
            placements.topicsOf(name).stream().filter((placement) -> !placement.hasEnded())
                .forEach((placement) -> merge(placement.withRevision(membership.nextGeneration())));
            merge(membership.withRevision(membership.nextGeneration()));
        }
    }

    /**
     * A topic that another log had is lost, not deleted: its keys wait until an operator creates it there again. The
     * topics whose names start with '%' place no keys at brokers, and are created when they are needed.
     */
    private static boolean isDeleted(final Placement placement, final BrokerEntry master)
    {
        return null != master && master.isLoaded() &&
            (master.logId() == placement.logId() || placement.topicName().startsWith("%"));
    }

    /** Whether no broker has a topic, or may return with it. */
    private boolean isLostEverywhere(final String topicName, final Map<String, BrokerEntry> masters)
    {
        return placements.brokerNames().stream().allMatch((brokerName) ->
        {
            final Placement placement = placements.get(brokerName, topicName);
            final BrokerEntry master = masters.get(brokerName);
            return null == placement || placement.hasEnded() ||
                null != master && master.isAuthoritative() && null == master.topic(topicName);
        });
    }

    /** Give facts the next revision, unless the copy has them. */
    private void put(final Placement facts)
    {
        final Placement held = placements.get(facts.brokerName(), facts.topicName());
        if (null == held || !held.equals(facts.withRevision(held.revision())))
        {
            final Placement membership = placements.get(facts.brokerName(), "");
            merge(facts.withRevision(
                null != held ? held.revision() + 1 : null != membership ? membership.generation() : 0));
        }
    }

    private boolean merge(final Placement placement)
    {
        final boolean hasRoom =
            placements.count() < maxCount || null != placements.get(placement.brokerName(), placement.topicName());
        return hasRoom && placement.isValid() && placements.merge(placement);
    }
}
