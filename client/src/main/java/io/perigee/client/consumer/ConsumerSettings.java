package io.perigee.client.consumer;

import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Validators;
import io.perigee.client.common.MQAdminMethods;
import io.perigee.client.consumer.listener.ConsumeConcurrentlyStatus;
import io.perigee.client.consumer.rebalance.AllocateMessageQueueAveragely;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.hook.ConsumeMessageContext;
import io.perigee.client.hook.ConsumeMessageHook;
import io.perigee.client.internal.classic.consumer.ConsumerOptions;
import io.perigee.client.internal.classic.hook.ConsumeHooks;
import io.perigee.client.internal.classic.hook.MessageTrace;
import io.perigee.client.internal.shared.Namespace;
import io.perigee.client.internal.shared.thread.ClientRuntime;
import io.perigee.common.consumer.ConsumeFromWhere;
import io.perigee.common.message.MessageExt;
import io.perigee.common.message.MessageQueue;
import io.perigee.remoting.protocol.heartbeat.MessageModel;
import org.agrona.concurrent.EpochClock;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * The settings that all consumers have, with RocketMQ's names and defaults. Changing them after the consumer has
 * started has no effect, except for the limits on cached messages (the pull thresholds) and the pull interval.
 */
abstract class ConsumerSettings extends MQAdminMethods
{
    /** The group name of a consumer that was not given one. A consumer cannot be started with this name. */
    public static final String DEFAULT_CONSUMER_GROUP = "DEFAULT_CONSUMER";

    private static final long MIN_COMMIT_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final int KIB = 1024;
    /**
     * The message length limit of a consumer. It equals the longest message that any client can send, so that the
     * consumer accepts every message. The high limit costs no memory, because buffers grow only to the length of the
     * messages that arrive.
     */
    private static final int MAX_MESSAGE_BYTES = 64 * KIB * KIB;
    private static final long DEFAULT_CONSUME_AGE_MS = 30 * 60 * 1000;
    private static final DateTimeFormatter TIMESTAMP_FORMAT = DateTimeFormatter.ofPattern("yyyyMMddHHmmss");

    private volatile WatchListener watchListener;
    private String consumerGroup;
    private MessageModel messageModel = MessageModel.CLUSTERING;
    private ConsumeFromWhere consumeFromWhere = ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET;
    private final long defaultTimestampMs = ClientRuntime.current().epochMs() - DEFAULT_CONSUME_AGE_MS;
    private String consumeTimestamp;
    private volatile MessageQueueListener messageQueueListener;
    private AllocateMessageQueueStrategy allocateMessageQueueStrategy;
    private volatile int pullThresholdForQueue = 1000;
    private volatile int pullThresholdSizeForQueue = 100;
    private int pullBatchSize;
    private long awaitTerminationMillisWhenShutdown = 3000;
    private final AtomicReference<ConsumeHooks> hooks = new AtomicReference<>(ConsumeHooks.NONE);
    private volatile EpochClock epochClock;
    private volatile MessageTrace trace;

    ConsumerSettings(final String consumerGroup, final int pullBatchSize)
    {
        this(consumerGroup, pullBatchSize, new AllocateMessageQueueAveragely());
    }

    ConsumerSettings(final String consumerGroup, final int pullBatchSize, final AllocateMessageQueueStrategy strategy)
    {
        this.consumerGroup = consumerGroup;
        this.allocateMessageQueueStrategy = strategy;
        this.pullBatchSize = pullBatchSize;
    }

    public String getConsumerGroup()
    {
        return consumerGroup;
    }

    /**
     * Set the name of the consumer group.
     */
    public void setConsumerGroup(final String consumerGroup)
    {
        this.consumerGroup = consumerGroup;
    }

    public MessageModel getMessageModel()
    {
        return messageModel;
    }

    /**
     * Set whether the members of the group share the messages, or each of them gets all. A broadcasting consumer stores
     * its offsets in a file on its host, below {@code ~/.perigee_offsets}, or the directory that the system property
     * {@code perigee.client.localOffsetStoreDir} names.
     */
    public void setMessageModel(final MessageModel messageModel)
    {
        this.messageModel = messageModel;
    }

    public ConsumeFromWhere getConsumeFromWhere()
    {
        return consumeFromWhere;
    }

    /**
     * Set where a new group starts; by default at the first stored message, unlike in RocketMQ. The setting is applied
     * strictly: a new group that starts at the last offset gets no older messages, even in a newly created topic.
     */
    public void setConsumeFromWhere(final ConsumeFromWhere consumeFromWhere)
    {
        this.consumeFromWhere = consumeFromWhere;
    }

    /**
     * The local time, as yyyyMMddHHmmss, at which a new group starts with
     * {@link ConsumeFromWhere#CONSUME_FROM_TIMESTAMP}; by default half an hour before the consumer was created.
     */
    public String getConsumeTimestamp()
    {
        return null != consumeTimestamp ? consumeTimestamp :
            TIMESTAMP_FORMAT.format(Instant.ofEpochMilli(defaultTimestampMs).atZone(ZoneId.systemDefault()));
    }

