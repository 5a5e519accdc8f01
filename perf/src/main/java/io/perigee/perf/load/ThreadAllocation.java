package io.perigee.perf.load;

import com.sun.management.ThreadMXBean;
import io.perigee.perf.scenario.AllocationSnapshot;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads the allocated bytes of threads in this process.
 */
final class ThreadAllocation
{
    private static final ThreadMXBean THREADS = (ThreadMXBean)ManagementFactory.getThreadMXBean();

    private ThreadAllocation()
    {
    }

    /**
     * Allocated bytes of other threads.
     *
     * @param nameParts parts of their names.
     * @return bytes by the last word of the name, because Aeron puts a directory before it.
     */
    static AllocationSnapshot ofThreads(final List<String> nameParts)
    {
        final Map<String, Long> bytes = new LinkedHashMap<>();
        for (final ThreadInfo thread : THREADS.getThreadInfo(THREADS.getAllThreadIds()))
        {
            if (null != thread && nameParts.stream().anyMatch(thread.getThreadName()::contains))
            {
                final String name = thread.getThreadName().substring(thread.getThreadName().lastIndexOf(' ') + 1);
                bytes.merge(name, THREADS.getThreadAllocatedBytes(thread.getThreadId()), Long::sum);
            }
        }
        return new AllocationSnapshot(bytes);
    }
}
