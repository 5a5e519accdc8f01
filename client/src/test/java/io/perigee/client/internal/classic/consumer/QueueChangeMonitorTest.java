package io.perigee.client.internal.classic.consumer;

import io.perigee.common.message.MessageQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

import static org.junit.jupiter.api.Assertions.assertEquals;

@Timeout(10)
class QueueChangeMonitorTest
{
    private static final MessageQueue FIRST = new MessageQueue("TopicTest", "broker-a", 0);
    private static final MessageQueue SECOND = new MessageQueue("TopicTest", "broker-a", 1);

    private final BlockingQueue<Set<MessageQueue>> changes = new LinkedBlockingQueue<>();
    private volatile Set<MessageQueue> queues = Set.of(FIRST);

    @Test
    void shouldReportOtherQueues() throws Exception
    {
        final QueueChangeMonitor monitor = new QueueChangeMonitor((topic) -> queues);
        monitor.register("TopicTest", (topic, changed) -> changes.add(changed), true);
        monitor.check(Runnable::run);
        queues = Set.of(FIRST, SECOND);
        monitor.check(Runnable::run);
        assertEquals(Set.of(FIRST, SECOND), changes.take());
        queues = Set.of(SECOND);
        monitor.check(Runnable::run);
        assertEquals(Set.of(SECOND), changes.take());
    }
}
