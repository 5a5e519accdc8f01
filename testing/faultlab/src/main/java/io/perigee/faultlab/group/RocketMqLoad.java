package io.perigee.faultlab.group;

import io.perigee.process.RunException;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyContext;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;

import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * Apache's producer sends numbered messages without retries, and its push consumer receives them. Thread-safe.
 */
final class RocketMqLoad implements MessageListenerConcurrently, AutoCloseable
{
    static final String NAME = "through-gateway";

    private static final int SENDERS = 4;
    private static final long PAUSE_MS = 5;

    /**
     * The traffic of some time.
     *
     * @param acknowledged  sends.
     * @param repeated      deliveries.
     * @param sendGapMs     the longest of any sender.
     * @param deliveryGapMs the longest of any queue.
     */
    record Period(long acknowledged, long repeated, long sendGapMs, long deliveryGapMs)
    {
    }

    private final DefaultMQProducer producer = new DefaultMQProducer(NAME);
    private final DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(NAME);
    private final ScheduledExecutorService senders = Executors.newScheduledThreadPool(SENDERS);
    private final AtomicInteger nextNumber = new AtomicInteger();
    private final BitSet delivered = new BitSet();
    private final Gaps sendGaps = new Gaps();
    private final Gaps deliveryGaps = new Gaps();
    private long acknowledged;
    private long repeated;
    private volatile Exception failure;

    void start(final String nameServer)
    {
        producer.setNamesrvAddr(nameServer);
        producer.setRetryTimesWhenSendFailed(0);
        consumer.setNamesrvAddr(nameServer);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.registerMessageListener(this);
        try
        {
            consumer.subscribe(NAME, "*");
            consumer.start();
            producer.start();
        }
        catch (final MQClientException ex)
        {
            throw new RunException("RocketMQ's clients do not start: " + ex.getMessage(), ex);
        }
        for (int i = 0; i < SENDERS; i++)
        {
            final int sender = i;
            senders.scheduleWithFixedDelay(() -> send(sender), 0, PAUSE_MS, TimeUnit.MILLISECONDS);
        }
    }

    /** Holds when all messages until now and the next one are delivered; throws if a send has failed. */
    BooleanSupplier progress()
    {
        final int number = nextNumber.get();
        return () -> firstMissing() > number;
    }

    /** The time since the last call. */
    synchronized Period takePeriod()
    {
        final Period period = new Period(acknowledged, repeated, sendGaps.takeMaxMs(), deliveryGaps.takeMaxMs());
        acknowledged = 0;
        repeated = 0;
        return period;
    }

    @Override
    public synchronized ConsumeConcurrentlyStatus consumeMessage(
        final List<MessageExt> messages, final ConsumeConcurrentlyContext context)
    {
        for (final MessageExt message : messages)
        {
            final int number = ByteBuffer.wrap(message.getBody()).getInt();
            repeated += delivered.get(number) ? 1 : 0;
            delivered.set(number);
            deliveryGaps.onEvent(message.getQueueId());
        }
        return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
    }

    @Override
    public void close()
    {
        senders.shutdownNow();
        producer.shutdown();
        consumer.shutdown();
    }

    private void send(final int sender)
    {
        try
        {
            final byte[] body = ByteBuffer.allocate(Integer.BYTES).putInt(nextNumber.getAndIncrement()).array();
            onResult(sender, producer.send(new Message(NAME, body)).getSendStatus());
        }
        catch (final Exception ex)
        {
            failure = ex;
        }
    }

    private synchronized void onResult(final int sender, final SendStatus status)
    {
        if (SendStatus.SEND_OK != status)
        {
            throw new RunException(status.name());
        }
        acknowledged++;
        sendGaps.onEvent(sender);
    }

    private synchronized int firstMissing()
    {
        if (null != failure)
        {
            throw new AssertionError("a send of RocketMQ's producer failed: " + failure, failure);
        }
        return delivered.nextClearBit(0);
    }

    private static final class Gaps
    {
        private final Map<Integer, Long> lastNsBySource = new HashMap<>();
        private long maxNs;

        void onEvent(final int source)
        {
            final long nowNs = System.nanoTime();
            final Long lastNs = lastNsBySource.put(source, nowNs);
            maxNs = Math.max(maxNs, null == lastNs ? 0 : nowNs - lastNs);
        }

        long takeMaxMs()
        {
            final long maxMs = TimeUnit.NANOSECONDS.toMillis(maxNs);
            maxNs = 0;
            return maxMs;
        }
    }
}
