package io.perigee.broker.simulation;

import io.perigee.broker.TestIdentities;
import io.perigee.broker.config.BrokerContext;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PublishedTopic;
import io.perigee.client.Publisher;
import io.perigee.protocol.Permission;
import io.perigee.protocol.access.Identity;
import io.perigee.protocol.access.Principal;
import io.perigee.protocol.access.SecurityMode;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A broker that takes users, with two topics and a publisher whose flow is a large share of the log. */
abstract class PassFixture extends SubscriberCluster
{
    static final Duration TIMEOUT = Duration.ofSeconds(20);
    static final String OTHER = "other";
    static final int QUEUES = 4;
    /** Long enough for the reviews of the broker. */
    static final int SETTLE_MS = 400;

    /** Bodies of the messages in {@link #TOPIC}. */
    final List<String> sent = new ArrayList<>();
    Node node;
    Publisher publisher;
    PublishedTopic other;
    private int sentCount;

    void startBroker(final Consumer<BrokerContext> further)
    {
        final Identity identity = TestIdentities.of(Principal.Kind.BROKER, "b1", "b1");
        settings = (ctx) -> ctx.securityMode(SecurityMode.OPTIONAL).identity(() -> identity)
            .set(BrokerContext.MAX_MESSAGE_LENGTH, 2048).set(BrokerContext.MAX_ATTRIBUTES_LENGTH, 512);
        settings = settings.andThen(further);
        network.shareMemory("10.0.1.2");
        node = new Node("b1");
        node.administer((admin) -> admin.alterTopic(TOPIC, QUEUES, QUEUES, Permission.READ | Permission.WRITE));
        node.administer((admin) -> admin.createTopic(OTHER, QUEUES));
        publisher = node.client.addPublisher(TOPIC, node.name, 0);
        other = publisher.addTopic(OTHER);
        publisher.awaitConnected(TIMEOUT);
        await(() -> publisher.poll() >= 0 && other.isResolved());
    }

    /** Send a burst in each millisecond, and let it arrive. */
    void flow(final int durationMs, final int burstLength, final IntFunction<OutgoingMessage> messages)
    {
        await(() -> publisher.poll() >= 0 && publisher.isConnected());
        for (int i = 0; i < durationMs * burstLength; i++)
        {
            final OutgoingMessage message = messages.apply(sentCount++);
            for (long result = publisher.offer(message); result < 0; result = publisher.offer(message))
            {
                assertEquals(Publisher.BACK_PRESSURED, result);
                passMs(1);
                publisher.poll();
            }
            if (burstLength - 1 == i % burstLength)
            {
                passMs(1);
                publisher.poll();
            }
        }
        assertTrue(publisher.awaitAnswers(TIMEOUT));
        passMs(5);
    }

    OutgoingMessage own(final int queueId, final String body)
    {
        sent.add(body);
        return message(queueId, body);
    }

    OutgoingMessage keyed(final int number)
    {
        final UnsafeBuffer key = new UnsafeBuffer(new byte[]{'k', (byte)('0' + number % QUEUES)});
        return own(number % QUEUES, "m" + number).keys(key, 0, key.capacity());
    }

    OutgoingMessage foreign(final int number)
    {
        final UnsafeBuffer key = new UnsafeBuffer("secret".getBytes(StandardCharsets.US_ASCII));
        return message(number % QUEUES, "secret" + number).topic(other).keys(key, 0, key.capacity())
            .property("secret", "secret");
    }
}
