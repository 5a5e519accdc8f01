package io.perigee.perf.load;

import io.perigee.client.ClientConfig;
import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.consumer.listener.ConsumeOrderlyContext;
import io.perigee.client.consumer.listener.ConsumeOrderlyStatus;
import io.perigee.client.consumer.listener.MessageListenerOrderly;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.producer.DefaultMQProducer;
import io.perigee.client.producer.SendCallback;
import io.perigee.client.producer.SendResult;
import io.perigee.common.consumer.ConsumeFromWhere;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageExt;
import io.perigee.perf.scenario.AllocationSnapshot;
import io.perigee.perf.scenario.Carrier;
import io.perigee.perf.scenario.LoadFlag;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.remoting.exception.RemotingException;
import io.perigee.testkit.process.RunException;
import io.perigee.transport.aeron.AeronClientContext;
import io.perigee.transport.thread.CoreLayout;
import io.perigee.transport.thread.PlacementSettings;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Perigee through RocketMQ's API: asynchronous sends, and a consumer with an orderly listener.
 */
final class ClassicTarget implements LoadTarget
{
    private static final String GROUP = "perf";

    private final LoadSettings settings;
    private final PerigeeTarget perigee;

    ClassicTarget(final LoadSettings settings)
    {
        this.settings = settings;
        perigee = new PerigeeTarget(settings);
        if (settings.has(LoadFlag.PLACED))
        {
            System.setProperty(PlacementSettings.CORES.name(), CoreLayout.AUTO);
        }
        if (Carrier.UDP == settings.carrier())
        {
            System.setProperty(AeronClientContext.CHANNEL.name(), "udp");
        }
    }

    @Override
    public LoadPublisher newPublisher(final AckListener ackListener)
    {
        final DefaultMQProducer producer = new DefaultMQProducer(GROUP);
        configure(producer);
        producer.setBackPressureForAsyncSendNum(
            Math.max(settings.window(), producer.getBackPressureForAsyncSendNum()));
        if (settings.has(LoadFlag.POLLING))
        {
            producer.setCallbackOnPollingThread(true);
        }
        try
        {
            producer.start();
            producer.fetchPublishMessageQueues(perigee.topic());
        }
        catch (final MQClientException ex)
        {
            throw new RunException("the producer did not start: " + ex.getMessage(), ex);
        }
        return new ClassicPublisher(producer, perigee.topic(), ackListener);
    }

    @Override
    public LoadSubscriber newSubscriber()
    {
        final DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(GROUP);
        configure(consumer);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        if (settings.has(LoadFlag.POLLING))
        {
            consumer.setListenerOnPollingThread(true);
        }
        return new ClassicSubscriber(consumer, perigee.topic());
    }

    @Override
    public List<String> dataPathThreads()
    {
        return perigee.dataPathThreads();
    }

    @Override
    public AllocationSnapshot brokerAllocation()
    {
        return perigee.brokerAllocation();
    }

    @Override
    public void close()
    {
        perigee.close();
    }

    private void configure(final ClientConfig client)
    {
        client.setNamesrvAddr(settings.nameserver());
        if (settings.has(LoadFlag.SECURE))
        {
            client.setCredentials(Path.of(settings.credentials()));
        }
    }

    private static final class ClassicPublisher implements LoadPublisher, SendCallback
    {
        private final DefaultMQProducer producer;
        private final String topic;
        private final AckListener ackListener;
        private final AtomicLong stored = new AtomicLong();
        private long reported;
        private volatile Throwable failure;

        ClassicPublisher(final DefaultMQProducer producer, final String topic, final AckListener ackListener)
        {
            this.producer = producer;
            this.topic = topic;
            this.ackListener = ackListener;
        }

        @Override
        public boolean offer(final DirectBuffer buffer, final int offset, final int length)
        {
            final byte[] body = new byte[length];
            buffer.getBytes(offset, body);
            try
            {
                producer.send(new Message(topic, body), this);
                return true;
            }
            catch (final MQClientException | RemotingException ex)
            {
                throw new RunException("the producer failed: " + ex.getMessage(), ex);
            }
            catch (final InterruptedException ex)
            {
                Thread.currentThread().interrupt();
                throw new RunException("interrupted", ex);
            }
        }

        @Override
        public void onSuccess(final SendResult sendResult)
        {
            stored.incrementAndGet();
        }

        @Override
        public void onException(final Throwable ex)
        {
            failure = ex;
        }

        @Override
        public int poll()
        {
            if (null != failure)
            {
                throw new RunException("a send failed: " + failure.getMessage(), failure);
            }
            final int count = (int)(stored.get() - reported);
            if (count > 0)
            {
                reported += count;
                ackListener.onSettled(count, true);
            }
            return count;
        }

        @Override
        public void close()
        {
            producer.shutdown();
        }
    }

    /** The handler is called by the threads of the consumer, one at a time, because the topic has one queue. */
    private static final class ClassicSubscriber implements LoadSubscriber, MessageListenerOrderly
    {
        private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(1);

        private final DefaultMQPushConsumer consumer;
        private final String topic;
        private final UnsafeBuffer body = new UnsafeBuffer();
        private final AtomicLong received = new AtomicLong();
        private LoadHandler handler;
        private long polled;

        ClassicSubscriber(final DefaultMQPushConsumer consumer, final String topic)
        {
            this.consumer = consumer;
            this.topic = topic;
        }

        @Override
        public int poll(final LoadHandler loadHandler, final int limit)
        {
            if (null == handler)
            {
                start(loadHandler);
            }
            // This thread only counts, and must not take a core from those of the consumer.
            LockSupport.parkNanos(POLL_NS);
            final long count = received.get() - polled;
            polled += count;
            return (int)count;
        }

        @Override
        public ConsumeOrderlyStatus consumeMessage(
            final List<MessageExt> msgs, final ConsumeOrderlyContext context)
        {
            for (final MessageExt message : msgs)
            {
                body.wrap(message.getBody());
                handler.onMessage(body, 0, body.capacity());
            }
            received.addAndGet(msgs.size());
            return ConsumeOrderlyStatus.SUCCESS;
        }

        @Override
        public void close()
        {
            consumer.shutdown();
        }

        private void start(final LoadHandler loadHandler)
        {
            handler = loadHandler;
            try
            {
                consumer.subscribe(topic, "*");
                consumer.registerMessageListener(this);
                consumer.start();
            }
            catch (final MQClientException ex)
            {
                throw new RunException("the consumer did not start: " + ex.getMessage(), ex);
            }
        }
    }
}
