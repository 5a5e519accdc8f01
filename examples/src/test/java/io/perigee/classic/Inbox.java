package io.perigee.classic;

import io.perigee.client.consumer.listener.ConsumeConcurrentlyContext;
import io.perigee.client.consumer.listener.ConsumeConcurrentlyStatus;
import io.perigee.client.consumer.listener.MessageListenerConcurrently;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageExt;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

/**
 * A listener that keeps its messages for the test's thread.
 */
final class Inbox implements MessageListenerConcurrently
{
    private final BlockingQueue<MessageExt> messages = new LinkedBlockingQueue<>();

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

    MessageExt next() throws InterruptedException
    {
        final MessageExt message = messages.poll(Application.TIMEOUT_MS, TimeUnit.MILLISECONDS);
        assertNotNull(message, "no message has come");

        return message;
    }

    /** Check that exactly these bodies come next, in any order. */
    void expect(final List<String> bodies) throws InterruptedException
    {
        final List<String> received = new ArrayList<>();
        while (received.size() < bodies.size())
        {
            final MessageExt message = messages.poll(Application.TIMEOUT_MS, TimeUnit.MILLISECONDS);
            if (null == message)
            {
                break;
            }
            received.add(text(message));
        }
        assertEquals(bodies.stream().sorted().toList(), received.stream().sorted().toList());
        assertNull(messages.poll());
    }
}
