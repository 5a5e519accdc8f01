package io.perigee.nameserver;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The registered brokers, ordered by id and name, so that all NameServers send equal routes. Bounded: a registration
 * that does not fit is rejected and changes nothing.
 */
final class BrokerTable
{
    private record Key(String brokerName, int brokerId)
    {
    }

    private final TreeMap<Key, BrokerEntry> brokers =
        new TreeMap<>(Comparator.comparingInt(Key::brokerId).thenComparing(Key::brokerName));
    /** Of promoted brokers that have left, by name; the oldest first. */
    private final Map<String, Lineage> departed = new LinkedHashMap<>();
    /** The names among them for which a broker without TLS has left. */
    private final Set<String> departedPlain = new HashSet<>();
    private final int maxBrokers;
    private final int maxTopics;
    private int topicCount;
    private long version;

    /**
     * An empty table.
     *
     * @param maxBrokers   that it may hold.
     * @param maxTopics    of all brokers together.
     * @param firstVersion different in each process, so that clients never combine pages of two NameServers.
     */
    BrokerTable(final int maxBrokers, final int maxTopics, final long firstVersion)
    {
        this.version = firstVersion;
        this.maxBrokers = maxBrokers;
        this.maxTopics = maxTopics;
    }

    int brokerCount()
    {
        return brokers.size();
    }

    /**
     * Version of the table.
     *
     * @return a number that differs after every change.
     */
    long version()
    {
        return version;
    }

    int topicCount()
    {
        return topicCount;
    }

    Collection<BrokerEntry> entries()
    {
        return brokers.values();
    }

    /** Brokers that have answered a query come first, because any host can register a broker that does not exist. */
    List<BrokerEntry> brokers()
    {
        final List<BrokerEntry> sorted = new ArrayList<>(brokers.values());
        sorted.sort(Comparator.comparing((BrokerEntry entry) -> !entry.hasAnswered())
            .thenComparingInt((entry) -> entry.leaderTerm() < 0 ? entry.brokerId() : 0)
            .thenComparing(BrokerEntry::brokerName));
        return sorted;
    }

    /** By name, the brokers that routes show with the id 0: masters, and of Raft groups the last leaders. */
    Map<String, BrokerEntry> masters()
    {
        final Map<String, BrokerEntry> masters = new HashMap<>();
        for (final BrokerEntry entry : brokers.values())
        {
            if (0 == entry.brokerId() || entry.leaderTerm() > 0)
            {
                masters.merge(entry.brokerName(), entry,
                    (old, next) -> next.leaderTerm() > old.leaderTerm() ? next : old);
            }
        }

        return masters;
    }

    /** A broker with a name and another log, if it or the claimant is a member of a Raft group; otherwise null. */
    BrokerEntry findOtherGroup(final String brokerName, final Lineage lineage, final boolean isMember)
    {
        return brokers.values().stream()
            .filter((entry) -> entry.brokerName().equals(brokerName) && entry.lineage().id() != lineage.id())
            .filter((entry) -> isMember || entry.leaderTerm() >= 0).findFirst().orElse(null);
    }

    /**
     * The entry of a broker; created if it is not registered.
     *
     * @return null if the table is full.
     */
    BrokerEntry findOrAdd(final String brokerName, final int brokerId)
    {
        final Key key = new Key(brokerName, brokerId);
        final BrokerEntry known = brokers.get(key);
        if (null != known || brokers.size() >= maxBrokers)
        {
            return known;
        }

        final BrokerEntry added = new BrokerEntry(brokerName, brokerId);
        brokers.put(key, added);
        return added;
    }

    /**
     * The broker that has answered an identity query.
     *
     * @return null if no query with this nonce is open.
     */
    BrokerEntry findQueried(final long nonce)
    {
        for (final BrokerEntry entry : brokers.values())
        {
            if (entry.identityCheck().isAwaiting(nonce))
            {
                return entry;
            }
        }

        return null;
    }

    /** Whether a master or slave of a name, which has answered a query, has or had a log that replaces another one. */
    boolean isReplaced(final String brokerName, final Lineage lineage)
    {
        return departed.getOrDefault(brokerName, Lineage.NONE).replaces(lineage) ||
            brokers.values().stream().anyMatch((entry) ->
            entry.hasAnswered() && entry.brokerName().equals(brokerName) && entry.lineage().replaces(lineage));
    }

    boolean hasRoomFor(final BrokerEntry entry, final String topicName, final int topicsAdded)
    {
        return topicCount + topicsAdded < maxTopics || null != entry.topic(topicName);
    }

    /** Recount the topics of an entry after a heartbeat, which may have changed them. */
    void onChanged(final int topicCountBefore, final BrokerEntry entry)
    {
        topicCount += entry.topicCount() - topicCountBefore;
        if (entry.takeChanged())
        {
            version++;
        }
    }

    void remove(final String brokerName, final int brokerId, final long incarnation)
    {
        final Key key = new Key(brokerName, brokerId);
        final BrokerEntry entry = brokers.get(key);
        if (null != entry && incarnation == entry.incarnation())
        {
            brokers.remove(key);
            onRemoved(entry);
        }
    }

    long plainCount()
    {
        return brokers.values().stream().filter((entry) -> null == entry.peer()).count();
    }

    /** Whether a broker that requires TLS is registered with a name. */
    boolean isTlsRequired(final String brokerName)
    {
        return brokers.values().stream().anyMatch((entry) ->
            null != entry.peer() && entry.peer().isTlsRequired() && entry.brokerName().equals(brokerName));
    }

    /** Remove all that plain datagrams have stated about a name. */
    void removePlain(final String brokerName)
    {
        removeIf((entry) -> null == entry.peer() && entry.brokerName().equals(brokerName));
        if (departedPlain.remove(brokerName))
        {
            departed.remove(brokerName);
        }
    }

    int removeIf(final Predicate<BrokerEntry> isRemoved)
    {
        int removed = 0;
        final Iterator<BrokerEntry> iterator = brokers.values().iterator();
        while (iterator.hasNext())
        {
            final BrokerEntry entry = iterator.next();
            if (isRemoved.test(entry))
            {
                iterator.remove();
                onRemoved(entry);
                removed++;
            }
        }

        return removed;
    }

    private void onRemoved(final BrokerEntry entry)
    {
        topicCount -= entry.topicCount();
        version++;
        if (entry.hasAnswered() && entry.lineage().epoch() > 0)
        {
            departed.merge(entry.brokerName(), entry.lineage(), (old, last) -> old.replaces(last) ? old : last);
            if (null == entry.peer())
            {
                departedPlain.add(entry.brokerName());
            }
        }
        if (departed.size() > maxBrokers)
        {
            departed.remove(departed.keySet().iterator().next());
            departedPlain.retainAll(departed.keySet());
        }
    }
}
