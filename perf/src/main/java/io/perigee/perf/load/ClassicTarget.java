package io.perigee.perf.load;

import io.perigee.client.ClientConfig;
import io.perigee.client.WarmUpResult;
import io.perigee.client.consumer.AllocateMessageQueueStrategy;
import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.consumer.listener.ConsumeOrderlyStatus;
import io.perigee.client.consumer.listener.MessageListenerOrderly;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.producer.DefaultMQProducer;
import io.perigee.client.producer.MessageQueueSelector;
import io.perigee.client.producer.SendCallback;
import io.perigee.client.producer.SendResult;
import io.perigee.client.producer.SendStatus;
import io.perigee.common.consumer.ConsumeFromWhere;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageExt;
import io.perigee.common.message.MessageQueue;
import io.perigee.perf.scenario.Carrier;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.platform.thread.CoreLayout;
import io.perigee.platform.thread.PlacementSettings;
import io.perigee.process.RunException;
import io.perigee.transport.aeron.AeronClientContext;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Perigee through RocketMQ's API: asynchronous sends, and consumers with orderly listeners.
 */
final class ClassicTarget extends PerigeeTarget
{
    private static final MessageQueueSelector BY_INDEX = (queues, message, index) -> queues.get((Integer)index);
    /** A full window can wait longer than the default while the code is cold. */
    private static final int SEND_TIMEOUT_MS = 20_000;

    private final String[] topics = IntStream.range(0, traffic.topics()).mapToObj(this::topic).toArray(String[]::new);
    private final boolean isSynchronous = settings.has(LoadKey.SYNCHRONOUS);

    /** That of a consumer if there is one, because it covers the producers too. */
    private volatile Callable<WarmUpResult> warmUp;

    ClassicTarget(final LoadSettings settings)
    {
        super(settings);
        if (settings.has(LoadKey.PLACED))
        {
            System.setProperty(PlacementSettings.CORES.name(), CoreLayout.AUTO);
        }
        if (Carrier.UDP == settings.get(LoadKey.CARRIER))
        {
            System.setProperty(AeronClientContext.CHANNEL.name(), "udp");
        }
    }

    @Override
    public LoadPublisher newPublisher(final AckListener ackListener)
    {
        final DefaultMQProducer producer = new DefaultMQProducer(topic());
        configure(producer);
        producer.setSendMsgTimeout(SEND_TIMEOUT_MS);
        producer.setBackPressureForAsyncSendNum(
            Math.max(settings.get(LoadKey.WINDOW), producer.getBackPressureForAsyncSendNum()));
        if (settings.has(LoadKey.POLLING))
        {
            producer.setCallbackOnPollingThread(true);
        }
        try
        {
            producer.start();
            for (final String name : topics)
            {
                producer.fetchPublishMessageQueues(name);
            }
        }
        catch (final MQClientException ex)
        {
            throw new RunException("the producer did not start: " + ex.getMessage(), ex);
        }
        warmUp = null == warmUp ? producer::warmUp : warmUp;
        return new ClassicPublisher(producer, ackListener);
    }

    @Override
    public LoadSubscriber newSubscriber(final int index, final LoadHandler handler)
    {
        final ThreadedSubscriber subscriber = new ThreadedSubscriber(handler);
        final int members = settings.get(LoadKey.CONSUMERS);
        return subscriber.open(topics.length, members, (topic, member) ->
        {
            final DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(topics[topic] + "-group-" + index);
            configure(consumer);
            consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
            if (settings.has(LoadKey.POLLING))
            {
                consumer.setListenerOnPollingThread(true);
            }
            if (members > 1)
            {
                consumer.setInstanceName("member-" + member);
                consumer.setAllocateMessageQueueStrategy(new FixedShare(member, members));
            }
            consumer.subscribe(topics[topic], "*");
            consumer.registerMessageListener((MessageListenerOrderly)(messages, context) ->
            {
                for (final MessageExt message : messages)
                {
                    final byte[] body = message.getBody();
                    if (subscriber.deliver(
                        topic * traffic.queues() + message.getQueueId(), message.getQueueOffset(), body) &&
                        !traffic.hasLabels(body, message.getKeys(), message.getTags()))
                    {
                        subscriber.onWrongLabels();
                    }
                }
                return ConsumeOrderlyStatus.SUCCESS;
            });
            consumer.start();
            warmUp = consumer::warmUp;
            return consumer::shutdown;
        });
    }

    @Override
    void warmUp()
    {
        try
        {
            report(warmUp.call());
        }
        catch (final Exception ex)
        {
            throw new RunException("the client did not warm up: " + ex.getMessage(), ex);
        }
    }

    @Override
    public boolean needsCores()
    {
        return super.needsCores() || settings.get(LoadKey.THREADS) > 1;
    }

    @Override
    public int subscriberThreads()
    {
        return 1;
    }

    private void configure(final ClientConfig client)
    {
        client.setNamesrvAddr(settings.get(LoadKey.NAMESERVER));
        if (settings.has(LoadKey.SECURE))
        {
            client.setCredentials(settings.get(LoadKey.CREDENTIALS));
        }
    }

    private final class ClassicPublisher extends ThreadedPublisher
    {
        private final DefaultMQProducer producer;

        ClassicPublisher(final DefaultMQProducer producer, final AckListener ackListener)
        {
            super(ackListener);
            this.producer = producer;
        }

        @Override
        void send(final long sequence, final byte[] body, final long stampNs) throws Exception
        {
            final Message message = new Message(
                topics[traffic.topic(sequence)], traffic.tagOrEmpty(sequence), traffic.keyOrEmpty(sequence), body);
            final Answer answer = new Answer(this, sequence, stampNs);
            if (isSynchronous)
            {
                answer.onSuccess(traffic.hasKeys() ?
                    producer.send(message, BY_INDEX, traffic.queue(sequence)) : producer.send(message));
            }
            else if (traffic.hasKeys())
            {
                producer.send(message, BY_INDEX, traffic.queue(sequence), answer);
            }
            else
            {
                producer.send(message, answer);
            }
        }

        @Override
        public void close()
        {
            producer.shutdown();
        }
    }

    private record Answer(ThreadedPublisher publisher, long sequence, long stampNs) implements SendCallback
    {
        @Override
        public void onSuccess(final SendResult result)
        {
            if (SendStatus.SEND_OK != result.getSendStatus())
            {
                publisher.onFailed(new RunException(result.getSendStatus().name()));
                return;
            }
            publisher.onStored(sequence, stampNs, result.getMessageQueue().getQueueId(), result.getQueueOffset());
        }

        @Override
        public void onException(final Throwable ex)
        {
            publisher.onFailed(ex);
        }
    }

    // A member has the same queues whichever members have joined, so no queue changes its owner during the run.
    private record FixedShare(int member, int members) implements AllocateMessageQueueStrategy
    {
        @Override
        public List<MessageQueue> allocate(
            final String group, final String client, final List<MessageQueue> queues, final List<String> clients)
        {
            return queues.stream().filter((queue) -> member == queue.getQueueId() % members)
                .collect(Collectors.toList());
        }

        @Override
        public String getName()
        {
            return "PERF";
        }
    }
}
