package io.perigee.client.internal.classic.consumer;

import io.perigee.client.MessageHandler;
import io.perigee.client.Subscriber;
import io.perigee.client.internal.classic.consumer.dispatch.CachedMessage;
import io.perigee.client.internal.classic.consumer.dispatch.FailedMessage;
import io.perigee.client.internal.classic.consumer.dispatch.MessageDispatcher;
import io.perigee.client.internal.classic.consumer.dispatch.QueueWindow;
import io.perigee.common.message.MessageQueue;
import io.perigee.journal.record.RecordView;
import org.agrona.collections.ArrayListUtil;
import org.agrona.collections.Long2ObjectHashMap;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/**
 * The queues that a consumer reads at one broker. Belongs to the I/O thread, which calls these steps in each cycle:
 * <ol>
 * <li>{@link #poll} copies each record of the subscriber into the {@link QueueIntake} of its queue.</li>
 * <li>{@link #handOver()} gives the dispatcher a <i>run</i> of each queue: the messages that the limits admit.</li>
 * <li>{@link #returnRoom} returns the credit of the messages that are done, so that the broker sends more.</li>
 * </ol>
 */
final class BrokerQueues
{
    /** Records that a cycle takes from the subscriber, and hands over for each queue. */
    static final int RUN_LIMIT = 256;

    private final ConsumerOptions settings;
    private final ConsumerLog log;
    private final Subscriber subscriber;
    private final MessageDispatcher dispatcher;
    private final CacheLimits limits;
    private final Consumer<FailedMessage> failedMessages;
    /** Selects the topics whose added keys start at the offsets of the application. */
    private final Predicate<String> mayBeReread;
    private final int batchMaxSize;
    private final int runLimit;
    private final MessageHandler handler = this::copyIntoQueue;
    private final QueueReader reader;
    private final List<CachedMessage> run = new ArrayList<>();
    private final Long2ObjectHashMap<QueueIntake> intakes = new Long2ObjectHashMap<>();
    /** Also dropped queues: their messages take credit until the dispatcher has abandoned them. */
    private final ArrayList<QueueIntake> active = new ArrayList<>();
    /** Calls that report the end of a queue. The records of its successor wait for them. */
    private final Map<MessageQueue, SnapshotMark> endMarks = new TreeMap<>();
    /** The queue of the last record of this poll; null if it has to be looked up. */
    private QueueIntake arriving;
    private ToIntFunction<QueueWindow> admission = (window) -> Integer.MAX_VALUE;
    private long nowNs;

    BrokerQueues(
        final ConsumerOptions settings,
        final Subscriber subscriber,
        final MessageDispatcher dispatcher,
        final CacheLimits limits,
        final ConsumerLog log,
        final Consumer<FailedMessage> failedMessages,
        final Predicate<String> mayBeReread)
    {
        this.mayBeReread = mayBeReread;
        this.settings = settings;
        this.log = log;
        this.reader = new QueueReader(settings.namespace());
        this.subscriber = subscriber;
        this.dispatcher = dispatcher;
        this.limits = limits;
        this.failedMessages = failedMessages;
        this.batchMaxSize = settings.dispatchLimit();
        this.runLimit = Math.max(1, RUN_LIMIT / batchMaxSize) * batchMaxSize;
    }

    /** Set a further limit for the next run of a queue. */
    void admission(final ToIntFunction<QueueWindow> limitOfRun)
    {
        admission = limitOfRun;
    }

    /**
     * Poll the subscriber. Its records wait for {@link #handOver()}.
     *
     * @param limit of the records to take from it.
     */
    int poll(final int limit, final long newNowNs)
    {
        nowNs = newNowNs;
        arriving = null;
        return subscriber.poll(handler, limit);
    }

    /** Give the dispatcher a run of each queue, as far as the limits allow; returns the number of messages. */
    int handOver()
    {
        if (!endMarks.isEmpty())
        {
            endMarks.entrySet().removeIf((end) -> !dispatcher.isHeld(end.getKey()) && end.getValue().tryPass());
        }

        int count = 0;
        for (int i = 0; i < active.size(); i++)
        {
            final QueueIntake intake = active.get(i);
            count += intake.isHolding() && isOpen(intake) ? handOver(intake) : 0;
        }
        return count;
    }

