package io.perigee.client.internal.classic.producer;

import io.perigee.client.internal.shared.AccessRefusals;
import io.perigee.protocol.ErrorCode;
import io.perigee.remoting.protocol.ResponseCode;

import java.util.Set;
import java.util.concurrent.Executor;

/**
 * The producer of a send, among those that share an agent: its identity, its rules for retries, and its threads.
 */
final class SendOrigin
{
    /** After these refusals the message is not stored, and a further attempt may succeed. */
    private static final Set<ErrorCode> RETRYABLE = Set.of(
        ErrorCode.TOPIC_NOT_FOUND,
        ErrorCode.QUEUE_NOT_FOUND,
        ErrorCode.TOPIC_NOT_WRITABLE,
        ErrorCode.BROKER_DRAINED,
        ErrorCode.STORAGE_FULL,
        ErrorCode.MESSAGE_UNFINISHED,
        ErrorCode.SHUTTING_DOWN,
        ErrorCode.TERM_ENDED,
        ErrorCode.SESSION_UNKNOWN,
        ErrorCode.SESSION_EXPIRED,
        ErrorCode.SEQUENCE_GAP,
        ErrorCode.SESSION_TOO_SLOW,
        ErrorCode.DISCONNECTED,
        ErrorCode.NOT_MASTER,
        ErrorCode.SLAVES_BEHIND,
        ErrorCode.TOO_MANY_TRANSACTIONS,
        ErrorCode.TOO_MUCH_WAITING,
        ErrorCode.TRANSACTIONS_UNSUPPORTED,
        ErrorCode.DELAY_UNSUPPORTED);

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
        return RETRYABLE.contains(code) || AccessRefusals.contains(code) ||
            ErrorCode.OUTCOME_UNKNOWN != code && retryResponseCodes.contains(ResponseCode.forError(code));
    }
}
