package io.perigee.client.consumer;

import io.perigee.client.consumer.listener.ConsumeConcurrentlyStatus;
import io.perigee.client.consumer.listener.MessageListenerConcurrently;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.internal.classic.consumer.SubscriptionExpression;
import io.perigee.common.consumer.ConsumeFromWhere;
import io.perigee.remoting.protocol.heartbeat.MessageModel;
import org.junit.jupiter.api.Test;

import java.util.Map;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class DefaultMQPushConsumerTest
{
    private static final MessageListenerConcurrently LISTENER =
        (msgs, context) -> ConsumeConcurrentlyStatus.CONSUME_SUCCESS;

    private final DefaultMQPushConsumer consumer = new DefaultMQPushConsumer("group");

    @Test
    void shouldHaveTheDefaultsOfRocketMQ()
    {
        assertEquals(20, consumer.getConsumeThreadMin());
        assertEquals(20, consumer.getConsumeThreadMax());
        assertEquals(32, consumer.getPullBatchSize());
        assertEquals(1, consumer.getConsumeMessageBatchMaxSize());
        assertEquals(1000, consumer.getPullThresholdForQueue());
        assertEquals(100, consumer.getPullThresholdSizeForQueue());
        assertEquals(2000, consumer.getConsumeConcurrentlyMaxSpan());
        assertEquals(-1, consumer.getPullThresholdSizeForTopic());
        assertEquals(14, consumer.getConsumeTimestamp().length());
        assertEquals(15, consumer.getConsumeTimeout());
        assertEquals(5000, consumer.getPersistConsumerOffsetInterval());
        assertEquals(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET, consumer.getConsumeFromWhere());
        assertEquals(MessageModel.CLUSTERING, consumer.getMessageModel());
    }

    @Test
    void shouldReportMissingSettingsAtStart() throws Exception
    {
        consumer.setNamesrvAddr(null);
        assertFails("messageListener");
        consumer.registerMessageListener(LISTENER);
        consumer.setPullThresholdForTopic(0);
        assertFails("pullThresholdForTopic is 0 but must be 1 or more, or -1");
        consumer.setPullThresholdForTopic(-1);
        consumer.subscribe("TopicTest", "TagA || TagB");
        assertEquals(Map.of("TopicTest", "TagA || TagB"), consumer.getSubscription());
        consumer.setConsumeThreadMin(30);
        assertFails("consumeThreadMax is 20 but must be 30 to 1000");
        consumer.setConsumeThreadMin(20);
        consumer.setConsumeTimestamp("2026-12-17");
        assertFails("consumeTimestamp is invalid, the valid format is yyyyMMddHHmmss, but received 2026-12-17");
        consumer.setConsumeTimestamp("20261217000000");
        assertFails("No name server address");
        consumer.shutdown();
    }

    @Test
    void shouldKeepItsSubscriptionWhenAChangeIsRefused() throws Exception
    {
        consumer.subscribe("a", "*");
        consumer.setSubscription(Map.of("b", "x"));
        consumer.setSubscription(Map.of("c", "y"));
        assertThrows(IllegalArgumentException.class, () -> consumer.setSubscription(Map.of("d", "*", "e", "||")));
        assertThrows(MQClientException.class, () -> consumer.subscribe("c", "||"));

        assertEquals(Map.of("a", "*", "c", "y"), consumer.getSubscription());
    }

    @Test
    void shouldNeedAGroup() throws Exception
    {
        final DefaultMQPushConsumer nameless = new DefaultMQPushConsumer();
        nameless.registerMessageListener(LISTENER);
        nameless.subscribe("TopicTest", "*");

        assertTrue(assertThrows(MQClientException.class, nameless::start).getMessage().contains("DEFAULT_CONSUMER"));
    }

    @Test
    void shouldReadExpressions() throws Exception
    {
        assertEquals(SubscriptionExpression.ALL_MESSAGES, SubscriptionExpression.of("*"));
        assertEquals(SubscriptionExpression.ALL_MESSAGES, SubscriptionExpression.of((String)null));
        assertEquals(SubscriptionExpression.ALL_MESSAGES, SubscriptionExpression.of(MessageSelector.byTag("")));
        assertEquals(2, SubscriptionExpression.of(" A||B ").tags().length);
        assertThrows(MQClientException.class, () -> SubscriptionExpression.of("||"));
        assertThrows(MQClientException.class, () -> consumer.subscribe("a b", "*"));
    }

    private void assertFails(final String text)
    {
        final String message = assertThrows(MQClientException.class, consumer::start).getMessage();
        assertTrue(message.contains(text), message);
    }
}
