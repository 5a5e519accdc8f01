package io.perigee.client.consumer;

import io.perigee.client.MessageHandler;
import io.perigee.client.PerigeeException;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.SubscriptionListener;
import io.perigee.client.common.MessageReader;
import io.perigee.common.message.MessageAccessor;
import io.perigee.common.message.MessageClientExt;
import io.perigee.common.message.MessageConst;
import io.perigee.common.message.MessageQueue;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.NanoClock;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Consumes from one broker: owns the subscriber, copies messages for the listener, returns credit for consumed
 * messages, and commits offsets from time to time. It never waits, except for the last commits when it closes. Belongs
 * to the I/O thread.
 */
final class BrokerConsumer implements MessageHandler, SubscriptionListener
{
    /** An offset that is not known. */
    static final long UNKNOWN = -1;

    private final Subscriber subscriber;
    private final MessageDispatcher dispatcher;
    private final NanoClock clock;
    private final ConsumerLog log;
    private final int batchMaxSize;
    private final int pollLimit;
    private final int maxCached;
    private final int maxSpan;
    private final int commitBatchSize;
    private final long commitIntervalNs;
    private final long handOverTimeoutNs;
    private final Map<String, SubscriptionExpression> subscription;
    private final MessageReader reader = new MessageReader();
    private final Long2ObjectHashMap<QueueWindow> windows = new Long2ObjectHashMap<>();
    /** Their messages take credit until the dispatcher has abandoned them. */
    private final List<QueueWindow> droppedWindows = new ArrayList<>();
    private final FailedMessages failedMessages;
    /** Where a broadcasting consumer stores its offsets; null if the broker does it for the group. */
    private final LocalOffsets localOffsets;
    private List<CachedMessage> batch = new ArrayList<>();
    private QueueWindow batchWindow;
    private long nextCommitNs;
    private boolean isSuspended;
    private boolean isLeaving;
    private boolean isResumed;

    BrokerConsumer(
        final ConsumerSettings settings,
        final Map<String, SubscriptionExpression> subscription,
        final Function<SubscriptionListener, Subscriber> subscribers,
        final MessageDispatcher dispatcher,
        final LocalOffsets localOffsets,
        final NanoClock clock)
    {
        this.subscription = new HashMap<>(subscription);
        this.dispatcher = dispatcher;
        this.clock = clock;
        this.log = new ConsumerLog(settings.getConsumerGroup());
        this.batchMaxSize = settings.dispatchLimit();
        this.pollLimit = settings.getPullBatchSize();
        this.maxCached = settings.getPullThresholdForQueue();
        this.maxSpan = settings.maxSpan();
        this.commitBatchSize = settings.commitBatchSize();
        this.commitIntervalNs = TimeUnit.MILLISECONDS.toNanos(settings.getPersistConsumerOffsetInterval());
        this.handOverTimeoutNs = TimeUnit.MILLISECONDS.toNanos(settings.getAwaitTerminationMillisWhenShutdown());
        this.failedMessages = new FailedMessages(log, settings.maxReconsumeCount(), settings.isBroadcasting());
        this.localOffsets = localOffsets;
        this.isResumed = null == localOffsets;
        this.nextCommitNs = clock.nanoTime();
        this.subscriber = subscribers.apply(this);
    }

    int doWork()
    {
        int workCount;
        try
        {
            final boolean isReady = isResumed && !isSuspended && !isLeaving && !dispatcher.isFull();
            workCount = subscriber.poll(this, isReady ? pollLimit : 0);
        }
        finally
        {
            submitBatch();
        }
        workCount += failedMessages.send(subscriber) + returnRoom();
        final long nowNs = clock.nanoTime();
        if (nowNs - nextCommitNs >= 0)
        {
            nextCommitNs = nowNs + commitIntervalNs;
            commit();
            log.onFault(subscriber.fault());
            log.reportStarts();
        }
        return workCount;
    }

