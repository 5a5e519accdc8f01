package io.perigee.client.internal.classic.consumer.dispatch;

import io.perigee.client.consumer.listener.ConsumeOrderlyContext;
import io.perigee.client.consumer.listener.ConsumeOrderlyStatus;
import io.perigee.client.consumer.listener.MessageListenerOrderly;
import io.perigee.client.internal.shared.thread.ClientRuntime;
import io.perigee.common.message.MessageQueue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs an orderly listener: at most one call for each queue at a time, and failed messages are retried in their place,
 * after a pause of the queue. No other member of the group reads the queue then. After the last retry the
 * messages of a call become dead letters, and the queue continues.
 */
public final class OrderlyDispatcher implements MessageDispatcher
{
    private static final System.Logger LOGGER = System.getLogger("io.perigee.client");
    private static final int CALLS_IN_A_ROW = 100;
    private static final long MIN_SUSPEND_MS = 10;
    private static final long MAX_SUSPEND_MS = 30_000;
    /** In the place of a pause: the queue continues when the broker has answered. */
    private static final long ANSWER_DUE = -1;

    private final Map<QueueWindow, Line> lines = new HashMap<>();
    private final MessageListenerOrderly listener;
    private final ConsumeThreads threads;
    private final HeldQueues held;
    private final int batchMaxSize;
    private final long suspendMs;
    private final int maxReconsumeTimes;
    private boolean makesSteps;

    public OrderlyDispatcher(
        final MessageListenerOrderly listener,
        final ConsumeThreads threads,
        final int batchMaxSize,
        final long suspendMs,
        final int maxReconsumeTimes)
    {
        this.maxReconsumeTimes = maxReconsumeTimes < 0 ? Integer.MAX_VALUE : maxReconsumeTimes;
        this.listener = listener;
        this.threads = threads;
        this.held = new HeldQueues(threads.group());
        this.batchMaxSize = batchMaxSize;
        this.suspendMs = suspendMs;
    }

    /** Give each call a {@link StepCall} as its context. Called before the first message. */
    public OrderlyDispatcher inSteps()
    {
        makesSteps = true;
        return this;
    }

    @Override
    public void submit(final QueueWindow window, final List<CachedMessage> messages)
    {
        final Line line = lines.computeIfAbsent(window, Line::new);
        if (line.add(messages))
        {
            begin(line);
        }
    }

    @Override
    public void submitRun(final QueueWindow window, final List<CachedMessage> run, final int maxSize)
    {
        submit(window, run);
    }

    @Override
    public void execute(final Runnable task)
    {
        threads.execute(task);
    }

