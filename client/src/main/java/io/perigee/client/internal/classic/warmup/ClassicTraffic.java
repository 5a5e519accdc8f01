package io.perigee.client.internal.classic.warmup;

import io.perigee.client.ClientConfig;
import io.perigee.client.PerigeeException;
import io.perigee.client.consumer.DefaultLitePullConsumer;
import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.consumer.listener.ConsumeConcurrentlyStatus;
import io.perigee.client.consumer.listener.ConsumeOrderlyStatus;
import io.perigee.client.consumer.listener.MessageListenerConcurrently;
import io.perigee.client.consumer.listener.MessageListenerOrderly;
import io.perigee.client.exception.MQBrokerException;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.internal.shared.warmup.ClientWarmUp;
import io.perigee.client.internal.shared.warmup.WarmUpTime;
import io.perigee.client.internal.shared.warmup.WarmUpTraffic;
import io.perigee.client.internal.shared.warmup.WarmUpWindow;
import io.perigee.client.producer.DefaultMQProducer;
import io.perigee.client.producer.MessageQueueSelector;
import io.perigee.client.producer.SendCallback;
import io.perigee.client.producer.SendResult;
import io.perigee.client.producer.selector.SelectMessageQueueByHash;
import io.perigee.common.consumer.ConsumeFromWhere;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageExt;
import io.perigee.protocol.access.SystemTopics;
import io.perigee.remoting.exception.RemotingException;
import io.perigee.remoting.protocol.heartbeat.MessageModel;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

/**
 * Scratch messages of the classic API: a producer, and a consumer of the same kind as the application's. The consumer
 * broadcasts, so the broker stores no group for it, and it keeps its offsets in memory.
 */
public final class ClassicTraffic implements WarmUpTraffic, SendCallback
{
    /** No application has this limit, so the scratch producer shares its client and counters with none. */
    private static final int MAX_MESSAGE_SIZE = 4099;
    private static final int[] LENGTHS = {16, 24, 100, 16, 40};
    private static final int BURST = 64;
    /** A synchronous send waits for an fsync, so most sends are asynchronous. */
    private static final int STEPS_PER_SYNC_SEND = 16;
    private static final MessageQueueSelector BY_HASH = new SelectMessageQueueByHash();

    private final DefaultMQProducer producer = new DefaultMQProducer(SystemTopics.WARM_UP_PREFIX);
    private final AtomicLong storedCount = new AtomicLong();
    private final AtomicLong checksum = new AtomicLong();
    private final AtomicReference<Throwable> failure = new AtomicReference<>();
    private final String topic;
    private final WarmUpTime time;
    private final WarmUpWindow window;
    private Runnable pollConsumer = () -> {};
    private Runnable closeConsumer = () -> {};

    private ClassicTraffic(final String topic, final WarmUpTime time)
    {
        this.topic = topic;
        this.time = time;
        window = new WarmUpWindow(time);
    }

    /** The traffic that runs the code of a producer, a push consumer or a lite pull consumer. */
    public static ClientWarmUp.Opener like(final ClientConfig original)
    {
        return (brokers, time, traffics) -> brokers.forEach((broker) ->
        {
            final ClassicTraffic traffic = new ClassicTraffic(SystemTopics.warmUp(broker), time);
            traffics.add(traffic);
            try
            {
                traffic.start(original);
            }
            catch (final MQClientException ex)
            {
                throw failure(ex);
            }
        });
    }

    @Override
    public void round(final int number)
    {
        try
        {
            for (int step = 0; step < STEPS_PER_ROUND + BURST && await(window::hasRoom); step++)
            {
                send(number + step, step < STEPS_PER_ROUND && 0 == step % STEPS_PER_SYNC_SEND);
                if (step < STEPS_PER_ROUND)
                {
                    time.pause();
                    pollConsumer.run();
                }
            }
        }
        catch (final MQClientException | MQBrokerException | RemotingException ex)
        {
            onException(ex);
        }
        catch (final InterruptedException ignored)
        {
            Thread.currentThread().interrupt();
        }

        await(() -> storedCount.get() == window.sentCount());
        if (null != failure.get() && !time.isOver())
        {
            throw failure(failure.get());
        }
    }

    @Override
    public long storedCount()
    {
        return storedCount.get();
    }

    @Override
    public void onSuccess(final SendResult result)
    {
        storedCount.incrementAndGet();
    }

