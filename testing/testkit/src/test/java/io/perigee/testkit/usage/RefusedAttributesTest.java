package io.perigee.testkit.usage;

import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.consumer.MessageSelector;
import io.perigee.client.consumer.listener.ConsumeConcurrentlyStatus;
import io.perigee.client.consumer.listener.ConsumeOrderlyStatus;
import io.perigee.client.consumer.listener.MessageListenerConcurrently;
import io.perigee.client.consumer.listener.MessageListenerOrderly;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.producer.LocalTransactionState;
import io.perigee.client.producer.TransactionListener;
import io.perigee.client.producer.TransactionMQProducer;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageBatch;
import io.perigee.common.message.MessageExt;
import io.perigee.testkit.PerigeeSimulation;
import io.perigee.testkit.SimulatedCluster;
import org.junit.jupiter.api.function.Executable;

import java.util.ArrayList;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The classic API refuses the combinations in which a delay or the order of last values would not hold. */
class RefusedAttributesTest
{
    private static final MessageSelector VALUES = MessageSelector.byTag("*").fromLastValues();

    @PerigeeSimulation(topics = "orders")
    void shouldRefuseADelayLevelInATransactionOrOnABatch(final SimulatedCluster cluster) throws Exception
    {
        final TransactionMQProducer producer = new TransactionMQProducer("shop");
        producer.setNamesrvAddr(cluster.nameServer());
        producer.setTransactionListener(new TransactionListener()
        {
            @Override
            public LocalTransactionState executeLocalTransaction(final Message message, final Object argument)
            {
                return LocalTransactionState.COMMIT_MESSAGE;
            }

            @Override
            public LocalTransactionState checkLocalTransaction(final MessageExt message)
            {
                return LocalTransactionState.COMMIT_MESSAGE;
            }
        });
        producer.start();
        final Message order = Shop.order("a");
        order.setDelayTimeLevel(17);
        assertRefused("cannot be delayed", () -> producer.sendMessageInTransaction(order, null));
        order.setDelayTimeLevel(0);
        producer.sendMessageInTransaction(order, null);

        final Message batch = MessageBatch.generateFromList(List.of(Shop.order("b")));
        batch.setDelayTimeLevel(17);
        assertRefused("cannot be in a batch", () -> producer.send(batch));
        producer.shutdown();
    }

    @PerigeeSimulation(topics = { "orders", "prices:last-values" })
    void shouldRefuseLastValuesForAConcurrentListener(final SimulatedCluster cluster) throws Exception
    {
        final MessageListenerConcurrently listener = (messages, context) -> ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        try (Shop shop = new Shop(cluster.nameServer()))
        {
            final DefaultMQPushConsumer early = shop.newConsumer("early", Shop.TOPIC);
            early.subscribe("prices", VALUES);
            early.registerMessageListener(listener);
            assertRefused("MessageListenerOrderly", early::start);

            final DefaultMQPushConsumer late = shop.newConsumer("late", Shop.TOPIC);
            late.registerMessageListener(listener);
            late.start();
            assertRefused("MessageListenerOrderly", () -> late.subscribe("prices", VALUES.conflate()));
        }
    }

    @PerigeeSimulation(topics = { "orders", "prices:last-values" })
    void shouldRefuseToRetryALastValue(final SimulatedCluster cluster) throws Exception
    {
        try (Shop shop = new Shop(cluster.nameServer()))
        {
            final List<MessageExt> values = new ArrayList<>();
            final DefaultMQPushConsumer consumer = shop.newConsumer("cache", Shop.TOPIC);
            consumer.subscribe("prices", VALUES);
            consumer.registerMessageListener((MessageListenerOrderly)(messages, context) ->
            {
                values.addAll(messages);
                return ConsumeOrderlyStatus.SUCCESS;
            });
            consumer.start();
            shop.producer.send(new Message("prices", "", "a", new byte[1]));
            cluster.await(() -> !values.isEmpty());
            assertRefused("after a newer one", () -> consumer.sendMessageBack(values.get(0), 1, null));
        }
    }

    private static void assertRefused(final String reason, final Executable call)
    {
        final String text = assertThrows(MQClientException.class, call).getMessage();
        assertTrue(text.contains(reason), text);
    }
}
