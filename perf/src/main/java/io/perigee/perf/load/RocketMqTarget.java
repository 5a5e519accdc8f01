package io.perigee.perf.load;

import io.perigee.perf.scenario.AllocationSnapshot;
import io.perigee.perf.scenario.LoadFlag;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.protocol.ClusterName;
import io.perigee.testkit.process.Deadline;
import io.perigee.testkit.process.RunException;
import org.agrona.concurrent.UnsafeBuffer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyContext;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendCallback;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.remoting.exception.RemotingException;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * Apache's client, against the gateway or RocketMQ: asynchronous sends, and a push consumer with a concurrent listener.
 */
final class RocketMqTarget implements LoadTarget
{
    private static final String NAME = "perf";
    private static final int QUEUE_COUNT = 4;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    /** The threads of the rig must leave the cores to those of the client. */
    private static final long SUBSCRIBER_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(5);

    private final DefaultMQProducer producer = new DefaultMQProducer(NAME);
    private final String nameServer;
    private final int window;
    private final boolean isTuned;

    @SuppressWarnings("deprecation")
    RocketMqTarget(final LoadSettings settings)
    {
        nameServer = settings.nameserver();
        window = settings.window();
        isTuned = !settings.has(LoadFlag.CLIENT_DEFAULTS);
        producer.setNamesrvAddr(nameServer);
        if (isTuned)
        {
            producer.setSendMsgTimeout((int)TIMEOUT.toMillis());
            producer.setRetryTimesWhenSendAsyncFailed(0);
        }
        try
        {
            producer.start();
            awaitRoute(ClusterName.DEFAULT);
            producer.createTopic(ClusterName.DEFAULT, NAME, QUEUE_COUNT, Map.of());
            awaitRoute(NAME);
        }
        catch (final MQClientException ex)
        {
            throw new RunException("the producer did not start: " + ex.getMessage(), ex);
        }
    }

    @Override
    public LoadPublisher newPublisher(final AckListener ackListener)
    {
        return new AsyncPublisher(ackListener);
    }

    @Override
    public LoadSubscriber newSubscriber()
    {
        return new PushSubscriber();
    }

    @Override
    public List<String> dataPathThreads()
    {
        return List.of();
    }

    @Override
    public AllocationSnapshot brokerAllocation()
    {
        return AllocationSnapshot.NONE;
    }

    @Override
    public void close()
    {
        producer.shutdown();
    }

    private void awaitRoute(final String topic)
    {
        if (!Deadline.after(TIMEOUT).await(() -> hasRoute(topic)))
        {
            throw new RunException(nameServer + " has no route for " + topic);
        }
    }

    private boolean hasRoute(final String topic)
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

    private final class AsyncPublisher extends SleepingPublisher implements SendCallback
    {
        AsyncPublisher(final AckListener ackListener)
        {
            super(ackListener, window);
        }

        @Override
        void send(final long sequence, final byte[] body)
        {
            try
            {
                producer.send(new Message(NAME, body), this);
            }
            catch (final MQClientException | RemotingException | InterruptedException ex)
            {
                onException(ex);
            }
        }

        @Override
        public void onSuccess(final SendResult result)
        {
            onAnswer(SendStatus.SEND_OK == result.getSendStatus() ?
                null : new RunException(result.getSendStatus().name()));
        }

        @Override
        public void onException(final Throwable ex)
        {
            onAnswer(ex);
        }
    }

    /** A tuned consumer has one thread, which takes all messages of a pull. By default 20 take one each. */
    private final class PushSubscriber implements LoadSubscriber, MessageListenerConcurrently
    {
        private final DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(NAME);
        private final UnsafeBuffer body = new UnsafeBuffer();
        private final AtomicInteger received = new AtomicInteger();
        private LoadHandler handler;

        @Override
        public int poll(final LoadHandler loadHandler, final int limit)
        {
            if (null == handler)
            {
                handler = loadHandler;
                start();
            }
            LockSupport.parkNanos(SUBSCRIBER_PAUSE_NS);
            return received.getAndSet(0);
        }

        @Override
        public synchronized ConsumeConcurrentlyStatus consumeMessage(
            final List<MessageExt> messages, final ConsumeConcurrentlyContext context)
        {
            for (final MessageExt message : messages)
            {
                body.wrap(message.getBody());
                handler.onMessage(body, 0, body.capacity());
            }
            received.addAndGet(messages.size());
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        }

        @Override
        public void close()
        {
            consumer.shutdown();
        }

        private void start()
        {
            consumer.setNamesrvAddr(nameServer);
            consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
            if (isTuned)
            {
                consumer.setConsumeThreadMin(1);
                consumer.setConsumeThreadMax(1);
                consumer.setConsumeMessageBatchMaxSize(consumer.getPullBatchSize());
            }
            consumer.registerMessageListener(this);
            try
            {
                consumer.subscribe(NAME, "*");
                consumer.start();
            }
            catch (final MQClientException ex)
            {
                throw new RunException("the consumer did not start: " + ex.getMessage(), ex);
            }
        }
    }
}
