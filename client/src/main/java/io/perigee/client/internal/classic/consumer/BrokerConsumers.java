package io.perigee.client.internal.classic.consumer;

import io.perigee.client.PerigeeException;
import io.perigee.common.message.MessageQueue;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ErrorKind;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Consumes from each broker that has topics of a consumer. It never waits, and the trouble of one broker stops no
 * other. Belongs to the I/O thread, except where a method says otherwise. A cycle takes these steps:
 * <ol>
 * <li>Run the tasks of other threads.</li>
 * <li>Poll the routes. After a change of routes or subscription, open and close {@link BrokerConsumer}s.</li>
 * <li>Apply the seeks whose queues have become known.</li>
 * <li>Give each broker its turn, also those that are closing.</li>
 * </ol>
 */
final class BrokerConsumers
{
    /** Opens what consumes from a broker. */
    interface Consumers
    {
        /**
         * Start to consume.
         *
         * @param subscription to topics that the broker has.
         */
        BrokerConsumer open(String brokerName, Map<String, SubscriptionExpression> subscription);
    }

    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final SubscribedRoutes routes;
    private final Consumers consumers;
    private final long closeTimeoutNs;
    private final Map<String, BrokerConsumer> brokers = new TreeMap<>();
    private final Set<BrokerConsumer> outdated = new HashSet<>();
    /** They store their last commits; then their brokers can be joined again. */
    private final Map<String, BrokerConsumer> closing = new TreeMap<>();
    private final List<BrokerConsumer> holding = new ArrayList<>();
    /** Offsets to continue at, of queues that are not known yet. */
    private final Map<MessageQueue, TopicPosition> seeks = new HashMap<>();
    private Map<String, SubscriptionExpression> subscription = Map.of();
    /** Queues that the application has chosen: they continue where they are when the subscription changes. */
    private Set<MessageQueue> assigned = Set.of();
    private RuntimeException failure;
    private boolean isChangeDue;
    private boolean isEnding;
    private volatile boolean isSuspended;
    private volatile boolean isClosed;

    /**
     * @param closeTimeoutNs longest wait for a broker to store the last commits.
     */
    BrokerConsumers(final SubscribedRoutes routes, final Consumers consumers, final long closeTimeoutNs)
    {
        this.routes = routes;
        this.consumers = consumers;
        this.closeTimeoutNs = closeTimeoutNs;
    }

    /** A failure is thrown after all brokers had their turn: it may come again in every cycle. */
    int doWork()
    {
        failure = null;
        int workCount = runTasks();
        if (!isEnding)
        {
            workCount += routes.poll();
            isChangeDue |= routes.takeChange();
            // With the first routes of all topics, each broker is joined once.
            if (isChangeDue && (!brokers.isEmpty() || routes.areAnswered()))
            {
                consume();
            }
        }
        if (!seeks.isEmpty())
        {
            seeks.entrySet().removeIf((seek) -> trySeek(seek.getKey(), seek.getValue()));
        }
        for (final BrokerConsumer broker : brokers.values())
        {
            workCount += poll(broker);
        }
        if (!closing.isEmpty())
        {
            workCount += pollClosing();
        }
        if (isHolding())
        {
            holding.forEach(this::poll);
            holding.removeIf((broker) -> !broker.isHolding());
        }
        if (null != failure)
        {
            throw failure;
        }
        return workCount;
    }

    /**
     * Commit, and end. Running calls of the listener are not awaited.
     *
     * @return false to be called again after {@link #doWork()}.
     */
    boolean tryClose()
    {
        runTasks();
        isEnding = true;
        closing.putAll(brokers);
        brokers.clear();
        closing.values().removeIf(this::tryClose);
        if (closing.isEmpty() && !isClosed)
        {
            isClosed = true;
            runTasks();
            routes.close();
        }
        return isClosed;
    }

    /** Whether orderly calls hold queues at brokers that the consumer has left. */
    boolean isHolding()
    {
        return !holding.isEmpty();
    }

    /** Give those queues up. */
    void endHolding()
    {
        holding.forEach(BrokerConsumer::close);
        holding.clear();
    }

    /** Run a task in the I/O thread; after its end, at once. Called by any thread. */
    void execute(final Runnable task)
    {
        tasks.add(task);
        if (isClosed)
        {
            runTasks();
        }
    }

    /** Consume these topics from now on. A task. */
    void subscribe(final Map<String, SubscriptionExpression> newSubscription)
    {
        if (!isEnding && !newSubscription.equals(subscription))
        {
            subscription = newSubscription;
            outdated.addAll(brokers.values());
            routes.follow(newSubscription.keySet());
            isChangeDue = true;
        }
    }

    /** Consume topics of which the application has chosen these queues. A task. */
    void assign(final Set<MessageQueue> queues, final Map<String, SubscriptionExpression> newSubscription)
    {
        assigned = queues;
        seeks.keySet().retainAll(queues);
        subscribe(newSubscription);
    }

    /**
     * Continue at another offset of a queue, as soon as it is known. A task.
     *
     * @return false if the queue is another member's: this one will continue where the group is.
     */
    boolean seek(final MessageQueue queue, final TopicPosition position)
    {
        final BrokerConsumer broker = brokers.get(queue.getBrokerName());
        if (!assigned.contains(queue) && (null == broker || !broker.positions().containsKey(queue)))
        {
            return false;
        }
        seeks.remove(queue);
        if (!trySeek(queue, position))
        {
            seeks.put(queue, position);
        }
        return true;
    }

