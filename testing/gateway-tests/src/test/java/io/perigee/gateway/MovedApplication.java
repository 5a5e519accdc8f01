package io.perigee.gateway;

import io.perigee.process.Await;
import org.apache.rocketmq.acl.common.AclClientRPCHook;
import org.apache.rocketmq.acl.common.SessionCredentials;
import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyContext;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.client.producer.selector.SelectMessageQueueByHash;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.remoting.RPCHook;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * A producer of numbered messages and two consumer groups, with Apache's client. Some messages are delayed. The group
 * risk fails some twice, and the group ledger checks the order of each key. The numbers continue over restarts.
 */
final class MovedApplication implements AutoCloseable
{
    static final String TOPIC = "orders";
    static final List<String> GROUPS = List.of("risk", "ledger");
    static final String ACL = """
        accounts:
          - accessKey: trading
            secretKey: only-for-tests
            topicPerms: [orders=PUB|SUB]
            groupPerms: [risk=SUB, ledger=SUB]
        """;

    private static final int KEYS = 7;
    private static final int INTERVAL_MS = 500;
    private static final int MIN_MESSAGES = 300;

    private final String name = GatewayFixture.newName("application");
    private final RPCHook signature = new AclClientRPCHook(new SessionCredentials("trading", "only-for-tests"));
    private final List<DefaultMQPushConsumer> consumers = new ArrayList<>();
    private final List<DefaultMQProducer> producers = new ArrayList<>();
    private final List<String> faults = new ArrayList<>();
    private final BitSet atRisk = new BitSet();
    private final BitSet atLedger = new BitSet();
    private final int[] lastByKey = new int[KEYS];
    private String nameServer;
    private boolean usesTls;
    private DefaultMQProducer producer;
    private ScheduledExecutorService sender;
    private volatile int sentCount;

    /** For the clients that start from now on. */
    void address(final String newNameServer, final boolean withTls)
    {
        nameServer = newNameServer;
        usesTls = withTls;
    }

    void startConsumers() throws MQClientException
    {
        GROUPS.forEach((group) -> consumers.add(configure(new DefaultMQPushConsumer(group, signature))));
        consumers.get(0).registerMessageListener((MessageListenerConcurrently)this::onRisk);
        consumers.get(1).registerMessageListener((MessageListenerOrderly)(messages, context) -> onLedger(messages));
        for (final DefaultMQPushConsumer consumer : consumers)
        {
            if (0 == sentCount)
            {
                // Later starts keep the default, with which a group without offsets can skip messages.
                consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
            }
            consumer.subscribe(TOPIC, "*");
            consumer.start();
        }
    }

    void stopConsumers()
    {
        consumers.forEach(DefaultMQPushConsumer::shutdown);
        consumers.clear();
    }

    /** Returns when messages of each kind have been consumed. The producer goes on. */
    void startProducer() throws MQClientException
    {
        final int end = sentCount + MIN_MESSAGES;
        producer = newProducer();
        sender = Executors.newSingleThreadScheduledExecutor();
        sender.scheduleWithFixedDelay(this::send, 0, 4, TimeUnit.MILLISECONDS);
        Await.until(() -> missing(end).isEmpty());
    }

    void stopProducer() throws InterruptedException
    {
        sender.shutdown();
        assertTrue(sender.awaitTermination(1, TimeUnit.MINUTES));
        producer.shutdown();
    }

    /** It ends with the application. */
    DefaultMQProducer newProducer() throws MQClientException
    {
        final DefaultMQProducer started = configure(new DefaultMQProducer("traders", signature));
        started.setSendMsgTimeout(30_000);
        started.start();
        producers.add(started);
        return started;
    }

    /** The first acknowledged messages that some group has not consumed. Throws after any other fault. */
    List<Integer> missing()
    {
        return missing(sentCount);
    }

    @Override
    public void close()
    {
        if (null != sender)
        {
            sender.shutdownNow();
        }
        producers.forEach(DefaultMQProducer::shutdown);
        stopConsumers();
    }

    private synchronized List<Integer> missing(final int end)
    {
        assertEquals(List.of(), faults.stream().limit(10).toList());
        return IntStream.range(0, end).filter((i) -> !atRisk.get(i) || !atLedger.get(i)).limit(10).boxed().toList();
    }

    private <C extends ClientConfig> C configure(final C client)
    {
        client.setNamesrvAddr(nameServer);
        client.setUseTLS(usesTls);
        client.setInstanceName(GatewayFixture.newName(name));
        client.setPersistConsumerOffsetInterval(INTERVAL_MS);
        return client;
    }

    private void send()
    {
        final int number = sentCount;
        final Message message = new Message(TOPIC, "", "", number, new byte[100], true);
        if (isDelayed(number) && 0 == number % 2)
        {
            message.setDelayTimeLevel(1);
        }
        else if (isDelayed(number))
        {
            message.setDelayTimeSec(2);
        }

        try
        {
            final SendStatus status =
                producer.send(message, new SelectMessageQueueByHash(), Integer.valueOf(number % KEYS)).getSendStatus();
            check(SendStatus.SEND_OK == status, number, status.name());
            sentCount++;
        }
        catch (final Exception ex)
        {
            check(false, number, ex.toString());
        }
    }

    private synchronized ConsumeConcurrentlyStatus onRisk(
        final List<MessageExt> messages, final ConsumeConcurrentlyContext context)
    {
        final int number = messages.get(0).getFlag();
        if (0 == number % 11 && messages.get(0).getReconsumeTimes() < 2)
        {
            context.setDelayLevelWhenNextConsume(1);
            return ConsumeConcurrentlyStatus.RECONSUME_LATER;
        }
        check(!atRisk.get(number), number, "twice at risk");
        atRisk.set(number);
        return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
    }

    private synchronized ConsumeOrderlyStatus onLedger(final List<MessageExt> messages)
    {
        final int number = messages.get(0).getFlag();
        check(!atLedger.get(number), number, "twice at ledger");
        atLedger.set(number);
        if (!isDelayed(number))
        {
            check(lastByKey[number % KEYS] < number, number, "after a later one of its key");
            lastByKey[number % KEYS] = number;
        }
        return ConsumeOrderlyStatus.SUCCESS;
    }

    private synchronized void check(final boolean isValid, final int number, final String fault)
    {
        if (!isValid)
        {
            faults.add("message " + number + ": " + fault);
        }
    }

    private static boolean isDelayed(final int number)
    {
        return 0 == number % 5;
    }
}