    /**
     * Begin no more calls of the listener.
     *
     * @return whether those that run have ended, or take too long: {@link #close()} commits what they have done.
     */
    boolean tryDrain()
    {
        isLeaving = true;
        boolean isDrained = true;
        for (final QueueWindow window : windows.values())
        {
            isDrained &= tryDrain(window);
        }
        return isDrained;
    }

    /** Running calls of the listener are awaited, but not for ever: what they do not finish in time comes again. */
    private boolean tryDrain(final QueueWindow window)
    {
        final long nowNs = clock.nanoTime();
        window.drop(nowNs);
        return !window.isConsuming() || nowNs - window.droppedNs() >= handOverTimeoutNs;
    }

    /** Commit, and end. What the listener has not got yet is not consumed any more. */
    void close()
    {
        final long startNs = clock.nanoTime();
        while ((failedMessages.send(subscriber) > 0 || failedMessages.areSent()) &&
            clock.nanoTime() - startNs < handOverTimeoutNs)
        {
            // Otherwise the failed messages would come once more than they should.
            subscriber.poll(this, 0);
        }
        commit();
        dropWindows((window) -> true);
        subscriber.close();
    }

    /**
     * Continue at another offset of a queue.
     *
     * @return false as long as the queue is not known.
     */
    boolean seek(final MessageQueue queue, final long queueOffset)
    {
        if (queue.getQueueId() >= subscriber.queueCount(queue.getTopic()))
        {
            return false;
        }
        commit();
        dispatcher.onSeek(queue);
        subscriber.seek(subscriber.topicId(queue.getTopic()), queue.getQueueId(), queueOffset);
        restart(queue);
        return true;
    }

    /** Commit, and have the broker store that at once. */
    void flush()
    {
        commit();
        subscriber.flushCommits();
    }

    /** The queues that it consumes, each with the offset of the first message that is not done. */
    Map<MessageQueue, Long> positions()
    {
        final Map<MessageQueue, Long> positions = new HashMap<>();
        windows.values().forEach((window) -> positions.put(window.queue(), position(window)));
        return positions;
    }

    /** Offset of the first message of a queue that is not done; {@link #UNKNOWN} if the queue is not consumed. */
    long position(final MessageQueue queue)
    {
        final QueueWindow window = windows.get(key(subscriber.topicId(queue.getTopic()), queue.getQueueId()));
        return null == window ? UNKNOWN : position(window);
    }

    /** Offset that was committed last in a queue; {@link #UNKNOWN} if none was. */
    long committed(final MessageQueue queue)
    {
        final QueueWindow window = windows.get(key(subscriber.topicId(queue.getTopic()), queue.getQueueId()));
        return null == window ? UNKNOWN : window.committedOffset();
    }

    /** The topics that it consumes. */
    Set<String> topics()
    {
        return subscription.keySet();
    }

    @Override
    public void onMessage(final RecordView view)
    {
        final String topic = subscriber.topic(view.topicId());
        final QueueWindow window = window(topic, view.topicId(), view.queueId());
        final MessageClientExt message = reader.read(view, topic, subscriber.broker());
        final long maxOffset = Math.max(subscriber.maxOffset(view.topicId(), view.queueId()), view.queueOffset() + 1);
        MessageAccessor.putProperty(message, MessageConst.PROPERTY_MAX_OFFSET, Long.toString(maxOffset));
        final String originalTopic = message.getProperty(MessageConst.PROPERTY_RETRY_TOPIC);
        if (null != originalTopic && topic.startsWith(Subscription.RETRY_TOPIC_PREFIX))
        {
            message.setTopic(originalTopic);
        }
        final SubscriptionExpression expression = subscription.get(topic);
        if (null != expression && !expression.accepts(message.getTags(), view.tagHash()))
        {
            window.skipped(view.length());
            return;
        }

        if (batchWindow != window || batch.size() >= batchMaxSize)
        {
            submitBatch();
        }
        final CachedMessage cached =
            new CachedMessage(message, view.queueOffset(), view.length(), subscriber.deferHandled(view.position()));
        window.add(cached);
        batchWindow = window;
        batch.add(cached);
    }

