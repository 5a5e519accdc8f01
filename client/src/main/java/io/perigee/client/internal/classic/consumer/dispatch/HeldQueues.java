package io.perigee.client.internal.classic.consumer.dispatch;

import io.perigee.common.message.MessageQueue;
import org.agrona.concurrent.NanoClock;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Queues whose window was dropped during an orderly call. The call holds its queue until it returns, against the next
 * window and the next owner. Belongs to the I/O thread.
 */
final class HeldQueues
{
    private static final System.Logger LOGGER = System.getLogger("io.perigee.client");
    private static final long WARNING_NS = TimeUnit.SECONDS.toNanos(3);

    private final Map<MessageQueue, QueueWindow> windows = new HashMap<>();
    private final Set<QueueWindow> reported = new HashSet<>();
    private final String group;

    HeldQueues(final String group)
    {
        this.group = group;
    }

    void onDropped(final QueueWindow window)
    {
        if (window.isCalling())
        {
            windows.put(window.queue(), window);
        }
    }

    boolean contains(final MessageQueue queue)
    {
        final QueueWindow window = windows.isEmpty() ? null : windows.get(queue);
        return null != window && window.isCalling();
    }

    /** Forget the calls that have returned, and report each long one once. */
    void poll(final NanoClock clock)
    {
        if (windows.isEmpty())
        {
            return;
        }

        windows.values().removeIf((window) -> !window.isCalling());
        reported.retainAll(windows.values());
        for (final QueueWindow window : windows.values())
        {
            if (clock.nanoTime() - window.droppedNs() >= WARNING_NS && reported.add(window))
            {
                LOGGER.log(System.Logger.Level.WARNING, "group " + group + " holds " + window.queue() +
                    " to keep its order: " + ConsumeThreads.SLOW_CALL);
            }
        }
    }
}
