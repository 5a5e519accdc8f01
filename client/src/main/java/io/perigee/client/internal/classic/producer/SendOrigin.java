package io.perigee.client.internal.classic.producer;

import io.perigee.protocol.ErrorCode;
import io.perigee.remoting.protocol.ResponseCode;

import java.util.Set;
import java.util.concurrent.Executor;

/**
 * The producer of a send, among those that share an agent: its identity, its rules for retries, and its threads.
 */
final class SendOrigin
{
    /** A message that the transport has not taken within this time goes to another broker. */
    final long attemptTimeoutNs;
    /** Runs the selectors of sends that had to wait for their route. */
    final Executor selectors;
    /** Runs after answers have completed sends with a result, in the same cycle of the agent. */
    final Runnable whenRunStored;
    /** The codes of further refusals that are retried; thread-safe. */
    private final Set<Integer> retryResponseCodes;

    /** For a producer without threads. */
    SendOrigin(final long attemptTimeoutNs)
    {
        this(attemptTimeoutNs, Set.of(), Runnable::run, () -> {});
    }

    SendOrigin(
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

    /** A message that may be stored is never sent elsewhere. */
    boolean isRetryable(final ErrorCode code)
    {
        return ErrorCode.OUTCOME_UNKNOWN != code &&
            (code.kind().isTemporary() || retryResponseCodes.contains(ResponseCode.forError(code)));
    }
}
