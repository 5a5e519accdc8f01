package io.perigee.perf.load;

import java.util.concurrent.atomic.AtomicReference;

/**
 * Shared state of the threads of a load process. The conductor sets the phase; publisher and subscriber follow it and
 * publish their progress.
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

    private final SharedPosition sent = new SharedPosition();
    private final SharedPosition settled = new SharedPosition();
    private final SharedPosition received = new SharedPosition();
    private final AtomicReference<Throwable> failure = new AtomicReference<>();
    private volatile Phase phase = Phase.CONNECT;
    private volatile Phase publisherDone;
    private volatile boolean isPublisherConnected;
    private volatile boolean isSubscriberConnected;

    Phase phase()
    {
        return phase;
    }

    void phase(final Phase next)
    {
        phase = next;
    }

    /** The last phase whose messages the publisher has sent. */
    Phase publisherDone()
    {
        return publisherDone;
    }

    void publisherDone(final Phase done)
    {
        publisherDone = done;
    }

    boolean isPublisherConnected()
    {
        return isPublisherConnected;
    }

    void publisherConnected()
    {
        isPublisherConnected = true;
    }

    boolean isSubscriberConnected()
    {
        return isSubscriberConnected;
    }

    void subscriberConnected()
    {
        isSubscriberConnected = true;
    }

    /** Messages that the transport has taken; written by the publisher at the end of a phase. */
    SharedPosition sent()
    {
        return sent;
    }

    /** Messages acknowledged or refused; written by the publisher. */
    SharedPosition settled()
    {
        return settled;
    }

    /** Messages that have arrived, without duplicates; written by the subscriber. */
    SharedPosition received()
    {
        return received;
    }

    /** The failure of a thread, or null. */
    Throwable failure()
    {
        return failure.get();
    }

    void failed(final Throwable throwable)
    {
        failure.compareAndSet(null, throwable);
        phase = Phase.END;
    }
}
