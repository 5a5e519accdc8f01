package io.perigee.client.internal.classic.producer;

import io.perigee.client.BrokerInfo;
import io.perigee.client.PerigeeException;
import io.perigee.client.internal.shared.Namespace;
import io.perigee.client.internal.shared.thread.ClientRuntime;
import io.perigee.common.message.MessageQueue;
import io.perigee.platform.address.HostPort;
import io.perigee.protocol.ErrorCode;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The queues of a topic at all its brokers, as the route gives them, whichever broker has answered. Application threads
 * wait for them; the rest belongs to the I/O thread.
 */
final class ProducerRoute implements ProducerCommand
{
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final AtomicBoolean isCold = new AtomicBoolean(true);
    private final String topic;
    private final Namespace namespace;
    /** The target of each known queue. */
    private final List<BrokerTopic> queueTargets = new ArrayList<>();
    /** Also of brokers that have left: if one returns, later sends must wait behind those that it still has. */
    private final Map<String, BrokerTopic> everTargeted = new HashMap<>();
    private List<BrokerTopic> targets = List.of();
    /** Guarded by the lock. */
    private boolean isWarm;
    private volatile String explanation = "";
    private volatile PerigeeException refusal;
    private volatile List<BrokerInfo> lastBrokers = List.of();
    private volatile KnownQueues known = KnownQueues.NONE;

    ProducerRoute(final String topic)
    {
        this(topic, Namespace.NONE);
    }

    ProducerRoute(final String topic, final Namespace namespace)
    {
        this.topic = topic;
        this.namespace = namespace;
    }

    /** End the waits for this route, because the agent has ended. Called by any thread. */
    void abandon()
    {
        onFault(ErrorCode.BROKER_UNREACHABLE);
    }

    String topic()
    {
        return topic;
    }

    /** The name at the brokers, for texts that leave the client. */
    String fullName()
    {
        return namespace.qualify(topic);
    }

    /** The queues of all brokers, sorted; empty until a route was complete. */
    List<MessageQueue> queues()
    {
        final KnownQueues current = known;
        return current.isComplete() ? current.list() : List.of();
    }

    KnownQueues known()
    {
        return known;
    }

    /** Details of the last fault; empty for none. */
    String explanation()
    {
        return explanation;
    }

    /** Why access control has kept a missing topic from being created; null if it has not. */
    PerigeeException refusal()
    {
        return refusal;
    }

    void refusal(final PerigeeException reason)
    {
        refusal = reason;
    }

    /** HOST:PORT of a broker in the last route; null if it is not in there. Called by any thread. */
    String address(final String brokerName)
    {
        for (final BrokerInfo broker : lastBrokers)
        {
            if (broker.name().equals(brokerName) && !broker.isAway())
            {
                return HostPort.text(broker.address().host(), broker.address().requestPort());
            }
        }
        return null;
    }

    /** Names the brokers of the last route, for messages. Called by any thread. */
    String brokers()
    {
        return "the broker of " + topic + lastBrokers.stream()
            .map((broker) -> broker.isAway() ? ", " + broker.name() + " is away" :
            ", advertised at " + HostPort.text(broker.address().host(), broker.address().requestPort()))
            .collect(Collectors.joining());
    }

    /** The topic at a broker; null if it is not known there. */
    BrokerTopic target(final String brokerName)
    {
        for (int i = 0; i < targets.size(); i++)
        {
            if (targets.get(i).broker().name().equals(brokerName))
            {
                return targets.get(i);
            }
        }
        return null;
    }

    /**
     * Choose a queue that a message can be sent to soon.
     *
     * @param number  of the first choice. The turns of brokers that are a worse choice are spread over all others.
     * @param refuser broker that has refused the message; null for none.
     * @return index of the queue: the first choice if all brokers are as good.
     */
    int choose(final int number, final TargetBroker refuser)
    {
        final int count = queueTargets.size();
        final int first = (number & Integer.MAX_VALUE) % count;
        int bestRank = rank(first, refuser);
        if (BrokerTopic.BEST == bestRank)
        {
            return first;
        }

        int bestCount = 0;
        for (int i = 0; i < count; i++)
        {
            final int rank = rank(i, refuser);
            bestCount = rank > bestRank ? 1 : rank == bestRank ? bestCount + 1 : bestCount;
            bestRank = Math.max(rank, bestRank);
        }
        int next = (first + (number & Integer.MAX_VALUE) / count) % bestCount;
        int best = 0;
        while (rank(best, refuser) < bestRank || next-- > 0)
        {
            best++;
        }
        return best;
    }

