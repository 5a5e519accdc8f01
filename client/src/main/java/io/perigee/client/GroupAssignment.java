package io.perigee.client;

import io.perigee.client.annotation.Internal;
import io.perigee.client.internal.shared.OrderlyLeases;
import io.perigee.client.internal.shared.TopicFilter;
import io.perigee.client.internal.shared.start.TopicStart;
import io.perigee.protocol.ErrorCode;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Divides the queues of a consumer group among its members. Each member computes its own share; the results agree
 * because all members use the same lists of queues and members, and the same strategy. A member has one instance, which
 * its subscribers at all brokers share. The instance also holds the point at which a new group starts reading, so that
 * the group starts at the same point at every broker. Belongs to one thread.
 */
public final class GroupAssignment
{
    /**
     * A queue of a topic at one broker.
     *
     * @param topic   of the queue.
     * @param broker  that has it.
     * @param queueId within the topic at that broker.
     */
    public record Queue(String topic, String broker, int queueId) implements Comparable<Queue>
    {
        private static final Comparator<Queue> ORDER = Comparator.comparing(Queue::topic)
            .thenComparing(Queue::broker).thenComparingInt(Queue::queueId);

        @Override
        public int compareTo(final Queue other)
        {
            return ORDER.compare(this, other);
        }
    }

    /**
     * Selects the queues of a member. Equal lists must always give the same result.
     */
    @FunctionalInterface
    public interface Strategy
    {
        /**
         * Select queues of one topic.
         *
         * @param group   name of the group.
         * @param member  name of the member.
         * @param queues  all queues of the topic, sorted. Each queue of the group's retry topic has a call of its own.
         * @param members names of all members, sorted.
         * @return the queues of the member.
         */
        List<Queue> allocate(String group, String member, List<Queue> queues, List<String> members);
    }

    private final String group;
    private final Strategy strategy;
    private final long memberId;
    private final TreeMap<String, Map<Long, String>> membersByBroker = new TreeMap<>();
    /**
     * For each broker that has answered this member's request to join the group, whether it has accepted the member.
     */
    private final TreeMap<String, Boolean> acceptanceByBroker = new TreeMap<>();
    private final Map<String, Map<String, int[]>> queuesByTopic = new HashMap<>();
    /**
     * The brokers that some members of the group cannot reach. The queues of such a broker are divided only among the
     * members that have joined the group at that broker.
     */
    private final Set<String> separateBrokers = new TreeSet<>();
    private final Set<Queue> own = new HashSet<>();
    private final Map<String, TopicStart> starts = new HashMap<>();
    private ErrorCode refusal = ErrorCode.SUBSCRIPTION_DIFFERS;
    /**
     * The name of the broker that has permanently refused this member, because the group uses exactly-once processing
     * and this member does not; null if no broker has.
     */
    private String barringBroker;
    private OrderlyLeases orderlyLeases;
    private long subscriptionHash;
    private long tagsHash;
    private String subscriptionText;
    private long version;
    private long membersVersion;
    private boolean isStale = true;

    /**
     * Create the assignment of a new member of a group.
     *
     * @param strategyName that all members must share.
     * @param subscription that all members must share: topics, queues and tags.
     * @param strategy     that selects the queues of the member.
     * @param random       source of the member's id.
     */
    public GroupAssignment(
        final String strategyName,
        final Subscription subscription,
        final Strategy strategy,
        final RandomGenerator random)
    {
        this.group = subscription.group();
        this.strategy = strategy;
        this.memberId = random.nextLong(1, Long.MAX_VALUE);
        change(strategyName, subscription);
    }

    /**
     * Update this member's subscription and the name of its queue allocation strategy, and recompute which queues it
     * reads. Also call this when the strategy itself has changed so that it would select different queues. If
     * {@link #subscriptionHash()} changes, the member must rejoin the group.
     */
    public void change(final String strategyName, final Subscription subscription)
    {
        subscriptionHash = hash(strategyName + ' ' + subscription.selection());
        tagsHash = hash(subscription.tagSelection()) >>> 1 | 1;
        subscriptionText = TopicFilter.describe(subscription.topics());
        onChanged();
    }