    @Override
    public void onOffsetMoved(
        final String topic, final int queueId, final long fromOffset, final long toOffset, final ErrorCode code)
    {
        final MessageQueue queue = queue(topic, queueId);
        log.onOffsetMoved(queue, fromOffset, toOffset, code);
        if (ErrorCode.OFFSET_TOO_SMALL != code)
        {
            dispatcher.onMoved(queue);
            restart(queue);
        }
    }

    @Override
    public void onQueueAcquired(final String topic, final int queueId)
    {
        window(topic, subscriber.topicId(topic), queueId);
    }

    @Override
    public void onGroupStarted(
        final String topic, final int queueId, final long queueOffset, final long olderCount)
    {
        log.onGroupStarted(queue(topic, queueId), olderCount);
    }

    @Override
    public boolean onQueueWanted(final String topic, final int queueId)
    {
        final int topicId = subscriber.topicId(topic);
        final QueueWindow window = windows.get(key(topicId, queueId));
        if (null != window)
        {
            if (!tryDrain(window))
            {
                return false;
            }
            subscriber.commit(topicId, queueId, commitOffset(window));
            dropWindows((other) -> other == window);
        }
        return true;
    }

    @Override
    public void onQueueLost(final String topic, final int queueId)
    {
        final MessageQueue queue = queue(topic, queueId);
        log.onQueueLost(queue);
        dropWindows((window) -> queue.equals(window.queue()));
    }

    /** The queue continues at another offset. */
    private void restart(final MessageQueue queue)
    {
        dropWindows((window) -> queue.equals(window.queue()));
        window(queue.getTopic(), subscriber.topicId(queue.getTopic()), queue.getQueueId());
    }

    /** Drop the messages of these queues that are not consumed yet. */
    private void dropWindows(final Predicate<QueueWindow> isOver)
    {
        submitBatch();
        for (final QueueWindow window : windows.values().stream().filter(isOver).toList())
        {
            windows.remove(key(window.topicId(), window.queue().getQueueId()));
            window.drop(clock.nanoTime());
            dispatcher.onDropped(window);
            droppedWindows.add(window);
        }
    }

    /** In another log of the broker, topics may have other ids and fewer queues. */
    private boolean isCurrent(final QueueWindow window)
    {
        return window.topicId() == subscriber.topicId(window.queue().getTopic());
    }

    @Override
    public void onMessageDamaged(
        final String topic, final int queueId, final long queueOffset, final long position, final String file)
    {
        log.onMessageDamaged(queue(topic, queueId), queueOffset, position, file);
    }

    @Override
    public void onSentBack(final long position, final ErrorCode code)
    {
        failedMessages.onAnswer(position, code);
    }

    @Override
    public void onConnected()
    {
        log.onConnected();
        dropWindows((window) ->
            !isCurrent(window) || window.queue().getQueueId() >= subscriber.queueCount(window.queue().getTopic()));
        if (null != localOffsets)
        {
            subscription.keySet().forEach(this::resume);
            isResumed = true;
        }
    }

    /** Continue in all queues of a topic that are not consumed yet. */
    private void resume(final String topic)
    {
        final int topicId = subscriber.topicId(topic);
        for (int queueId = 0; queueId < subscriber.queueCount(topic); queueId++)
        {
            if (!windows.containsKey(key(topicId, queueId)))
            {
                localOffsets.resume(subscriber, queue(topic, queueId));
                window(topic, topicId, queueId);
            }
        }
    }

    @Override
    public void onDisconnected(final ErrorCode code, final String explanation)
    {
        log.onDisconnected(code, explanation);
    }

    @Override
    public void onSessionEndExplained(final ErrorCode code)
    {
        log.onSessionEndExplained(code);
    }

