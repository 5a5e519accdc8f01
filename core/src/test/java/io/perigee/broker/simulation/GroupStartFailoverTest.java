package io.perigee.broker.simulation;

import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.protocol.AckLevel;
import org.junit.jupiter.api.Test;

import java.time.Duration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class GroupStartFailoverTest extends RaftFixture
{
    private static final String TOPIC = BrokerSwarm.topicName(0);

    @Test
    void shouldKeepTheStartForQueuesWithoutAnOffset()
    {
        start(AckLevel.DURABLE);
        set.pass(SECOND_NS / 10);
        final long endAtStart = set.history.queue(1).length();
        connect(0).close();
        kill(leader);
        send(40);
        assertTrue(set.history.queue(1).length() > endAtStart);

        final Subscriber subscriber = connect(1);
        assertEquals(endAtStart, subscriber.nextOffset(subscriber.topicId(TOPIC), 1));
    }

    private Subscriber connect(final int queueId)
    {
        final Subscriber subscriber =
            set.client().addSubscriber(new Subscription().group("g").topic(TOPIC).queue(queueId).fromLatest());
        subscriber.awaitConnected(Duration.ofSeconds(10));
        return subscriber;
    }
}
