package io.perigee.perf.load;

import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.Peer;
import io.perigee.perf.scenario.PeerPart;
import io.perigee.process.Deadline;
import io.perigee.process.RunException;
import io.perigee.protocol.ClusterName;
import org.apache.rocketmq.client.consumer.AllocateMessageQueueStrategy;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.MessageQueueSelector;
import org.apache.rocketmq.client.producer.SendCallback;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Apache's client, against the gateway or RocketMQ: asynchronous sends, and push consumers with concurrent listeners.
 * It mirrors {@link ClassicTarget}, whose types have the same names in other packages.
 */
final class RocketMqTarget extends LoadTarget
{
    private static final MessageQueueSelector BY_INDEX = (queues, message, index) -> queues.get((Integer)index);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int LONG_PULL = 1024;
    private static final int LONG_PULL_BYTES = 1024 * 1024;
    private static final int MAX_PULLED = 10_000;
    private static final ThreadLocal<BatchAnswer> BATCHES = ThreadLocal.withInitial(BatchAnswer::new);

    private final AtomicInteger producerCount = new AtomicInteger();
    private final ExecutorService senders = Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors());
    private final String[] topics;
    private final boolean isTuned;
    private final boolean isSynchronous;
    private final int lingerMs;

    @SuppressWarnings("deprecation")
    RocketMqTarget(final LoadSettings settings)
    {
        super(settings);
        topics = IntStream.range(0, traffic.topics()).mapToObj((i) -> "perf-" + i).toArray(String[]::new);
        isTuned = !settings.has(LoadKey.CLIENT_DEFAULTS);
        isSynchronous = settings.has(LoadKey.SYNCHRONOUS);
        lingerMs = (int)TimeUnit.NANOSECONDS.toMillis(settings.get(LoadKey.LINGER_NS));
        // A broker stores each batch of such a topic as one record. Synchronous sends get no offsets of their own.
        final Map<String, String> attributes = lingerMs > 0 && !isSynchronous &&
            Peer.ROCKETMQ == settings.get(LoadKey.PEER) ? Map.of("+queue.type", "BatchCQ") : Map.of();
        final DefaultMQProducer admin = startProducer(ClusterName.DEFAULT);
        try
        {
            for (final String topic : topics)
            {
                admin.createTopic(ClusterName.DEFAULT, topic, traffic.queues(), attributes);
            }
            awaitRoutes(admin, topics);
        }
        catch (final MQClientException ex)
        {
            throw new RunException("a topic was not created: " + ex.getMessage(), ex);
        }
        finally
        {
            admin.shutdown();
        }
    }

    @Override
    public LoadPublisher newPublisher(final AckListener ackListener)
    {
        final DefaultMQProducer producer = startProducer(topics);
        connect(producer);
        return new ApachePublisher(producer, ackListener);
    }

    /** A tuned consumer has one thread, which takes all messages of a pull. By default 20 take one each. */
    @Override
    public LoadSubscriber newSubscriber(final int index, final LoadHandler handler)
    {
        final ThreadedSubscriber subscriber = new ThreadedSubscriber(handler);
        final int members = settings.get(LoadKey.CONSUMERS);
        return subscriber.open(topics.length, members, (topic, member) ->
        {
            final DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(topics[topic] + "-group-" + index);
            consumer.setNamesrvAddr(settings.get(LoadKey.NAMESERVER));
            // Consumers with the same instance name share their connections.
            consumer.setInstanceName("member-" + member);
            consumer.setAllocateMessageQueueStrategy(new FixedShare(member, members));
            consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
            if (lingerMs > 0)
            {
                consumer.setPullBatchSize(LONG_PULL);
                consumer.setPullBatchSizeInBytes(LONG_PULL_BYTES);
                consumer.setPullThresholdForQueue(MAX_PULLED);
                consumer.setConsumeConcurrentlyMaxSpan(2 * MAX_PULLED);
            }
            if (isTuned)
            {
                consumer.setConsumeThreadMin(1);
                consumer.setConsumeThreadMax(1);
                consumer.setConsumeMessageBatchMaxSize(consumer.getPullBatchSize());
            }
            consumer.registerMessageListener((MessageListenerConcurrently)(messages, context) ->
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
                return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
            });
            consumer.subscribe(topics[topic], "*");
            PeerPart.CONSUMER.applyTo(consumer, settings).start();
            return consumer::shutdown;
        });
    }

    @Override
    public boolean needsCores()
    {
        return true;
    }

    @Override
    public void close()
    {
        senders.shutdownNow();
    }

    private DefaultMQProducer startProducer(final String... awaitedTopics)
    {
        final DefaultMQProducer producer = new DefaultMQProducer("perf-" + producerCount.incrementAndGet());
        producer.setNamesrvAddr(settings.get(LoadKey.NAMESERVER));
        if (isTuned)
        {
            producer.setSendMsgTimeout((int)TIMEOUT.toMillis());
            producer.setRetryTimesWhenSendAsyncFailed(0);
            // The client's own executor refuses a send when 50,000 wait, which is less than the widest window.
            producer.setAsyncSenderExecutor(senders);
        }
        if (lingerMs > 0)
        {
            producer.setAutoBatch(true);
            producer.batchMaxDelayMs(lingerMs);
        }
        try
        {
            PeerPart.PRODUCER.applyTo(producer, settings).start();
        }
        catch (final MQClientException ex)
        {
            throw new RunException("the producer did not start: " + ex.getMessage(), ex);
        }
        awaitRoutes(producer, awaitedTopics);
        return producer;
    }

    /**
     * One answered request precedes the sends. Without its worker group, RocketMQ's broker can decode a burst on a new
     * connection out of order, and then closes the connection.
     */
    @SuppressWarnings("deprecation")
    private void connect(final DefaultMQProducer producer)
    {
        try
        {
            producer.maxOffset(producer.fetchPublishMessageQueues(topics[0]).get(0));
        }
        catch (final MQClientException ex)
        {
            producer.shutdown();
            throw new RunException("the producer did not reach the broker: " + ex.getMessage(), ex);
        }
    }

    private void awaitRoutes(final DefaultMQProducer producer, final String... names)
    {
        for (final String topic : names)
        {
            if (!Deadline.after(TIMEOUT).await(() -> hasRoute(producer, topic)))
            {
                throw new RunException(settings.get(LoadKey.NAMESERVER) + " has no route for " + topic);
            }
        }
    }

    private static boolean hasRoute(final DefaultMQProducer producer, final String topic)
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

    private final class ApachePublisher extends ThreadedPublisher
    {
        private final DefaultMQProducer producer;

        ApachePublisher(final DefaultMQProducer producer, final AckListener ackListener)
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
            publisher.onStored(
                sequence, stampNs, result.getMessageQueue().getQueueId(), BATCHES.get().offsetOfNext(result));
        }

        @Override
        public void onException(final Throwable ex)
        {
            publisher.onFailed(ex);
        }
    }

    /** With BatchCQ, one thread answers the sends of a batch in their order, and gives each the same result. */
    private static final class BatchAnswer
    {
        private SendResult last;
        private int index;

        long offsetOfNext(final SendResult result)
        {
            index = last == result ? index + 1 : 0;
            last = result;
            return result.getQueueOffset() + index;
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