    /** The id that identifies this member at all brokers, greater than 0. */
    @Internal
    public long memberId()
    {
        return memberId;
    }

    /** A hash of the strategy name and the subscription. Members may share a group only if their hashes are equal. */
    @Internal
    public long subscriptionHash()
    {
        return subscriptionHash;
    }

    /**
     * A hash of the subscribed tags, greater than 0. It is computed from their text, so it distinguishes tags that have
     * the same hash code.
     */
    @Internal
    public long tagsHash()
    {
        return tagsHash;
    }

    /** The subscription as readable text, which is shown to operators. */
    @Internal
    public String subscriptionText()
    {
        return subscriptionText;
    }

    /**
     * Record the time at which the application has subscribed to a topic. A new consumer group that starts
     * {@link Subscription#fromLatest() at the latest message} gets all messages stored since this time, even if this
     * member connects to its first broker only later. Only the first call for a topic counts.
     *
     * @param nowNs the current time of the subscribers' {@link ClientContext#nanoClock()}.
     */
    @Internal
    public void onSubscribed(final String topic, final long nowNs)
    {
        start(topic).onExpected(nowNs, nowNs);
    }

    /**
     * Record the time at which this member begins to connect to the brokers of a topic. If the consumer group is new,
     * the point in time from which it gets messages is chosen at least a few milliseconds after this time. Only the
     * first call for a topic counts.
     */
    @Internal
    public void onConnecting(final String topic, final long nowNs)
    {
        start(topic).onConnecting(nowNs);
    }

    /**
     * Get the object that tracks from which point in time a new consumer group gets the messages of a topic. It
     * collects the start times that the brokers report, and the earliest one applies. This member's subscribers at all
     * brokers share the object.
     */
    @Internal
    public TopicStart start(final String topic)
    {
        return starts.computeIfAbsent(topic, (name) -> new TopicStart(memberId));
    }

    /**
     * The leases (time-limited exclusive rights) that this member holds on its queues, so that it can consume them in
     * order; null if the member has no orderly message listener.
     */
    @Internal
    public OrderlyLeases orderlyLeases()
    {
        return orderlyLeases;
    }

    /**
     * Set the object that tracks this member's leases (time-limited exclusive rights) on its queues, which an orderly
     * message listener needs. Call this before the member's first subscriber is added.
     */
    @Internal
    public void orderlyLeases(final OrderlyLeases leases)
    {
        orderlyLeases = leases;
    }

    /** A counter that rises whenever {@link #isOwn} may give a different result. */
    @Internal
    public long version()
    {
        return version;
    }

    /**
     * The value of the assignment's change counter, {@link #version()}, right after the most recent change of the
     * group's member list.
     */
    @Internal
    public long membersVersion()
    {
        return membersVersion;
    }

    /**
     * Record a broker's answer to a join: it has accepted this member, or refused it because the group's members there
     * have another subscription.
     */
    @Internal
    public void onJoinAnswered(final String broker, final boolean isAccepted)
    {
        final Boolean before = acceptanceByBroker.put(broker, isAccepted);
        if (null == before || before != isAccepted)
        {
            onChanged();
        }
    }

    /**
     * Whether an error code in the answer to a join means that this member is incompatible with the other members of
     * the group.
     */
    @Internal
    public static boolean isMismatch(final ErrorCode code)
    {
        return ErrorCode.SUBSCRIPTION_DIFFERS == code || ErrorCode.GROUP_USES_STEPS == code ||
            ErrorCode.GROUP_WITHOUT_STEPS == code;
    }

    /**
     * Record that a broker has refused this member because it is {@linkplain #isMismatch incompatible} with the other
     * members.
     */
    @Internal
    public void onMismatch(final String broker, final ErrorCode code)
    {
        if (!isBarred())
        {
            refusal = code;
            barringBroker = ErrorCode.GROUP_USES_STEPS == code ? broker : null;
            onChanged();
        }
        onJoinAnswered(broker, false);
    }