    /**
     * Return the credit of messages that are done.
     *
     * @param onProgress called for each queue with messages that are done since the last call.
     */
    int returnRoom(final Consumer<QueueIntake> onProgress)
    {
        int workCount = 0;
        for (int i = active.size() - 1; i >= 0; i--)
        {
            final QueueIntake intake = active.get(i);
            final QueueWindow window = intake.window();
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

    private void copyIntoQueue(final RecordView view)
    {
        final int topicId = view.topicId();
        final int queueId = view.queueId();
        if (null == arriving || arriving.window().topicId() != topicId ||
            arriving.window().queue().getQueueId() != queueId)
        {
            arriving = open(subscriber.topic(topicId), topicId, queueId);
            activate(arriving);
        }
        arriving.hold(view, subscriber, reader);
    }

    /** Call a listener between the messages of a queue that have arrived and the later ones. */
    void mark(final String topic, final int queueId, final long queueOffset, final Consumer<MessageQueue> listener)
    {
        final QueueIntake intake = open(topic, subscriber.topicId(topic), queueId);
        final QueueWindow window = intake.window();
        activate(intake);
        intake.hold(new SnapshotMark(window, dispatcher, () -> listener.accept(window.queue())), queueOffset);
    }

    /** Call a listener for a queue that has ended. */
    void markEnd(final MessageQueue queue, final Runnable listener)
    {
        endMarks.putIfAbsent(
            queue, new SnapshotMark(new QueueWindow(queue, 0, () -> true, failedMessages), dispatcher, listener));
    }

    /** The topic of a dropped queue was deleted: its credit must not go to a new topic of that name. */
    void onDeleted(final MessageQueue queue)
    {
        final List<QueueIntake> ended = active.stream().filter((it) -> queue.equals(it.window().queue())).toList();
        ended.forEach(QueueIntake::close);
        active.removeAll(ended);
        dispatcher.onDeleted(queue);
    }

    /** Add patterns to the watch list of a topic, from the offsets of the application on. */
    void watch(final String topic, final String[] patterns)
    {
        if (patterns.length > 0)
        {
            intakes.values().stream().filter((it) -> topic.equals(it.window().queue().getTopic()))
                .filter((it) -> isCurrent(it.window())).forEach((it) -> it.rewind(subscriber, dispatcher.isOrderly()));
            subscriber.watch(topic, patterns);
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
        if (null != intake && !intake.window().queue().getTopic().equals(topic))
        {
            drop((window) -> !isCurrent(window));
            intake = intakes.get(key);
        }
        if (null == intake)
        {
            final QueueWindow window = new QueueWindow(
                new MessageQueue(topic, subscriber.broker().name(), queueId), topicId, subscriber::hasLease,
                failedMessages);
            intake = new QueueIntake(window, settings, limits.join(topic), log, mayBeReread.test(topic));
            intakes.put(key, intake);
        }
        return intake;
    }

    /** Drop the messages of these queues that are not consumed yet. */
    void drop(final Predicate<QueueWindow> isOver)
    {
        intakes.values().stream().filter((it) -> isOver.test(it.window())).toList().forEach(this::dropQueue);
    }

    /** Drop the messages of one queue that are not consumed yet, without a visit to all other queues. */
    void dropQueue(final QueueIntake intake)
    {
        final QueueWindow window = intake.window();
        arriving = null;
        intakes.remove(key(window.topicId(), window.queue().getQueueId()));
        intake.drop(nowNs);
        dispatcher.onDropped(window);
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

    /** In another log of the broker, topics may have other ids and fewer queues. */
    boolean isCurrent(final QueueWindow window)
    {
        return window.topicId() == subscriber.topicId(window.queue().getTopic());
    }

    long commitOffset(final QueueIntake intake)
    {
        return dispatcher.commitOffset(intake.window().queue(), position(intake));
    }

    private void activate(final QueueIntake intake)
    {
        if (!intake.isActive())
        {
            intake.isActive(true);
            active.add(intake);
        }
    }

    /** Whether the application may get the next records of a queue now. */
    private boolean isOpen(final QueueIntake intake)
    {
        final QueueWindow window = intake.window();
        return !window.isDropped() && !dispatcher.isHeld(window.queue()) && !endMarks.containsKey(window.queue()) &&
            window.unsentCalls().isEmpty();
    }

    private int handOver(final QueueIntake intake)
    {
        try
        {
            reader.begin(subscriber, intake.window());
            intake.admit(reader, run, Math.min(runLimit, admission.applyAsInt(intake.window())), nowNs);
            return run.size();
        }
        finally
        {
            submitRun(intake.window());
        }
    }

    private void submitRun(final QueueWindow window)
    {
        try
        {
            if (!run.isEmpty())
            {
                if (dispatcher.needsPositions())
                {
                    window.readPosition(subscriber.position(window.topicId(), window.queue().getQueueId()));
                }
                dispatcher.submitRun(window, run, batchMaxSize);
            }
        }
        finally
        {
            run.clear();
        }
    }

    private static long key(final int topicId, final int queueId)
    {
        return (long)topicId << Integer.SIZE | queueId;
    }
}
