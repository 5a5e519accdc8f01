package io.perigee.client.internal.classic.consumer;

import io.perigee.client.GroupAssignment;
import io.perigee.client.Subscription;
import io.perigee.client.consumer.AllocateMessageQueueStrategy;
import io.perigee.client.consumer.rebalance.AllocateMessageQueueAveragely;
import io.perigee.client.consumer.rebalance.AllocateMessageQueueAveragelyByCircle;
import io.perigee.client.consumer.rebalance.AllocateMessageQueueByConfig;
import io.perigee.client.consumer.rebalance.AllocateMessageQueueByMachineRoom;
import io.perigee.client.consumer.rebalance.AllocateMessageQueueConsistentHash;
import io.perigee.common.message.MessageQueue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Selects the queues of a member with the strategy of its consumer. A strategy may be code of the application, which
 * must not run in a shared I/O thread: the member keeps its queues until the result is there. Belongs to the I/O
 * thread.
 */
final class QueueAllocation implements GroupAssignment.Strategy
{
    private static final System.Logger LOGGER = System.getLogger("io.perigee.client");
    private static final Set<Class<?>> PLAIN_STRATEGIES = Set.of(
        AllocateMessageQueueAveragely.class, AllocateMessageQueueAveragelyByCircle.class,
        AllocateMessageQueueByConfig.class, AllocateMessageQueueByMachineRoom.class,
        AllocateMessageQueueConsistentHash.class);
    /** Results of a topic that are kept: a broker that not all members reach has a list of members of its own. */
    private static final int KEPT_RESULTS = 32;
    private static final long RETRY_INTERVAL_NS = TimeUnit.SECONDS.toNanos(3);

    private record Question(String member, List<GroupAssignment.Queue> queues, List<String> members)
    {
    }

    private final AllocateMessageQueueStrategy strategy;
    private final Executor background;
    private final Executor ioThread;
    private final Runnable whenComputed;
    /** By topic, the least recently used first. */
    private final Map<String, Map<Question, List<GroupAssignment.Queue>>> results = new HashMap<>();
    private final Map<String, List<GroupAssignment.Queue>> lastResults = new HashMap<>();
    private final Set<Question> pending = new HashSet<>();
    private final Set<Question> failed = new HashSet<>();
    private Set<MessageQueue> assigned;
    private long lastRetryNs;

    /**
     * @param whenComputed runs in the I/O thread when {@link #allocate} has another result.
     */
    QueueAllocation(
        final AllocateMessageQueueStrategy strategy,
        final Executor background,
        final Executor ioThread,
        final Runnable whenComputed)
    {
        this.strategy = strategy;
        this.background = background;
        this.ioThread = ioThread;
        this.whenComputed = whenComputed;
    }

    /** Select the queues that the application has chosen, instead of asking the strategy. */
    void assign(final Set<MessageQueue> queues)
    {
        assigned = queues;
    }

    /** Ask a strategy of the application again, at intervals, where it has failed. */
    void retryFailed(final long nowNs)
    {
        if (failed.isEmpty())
        {
            lastRetryNs = nowNs;
        }
        else if (nowNs - lastRetryNs >= RETRY_INTERVAL_NS)
        {
            results.values().forEach((ofTopic) -> ofTopic.keySet().removeAll(failed));
            failed.clear();
            whenComputed.run();
        }
    }

    /** Whether a result of the strategy is missing. */
    boolean isPending()
    {
        return !pending.isEmpty();
    }

    /** The queues that a strategy of the application has selected last. */
    List<MessageQueue> selected()
    {
        return lastResults.values().stream().flatMap(List::stream).map(QueueAllocation::messageQueue).toList();
    }

    @Override
    public List<GroupAssignment.Queue> allocate(
        final String group,
        final String member,
        final List<GroupAssignment.Queue> queues,
        final List<String> members)
    {
        final String topic = queues.get(0).topic();
        if (null != assigned)
        {
            return queues.stream().filter((queue) -> assigned.contains(messageQueue(queue))).toList();
        }
        if (topic.startsWith(Subscription.RETRY_TOPIC_PREFIX))
        {
            // A strategy may know the topics of the application only.
            return GroupAssignment.averagely(group, member, queues, members);
        }
        final Question question = new Question(member, queues, members);
        if (PLAIN_STRATEGIES.contains(strategy.getClass()))
        {
            return Objects.requireNonNullElse(compute(group, question), List.of());
        }
        final List<GroupAssignment.Queue> result = resultsOf(topic).get(question);
        if (null != result)
        {
            lastResults.put(topic, result);
        }
        else if (pending.add(question))
        {
            background.execute(() ->
            {
                final List<GroupAssignment.Queue> computed = compute(group, question);
                ioThread.execute(() -> onComputed(topic, question, computed));
            });
        }
        return lastResults.getOrDefault(topic, List.of());
    }

    private void onComputed(final String topic, final Question question, final List<GroupAssignment.Queue> computed)
    {
        final List<GroupAssignment.Queue> result = Objects.requireNonNullElse(computed, List.of());
        if (null == computed)
        {
            failed.add(question);
        }
        final Map<Question, List<GroupAssignment.Queue>> ofTopic = resultsOf(topic);
        ofTopic.put(question, result);
        if (ofTopic.size() > KEPT_RESULTS)
        {
            ofTopic.remove(ofTopic.keySet().iterator().next());
        }
        lastResults.put(topic, result);
        pending.remove(question);
        whenComputed.run();
    }

    private Map<Question, List<GroupAssignment.Queue>> resultsOf(final String topic)
    {
        return results.computeIfAbsent(topic, (name) -> new LinkedHashMap<>(KEPT_RESULTS, 1, true));
    }

    /** Any thread. The strategy gets lists of its own, which it may sort. Returns null if it fails. */
    private List<GroupAssignment.Queue> compute(final String group, final Question question)
    {
        try
        {
            final List<MessageQueue> all = new ArrayList<>();
            question.queues.forEach((queue) -> all.add(messageQueue(queue)));
            return strategy.allocate(group, question.member, all, new ArrayList<>(question.members)).stream()
                .map((queue) ->
                    new GroupAssignment.Queue(queue.getTopic(), queue.getBrokerName(), queue.getQueueId())).toList();
        }
        catch (final Throwable ex)
        {
            LOGGER.log(System.Logger.Level.ERROR, "the strategy " + strategy.getName() + " of group " + group +
                " has failed: this member gets no queues of " + question.queues.get(0).topic(), ex);
            return null;
        }
    }

    private static MessageQueue messageQueue(final GroupAssignment.Queue queue)
    {
        return new MessageQueue(queue.topic(), queue.broker(), queue.queueId());
    }
}