    /**
     * Set the store time of the first message that a new group gets with
     * {@link ConsumeFromWhere#CONSUME_FROM_TIMESTAMP}.
     *
     * @param consumeTimestamp local time as yyyyMMddHHmmss.
     */
    public void setConsumeTimestamp(final String consumeTimestamp)
    {
        this.consumeTimestamp = consumeTimestamp;
    }

    public AllocateMessageQueueStrategy getAllocateMessageQueueStrategy()
    {
        return allocateMessageQueueStrategy;
    }

    /**
     * Set how the queues are divided among the members of the group. All members must use the same strategy.
     */
    public void setAllocateMessageQueueStrategy(final AllocateMessageQueueStrategy allocateMessageQueueStrategy)
    {
        this.allocateMessageQueueStrategy = allocateMessageQueueStrategy;
    }

    public MessageQueueListener getMessageQueueListener()
    {
        return messageQueueListener;
    }

    /**
     * Set the listener for the queues of subscribed topics that this member reads.
     *
     * @param messageQueueListener null for none.
     */
    public void setMessageQueueListener(final MessageQueueListener messageQueueListener)
    {
        this.messageQueueListener = messageQueueListener;
    }

    public int getPullThresholdForQueue()
    {
        return pullThresholdForQueue;
    }

    /**
     * Set how many decoded messages of one queue the consumer may cache. In addition, the broker sends further messages
     * in advance, which the consumer buffers without decoding them. That buffer is limited to 1 KiB times this number,
     * but is at least 64 KiB.
     *
     * @param pullThresholdForQueue 1 to 65,535.
     */
    public void setPullThresholdForQueue(final int pullThresholdForQueue)
    {
        this.pullThresholdForQueue = pullThresholdForQueue;
    }

    public int getPullThresholdSizeForQueue()
    {
        return pullThresholdSizeForQueue;
    }

    /**
     * Set the largest length of the cached messages of a queue, with their bodies decompressed.
     *
     * @param pullThresholdSizeForQueue MiB, 1 to 1,024.
     */
    public void setPullThresholdSizeForQueue(final int pullThresholdSizeForQueue)
    {
        this.pullThresholdSizeForQueue = pullThresholdSizeForQueue;
    }

    public int getPullBatchSize()
    {
        return pullBatchSize;
    }

    /**
     * Set the pull batch size. It is the largest number of messages that one poll returns, and that a queue delivers in
     * one pull interval. A push consumer also commits the offset of a queue after that many consumed messages.
     *
     * @param pullBatchSize 1 to 1,024.
     */
    public void setPullBatchSize(final int pullBatchSize)
    {
        this.pullBatchSize = pullBatchSize;
    }

    public long getAwaitTerminationMillisWhenShutdown()
    {
        return awaitTerminationMillisWhenShutdown;
    }

    /**
     * Set how long a shutdown, or the hand-over of a queue to another member, waits for messages that are being
     * consumed. Messages that are not finished by then are delivered again.
     *
     * @param awaitTerminationMillisWhenShutdown milliseconds.
     */
    public void setAwaitTerminationMillisWhenShutdown(final long awaitTerminationMillisWhenShutdown)
    {
        this.awaitTerminationMillisWhenShutdown = awaitTerminationMillisWhenShutdown;
    }

    /**
     * Register a hook that runs before and after each call of the message listener. In a pull consumer it runs for each
     * pull or poll that returns messages.
     */
    public void registerConsumeMessageHook(final ConsumeMessageHook hook)
    {
        hooks.updateAndGet((current) -> current.with(hook));
    }

    /** Prepare the consume hooks, and start the message trace if it is enabled. */
    final void startHooks(final PerigeeClient client)
    {
        epochClock = client.context().epochClock();
        trace = MessageTrace.start(this, client);
        hooks.updateAndGet((current) -> current.withTrace(trace));
    }

    /** Close the message trace, if there is one. This must happen before the client is closed. */
    final void closeTrace()
    {
        if (null != trace)
        {
            trace.close();
        }
    }

    final boolean hasHooks()
    {
        return ConsumeHooks.NONE != hooks.get();
    }

    /** Call the listener with the registered hooks before and after it; see {@link ConsumeHooks#around}. */
    final <S extends Enum<S>> S callWithHooks(
        final MessageQueue queue,
        final List<MessageExt> messages,
        final Supplier<S> listener,
        final S failed,
        final long timeoutMs)
    {
        final ConsumeMessageContext context = new ConsumeMessageContext();
        context.setConsumerGroup(consumerGroup);
        context.setNamespace(getNamespace());
        context.setMq(queue);
        context.setMsgList(messages);
        return hooks.get().around(context, listener, failed, timeoutMs, epochClock);
    }

    /** Run the consume hooks for the messages that a pull or poll returns, which all belong to one queue. */
    final List<MessageExt> onPulled(final List<MessageExt> messages)
    {
        if (hasHooks() && !messages.isEmpty())
        {
            final MessageExt first = messages.get(0);
            callWithHooks(new MessageQueue(first.getTopic(), first.getBrokerName(), first.getQueueId()),
                Collections.unmodifiableList(messages), () -> ConsumeConcurrentlyStatus.CONSUME_SUCCESS,
                ConsumeConcurrentlyStatus.RECONSUME_LATER, Long.MAX_VALUE);
        }
        return messages;
    }

