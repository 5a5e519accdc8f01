package io.perigee.broker.state;

import org.agrona.concurrent.OneToOneConcurrentArrayQueue;
import org.agrona.concurrent.status.AtomicCounter;

import java.util.function.Consumer;

/**
 * Counts errors that an agent of the data path finds, and hands them to housekeeping, which may wait for the report.
 *
 * @param <T> describes an error.
 */
public final class DeferredReporter<T>
{
    private static final int MAX_UNREPORTED = 64;

    private final OneToOneConcurrentArrayQueue<T> unreported = new OneToOneConcurrentArrayQueue<>(MAX_UNREPORTED);
    private final AtomicCounter counter;

    public DeferredReporter(final AtomicCounter counter)
    {
        this.counter = counter;
    }

    /** Add an error. One agent only. When there are many at once, all are counted but some are not reported. */
    public void add(final T error)
    {
        counter.increment();
        unreported.offer(error);
    }

    /**
     * Report the new errors. Housekeeping only.
     *
     * @param action that reports one error.
     * @return how many there were.
     */
    public int report(final Consumer<T> action)
    {
        return unreported.drain(action);
    }
}