    @Override
    public void onException(final Throwable ex)
    {
        failure.compareAndSet(null, ex);
    }

    @Override
    public void close()
    {
        closeConsumer.run();
        producer.shutdown();
    }

    /** @return false after a failure, and when the time is over. */
    private boolean await(final BooleanSupplier condition)
    {
        time.await(() ->
        {
            window.onAnswers(storedCount.get());
            return condition.getAsBoolean() || null != failure.get();
        });
        return null == failure.get() && !time.isOver();
    }

    private void start(final ClientConfig original) throws MQClientException
    {
        configure(producer, original);
        producer.setMaxMessageSize(MAX_MESSAGE_SIZE);
        if (original instanceof DefaultMQProducer own)
        {
            producer.setCallbackOnPollingThread(own.isCallbackOnPollingThread());
        }
        producer.start();
        if (original instanceof DefaultMQPushConsumer own)
        {
            startPushConsumer(own);
        }
        else if (original instanceof DefaultLitePullConsumer)
        {
            final DefaultLitePullConsumer consumer = new DefaultLitePullConsumer(SystemTopics.WARM_UP_PREFIX);
            configure(consumer, original);
            consumer.setMessageModel(MessageModel.BROADCASTING);
            consumer.subscribe(topic);
            closeConsumer = consumer::shutdown;
            consumer.start();
            pollConsumer = () -> read(consumer.poll(0), null);
        }
    }

    private void startPushConsumer(final DefaultMQPushConsumer original) throws MQClientException
    {
        final DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(SystemTopics.WARM_UP_PREFIX);
        configure(consumer, original);
        consumer.setMessageModel(MessageModel.BROADCASTING);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_LAST_OFFSET);
        consumer.setListenerOnPollingThread(original.isListenerOnPollingThread());
        consumer.setConsumeMessageBatchMaxSize(original.getConsumeMessageBatchMaxSize());
        consumer.subscribe(topic, "*");
        if (original.isConsumeOrderly())
        {
            consumer.registerMessageListener(
                (MessageListenerOrderly)(messages, context) -> read(messages, ConsumeOrderlyStatus.SUCCESS));
        }
        else
        {
            consumer.registerMessageListener((MessageListenerConcurrently)(messages, context) ->
                read(messages, ConsumeConcurrentlyStatus.CONSUME_SUCCESS));
        }
        closeConsumer = consumer::shutdown;
        consumer.start();
    }

    private void configure(final ClientConfig scratch, final ClientConfig original)
    {
        scratch.setNamesrvAddr(original.getNamesrvAddr());
        scratch.setCredentials(original.getCredentials());
        scratch.setClientIP(SystemTopics.WARM_UP_PREFIX);
        scratch.setInstanceName(ClientConfig.DEFAULT_INSTANCE_NAME);
        scratch.changeInstanceNameToPID();
        scratch.setMqClientApiTimeout((int)time.remaining().toMillis());
    }

    private void send(final int variant, final boolean isSync)
        throws MQClientException, MQBrokerException, RemotingException, InterruptedException
    {
        final byte[] body = new byte[LENGTHS[variant % LENGTHS.length]];
        final Message message = 0 == variant % 3 ? new Message(topic, body) : new Message(topic, "a", "a.1", body);
        if (0 == variant % 7)
        {
            message.putUserProperty("n", "a");
        }

        final long timeoutMs = time.remaining().toMillis();
        final boolean isSelected = 0 == variant / STEPS_PER_SYNC_SEND % 2;
        window.onSend();
        if (isSync)
        {
            onSuccess(isSelected ?
                producer.send(message, BY_HASH, variant, timeoutMs) : producer.send(message, timeoutMs));
        }
        else if (isSelected)
        {
            producer.send(message, BY_HASH, variant, this, timeoutMs);
        }
        else
        {
            producer.send(message, this, timeoutMs);
        }
    }

    /** Calls what the listeners of applications usually call. */
    private <T> T read(final List<MessageExt> messages, final T status)
    {
        for (final MessageExt message : messages)
        {
            checksum.addAndGet(message.getBody().length + message.getQueueOffset() +
                (null == message.getKeys() ? 0 : 1) + (null == message.getTags() ? 0 : 1));
        }
        return status;
    }

    private static RuntimeException failure(final Throwable ex)
    {
        return ex.getCause() instanceof PerigeeException cause ? cause : new IllegalStateException(ex.getMessage(), ex);
    }
}