    public WatchListener getWatchListener()
    {
        return watchListener;
    }

    /**
     * Set the listener for changes of the consumer's {@linkplain MessageSelector#byKeys key filter}. It is called when
     * an added key pattern takes effect, or is refused.
     *
     * @param watchListener null for none.
     */
    public void setWatchListener(final WatchListener watchListener)
    {
        this.watchListener = watchListener;
    }

    /** The view of this consumer's settings that the internal classes read. */
    abstract ConsumerOptions options();

    final boolean isBroadcasting()
    {
        return MessageModel.BROADCASTING == messageModel;
    }

    /**
     * Create the consumer's client. A broadcasting consumer keeps the same client id across restarts, because its
     * offsets are stored under that id.
     */
    final PerigeeClient connect() throws MQClientException
    {
        if (!isBroadcasting())
        {
            changeInstanceNameToPID();
        }
        return connect((context) -> context.maxMessageLengthBytes(MAX_MESSAGE_BYTES)
            .set(ClientContext.COMMIT_INTERVAL, MIN_COMMIT_PAUSE_NS));
    }

    final long consumeTimestampMs()
    {
        return null == consumeTimestamp ? defaultTimestampMs :
            LocalDateTime.parse(consumeTimestamp, TIMESTAMP_FORMAT)
                .atZone(ZoneId.systemDefault()).toInstant().toEpochMilli();
    }

    void checkSettings() throws MQClientException
    {
        Validators.checkGroup(consumerGroup);
        Validators.checkGroup(checkedNamespace().qualify(consumerGroup));
        checkTraceTopic();
        if (DEFAULT_CONSUMER_GROUP.equals(consumerGroup))
        {
            throw new MQClientException("consumerGroup can not equal " + consumerGroup +
                ", please specify another one.", null);
        }
        if (null == messageModel || null == consumeFromWhere || null == allocateMessageQueueStrategy)
        {
            throw new MQClientException((null == messageModel ? "messageModel" :
                null == consumeFromWhere ? "consumeFromWhere" : "allocateMessageQueueStrategy") + " is null", null);
        }
        try
        {
            consumeTimestampMs();
        }
        catch (final DateTimeParseException ex)
        {
            throw new MQClientException("consumeTimestamp is invalid, the valid format is yyyyMMddHHmmss, but " +
                "received " + consumeTimestamp, ex);
        }
        checkRange("pullThresholdForQueue", pullThresholdForQueue, 1, 65_535);
        checkRange("pullThresholdSizeForQueue", pullThresholdSizeForQueue, 1, 1024);
        checkRange("pullBatchSize", pullBatchSize, 1, 1024);
        checkRange("persistConsumerOffsetInterval", getPersistConsumerOffsetInterval(), 1, 3_600_000);
    }

    /**
     * Gives the internal classes access to the consumer's settings, so that their accessors need not be part of the
     * public API.
     */
    class Options implements ConsumerOptions
    {
        @Override
        public String getConsumerGroup()
        {
            return ConsumerSettings.this.getConsumerGroup();
        }

        @Override
        public WatchListener watchListener()
        {
            return watchListener;
        }

        @Override
        public Namespace namespace()
        {
            return new Namespace(Objects.requireNonNullElse(getNamespace(), ""));
        }

        @Override
        public boolean isBroadcasting()
        {
            return ConsumerSettings.this.isBroadcasting();
        }

        @Override
        public String buildMQClientId()
        {
            return ConsumerSettings.this.buildMQClientId();
        }

        @Override
        public ConsumeFromWhere getConsumeFromWhere()
        {
            return ConsumerSettings.this.getConsumeFromWhere();
        }

        @Override
        public long consumeTimestampMs()
        {
            return ConsumerSettings.this.consumeTimestampMs();
        }

        @Override
        public AllocateMessageQueueStrategy getAllocateMessageQueueStrategy()
        {
            return ConsumerSettings.this.getAllocateMessageQueueStrategy();
        }

        @Override
        public MessageQueueListener getMessageQueueListener()
        {
            return ConsumerSettings.this.getMessageQueueListener();
        }

        @Override
        public int getPullBatchSize()
        {
            return ConsumerSettings.this.getPullBatchSize();
        }

        @Override
        public int getPullThresholdForQueue()
        {
            return ConsumerSettings.this.getPullThresholdForQueue();
        }

        @Override
        public int getPullThresholdSizeForQueue()
        {
            return ConsumerSettings.this.getPullThresholdSizeForQueue();
        }

        @Override
        public int getPersistConsumerOffsetInterval()
        {
            return ConsumerSettings.this.getPersistConsumerOffsetInterval();
        }

        @Override
        public int getMqClientApiTimeout()
        {
            return ConsumerSettings.this.getMqClientApiTimeout();
        }

        @Override
        public long getAwaitTerminationMillisWhenShutdown()
        {
            return ConsumerSettings.this.getAwaitTerminationMillisWhenShutdown();
        }
    }
}
