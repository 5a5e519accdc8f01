package io.perigee.client.internal.classic.producer;

import io.perigee.client.PerigeeClient;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.producer.DefaultMQProducer;
import io.perigee.client.producer.SendResult;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageQueue;
import org.agrona.concurrent.NanoClock;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The I/O part of {@link DefaultMQProducer} for one topic, stepped by its user instead of a thread.
 */
public final class SteppedProducer
{
    private final DefaultMQProducer settings = new DefaultMQProducer("stepped");
    private final NanoClock clock;
    private final ProducerAgent agent;
    private final ProducerRoute route;
    private final SendOrigin producer = new SendOrigin(Long.MAX_VALUE);
    private int sends;

    public SteppedProducer(final PerigeeClient client, final String topic)
    {
        clock = client.context().nanoClock();
        agent = new ProducerAgent((brokerName) -> client.addIdempotentPublisher("", brokerName, 0),
            client::followOrCreateRoutes, new LatencyFaults(settings), clock);
        route = new ProducerRoute(topic);
        agent.submit(route);
    }

    /** One duty cycle. */
    public int step()
    {
        return agent.doWork();
    }

    /** The queues of all brokers, another list after each change. */
    public List<MessageQueue> queues()
    {
        return route.queues();
    }

    /**
     * Send a message; further steps complete the result.
     *
     * @param queue null for any.
     */
    public CompletableFuture<SendResult> send(final Message message, final MessageQueue queue, final long timeoutNs)
        throws MQClientException
    {
        final long nowNs = clock.nanoTime();
        final SendOperation send = new SendOperation(
            producer, route, EncodedMessage.of(message, settings), queue, sends++,
            1 + settings.getRetryTimesWhenSendFailed(), nowNs, nowNs + timeoutNs);
        agent.submit(send);
        return send;
    }

    /** Name of the broker that a send was given to last; null if there was none. */
    public static String brokerOf(final CompletableFuture<SendResult> send)
    {
        final BrokerTopic target = ((SendOperation)send).target();
        return null == target ? null : target.broker().name();
    }

    /** Complete all sends, and end all sessions. */
    public void close()
    {
        agent.onClose();
    }
}
