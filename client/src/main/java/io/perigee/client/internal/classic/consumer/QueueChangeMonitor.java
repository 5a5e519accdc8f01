package io.perigee.client.internal.classic.consumer;

import io.perigee.client.consumer.TopicMessageQueueChangeListener;
import io.perigee.client.exception.MQClientException;
import io.perigee.common.message.MessageQueue;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Compares the queues of topics with those of the last check, and calls a listener when they have changed.
 */
public final class QueueChangeMonitor
{
    private static final System.Logger LOGGER = System.getLogger("io.perigee.client");

    /** Asks for the queues of a topic. */
    @FunctionalInterface
    public interface Queues
    {
        Set<MessageQueue> of(String topic) throws MQClientException;
    }

    private final Queues queues;
    private final Map<String, TopicMessageQueueChangeListener> listeners = new ConcurrentHashMap<>();
    private final Map<String, Set<MessageQueue>> known = new ConcurrentHashMap<>();
    private final AtomicBoolean isChecking = new AtomicBoolean();

    public QueueChangeMonitor(final Queues queues)
    {
        this.queues = queues;
    }

    /**
     * Follow a topic.
     *
     * @param isRunning whether to compare with the queues of now; otherwise with those of the first check.
     */
    public synchronized void register(
        final String topic, final TopicMessageQueueChangeListener listener, final boolean isRunning)
        throws MQClientException
    {
        if (isRunning)
        {
            known.put(topic, queues.of(topic));
        }
        listeners.put(topic, listener);
    }

    /** Have an executor check all topics, unless it does so now. Never waits. */
    public void check(final Executor executor)
    {
        if (!listeners.isEmpty() && isChecking.compareAndSet(false, true))
        {
            executor.execute(() ->
            {
                try
                {
                    listeners.forEach(this::check);
                }
                finally
                {
                    isChecking.set(false);
                }
            });
        }
    }

    private void check(final String topic, final TopicMessageQueueChangeListener listener)
    {
        try
        {
            final Set<MessageQueue> found = queues.of(topic);
            final Set<MessageQueue> before = known.put(topic, found);
            if (null != before && !before.equals(found))
            {
                listener.onChanged(topic, found);
            }
        }
        catch (final MQClientException | RuntimeException ex)
        {
            LOGGER.log(System.Logger.Level.WARNING, "checking the queues of " + topic, ex);
        }
    }
}