    /** What consumes from a broker, null if nothing does. A task. */
    BrokerConsumer broker(final String brokerName)
    {
        return brokers.get(brokerName);
    }

    /** The same if it has the current subscription. A task. */
    BrokerConsumer current(final String brokerName)
    {
        final BrokerConsumer broker = brokers.get(brokerName);
        return outdated.contains(broker) ? null : broker;
    }

    /** What consumes from each broker. A task. */
    Collection<BrokerConsumer> brokers()
    {
        return brokers.values();
    }

    /** Whether a route or a broker has not answered yet, and more time may help. */
    boolean isConnecting()
    {
        return isChangeDue || !routes.areAnswered() || brokers.values().stream().anyMatch(BrokerConsumer::isConnecting);
    }

    /** Whether the consumer leaves a broker, or waits to do so. */
    boolean isChanging()
    {
        return isChangeDue || !closing.isEmpty();
    }

    /**
     * The start of the consumer waits no longer: log the brokers that are not connected. They are tried again.
     *
     * @return why the consumer can never work; null if it may.
     */
    PerigeeException endStart()
    {
        final List<PerigeeException> refusals = new ArrayList<>();
        brokers.forEach((name, broker) ->
        {
            final PerigeeException reason = broker.onStartEnded(name);
            if (null != reason && isRefusal(reason.code()))
            {
                refusals.add(reason);
            }
        });
        return refusals.stream()
            .filter((refusal) -> refusals.size() == brokers.size() || ErrorCode.GROUP_TAKEN == refusal.code() ||
                ErrorCode.FILTER_INVALID == refusal.code() || ErrorCode.FILTER_TOO_COMPLEX == refusal.code())
            .findFirst().orElse(null);
    }

    /** Called by any thread. */
    void suspend(final boolean isToBeSuspended)
    {
        isSuspended = isToBeSuspended;
    }

    /** NameServers and topics may come later, members with another subscription may leave, and memory may be freed. */
    private static boolean isRefusal(final ErrorCode code)
    {
        return code.kind().endsWait() && ErrorKind.ABSENT != code.kind();
    }

    private int runTasks()
    {
        int workCount = 0;
        Runnable task = tasks.poll();
        while (null != task)
        {
            try
            {
                task.run();
            }
            catch (final RuntimeException ex)
            {
                onFailure(ex);
            }
            task = tasks.poll();
            workCount++;
        }
        return workCount;
    }

    private int poll(final BrokerConsumer broker)
    {
        try
        {
            broker.suspend(isSuspended);
            return broker.doWork();
        }
        catch (final RuntimeException ex)
        {
            onFailure(ex);
            return 0;
        }
    }

    private int pollClosing()
    {
        int workCount = 0;
        for (final BrokerConsumer broker : closing.values())
        {
            workCount += poll(broker);
        }
        isChangeDue |= closing.values().removeIf(this::tryClose);
        return workCount;
    }

    private boolean tryClose(final BrokerConsumer broker)
    {
        try
        {
            final boolean hasLeft = broker.tryClose(closeTimeoutNs);
            if (broker.isHolding())
            {
                holding.add(broker);
            }
            return hasLeft;
        }
        catch (final RuntimeException ex)
        {
            onFailure(ex);
            broker.close();
            return true;
        }
    }

    /** Consume from each broker all topics that it has. */
    private void consume()
    {
        isChangeDue = false;
        final Set<String> names = routes.brokerNames();
        names.addAll(brokers.keySet());
        for (final String brokerName : names)
        {
            try
            {
                consume(brokerName);
            }
            catch (final RuntimeException ex)
            {
                onFailure(ex);
            }
        }
    }

    private void consume(final String brokerName)
    {
        final BrokerConsumer known = brokers.get(brokerName);
        final boolean isGone = routes.isGone(brokerName) && (null == known || !known.isConnected());
        final Map<String, SubscriptionExpression> selected = new LinkedHashMap<>(subscription);
        selected.keySet().removeIf((topic) -> isGone || !routes.has(brokerName, topic));
        if (null != known && (outdated.contains(known) || !known.topics().equals(selected.keySet())))
        {
            leave(brokerName, known);
        }
        if (!selected.isEmpty() && !brokers.containsKey(brokerName) && !closing.containsKey(brokerName))
        {
            brokers.put(brokerName, consumers.open(brokerName, selected));
        }
    }

    /** Close what consumes from a broker, unless calls of the listener are running: then the next cycle tries again. */
    private void leave(final String brokerName, final BrokerConsumer known)
    {
        if (!known.tryDrain())
        {
            outdated.add(known);
            isChangeDue = true;
            return;
        }
        known.positions().keySet().stream().filter(assigned::contains)
            .forEach((queue) -> seeks.computeIfAbsent(queue, known::topicPosition));
        brokers.remove(brokerName);
        outdated.remove(known);
        if (!tryClose(known))
        {
            closing.put(brokerName, known);
        }
    }

    private boolean trySeek(final MessageQueue queue, final TopicPosition position)
    {
        final BrokerConsumer broker = brokers.get(queue.getBrokerName());
        // An outdated filter may move the position again, so the seek is repeated for the successor.
        return null != broker && broker.seek(queue, position) && !outdated.contains(broker);
    }

    private void onFailure(final RuntimeException ex)
    {
        if (null == failure)
        {
            failure = ex;
        }
        else if (failure != ex)
        {
            failure.addSuppressed(ex);
        }
    }
}
