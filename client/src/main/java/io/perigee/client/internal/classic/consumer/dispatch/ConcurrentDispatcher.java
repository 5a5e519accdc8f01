package io.perigee.client.internal.classic.consumer.dispatch;

import io.perigee.client.consumer.listener.ConsumeConcurrentlyContext;
import io.perigee.client.consumer.listener.ConsumeConcurrentlyStatus;
import io.perigee.client.consumer.listener.MessageListenerConcurrently;
import io.perigee.client.internal.classic.message.CommonProperty;
import io.perigee.client.internal.shared.thread.ClientRuntime;
import io.perigee.common.message.MessageExt;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Runs a concurrent listener. A run of messages takes these steps:
 * <ol>
 * <li>The I/O thread divides it into batches, each a task for the {@link ConsumeThreads}.</li>
 * <li>A task calls the listener. It pauses first while the lease of its queue is in doubt.</li>
 * <li>The consumed messages end in their {@link QueueWindow}.</li>
 * <li>Messages that the listener fails on, or does not finish in time, are sent back to the broker, and come again in a
 * retry topic. Those that the broker does not take back are retried here.</li>
 * </ol>
 */
public final class ConcurrentDispatcher implements MessageDispatcher
{
    /** Pause of messages whose queue may not be this member's any more. */
    static final long LEASE_DELAY_MS = 500;

    private static final System.Logger LOGGER = System.getLogger("io.perigee.client");
    /** Pause of messages that the broker does not take back. */
    private static final long REFUSED_DELAY_MS = 5_000;

    private final MessageListenerConcurrently listener;
    private final ConsumeThreads threads;

    public ConcurrentDispatcher(final MessageListenerConcurrently listener, final ConsumeThreads threads)
    {
        this.listener = listener;
        this.threads = threads;
    }

    @Override
    public void submit(final QueueWindow window, final List<CachedMessage> messages)
    {
        submitRun(window, messages, messages.size());
    }

    @Override
    public void submitRun(final QueueWindow window, final List<CachedMessage> run, final int batchMaxSize)
    {
        final Batch[] tasks = new Batch[(run.size() + batchMaxSize - 1) / batchMaxSize];
        for (int i = 0; i < tasks.length; i++)
        {
            tasks[i] = new Batch(window, MessageDispatcher.batchOf(run, i * batchMaxSize, batchMaxSize));
        }
        threads.executeAll(tasks);
    }

    @Override
    public void execute(final Runnable task)
    {
        threads.execute(task);
    }

    @Override
    public int doWork()
    {
        return threads.runDue();
    }

    @Override
    public boolean isDueSoon()
    {
        return threads.isDueSoon();
    }

    @Override
    public void whenConsumed(final Runnable action)
    {
        threads.afterCall(action);
    }

    /**
     * The messages for a listener, with the time of the call. The list cannot be changed.
     */
    static List<MessageExt> forListener(final List<CachedMessage> messages, final String startTimestampMs)
    {
        if (1 == messages.size())
        {
            return Collections.unmodifiableList(Collections.singletonList(stamped(messages.get(0), startTimestampMs)));
        }
        final List<MessageExt> list = new ArrayList<>(messages.size());
        for (final CachedMessage message : messages)
        {
            list.add(stamped(message, startTimestampMs));
        }
        return Collections.unmodifiableList(list);
    }

    private static MessageExt stamped(final CachedMessage message, final String startTimestampMs)
    {
        CommonProperty.CONSUME_START.put(message.message(), startTimestampMs);
        return message.message();
    }

    static void reconsume(final List<CachedMessage> messages)
    {
        for (final CachedMessage message : messages)
        {
            message.message().setReconsumeTimes(message.message().getReconsumeTimes() + 1);
        }
    }

    private void consume(final QueueWindow window, final List<CachedMessage> messages)
    {
        if (window.isDropped())
        {
            window.abandon(messages);
        }
        else if (!window.tryBeginCall())
        {
            threads.executeLater(() -> submit(window, messages), LEASE_DELAY_MS);
        }
        else
        {
            try
            {
                final List<CachedMessage> batch = window.handOut(messages);
                if (!batch.isEmpty())
                {
                    call(window, batch);
                }
            }
            finally
            {
                window.endCall();
            }
        }
    }

    private void call(final QueueWindow window, final List<CachedMessage> messages)
    {
        final ConsumeConcurrentlyContext context = new ConsumeConcurrentlyContext(window.queue());
        final int okCount = consume(messages, context, window);
        if (okCount == messages.size())
        {
            window.done(messages);
            return;
        }
        window.done(messages.subList(0, okCount));
        sendBack(window, messages.subList(okCount, messages.size()), context.getDelayLevelWhenNextConsume());
    }

    private void sendBack(final QueueWindow window, final List<CachedMessage> messages, final int delayLevel)
    {
        for (final CachedMessage message : messages)
        {
            window.sendBack(new FailedMessage(window, message, delayLevel, (isStored) ->
            {
                if (!isStored)
                {
                    threads.executeLater(() -> retry(window, message), REFUSED_DELAY_MS);
                }
            }));
        }
    }

    private void retry(final QueueWindow window, final CachedMessage message)
    {
        // A call that took too long may have succeeded since.
        if (!message.isDone())
        {
            reconsume(List.of(message));
            submit(window, List.of(message));
        }
    }

    private int consume(
        final List<CachedMessage> messages, final ConsumeConcurrentlyContext context, final QueueWindow window)
    {
        try
        {
            threads.onCall(messages);
            return callListener(forListener(messages, threads.timeMs()), context);
        }
        catch (final Throwable ex)
        {
            ClientRuntime.current().onListenerFailure(ex);
            LOGGER.log(System.Logger.Level.WARNING, "a listener threw; its messages of " + window.queue() +
                " will be consumed again", ex);
            return 0;
        }
    }

    /** Returns how many of the first messages the listener has consumed. */
    private int callListener(final List<MessageExt> messages, final ConsumeConcurrentlyContext context)
    {
        return ConsumeConcurrentlyStatus.CONSUME_SUCCESS == listener.consumeMessage(messages, context) ?
            Math.max(0, (int)Math.min(messages.size(), context.getAckIndex() + 1L)) : 0;
    }

    /** The messages of one call of the listener. */
    private final class Batch extends ConsumeThreads.Task
    {
        private final QueueWindow window;
        private final List<CachedMessage> messages;

        Batch(final QueueWindow window, final List<CachedMessage> messages)
        {
            super(threads);
            this.window = window;
            this.messages = messages;
        }

        @Override
        void call()
        {
            consume(window, messages);
        }

        @Override
        void onSlow()
        {
            sendBack(window, messages, 0);
        }
    }
}
