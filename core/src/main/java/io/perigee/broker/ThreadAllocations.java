package io.perigee.broker;

import io.perigee.broker.state.BrokerCounters;
import org.agrona.concurrent.status.AtomicCounter;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.Map;
import java.util.function.LongUnaryOperator;

/**
 * Publishes how many bytes each thread of the broker and its transport has allocated, as counters. Owned by
 * housekeeping. The counters are absent in a JVM that does not count allocations, such as some versions of OpenJ9.
 */
final class ThreadAllocations
{
    /** The allocated bytes by the id of a thread; null if the JVM does not count them. */
    private final LongUnaryOperator meter = meterOf(ManagementFactory.getThreadMXBean());
    private final BrokerCounters counters;
    private volatile long[] threadIds = new long[0];
    private AtomicCounter[] allocatedBytes = new AtomicCounter[0];

    ThreadAllocations(final BrokerCounters counters)
    {
        this.counters = counters;
    }

    /**
     * Watch these threads from now on. Called once, when they have been started.
     *
     * @param threads to watch, by what their counters are called.
     */
    void watch(final Map<String, Thread> threads)
    {
        if (null == meter)
        {
            return;
        }

        final long[] ids = new long[threads.size()];
        allocatedBytes = new AtomicCounter[ids.length];
        int i = 0;
        for (final Map.Entry<String, Thread> thread : threads.entrySet())
        {
            ids[i] = thread.getValue().threadId();
            allocatedBytes[i++] = counters.allocatedBytes(thread.getKey());
        }
        threadIds = ids;
    }

    void publish()
    {
        final long[] ids = threadIds;
        for (int i = 0; i < ids.length; i++)
        {
            allocatedBytes[i].setRelease(meter.applyAsLong(ids[i]));
        }
    }

    /** Returns null if the bean does not count allocations, or the runtime lacks the module jdk.management. */
    static LongUnaryOperator meterOf(final ThreadMXBean bean)
    {
        try
        {
            return bean instanceof com.sun.management.ThreadMXBean extended &&
                extended.getThreadAllocatedBytes(Thread.currentThread().threadId()) >= 0 ?
                extended::getThreadAllocatedBytes : null;
        }
        catch (final UnsupportedOperationException | LinkageError ignore)
        {
            return null;
        }
    }
}