    /** Whether a broker has answered that the topic keeps last values. */
    boolean keepsLastValues()
    {
        for (int i = 0; i < targets.size(); i++)
        {
            if (targets.get(i).topic().keepsLastValues())
            {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether a message with a key can be given a queue: a broker has described the topic, or all refuse it. Last
     * values also need the complete route.
     */
    boolean canPlaceKeys()
    {
        boolean isAnswerDue = false;
        for (int i = 0; i < targets.size(); i++)
        {
            final BrokerTopic target = targets.get(i);
            if (target.topic().queueCount() > 0)
            {
                return known.isComplete() || !keepsLastValues();
            }
            isAnswerDue |= !target.isMissing() && !target.isRefused();
        }
        return !isAnswerDue;
    }

    /** Whether no broker has the topic any more. */
    boolean isEmpty()
    {
        return queueTargets.isEmpty();
    }

    BrokerTopic targetOf(final int queueIndex)
    {
        return queueTargets.get(queueIndex);
    }

    int queueIdOf(final int queueIndex)
    {
        return known.list().get(queueIndex).getQueueId();
    }

    /** Whether a broker is not ready yet, and is expected to be soon. */
    boolean isConnecting()
    {
        return targets.stream().anyMatch(BrokerTopic::isConnecting);
    }

    /** Returns true for the first caller only. Called by any thread. */
    boolean startWarmUp()
    {
        return isCold.getAndSet(false);
    }

    /** Called by any thread. */
    void endWarmUp()
    {
        lock.lock();
        try
        {
            isWarm = true;
            changed.signalAll();
        }
        finally
        {
            lock.unlock();
        }
    }

    void awaitWarmUp(final long timeoutNs) throws InterruptedException
    {
        long remainingNs = timeoutNs;
        lock.lockInterruptibly();
        try
        {
            while (!isWarm && remainingNs > 0)
            {
                remainingNs = ClientRuntime.current().awaitNanos(changed, remainingNs);
            }
        }
        finally
        {
            lock.unlock();
        }
    }

    /** Whether another broker would get a message soon. */
    boolean isAnyReadyBut(final BrokerTopic target)
    {
        for (int i = 0; i < targets.size(); i++)
        {
            final BrokerTopic other = targets.get(i);
            if (target != other && other.isAccepting())
            {
                return true;
            }
        }
        return false;
    }

    /**
     * Take over a route. A partial one never replaces a complete one.
     *
     * @param found   sorted by name.
     * @param brokers finds or connects to the broker of a name.
     */
    void onRoute(final List<BrokerInfo> found, final boolean isComplete, final Function<String, TargetBroker> brokers)
    {
        if (!isComplete && known.isComplete())
        {
            return;
        }

        explanation = "";
        lastBrokers = found;
        final List<BrokerTopic> newTargets = new ArrayList<>();
        for (final BrokerInfo info : found)
        {
            final BrokerTopic target =
                everTargeted.computeIfAbsent(info.name(), (name) -> new BrokerTopic(brokers.apply(name), topic));
            target.onRoute(info);
            newTargets.add(target);
        }
        replace(newTargets, isComplete, isComplete ? ErrorCode.OK : ErrorCode.ROUTE_INCOMPLETE);
    }

    /** Returns true if the topic was missing, and must be queried again: it may exist by now. Called by any thread. */
    boolean forgetAbsence()
    {
        final KnownQueues last = known;
        if (ErrorCode.TOPIC_NOT_FOUND != last.fault() || !last.list().isEmpty())
        {
            return false;
        }
        lock.lock();
        try
        {
            final boolean isFirst = last == known && !last.isOutdated();
            known = isFirst ? new KnownQueues(last.list(), false, last.fault(), true) : known;
            return isFirst;
        }
        finally
        {
            lock.unlock();
        }
    }

    /** There is no new route. The last one stays, unless its brokers confirm that the topic is deleted. */
    void onNoRoute(final ErrorCode code, final String details)
    {
        explanation = details;
        if (ErrorCode.TOPIC_NOT_FOUND == code && targets.stream().allMatch(BrokerTopic::isMissing))
        {
            replace(List.of(), false, code);
        }
        else
        {
            onFault(code);
        }
    }

    /**
     * Wait until the queues suffice for a destination.
     *
     * @param endsWithFault whether to stop waiting when there is no such topic, or no NameServer; false if the topic
     *                      was just created.
     * @return the queues, which do not suffice after the timeout or a fault.
     */
    KnownQueues await(final Destination destination, final long timeoutNs, final boolean endsWithFault)
        throws InterruptedException
    {
        final KnownQueues current = known;
        if (current.sufficeFor(destination))
        {
            return current;
        }
        long remainingNs = timeoutNs;
        lock.lockInterruptibly();
        try
        {
            while (!known.sufficeFor(destination) && remainingNs > 0 &&
                // Another sender may have outdated the answer that this one has waited for.
                !(endsWithFault && (known.isHopeless() || known.isOutdated() && known != current)))
            {
                remainingNs = ClientRuntime.current().awaitNanos(changed, remainingNs);
            }
            return known;
        }
        finally
        {
            lock.unlock();
        }
    }

    private int rank(final int queueIndex, final TargetBroker refuser)
    {
        return queueTargets.get(queueIndex).rank(queueIdOf(queueIndex), refuser);
    }

    private void replace(final List<BrokerTopic> newTargets, final boolean isComplete, final ErrorCode fault)
    {
        targets = newTargets;
        final List<MessageQueue> queues = new ArrayList<>();
        queueTargets.clear();
        for (final BrokerTopic target : targets)
        {
            for (int i = 0; i < target.queueCount(); i++)
            {
                queueTargets.add(target);
                queues.add(new MessageQueue(topic, target.broker().name(), i));
            }
        }
        update(new KnownQueues(queues.equals(known.list()) ? known.list() : List.copyOf(queues), isComplete, fault));
    }

    private void onFault(final ErrorCode code)
    {
        update(new KnownQueues(known.list(), known.isComplete(), code));
    }

    private void update(final KnownQueues queues)
    {
        lock.lock();
        try
        {
            known = queues;
            changed.signalAll();
        }
        finally
        {
            lock.unlock();
        }
    }
}
