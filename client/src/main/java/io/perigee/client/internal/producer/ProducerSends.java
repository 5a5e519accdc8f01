package io.perigee.client.internal.producer;

import io.perigee.client.internal.producer.SendQueue.Waiting;
import io.perigee.protocol.ErrorCode;
import io.perigee.remoting.protocol.ResponseCode;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;

/**
 * What the I/O thread keeps for one of the producers that share it.
 */
final class ProducerSends
{
    private final Map<BrokerTopic, Waiting<SendOperation>> waiting = new HashMap<>();
    private final Map<TopicRoute, HeldSends> held = new HashMap<>();
    private final long attemptTimeoutNs;
    private final Set<Integer> retryResponseCodes;
    private final Executor selectors;
    private final Runnable whenRunStored;
    private BrokerTopic lastTarget;
    private Waiting<SendOperation> lastWaiting;

    /** For a producer without threads. */
    ProducerSends(final long attemptTimeoutNs)
    {
        this(attemptTimeoutNs, Set.of(), Runnable::run, () -> {});
    }

    /**
     * @param attemptTimeoutNs   after which a message that was not sent yet goes to another broker.
     * @param retryResponseCodes of further refusals that are tried again; thread-safe.
     * @param selectors          runs the selectors of sends that had to wait for their route.
     * @param whenRunStored      runs after answers have completed sends with a result, in the same cycle of the agent.
     */
    ProducerSends(
        final long attemptTimeoutNs,
        final Set<Integer> retryResponseCodes,
        final Executor selectors,
        final Runnable whenRunStored)
    {
        this.attemptTimeoutNs = attemptTimeoutNs;
        this.retryResponseCodes = retryResponseCodes;
        this.selectors = selectors;
        this.whenRunStored = whenRunStored;
    }

    long attemptTimeoutNs()
    {
        return attemptTimeoutNs;
    }

    Executor selectors()
    {
        return selectors;
    }

    void onRunStored()
    {
        whenRunStored.run();
    }

    /** A message that may be stored is never sent elsewhere. */
    boolean isRetryable(final ErrorCode code)
    {
        return SendFailure.isRetryable(code) ||
            ErrorCode.OUTCOME_UNKNOWN != code && retryResponseCodes.contains(ResponseCode.forError(code));
    }

    /** The producer's sends that wait for the transport. */
    Waiting<SendOperation> waiting(final BrokerTopic target)
    {
        if (lastTarget != target)
        {
            lastWaiting = waiting.computeIfAbsent(target, (key) -> new Waiting<>(key.topic()));
            lastTarget = target;
        }
        return lastWaiting;
    }

    /** The producer's sends that wait for a route. */
    Map<TopicRoute, HeldSends> held()
    {
        return held;
    }
}
