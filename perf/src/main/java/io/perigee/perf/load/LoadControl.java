package io.perigee.perf.load;

import io.perigee.client.PerigeeException;
import io.perigee.perf.load.Progress.Count;
import io.perigee.perf.turn.Turn;
import io.perigee.process.RunException;
import org.agrona.collections.ArrayUtil;

import java.util.concurrent.atomic.AtomicReference;

/**
 * Shared state of the threads of a load process. The conductor sets the phase or starts a turn; publishers and
 * subscribers follow it and publish their progress.
 */
final class LoadControl
{
    /** Phases of a run. Those from warm-up to measurement are repeated for each step. */
    enum Phase
    {
        /** Threads connect. */
        CONNECT,
        /** Load that is not counted. */
        WARMUP,
        /** Everything has arrived; nothing is sent. */
        PAUSE,
        /** Load that is counted. */
        MEASURE,
        /** Threads close their clients. */
        END
    }

    private final AtomicReference<Throwable> failure = new AtomicReference<>();
    private final AtomicReference<Phase> phase = new AtomicReference<>(Phase.CONNECT);

    private volatile Progress[] publishers = {};
    private volatile Progress[] subscribers = {};
    private volatile Turn turn;
    private volatile int turnCount;

    Phase phase()
    {
        return phase.get();
    }

    /** The end is final. */
    void phase(final Phase next)
    {
        phase.updateAndGet((current) -> Phase.END == current ? current : next);
    }

    void startTurn(final Turn next)
    {
        turn = next;
        turnCount++;
    }

    /** The turns that were started. */
    int turnCount()
    {
        return turnCount;
    }

    Turn turn()
    {
        return turn;
    }

    boolean isRunning()
    {
        return Phase.END != phase();
    }

    synchronized Progress addPublisher(final Progress progress)
    {
        publishers = ArrayUtil.add(publishers, progress);
        return progress;
    }

    /** Late subscriptions are not added, because nothing waits for them during the load. */
    synchronized Progress addSubscriber(final Progress progress)
    {
        subscribers = ArrayUtil.add(subscribers, progress);
        return progress;
    }

    long ofPublishers(final Count count)
    {
        return count.of(publishers, 0);
    }

    long ofSubscribers(final Count count)
    {
        return ofSubscribers(count, Count.CONNECTED == count ? 1 : 0);
    }

    long ofSubscribers(final Count count, final long ifNone)
    {
        return count.of(subscribers, ifNone);
    }

    /** Messages that the slowest subscription has yet to get; 0 without one. */
    long lag()
    {
        final long wanted = ofPublishers(Count.WANTED);
        return wanted - Count.RECEIVED.of(subscribers, wanted);
    }

    /** The failure of a thread, or null. */
    Throwable failure()
    {
        return failure.get();
    }

    /** The message of an exception that is meant for users, or the whole exception; empty without a failure. */
    String failureText()
    {
        final Throwable first = failure();
        if (first instanceof RunException || first instanceof PerigeeException)
        {
            return first.getMessage();
        }
        return null == first ? "" : "the load ended: " + first;
    }

    void failed(final Throwable throwable)
    {
        failure.compareAndSet(null, throwable);
        phase.set(Phase.END);
    }

    void checkFailure()
    {
        if (null != failure())
        {
            throw new RunException(failureText());
        }
    }
}
