package io.perigee.client;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ManyTopicsPublisherTest
{
    private static final int COUNT = 300;

    private final Fixture fixture = new Fixture();
    private final List<PublishedTopic> topics = new ArrayList<>();
    private Publisher publisher;

    @BeforeEach
    void before()
    {
        publisher = fixture.client().addPublisher("", "b0", 0);
        publisher.awaitConnected(Duration.ofSeconds(5));
        for (int i = 0; i < COUNT; i++)
        {
            fixture.broker.topics().add("t" + i, 2);
            topics.add(publisher.addTopic("t" + i));
            poll(3);
        }
    }

    @Test
    void shouldLookAllTopicsUpAgainInSmallSteps()
    {
        assertTrue(topics.stream().allMatch(PublishedTopic::isResolved));
        assertSame(topics.get(7), publisher.addTopic("t7"));
        topics.forEach((topic) -> fixture.broker.topics().queueCount(topic.name(), 3));

        fixture.passMs(32_000, () -> assertTrue(publisher.poll() < COUNT / 2));
        assertEquals(List.of(3), topics.stream().map(PublishedTopic::queueCount).distinct().toList());
    }

    @Test
    void shouldWaitWithAFurtherQueueUntilAChangedTopicIsLookedUp()
    {
        final OutgoingMessage message =
            new OutgoingMessage().topic(topics.get(0)).queueId(2).body(new UnsafeBuffer(new byte[1]), 0, 1);
        fixture.broker.topics().queueCount("t0", 3);
        assertEquals(Publisher.QUEUE_NOT_FOUND, publisher.offer(message));

        topics.get(0).refresh();
        assertEquals(Publisher.NOT_CONNECTED, publisher.offer(message));
        poll(3);
        assertTrue(publisher.offer(message) > 0);
        assertEquals(Publisher.QUEUE_NOT_FOUND, publisher.offer(message.queueId(3)));
    }

    private void poll(final int count)
    {
        for (int i = 0; i < count; i++)
        {
            publisher.poll();
        }
    }
}
