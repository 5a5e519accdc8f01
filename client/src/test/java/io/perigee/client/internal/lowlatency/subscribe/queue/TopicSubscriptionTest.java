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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

    @ParameterizedTest
    @CsvSource({
        "OK, ACCESS_DENIED, READ_RIGHT_CHANGED", "ACCESS_DENIED, OK, READ_RIGHT_CHANGED",
        "ACCESS_DENIED, TOPIC_NOT_FOUND, READ_RIGHT_CHANGED", "TOPIC_NOT_READABLE, OK, READ_RIGHT_CHANGED",
        "OK, TOPIC_NOT_READABLE, TOPIC_NOT_READABLE", "TOPIC_NOT_FOUND, OK, TOPIC_CHANGED", "OK, OK, OK"})
    void shouldNameTheCauseOfAChange(final ErrorCode before, final ErrorCode after, final ErrorCode cause)
    {
        describe(before, 4, true);

        assertEquals(cause, topic.change(reply(after, 4)));
    }

    private ErrorCode describe(final ErrorCode status, final int topicId, final boolean isMaster)
    {
        topic.onSessionOpen();
        return topic.onReply(reply(status, topicId), LOG_ID, isMaster, this);
    }

    private static TopicReplyDecoder reply(final ErrorCode status, final int topicId)
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[256]);
        new TopicReplyEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
            .status(status.status()).topicId(topicId).queueCount(1).readQueueCount(1).permission(-1);
        return new TopicReplyDecoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder());
    }
}
