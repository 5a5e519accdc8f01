package io.perigee.classic;

import io.perigee.client.consumer.listener.ConsumeConcurrentlyContext;
import io.perigee.client.consumer.listener.ConsumeConcurrentlyStatus;
import io.perigee.client.consumer.listener.MessageListenerConcurrently;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageExt;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

/**
 * A listener that keeps its messages for the test's thread.
 */
final class Inbox implements MessageListenerConcurrently
{
    private final Queue<MessageExt> messages = new ConcurrentLinkedQueue<>();
    private final TestCluster cluster;

    Inbox(final TestCluster cluster)
    {
        this.cluster = cluster;
    }

    static String text(final Message message)
    {
        return new String(message.getBody(), StandardCharsets.UTF_8);
    }

    @Override
    public ConsumeConcurrentlyStatus consumeMessage(
        final List<MessageExt> batch, final ConsumeConcurrentlyContext context)
    {
        messages.addAll(batch);

        return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
    }

    MessageExt next()
    {
        cluster.await("a message has come", () -> !messages.isEmpty());
        return messages.remove();
    }

    /** Check that exactly these bodies come next, in any order. */
    void expect(final List<String> bodies)
    {
        cluster.await("these have come: " + bodies, () -> messages.size() >= bodies.size());
        assertEquals(bodies.stream().sorted().toList(),
            bodies.stream().map((body) -> text(messages.remove())).sorted().toList());
        assertNull(messages.poll());
    }
}
