package io.perigee.client.internal.classic.producer;

import io.perigee.client.Publisher;
import io.perigee.protocol.ErrorCode;
import org.agrona.concurrent.NanoClock;

import java.util.concurrent.TimeUnit;

/**
 * The state of a broker, by which routes rank its queues: connected, slow or silent. Belongs to the agent's cycle.
 */
final class TargetBroker
{
    /** Silence of a broker with unanswered sends after which others are better. */
    static final long SILENCE_NS = TimeUnit.MILLISECONDS.toNanos(300);
    /** The first connection is expected within this time. */
    static final long CONNECT_NS = TimeUnit.SECONDS.toNanos(1);

    /** The brokers of an agent are numbered from 0. */
    final int index;
    final Publisher publisher;
    private final String name;
    private final LatencyFaults faults;
    private final NanoClock cycle;
    private final long openedNs;
    private long avoidedUntilNs;
    private boolean isAnswerDue;
    /** When the last answer came; the first send after it if none was due. */
    private long lastAnswerNs;

    TargetBroker(
        final int index,
        final String name,
        final Publisher publisher,
        final LatencyFaults faults,
        final NanoClock cycle)
    {
        this.index = index;
        this.name = name;
        this.publisher = publisher;
        this.faults = faults;
        this.cycle = cycle;
        this.openedNs = cycle.nanoTime();
        this.avoidedUntilNs = openedNs;
    }

    void onSent()
    {
        lastAnswerNs = isAnswerDue ? lastAnswerNs : cycle.nanoTime();
        isAnswerDue = true;
    }

    void onAnswer(final int status, final long offeredNs)
    {
        lastAnswerNs = cycle.nanoTime();
        avoid(ErrorCode.OUTCOME_UNKNOWN.status() == status ?
            faults.afterUnknownNs() : faults.afterNs(lastAnswerNs - offeredNs));
    }

    void afterAnswers(final boolean areMoreDue)
    {
        lastAnswerNs = cycle.nanoTime();
        isAnswerDue = areMoreDue;
    }

    void onGivenUp()
    {
        avoid(faults.afterUnknownNs());
    }

    String name()
    {
        return name;
    }

    boolean isConnected()
    {
        return publisher.isConnected();
    }

    /** Whether the first attempt to connect has just begun. */
    boolean isNew()
    {
        return cycle.nanoTime() - openedNs < CONNECT_NS;
    }

    /** Why there is no connection; OK if there is one, or no error is known. */
    ErrorCode fault()
    {
        return publisher.isConnected() ? ErrorCode.OK : publisher.fault();
    }

    /** Whether the broker was slow not long ago, or is silent, so that others are better. */
    boolean isAvoided()
    {
        return avoidedUntilNs - cycle.nanoTime() > 0 || isSilent();
    }

    /**
     * A broker that was killed or suspended stays connected until its session expires. What waits for it stays, because
     * it may only be slow, and another broker would change the order.
     */
    private boolean isSilent()
    {
        return isAnswerDue && cycle.nanoTime() - lastAnswerNs >= SILENCE_NS;
    }

    private void avoid(final long durationNs)
    {
        avoidedUntilNs = 0 == durationNs ? avoidedUntilNs : cycle.nanoTime() + durationNs;
    }
}
