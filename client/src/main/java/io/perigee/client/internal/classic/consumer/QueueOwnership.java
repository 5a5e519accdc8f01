package io.perigee.client.internal.classic.consumer;

import io.perigee.client.PerigeeException;
import io.perigee.client.Publisher;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.SubscriptionListener;
import io.perigee.client.consumer.SnapshotListener;
import io.perigee.client.internal.classic.consumer.dispatch.MessageDispatcher;
import io.perigee.client.internal.classic.consumer.dispatch.QueueWindow;
import io.perigee.common.message.MessageQueue;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.WaitingQueue;
import org.agrona.concurrent.NanoClock;

import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Follows which queues a subscriber reads, and where: opens, restarts and drops their caches, hands a queue over when
 * its listener calls have ended, and logs what else the subscriber reports. Belongs to the I/O thread.
 */
final class QueueOwnership implements SubscriptionListener
{
    final Subscriber subscriber;
    final BrokerQueues queues;
    final ConsumerLog log;
    final FailedMessages failedMessages;
    final long handOverTimeoutNs;

    private final Map<String, SubscriptionExpression> topics;
    private final String retryTopic;
    /** Null for none. */
    private final SnapshotListener snapshots;
    private final MessageDispatcher dispatcher;
    private final LocalOffsets localOffsets;
    private final NanoClock clock;
    private final boolean makesSteps;
    private boolean isResumed;
    private boolean isClosed;

    /**
     * @param localOffsets of a broadcasting consumer, else null.
     */
    QueueOwnership(
        final ConsumerOptions settings,
        final Map<String, SubscriptionExpression> topics,
        final Function<SubscriptionListener, Subscriber> subscribers,
        final Supplier<Publisher> deadLetters,
        final MessageDispatcher dispatcher,
        final CacheLimits limits,
        final LocalOffsets localOffsets,
        final NanoClock clock)
    {
        this.topics = topics;
        this.retryTopic = Subscription.RETRY_TOPIC_PREFIX + settings.getConsumerGroup();
        this.snapshots = settings.snapshotListener();
        this.dispatcher = dispatcher;
        this.localOffsets = localOffsets;
        this.clock = clock;
        this.makesSteps = settings.makesSteps();
        this.log = new ConsumerLog(settings.getConsumerGroup());
        this.handOverTimeoutNs = TimeUnit.MILLISECONDS.toNanos(settings.getAwaitTerminationMillisWhenShutdown());
        this.failedMessages = new FailedMessages(log, new DeadLetterCopies(deadLetters, settings.namespace(), log),
            settings.maxReconsumeCount(), settings.isBroadcasting());
        this.isResumed = null == localOffsets;
        this.subscriber = subscribers.apply(this);
        this.queues = new BrokerQueues(settings, subscriber, dispatcher, limits, log, failedMessages::add,
            (topic) -> settings.isBroadcasting() && null != keys(topic) && !readsLastValues(topic));
    }

    /** False until a broadcasting consumer has moved the queues to its stored offsets. */
    boolean isResumed()
    {
        return isResumed;
    }

    /**
     * Running calls of the listener are awaited, but not for ever: what they do not finish in time comes again. An
     * orderly call holds its queue even after that.
     */
    boolean tryDrain(final QueueWindow window)
    {
        final long nowNs = clock.nanoTime();
        window.drop(nowNs);
        dispatcher.onDropped(window);
        return !window.isConsuming() || nowNs - window.droppedNs() >= handOverTimeoutNs;
    }

    /** Whether an orderly call still runs for a queue that was dropped. */
    boolean holdsQueues()
    {
        return null != subscriber.broker() && Stream.concat(topics.keySet().stream(), Stream.of(retryTopic))
            .flatMap((topic) -> IntStream.range(0, subscriber.queueCount(topic)).mapToObj((id) -> queue(topic, id)))
            .anyMatch(dispatcher::isHeld);
    }

    /** The watch list by which it reads a topic; null for none. */
    ConsumerKeys keys(final String topic)
    {
        return topics.containsKey(topic) ? topics.get(topic).keys() : null;
    }

    /** The queue continues at another offset. */
    void restart(final MessageQueue queue)
    {
        queues.drop((window) -> queue.equals(window.queue()));
        open(queue.getTopic(), queue.getQueueId());
    }

    /** Drop all queues, and open no more. */
    void close()
    {
        isClosed = true;
        queues.close();
        failedMessages.close();
    }

    @Override
    public void onOffsetMoved(
        final String topic, final int queueId, final long fromOffset, final long toOffset, final ErrorCode code)
    {
        final MessageQueue queue = queue(topic, queueId);
        log.onOffsetMoved(queue, fromOffset, toOffset, code);
        if (ErrorCode.OFFSET_MOVED == code || ErrorCode.OFFSET_TOO_LARGE == code)
        {
            rereadUnfinished(topic, queueId, toOffset);
        }
        if (ErrorCode.OFFSET_TOO_SMALL != code)
        {
            dispatcher.onMoved(queue);
            restart(queue);
        }
        if (ErrorCode.OFFSET_MOVED == code || ErrorCode.OFFSET_TOO_LARGE == code || ErrorCode.LOG_CHANGED == code)
        {
            dispatcher.onTakenBack(queue, toOffset);
        }
    }

    @Override
    public void onSnapshotStart(final String topic, final int queueId)
    {
        if (null != snapshots && !isClosed)
        {
            queues.mark(topic, queueId, 0, snapshots::onSnapshotStart);
        }
    }

