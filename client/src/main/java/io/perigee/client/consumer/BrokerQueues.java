package io.perigee.client.consumer;

import io.perigee.client.MessageHandler;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.common.MessageReader;
import io.perigee.common.message.MessageAccessor;
import io.perigee.common.message.MessageClientExt;
import io.perigee.common.message.MessageConst;
import io.perigee.common.message.MessageQueue;
import io.perigee.journal.record.RecordView;
import org.agrona.collections.ArrayListUtil;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;
import java.util.Collection;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The queues that a consumer reads at one broker: copies their messages for the dispatcher within the limits, and
 * returns credit for those that are done. Belongs to the I/O thread.
 */
final class BrokerQueues implements MessageHandler
{
    private final ConsumerSettings settings;
    private final Subscriber subscriber;
    private final MessageDispatcher dispatcher;
    private final CacheLimits limits;
    private final Consumer<FailedMessage> failedMessages;
    private final int batchMaxSize;
    private final MessageReader reader = new MessageReader();
    private final DecimalText minOffsetText = new DecimalText();
    private final DecimalText maxOffsetText = new DecimalText();
    private final UnsafeBuffer heldBuffer = new UnsafeBuffer(0, 0);
    private final RecordView heldView = new RecordView();
    private final Long2ObjectHashMap<QueueIntake> intakes = new Long2ObjectHashMap<>();
    /** Also dropped queues: their messages take credit until the dispatcher has abandoned them. */
    private final ArrayList<QueueIntake> active = new ArrayList<>();
    /** The queue of the last message, until its run is submitted. */
    private QueueIntake running;
    private long minOffset;
    private long maxOffset;
    private long nowNs;

    BrokerQueues(
        final ConsumerSettings settings,
        final Subscriber subscriber,
        final MessageDispatcher dispatcher,
        final CacheLimits limits,
        final Consumer<FailedMessage> failedMessages)
    {
        this.settings = settings;
        this.subscriber = subscriber;
        this.dispatcher = dispatcher;
        this.limits = limits;
        this.failedMessages = failedMessages;
        this.batchMaxSize = settings.dispatchLimit();
    }

    /**
     * Poll the subscriber.
     *
     * @param limit of the records to take from it.
     */
    int poll(final int limit, final long newNowNs)
    {
        nowNs = newNowNs;
        try
        {
            return subscriber.poll(this, limit);
        }
        finally
        {
            submitRun();
        }
    }

    /**
     * Return the credit of messages that are done, and use their room.
     *
     * @param isReleasing whether records that wait may become messages.
     * @param onProgress  called for each queue with messages that are done since the last call.
     */
    int returnRoom(final boolean isReleasing, final Consumer<QueueIntake> onProgress)
    {
        int workCount = 0;
        for (int i = active.size() - 1; i >= 0; i--)
        {
            final QueueIntake intake = active.get(i);
            final QueueWindow window = intake.window();
            workCount += isReleasing ? release(intake) : 0;
            // Counted first: the last message may end at any time, and its credit must not be left.
            final boolean isEmpty = 0 == window.cachedCount() && !intake.isHolding();
            final int room = window.takeRoom();
            intake.updateShare();
            if (room > 0)
            {
                // In another log the topic may have another id.
                final MessageQueue queue = window.queue();
                subscriber.returnCredit(subscriber.topicId(queue.getTopic()), queue.getQueueId(), room);
                if (!window.isDropped())
                {
                    onProgress.accept(intake);
                }
                workCount++;
            }
            if (isEmpty)
            {
                intake.isActive(false);
                ArrayListUtil.fastUnorderedRemove(active, i);
            }
        }
        return workCount;
    }

    @Override
    public void onMessage(final RecordView view)
    {
        final boolean isInRun = null != running && running.window().topicId() == view.topicId() &&
            running.window().queue().getQueueId() == view.queueId();
        if (!isInRun)
        {
            submitRun();
        }
        final QueueIntake intake =
            isInRun ? running : open(subscriber.topic(view.topicId()), view.topicId(), view.queueId());
        if (!intake.isActive())
        {
            intake.isActive(true);
            active.add(intake);
        }
        if (intake.tryAdmit(view, nowNs))
        {
            admit(intake, view, subscriber.deferHandled(view.position()));
        }
        else
        {
            intake.hold(view, subscriber.deferHandled(view.position()));
        }
    }