    /** The error code with which the {@link #refusingBroker()} has refused this member. */
    @Internal
    public ErrorCode refusal()
    {
        return refusal;
    }

    /**
     * Whether this member is permanently excluded from the group, because the group uses exactly-once processing and
     * this member does not. It must not retry joining: it could get in while the other members are reconnecting, and
     * would then take over all queues.
     */
    @Internal
    public boolean isBarred()
    {
        return null != barringBroker;
    }

    /**
     * The name of the broker whose refusal keeps this member out of the group at all brokers. If some brokers accept
     * the member and others refuse it, the answer of the broker whose name sorts first applies everywhere. This rule
     * prevents members with different subscriptions from each being accepted by a different broker.
     *
     * @return null if this member may join at all brokers.
     */
    @Internal
    public String refusingBroker()
    {
        final Map.Entry<String, Boolean> first = acceptanceByBroker.firstEntry();
        return null == first || first.getValue() ? barringBroker : first.getKey();
    }

    /**
     * Record the members of the group as a broker has reported them.
     *
     * @param members names by id.
     */
    @Internal
    public void onMembers(final String broker, final Map<Long, String> members)
    {
        if (!members.equals(membersByBroker.put(broker, members)))
        {
            membersVersion = version + 1;
            onChanged();
        }
    }

    /**
     * Record that a broker is no longer connected. The members of the group are then taken from the reports of the
     * other brokers.
     */
    @Internal
    public void onBrokerLost(final String broker)
    {
        separateBrokers.remove(broker);
        final boolean hadAnswered = null != acceptanceByBroker.remove(broker);
        if (null != membersByBroker.remove(broker) || hadAnswered)
        {
            onChanged();
        }
    }

    /**
     * Record which queues a topic has at a broker.
     *
     * @param queueIds of the queues that the group reads; none if the broker does not have the topic any more.
     */
    @Internal
    public void onQueues(final String broker, final String topic, final int[] queueIds)
    {
        final Map<String, int[]> byBroker = queuesByTopic.computeIfAbsent(topic, (name) -> new HashMap<>());
        final int[] before = byBroker.put(broker, queueIds);
        if (!Arrays.equals(before, queueIds))
        {
            onChanged();
        }
    }

    /**
     * Record the brokers of a topic as the NameServers have reported them. The queue counts apply only to brokers that
     * are not connected, because connected brokers report their queues themselves.
     */
    @Internal
    public void onRoute(final String topic, final List<BrokerInfo> brokers)
    {
        final Set<String> names = new HashSet<>();
        for (final BrokerInfo broker : brokers)
        {
            names.add(broker.name());
            if (!membersByBroker.containsKey(broker.name()))
            {
                onQueues(broker.name(), topic, IntStream.range(0, broker.readQueueCount()).toArray());
            }
        }
        start(topic).onRoute(names);
        final Map<String, int[]> byBroker = queuesByTopic.computeIfAbsent(topic, (name) -> new HashMap<>());
        if (byBroker.keySet().removeIf((name) -> !names.contains(name) && !membersByBroker.containsKey(name)))
        {
            onChanged();
        }
    }

    /** Whether this member is to read a queue. */
    @Internal
    public boolean isOwn(final String broker, final String topic, final int queueId)
    {
        if (isStale)
        {
            isStale = false;
            own.clear();
            allocate();
        }

        return own.contains(new Queue(topic, broker, queueId));
    }

    /**
     * Whether all known members of the group have joined it at the given broker. A member can read a broker's queues
     * only after it has joined there.
     */
    @Internal
    public boolean isComplete(final String broker)
    {
        final Map<Long, String> ofBroker = membersByBroker.get(broker);
        return null != ofBroker && ofBroker.keySet().containsAll(members().keySet());
    }

    /**
     * Set whether some members of the group cannot reach the given broker. If so, that broker's queues are divided only
     * among the members that have joined the group there.
     */
    @Internal
    public void separate(final String broker, final boolean isSeparate)
    {
        if (isSeparate ? separateBrokers.add(broker) : separateBrokers.remove(broker))
        {
            onChanged();
        }
    }