    @Override
    public void onSnapshotEnd(final String topic, final int queueId, final long queueOffset)
    {
        if (null != snapshots && !isClosed)
        {
            queues.mark(topic, queueId, queueOffset, snapshots::onSnapshotEnd);
        }
    }

    @Override
    public void onWatchRefused(final String topic, final String pattern, final ErrorCode code, final String explanation)
    {
        keys(topic).refusals.put(pattern, new PerigeeException(code, explanation));
    }

    @Override
    public void onQueueAcquired(final String topic, final int queueId)
    {
        open(topic, queueId);
    }

    @Override
    public void onGroupStarted(
        final String topic, final int queueId, final long queueOffset, final long olderCount)
    {
        log.onGroupStarted(queue(topic, queueId), queueOffset, olderCount);
    }

    @Override
    public boolean onQueueWanted(final String topic, final int queueId)
    {
        final QueueIntake intake = queues.find(topic, queueId);
        if (null != intake)
        {
            if (!tryDrain(intake.window()) || dispatcher.isHeld(intake.window().queue()))
            {
                return false;
            }
            subscriber.commit(subscriber.topicId(topic), queueId, queues.commitOffset(intake));
            queues.dropQueue(intake);
        }
        return !dispatcher.isHeld(queue(topic, queueId));
    }

    @Override
    public void onQueueLost(final String topic, final int queueId)
    {
        final MessageQueue queue = queue(topic, queueId);
        if (null != queues.find(topic, queueId))
        {
            log.onQueueLost(queue);
        }
        queues.drop((window) -> queue.equals(window.queue()));
    }

    @Override
    public void onQueueEnded(final String topic, final int queueId, final ErrorCode code)
    {
        final MessageQueue queue = queue(topic, queueId);
        final QueueIntake intake = queues.find(topic, queueId);
        final boolean isDeleted = ErrorCode.TOPIC_NOT_FOUND == code;
        if (null != intake)
        {
            log.onQueueEnded(queue, isDeleted);
            final long queueOffset = isDeleted ? 0 : queues.commitOffset(intake);
            if (null != localOffsets && queueOffset >= 0)
            {
                localOffsets.put(subscriber, intake.window(), queueOffset);
            }
            if (null != snapshots && readsLastValues(topic))
            {
                queues.markEnd(queue, () ->
                {
                    snapshots.onSnapshotStart(queue);
                    snapshots.onSnapshotEnd(queue);
                });
            }
        }
        queues.drop((window) -> queue.equals(window.queue()));
        if (isDeleted)
        {
            queues.onDeleted(queue);
        }
    }

    @Override
    public void onQueueRefused(final String topic, final int queueId, final ErrorCode code, final String explanation)
    {
        log.onQueueRefused(queue(topic, queueId), code, explanation);
        if (WaitingQueue.isReason(code))
        {
            dispatcher.onWait(queue(topic, queueId), subscriber.nextOffset(subscriber.topicId(topic), queueId),
                new PerigeeException(code, explanation));
        }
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
        onSentBack(position, code, "");
    }

    @Override
    public void onSentBack(final long position, final ErrorCode code, final String explanation)
    {
        failedMessages.onAnswer(position, code, explanation);
    }

    @Override
    public void onConnected()
    {
        log.onConnected(subscriber.broker().name());
        queues.drop((window) ->
            !queues.isCurrent(window));
        if (null != localOffsets && !isClosed)
        {
            topics.keySet().forEach(this::resume);
            isResumed = true;
        }
    }

    @Override
    public void onDisconnected(final ErrorCode code, final String explanation)
    {
        log.onDisconnected(code, explanation);
        if (makesSteps)
        {
            // Steps end with their session, and the queues continue at the offsets of the group.
            queues.all().stream().map((intake) -> intake.window().queue()).toList().forEach(this::restart);
        }
    }

    @Override
    public void onStale(final ErrorCode code, final String explanation)
    {
        log.onStale(code, explanation);
    }

    @Override
    public void onCurrent()
    {
        log.onCurrent();
    }

    @Override
    public void onSessionEndExplained(final ErrorCode code)
    {
        log.onSessionEndExplained(code);
    }

    /** The queue was cut at an offset, and its cache is dropped. Last values get a new snapshot instead. */
    private void rereadUnfinished(final String topic, final int queueId, final long cutOffset)
    {
        final QueueIntake intake = queues.find(topic, queueId);
        final long queueOffset = null == intake ? cutOffset : intake.position(cutOffset);
        if (queueOffset < cutOffset && !readsLastValues(topic))
        {
            subscriber.seek(subscriber.topicId(topic), queueId, queueOffset);
        }
    }

    private boolean readsLastValues(final String topic)
    {
        return topics.containsKey(topic) && topics.get(topic).readsLastValues();
    }

    /** Continue in all queues of a topic that are not consumed yet. */
    private void resume(final String topic)
    {
        for (int queueId = 0; queueId < subscriber.queueCount(topic); queueId++)
        {
            if (null == queues.find(topic, queueId))
            {
                if (!topics.get(topic).readsLastValues())
                {
                    localOffsets.resume(subscriber, queue(topic, queueId));
                }
                open(topic, queueId);
            }
        }
    }

    /** After the last commits messages are discarded, so that no queue may get a position to commit. */
    private void open(final String topic, final int queueId)
    {
        if (!isClosed)
        {
            queues.open(topic, subscriber.topicId(topic), queueId);
        }
    }

    private MessageQueue queue(final String topic, final int queueId)
    {
        return new MessageQueue(topic, subscriber.broker().name(), queueId);
    }
}