    @Override
    public int doWork()
    {
        held.poll(threads.clock());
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

    @Override
    public void onDropped(final QueueWindow window)
    {
        held.onDropped(window);
        final Line line = lines.remove(window);
        if (null != line)
        {
            line.drop();
        }
    }

    @Override
    public boolean isHeld(final MessageQueue queue)
    {
        return held.contains(queue);
    }

    @Override
    public boolean mayHoldQueues()
    {
        return isOrderly() && threads.hasCalls();
    }

    /** The broker fences steps, so their calls need no long leases to exclude those of other members. */
    @Override
    public boolean isOrderly()
    {
        return !makesSteps;
    }

    @Override
    public long runningCallNs()
    {
        return threads.runningCallNs();
    }

    @Override
    public void expectWork(final long delayNs)
    {
        threads.expectWork(delayNs);
    }

    private void begin(final Line line)
    {
        threads.execute(() -> consume(line));
    }

    /**
     * Consume for a while, then free the thread if another queue waits for one.
     */
    private void consume(final Line line)
    {
        List<CachedMessage> batch = line.take(batchMaxSize);
        if (batch.isEmpty())
        {
            return;
        }
        if (!line.window.tryBeginCall())
        {
            line.putBack(batch);
            threads.executeLater(() -> consume(line), ConcurrentDispatcher.LEASE_DELAY_MS);
            return;
        }
        long pauseMs;
        try
        {
            int count = 0;
            do
            {
                batch = line.window.handOut(batch);
                pauseMs = batch.isEmpty() ? 0 : consumeBatch(line, batch);
                threads.onCallEnded();
                if (0 != pauseMs || threads.isClosed() || ++count >= CALLS_IN_A_ROW && threads.hasTasks())
                {
                    break;
                }
                batch = line.take(batchMaxSize);
                if (batch.isEmpty())
                {
                    return;
                }
            }
            while (line.mayGoOn(batch));
        }
        finally
        {
            line.window.endCall();
        }
        if (pauseMs > 0)
        {
            threads.executeLater(() -> consume(line), pauseMs);
        }
        else if (0 == pauseMs)
        {
            begin(line);
        }
    }

    /** Returns the pause of the queue in milliseconds, or {@link #ANSWER_DUE}. */
    private long consumeBatch(final Line line, final List<CachedMessage> batch)
    {
        final ConsumeOrderlyContext context = makesSteps ?
            new StepCall(line.window, batch, Long.parseLong(threads.timeMs())) :
            new ConsumeOrderlyContext(line.window.queue());
        final ConsumeOrderlyStatus status = call(line, batch, context);
        switch (status)
        {
            case SUCCESS:
                if (context instanceof StepCall step)
                {
                    line.window.unsentCalls().add(step);
                }
                line.succeeded(batch, context.isAutoCommit());
                return 0;

            case COMMIT:
                line.succeeded(batch, true);
                return 0;

            case ROLLBACK:
                line.rolledBack(batch);
                return pauseMs(context);

            default:
                ConcurrentDispatcher.reconsume(batch);
                return retry(line, batch, pauseMs(context));
        }
    }

    /** Messages that have joined the batch at a later retry have retries left. */
    private long retry(final Line line, final List<CachedMessage> batch, final long pauseMs)
    {
        final List<CachedMessage> spent =
            batch.stream().takeWhile((message) -> message.message().getReconsumeTimes() > maxReconsumeTimes).toList();
        line.putBack(batch.subList(spent.size(), batch.size()));
        if (spent.isEmpty())
        {
            return pauseMs;
        }
        final AtomicInteger unanswered = new AtomicInteger(spent.size());
        for (final CachedMessage message : spent)
        {
            line.window.sendBack(new FailedMessage(line.window, message, FailedMessage.DEAD_LETTER, (isStored) ->
            {
                if (0 == unanswered.decrementAndGet())
                {
                    final List<CachedMessage> refused = spent.stream().filter((other) -> !other.isDone()).toList();
                    line.putBack(refused);
                    threads.executeLater(() -> consume(line), refused.isEmpty() ? 0 : pauseMs);
                }
            }));
        }
        return ANSWER_DUE;
    }

    private ConsumeOrderlyStatus call(
        final Line line, final List<CachedMessage> batch, final ConsumeOrderlyContext context)
    {
        ConsumeOrderlyStatus status = null;
        try
        {
            threads.onCall(batch);
            status = listener.consumeMessage(ConcurrentDispatcher.forListener(batch, threads.timeMs()), context);
        }
        catch (final Throwable ex)
        {
            ClientRuntime.current().onListenerFailure(ex);
            LOGGER.log(System.Logger.Level.WARNING, "a listener threw; its messages of " + line.window.queue() +
                " will be consumed again, from offset " + batch.get(0).message().getQueueOffset(), ex);
        }
        return null == status ? ConsumeOrderlyStatus.SUSPEND_CURRENT_QUEUE_A_MOMENT : status;
    }

    private long pauseMs(final ConsumeOrderlyContext context)
    {
        final long wanted = context.getSuspendCurrentQueueTimeMillis();
        return Math.max(MIN_SUSPEND_MS, Math.min(MAX_SUSPEND_MS, -1 == wanted ? suspendMs : wanted));
    }

    /**
     * The messages of one queue that wait for the listener. While it is active, one task exists for it, which needs the
     * lock only for the messages that have arrived.
     */
    private static final class Line
    {
        private final QueueWindow window;
        private final List<CachedMessage> arrived = new ArrayList<>();
        private final ArrayDeque<CachedMessage> waiting = new ArrayDeque<>();
        private final List<CachedMessage> uncommitted = new ArrayList<>();
        private boolean isActive;

        Line(final QueueWindow window)
        {
            this.window = window;
        }

        /** Returns whether a task must be started. */
        synchronized boolean add(final List<CachedMessage> messages)
        {
            arrived.addAll(messages);
            final boolean isNew = !isActive;
            isActive = true;
            return isNew;
        }

        /** Returns nothing when the task must end. */
        List<CachedMessage> take(final int count)
        {
            if ((waiting.size() < count || window.isDropped()) && !refill())
            {
                return List.of();
            }
            if (1 == count)
            {
                return List.of(waiting.removeFirst());
            }
            final List<CachedMessage> batch = new ArrayList<>();
            while (batch.size() < count && !waiting.isEmpty())
            {
                batch.add(waiting.removeFirst());
            }
            return batch;
        }

        /** Puts the batch back if the listener must not get it now. */
        boolean mayGoOn(final List<CachedMessage> batch)
        {
            final boolean mayConsume = window.mayConsume();
            if (!mayConsume)
            {
                putBack(batch);
            }
            return mayConsume;
        }

        private synchronized boolean refill()
        {
            if (window.isDropped())
            {
                abandon();
            }
            waiting.addAll(arrived);
            arrived.clear();
            isActive = !waiting.isEmpty();
            return isActive;
        }

        void putBack(final List<CachedMessage> messages)
        {
            for (int i = messages.size() - 1; i >= 0; i--)
            {
                waiting.addFirst(messages.get(i));
            }
        }

        void succeeded(final List<CachedMessage> batch, final boolean isCommitted)
        {
            if (isCommitted && uncommitted.isEmpty())
            {
                window.done(batch);
                return;
            }
            uncommitted.addAll(batch);
            if (isCommitted)
            {
                window.done(uncommitted);
                uncommitted.clear();
            }
        }

        void rolledBack(final List<CachedMessage> batch)
        {
            uncommitted.addAll(batch);
            putBack(uncommitted);
            uncommitted.clear();
        }

        /** The window was dropped. An active task abandons the messages when it takes the next ones. */
        synchronized void drop()
        {
            if (!isActive)
            {
                abandon();
            }
        }

        private void abandon()
        {
            uncommitted.addAll(waiting);
            uncommitted.addAll(arrived);
            arrived.clear();
            window.abandon(uncommitted);
            uncommitted.clear();
            waiting.clear();
        }
    }
}