    /** Whether messages are cached, or wait for room. */
    boolean hasMessages()
    {
        return !active.isEmpty();
    }

    Collection<QueueIntake> all()
    {
        return intakes.values();
    }

    /** Null if the queue is not read. */
    QueueIntake find(final String topic, final int queueId)
    {
        return intakes.get(key(subscriber.topicId(topic), queueId));
    }

    /** Read a queue, unless it is read already. */
    QueueIntake open(final String topic, final int topicId, final int queueId)
    {
        final long key = key(topicId, queueId);
        QueueIntake intake = intakes.get(key);
        if (null == intake)
        {
            final QueueWindow window = new QueueWindow(
                new MessageQueue(topic, subscriber.broker().name(), queueId), topicId, subscriber::hasLease,
                failedMessages);
            intake = new QueueIntake(window, settings, limits.join(topic));
            intakes.put(key, intake);
        }
        return intake;
    }

    /** Drop the messages of these queues that are not consumed yet. */
    void drop(final Predicate<QueueWindow> isOver)
    {
        submitRun();
        for (final QueueIntake intake : intakes.values().stream().filter((it) -> isOver.test(it.window())).toList())
        {
            final QueueWindow window = intake.window();
            intakes.remove(key(window.topicId(), window.queue().getQueueId()));
            intake.drop(nowNs);
            dispatcher.onDropped(window);
        }
    }

    /** Drop all queues, and return no more credit. */
    void close()
    {
        drop((window) -> true);
        active.forEach(QueueIntake::close);
        active.clear();
    }

    /** Offset of the first message that is not done. */
    long position(final QueueIntake intake)
    {
        final QueueWindow window = intake.window();
        return intake.position(subscriber.nextOffset(window.topicId(), window.queue().getQueueId()));
    }

    private int release(final QueueIntake intake)
    {
        int count = 0;
        QueueIntake.HeldRecord record;
        while (null != (record = intake.release(nowNs)))
        {
            heldBuffer.wrap(record.bytes());
            admit(intake, heldView.wrap(heldBuffer, 0), record.whenDone());
            count++;
        }
        submitRun();
        return count;
    }

    private void admit(final QueueIntake intake, final RecordView view, final Runnable whenDone)
    {
        if (running != intake)
        {
            submitRun();
            minOffset = Math.max(0, subscriber.minOffset(view.topicId(), view.queueId()));
            maxOffset = subscriber.maxOffset(view.topicId(), view.queueId());
        }
        final MessageClientExt message = read(view, intake.window().queue().getTopic());
        running = intake;
        final int runLength = intake.add(new CachedMessage(message, view.queueOffset(), view.length(), whenDone));
        if (runLength >= settings.getPullBatchSize() && 0 == runLength % batchMaxSize)
        {
            submitRun();
        }
    }

    private MessageClientExt read(final RecordView view, final String topic)
    {
        final MessageClientExt message = reader.read(view, topic, subscriber.broker());
        final long queueOffset = view.queueOffset();
        MessageAccessor.putProperty(
            message, MessageConst.PROPERTY_MIN_OFFSET, minOffsetText.of(Math.min(minOffset, queueOffset)));
        MessageAccessor.putProperty(
            message, MessageConst.PROPERTY_MAX_OFFSET, maxOffsetText.of(Math.max(maxOffset, queueOffset + 1)));
        final String originalTopic = message.getProperty(MessageConst.PROPERTY_RETRY_TOPIC);
        if (null != originalTopic && topic.startsWith(Subscription.RETRY_TOPIC_PREFIX))
        {
            message.setTopic(originalTopic);
        }
        return message;
    }

    private void submitRun()
    {
        final QueueIntake intake = running;
        if (null != intake)
        {
            running = null;
            intake.submitRun(dispatcher, batchMaxSize);
        }
    }

    private static long key(final int topicId, final int queueId)
    {
        return (long)topicId << Integer.SIZE | queueId;
    }
}