    /** The default strategy, which gives each member an equal share of consecutive queues. */
    public static List<Queue> averagely(
        final String group, final String member, final List<Queue> queues, final List<String> members)
    {
        return share(member, queues, members);
    }

    /**
     * Compute the queues of one member, when the list of queues is split into consecutive blocks of equal size, one for
     * each member. If the queues do not divide evenly, the first members get one more each.
     */
    @Internal
    public static <Q> List<Q> share(final String member, final List<Q> queues, final List<String> members)
    {
        final int index = members.indexOf(member);
        if (index < 0)
        {
            return List.of();
        }
        final int share = queues.size() / members.size();
        final int rest = queues.size() % members.size();
        final int begin = index * share + Math.min(index, rest);

        return List.copyOf(queues.subList(begin, begin + share + (index < rest ? 1 : 0)));
    }

    private void onChanged()
    {
        version++;
        isStale = true;
    }

    private void allocate()
    {
        own.addAll(select(members()));
        for (final String broker : separateBrokers)
        {
            // Some members cannot reach this broker, so reassign its queues among only the members that have joined
            // there. The allocation strategy is still given the queues of all brokers, so that the result matches what
            // a member that reaches only this broker computes.
            own.removeIf((queue) -> broker.equals(queue.broker()));
            select(membersByBroker.getOrDefault(broker, Map.of())).stream()
                .filter((queue) -> broker.equals(queue.broker())).forEach(own::add);
        }
    }

    private List<Queue> select(final Map<Long, String> members)
    {
        final List<Queue> selected = new ArrayList<>();
        if (!members.containsKey(memberId) || null != refusingBroker())
        {
            return selected;
        }

        final Map<String, Integer> countByName = new HashMap<>();
        members.values().forEach((name) -> countByName.merge(name, 1, Integer::sum));
        final Set<String> names = new TreeSet<>();
        members.forEach((id, name) -> names.add(uniqueName(id, name, countByName)));
        final String self = uniqueName(memberId, members.get(memberId), countByName);
        queuesByTopic.forEach((topic, byBroker) ->
        {
            final Set<Queue> queues = new TreeSet<>();
            byBroker.forEach((broker, queueIds) ->
            {
                for (final int queueId : queueIds)
                {
                    queues.add(new Queue(topic, broker, queueId));
                }
            });
            if (topic.equals(Subscription.RETRY_TOPIC_PREFIX + group))
            {
                // Members may know different sets of retry queues, because they learn them only from the brokers that
                // they are connected to, not from the NameServers. Call the allocation strategy for each retry queue
                // separately, so that the members still agree on its owner.
                queues.forEach((queue) ->
                    selected.addAll(strategy.allocate(group, self, List.of(queue), new ArrayList<>(names))));
            }
            else if (!queues.isEmpty())
            {
                selected.addAll(strategy.allocate(group, self, new ArrayList<>(queues), new ArrayList<>(names)));
            }
        });

        return selected;
    }

    /**
     * The members of the group, taken from the broker with the longest list. A broker's list is incomplete while
     * members are still joining there.
     */
    private Map<Long, String> members()
    {
        Map<Long, String> longest = Map.of();
        for (final Map<Long, String> members : membersByBroker.values())
        {
            longest = members.size() > longest.size() ? members : longest;
        }

        return longest;
    }

    /**
     * The name of a member, with its id appended if other members have the same name. A strategy could not distinguish
     * them otherwise.
     */
    private static String uniqueName(final long id, final String name, final Map<String, Integer> countByName)
    {
        return countByName.get(name) > 1 ? name + '#' + Long.toHexString(id) : name;
    }

    private static long hash(final String text)
    {
        long hash = 0xcbf29ce484222325L;
        for (int i = 0; i < text.length(); i++)
        {
            hash = (hash ^ text.charAt(i)) * 0x100000001b3L;
        }

        return hash;
    }
}