    /** Whether the broker is not connected yet, and more time may help. */
    boolean isConnecting()
    {
        return !subscriber.isConnected() && !PerigeeException.isFinal(subscriber.fault());
    }

    /** Called by the thread that starts the consumer, before the I/O thread starts. */
    void awaitConnected(final Duration timeout)
    {
        log.isStarting(true);
        try
        {
            subscriber.awaitConnected(timeout);
        }
        catch (final PerigeeException ex)
        {
            if (ErrorCode.TOPIC_NOT_FOUND != ex.code() && ErrorCode.SUBSCRIPTION_DIFFERS != ex.code())
            {
                throw ex;
            }
            // As in RocketMQ, consuming starts when the topic is created; and when members with another subscription,
            // which an update of the application may have changed, have left.
            log.onRefused(ex);
        }
        finally
        {
            log.isStarting(false);
        }
    }

    void suspend(final boolean isToBeSuspended)
    {
        isSuspended = isToBeSuspended;
    }

    private QueueWindow window(final String topic, final int topicId, final int queueId)
    {
        final long key = key(topicId, queueId);
        QueueWindow window = windows.get(key);
        if (null == window)
        {
            window = new QueueWindow(queue(topic, queueId), topicId, subscriber::hasLease, failedMessages::add);
            windows.put(key, window);
        }
        return window;
    }

    private void submitBatch()
    {
        if (!batch.isEmpty())
        {
            dispatcher.submit(batchWindow, batch);
            batch = new ArrayList<>();
        }
        batchWindow = null;
    }

    private int returnRoom()
    {
        int workCount = 0;
        for (final QueueWindow window : windows.values())
        {
            if (returnRoom(window, maxCached, maxSpan))
            {
                commit(window, commitBatchSize);
                workCount++;
            }
        }
        if (!droppedWindows.isEmpty())
        {
            droppedWindows.removeIf((window) ->
            {
                // Counted first: the last message may end at any time, and its credit must not be left.
                final boolean isEmpty = 0 == window.cachedCount();
                returnRoom(window, Integer.MAX_VALUE, Integer.MAX_VALUE);
                return isEmpty;
            });
        }
        return workCount;
    }

    private boolean returnRoom(final QueueWindow window, final int maxCount, final int span)
    {
        final int room = window.takeRoom(maxCount, span);
        if (room > 0)
        {
            // In another log the topic may have another id.
            subscriber.returnCredit(subscriber.topicId(window.queue().getTopic()), window.queue().getQueueId(), room);
        }
        return room > 0;
    }

    /** Commit all changed offsets, also of queues without a consumed message: they keep the start of the group. */
    void commit()
    {
        windows.values().forEach((window) -> commit(window, 1));
    }

    private void commit(final QueueWindow window, final int minDistance)
    {
        final long offset = commitOffset(window);
        if (offset >= 0 && Math.abs(offset - window.committedOffset()) >= minDistance && isCurrent(window) &&
            tryCommit(window, offset))
        {
            window.committedOffset(offset);
        }
    }

    private boolean tryCommit(final QueueWindow window, final long offset)
    {
        return null == localOffsets ? subscriber.commit(window.topicId(), window.queue().getQueueId(), offset) :
            localOffsets.put(subscriber, window, offset);
    }

    private long commitOffset(final QueueWindow window)
    {
        return dispatcher.commitOffset(window.queue(), position(window));
    }

    /** Offset of the first message that is not done. */
    private long position(final QueueWindow window)
    {
        return window.commitOffset(subscriber.nextOffset(window.topicId(), window.queue().getQueueId()));
    }

    private MessageQueue queue(final String topic, final int queueId)
    {
        return new MessageQueue(topic, subscriber.broker().name(), queueId);
    }

    private static long key(final int topicId, final int queueId)
    {
        return (long)topicId << Integer.SIZE | queueId;
    }
}
