package io.perigee.client.internal.lowlatency.subscribe.queue;

import io.perigee.client.Subscription;
import io.perigee.client.SubscriptionListener;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.TopicReplyDecoder;
import io.perigee.protocol.TopicReplyEncoder;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

class TopicSubscriptionTest implements SubscriptionListener
{
    private static final long LOG_ID = 5;

    private final TopicSubscription topic =
        new TopicSubscription(new Subscription().topic("orders").topics().get(0), 0);

    @Test
    void shouldKeepItsQueuesIfReplicaDescribesEarlierTopicOfTheName()
    {
        describe(ErrorCode.OK, 4, true);
        final QueueSubscription queue = topic.queues()[0];

        assertEquals(ErrorCode.TOPIC_NOT_FOUND, describe(ErrorCode.OK, 1, false));
        assertEquals(ErrorCode.OK, describe(ErrorCode.OK, 4, false));
        assertSame(queue, topic.queues()[0]);

        assertEquals(ErrorCode.OK, describe(ErrorCode.OK, 7, false));
        assertNotSame(queue, topic.queues()[0]);
    }

    @Test
    void shouldNotReadDeletedTopicAgainAtReplica()
    {
        describe(ErrorCode.OK, 4, true);
        describe(ErrorCode.TOPIC_NOT_FOUND, 0, true);

        assertEquals(ErrorCode.TOPIC_NOT_FOUND, describe(ErrorCode.OK, 4, false));
    }

    private ErrorCode describe(final ErrorCode status, final int topicId, final boolean isMaster)
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[256]);
        new TopicReplyEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
            .status(status.status()).topicId(topicId).queueCount(1).readQueueCount(1).permission(-1);
        topic.onSessionOpen();
        return topic.onReply(
            new TopicReplyDecoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder()), LOG_ID, isMaster, this);
    }
}
