package io.perigee.gateway;

import io.perigee.process.Await;
import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.MessageSelector;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.MQVersion;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * An application that uses only methods which RocketMQ 4 has, too. Its argument is a topic.
 */
final class OldClientProgram implements TransactionListener
{
    private static final String COMPRESSED = "long ".repeat(1_000);

    private final String topic;

    private OldClientProgram(final String topic)
    {
        this.topic = topic;
    }

    public static void main(final String[] args) throws Exception
    {
        Thread.currentThread().setUncaughtExceptionHandler((thread, error) ->
        {
            error.printStackTrace();
            System.exit(1);
        });
        assertEquals("V4_9_8", MQVersion.getVersionDesc(MQVersion.CURRENT_VERSION));
        final OldClientProgram program = new OldClientProgram(args[0]);
        program.send();
        program.receiveByTag();
        program.pullBySql();
        System.exit(0);
    }

    @Override
    public LocalTransactionState executeLocalTransaction(final Message message, final Object outcome)
    {
        return (LocalTransactionState)outcome;
    }

    @Override
    public LocalTransactionState checkLocalTransaction(final MessageExt message)
    {
        return LocalTransactionState.UNKNOW;
    }

    private void send() throws Exception
    {
        final TransactionMQProducer producer = new TransactionMQProducer("old-producers");
        producer.setTransactionListener(this);
        producer.setVipChannelEnabled(true);
        producer.setSendMsgTimeout(30_000);
        producer.start();
        // The client gives a query of the route only 3 s, in which a new JVM must also start Netty.
        Await.until(() -> hasRoute(producer));

        producer.send(new Message(topic, "other", "filtered".getBytes(UTF_8)));
        producer.sendMessageInTransaction(message("rolled back"), LocalTransactionState.ROLLBACK_MESSAGE);
        producer.sendMessageInTransaction(message("committed"), LocalTransactionState.COMMIT_MESSAGE);
        producer.sendOneway(message("one-way"));
        producer.send(List.of(message("batched"), message("retried")));
        producer.send(message(COMPRESSED));
        final Message delayed = message("delayed");
        delayed.setDelayTimeLevel(1);
        producer.send(delayed);
    }

    private boolean hasRoute(final TransactionMQProducer producer)
    {
        try
        {
            return !producer.fetchPublishMessageQueues(topic).isEmpty();
        }
        catch (final MQClientException ignored)
        {
            return false;
        }
    }

    private void receiveByTag() throws MQClientException
    {
        final Set<String> expected = Set.of("committed", "one-way", "batched", "retried", COMPRESSED, "delayed");
        final Set<String> received = ConcurrentHashMap.newKeySet();
        final DefaultMQPushConsumer consumer = new DefaultMQPushConsumer("old-push");
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(topic, "wanted");
        consumer.registerMessageListener((MessageListenerConcurrently)(messages, context) ->
        {
            if ("retried".equals(text(messages.get(0))) && 0 == messages.get(0).getReconsumeTimes())
            {
                context.setDelayLevelWhenNextConsume(1);
                return ConsumeConcurrentlyStatus.RECONSUME_LATER;
            }
            received.add(text(messages.get(0)));
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        consumer.start();

        Await.until(() -> received.size() >= expected.size());
        assertEquals(expected, received);
    }

    private void pullBySql() throws MQClientException
    {
        final DefaultLitePullConsumer consumer = new DefaultLitePullConsumer("old-pull");
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(topic, MessageSelector.bySql("TAGS = 'other'"));
        consumer.start();

        assertEquals(List.of("filtered"), consumer.poll(30_000).stream().map(OldClientProgram::text).toList());
    }

    private Message message(final String text)
    {
        return new Message(topic, "wanted", text.getBytes(UTF_8));
    }

    private static String text(final Message message)
    {
        return new String(message.getBody(), UTF_8);
    }
}
