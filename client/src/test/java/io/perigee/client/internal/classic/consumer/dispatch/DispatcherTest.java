package io.perigee.client.internal.classic.consumer.dispatch;

import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.consumer.TestOptions;
import io.perigee.client.consumer.listener.ConsumeConcurrentlyStatus;
import io.perigee.client.consumer.listener.ConsumeOrderlyStatus;
import io.perigee.client.consumer.listener.MessageListenerConcurrently;
import io.perigee.client.consumer.listener.MessageListenerOrderly;
import io.perigee.client.internal.classic.consumer.BrokerConsumer;
import io.perigee.client.internal.classic.consumer.CacheLimits;
import io.perigee.client.internal.classic.consumer.FakeSubscriber;
import io.perigee.client.internal.classic.consumer.SubscriptionExpression;
import io.perigee.client.internal.classic.consumer.TestRecords;
import io.perigee.client.internal.shared.thread.TaskThreads;
import io.perigee.common.message.MessageConst;
import io.perigee.common.message.MessageExt;
import io.perigee.common.message.MessageQueue;
import io.perigee.protocol.ErrorCode;
import org.agrona.concurrent.SystemNanoClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Timeout(10)
class DispatcherTest
{
    private static final int NEXT_OFFSET = 100;
    private static final long TIME_MS = 1_700_000_000_123L;

    private final DefaultMQPushConsumer settings = new DefaultMQPushConsumer("group");
    private volatile boolean hasLease = true;
    private final BlockingQueue<FailedMessage> failed = new ArrayBlockingQueue<>(100);
    private final QueueWindow window =
        new QueueWindow(new MessageQueue("TopicTest", "broker-a", 0), 5, () -> hasLease, failed::add);
    private final BlockingQueue<String> calls = new ArrayBlockingQueue<>(100);
    private ConsumeThreads threads;
    private long nowNs;
    private final TaskThreads tasks = new TaskThreads(0, Integer::toString, () -> nowNs);

    @AfterEach
    void after()
    {
        if (null != threads)
        {
            threads.close();
        }
    }

    @Test
    void shouldEndMessagesThatSucceed() throws Exception
    {
        final MessageDispatcher dispatcher = concurrent((msgs, context) ->
        {
            calls.add(msgs.get(0).getQueueOffset() + " " + Thread.currentThread().getName());
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        dispatcher.submit(window, messages(0, 2));

        assertEquals("0 ConsumeMessageThread_group_N", next().replaceFirst("\\d+$", "N"));
        awaitEmptyWindow();
    }

    @Test
    void shouldConsumeNothingWhileTheLeaseMayBeOver() throws Exception
    {
        hasLease = false;
        final MessageDispatcher dispatcher = concurrent((msgs, context) ->
        {
            calls.add(hasLease ? "with a lease" : "without a lease");
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        dispatcher.submit(window, messages(0, 1));
        assertNull(calls.poll(100, TimeUnit.MILLISECONDS));
        hasLease = true;

        assertEquals("with a lease", next());
        awaitEmptyWindow();
    }

    @Test
    void shouldSetConsumeStartTime() throws Exception
    {
        final MessageDispatcher dispatcher = concurrent((msgs, context) ->
        {
            calls.add(msgs.get(0).getProperty(MessageConst.PROPERTY_CONSUME_START_TIMESTAMP));
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        dispatcher.submit(window, messages(0, 1));

        assertEquals(Long.toString(TIME_MS), next());
    }

    @Test
    void shouldSendFailedMessagesBack() throws Exception
    {
        final MessageDispatcher dispatcher = concurrent((msgs, context) ->
        {
            context.setDelayLevelWhenNextConsume(7);
            context.setAckIndex(0);
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        dispatcher.submit(window, messages(0, 3));
        final FailedMessage second = failed.poll(5, TimeUnit.SECONDS);
        final FailedMessage third = failed.poll(5, TimeUnit.SECONDS);
        assertEquals(1, second.message().queueOffset());
        assertEquals(7, second.delayLevel());
        assertEquals(1, window.commitOffset(NEXT_OFFSET));
        assertTrue(window.isConsuming());

        window.onSentBack(third, true);
        assertEquals(1, window.commitOffset(NEXT_OFFSET));
        window.onSentBack(second, true);
        awaitEmptyWindow();
        while (window.isConsuming())
        {
            Thread.yield();
        }
    }

    @Test
    void shouldSendAMessageBackOnce()
    {
        final FailedMessage message = new FailedMessage(window, messages(0, 1).get(0), 0, (isStored) -> {});
        window.sendBack(message);
        window.sendBack(message);
        window.onSentBack(message, true);
        window.sendBack(message);

        assertEquals(1, failed.size());
        assertFalse(window.isConsuming());
    }

    @Test
    void shouldNotRepeatASlowMessageThatSucceedsAfterItWasRefused()
    {
        final MessageDispatcher dispatcher = new ConcurrentDispatcher((msgs, context) ->
        {
            calls.add("call");
            nowNs += TimeUnit.HOURS.toNanos(1);
            threads.reportSlowCalls();
            window.onSentBack(failed.remove(), false);
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        }, steppedThreads());
        dispatcher.submit(window, messages(0, 1));
        assertTrue(tasks.runNext());
        assertEquals(NEXT_OFFSET, window.commitOffset(NEXT_OFFSET));
        nowNs += TimeUnit.HOURS.toNanos(1);
        assertEquals(1, threads.runDue());
        while (tasks.runNext())
        {
            assertEquals(1, calls.size());
        }

        assertEquals(1, calls.size());
    }

    @Test
    void shouldHoldOffsetWhenListenerThrows() throws Exception
    {
        final CountDownLatch second = new CountDownLatch(1);
        final MessageDispatcher dispatcher = concurrent((msgs, context) ->
        {
            if (0 == msgs.get(0).getQueueOffset())
            {
                calls.add("threw");
                throw new IllegalStateException("as the test wants");
            }
            second.countDown();
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        dispatcher.submit(window, messages(0, 1));
        dispatcher.submit(window, messages(1, 1));

        assertEquals("threw", next());
        assertTrue(second.await(5, TimeUnit.SECONDS));
        threads.close();
        assertEquals(0, window.commitOffset(NEXT_OFFSET));
        assertEquals(1, window.cachedCount());
    }

    @Test
    void shouldKeepOrderOnFailure() throws Exception
    {
        final AtomicInteger failures = new AtomicInteger();
        final MessageDispatcher dispatcher = orderly((msgs, context) ->
        {
            calls.add(msgs.get(0).getQueueOffset() + " " + msgs.get(0).getReconsumeTimes());
            context.setSuspendCurrentQueueTimeMillis(10);
            if (1 == msgs.get(0).getQueueOffset() && failures.getAndIncrement() < 2)
            {
                return ConsumeOrderlyStatus.SUSPEND_CURRENT_QUEUE_A_MOMENT;
            }
            return ConsumeOrderlyStatus.SUCCESS;
        });
        for (int i = 0; i < 4; i++)
        {
            dispatcher.submit(window, messages(i, 1));
        }

        assertEquals(List.of("0 0", "1 0", "1 1", "1 2", "2 0", "3 0"), next(6));
        awaitEmptyWindow();
    }

    @Test
    void shouldGiveAMessageUpInItsPlace() throws Exception
    {
        settings.setMaxReconsumeTimes(1);
        final MessageDispatcher dispatcher = orderly((msgs, context) ->
        {
            calls.add(msgs.get(0).getQueueOffset() + " " + msgs.get(0).getReconsumeTimes());
            context.setSuspendCurrentQueueTimeMillis(10);
            return 0 == msgs.get(0).getQueueOffset() ?
                ConsumeOrderlyStatus.SUSPEND_CURRENT_QUEUE_A_MOMENT : ConsumeOrderlyStatus.SUCCESS;
        });
        dispatcher.submit(window, messages(0, 1));
        dispatcher.submit(window, messages(1, 1));
        assertEquals(List.of("0 0", "0 1"), next(2));
        final FailedMessage refused = failed.poll(5, TimeUnit.SECONDS);
        assertEquals(FailedMessage.DEAD_LETTER, refused.delayLevel());
        window.onSentBack(refused, false);
        assertEquals("0 2", next());
        window.onSentBack(failed.poll(5, TimeUnit.SECONDS), true);

        assertEquals("1 0", next());
        awaitEmptyWindow();
    }

    @Test
    void shouldGiveUpAWholeOrderlyBatch() throws Exception
    {
        threads = new ConsumeThreads(settings, () -> TIME_MS, SystemNanoClock.INSTANCE);
        final MessageDispatcher dispatcher = new OrderlyDispatcher((msgs, context) ->
        {
            calls.add(msgs.stream().map(MessageExt::getQueueOffset).toList().toString());
            return 3 == msgs.get(0).getQueueOffset() ?
                ConsumeOrderlyStatus.SUCCESS : ConsumeOrderlyStatus.SUSPEND_CURRENT_QUEUE_A_MOMENT;
        }, threads, 3, 10, 1);
        dispatcher.submit(window, messages(0, 4));
        assertEquals(List.of("[0, 1, 2]", "[0, 1, 2]"), next(2));
        for (int offset = 0; offset < 3; offset++)
        {
            final FailedMessage dead = next(failed);
            assertEquals(offset, dead.message().queueOffset());
            window.onSentBack(dead, true);
        }

        assertEquals("[3]", next());
        awaitEmptyWindow();
    }

    @Test
    void shouldConsumeQueueInOneThreadAtATime() throws Exception
    {
        final AtomicInteger running = new AtomicInteger();
        final AtomicInteger most = new AtomicInteger();
        final MessageDispatcher dispatcher = orderly((msgs, context) ->
        {
            most.accumulateAndGet(running.incrementAndGet(), Math::max);
            Thread.yield();
            running.decrementAndGet();
            return ConsumeOrderlyStatus.SUCCESS;
        });
        for (int i = 0; i < 1000; i++)
        {
            dispatcher.submit(window, messages(i, 1));
        }

        awaitEmptyWindow();
        assertEquals(1, most.get());
    }

    @Test
    void shouldCommitAndRollBackOnDemand() throws Exception
    {
        final AtomicInteger call = new AtomicInteger();
        final MessageDispatcher dispatcher = orderly((msgs, context) ->
        {
            context.setAutoCommit(false);
            context.setSuspendCurrentQueueTimeMillis(10);
            calls.add(msgs.get(0).getQueueOffset() + " " + window.commitOffset(NEXT_OFFSET));
            return switch (call.getAndIncrement())
            {
                case 0 -> ConsumeOrderlyStatus.SUCCESS;
                case 1 -> ConsumeOrderlyStatus.ROLLBACK;
                case 2 -> ConsumeOrderlyStatus.SUCCESS;
                default -> ConsumeOrderlyStatus.COMMIT;
            };
        });
        dispatcher.submit(window, messages(0, 2));

        assertEquals(List.of("0 0", "1 0", "0 0", "1 0"), next(4));
        awaitEmptyWindow();
    }

    @Test
    void shouldReturnTheCreditOfUncommittedMessagesWithTheirQueue()
    {
        final MessageDispatcher dispatcher = new OrderlyDispatcher((msgs, context) ->
        {
            context.setAutoCommit(false);
            return ConsumeOrderlyStatus.SUCCESS;
        }, steppedThreads(), 1, 1000, -1);
        final FakeSubscriber subscriber = new FakeSubscriber();
        final BrokerConsumer broker = new BrokerConsumer(
            TestOptions.of(settings),
            Map.of(FakeSubscriber.TOPIC, SubscriptionExpression.ALL_MESSAGES),
            subscriber::reportTo,
            Assertions::fail,
            dispatcher,
            new CacheLimits(TestOptions.of(settings)),
            null,
            () -> nowNs);
        subscriber.records.add(TestRecords.record(0, 10, "x"));
        broker.doWork();
        assertTrue(tasks.runNext());
        broker.doWork();
        assertEquals(Map.of(), subscriber.credits);
        assertTrue(subscriber.listener.onQueueWanted(FakeSubscriber.TOPIC, 0));
        broker.doWork();

        assertEquals(Map.of(0, TestRecords.record(0, 10, "x").length()), subscriber.credits);
        assertEquals(Map.of(0, 10L), subscriber.commits);
    }

    @Test
    void shouldNotCallForTheNextWindowOfAQueueDuringAnOrderlyCall()
    {
        final FakeSubscriber subscriber = new FakeSubscriber();
        final AtomicReference<BrokerConsumer> broker = new AtomicReference<>();
        final MessageDispatcher dispatcher = new OrderlyDispatcher((msgs, context) ->
        {
            if (10 == msgs.get(0).getQueueOffset())
            {
                subscriber.listener.onOffsetMoved(FakeSubscriber.TOPIC, 0, 11, 3, ErrorCode.OFFSETS_RESET);
                subscriber.records.add(TestRecords.record(0, 3, "after the reset"));
                subscriber.records.add(TestRecords.record(1, 0, "other queue"));
                consumeAll(broker.get());
            }
            calls.add(new String(msgs.get(0).getBody()));
            return ConsumeOrderlyStatus.SUCCESS;
        }, steppedThreads(), 1, 1000, -1);
        broker.set(new BrokerConsumer(
            TestOptions.of(settings), Map.of(FakeSubscriber.TOPIC, SubscriptionExpression.ALL_MESSAGES),
            subscriber::reportTo, Assertions::fail, dispatcher, new CacheLimits(TestOptions.of(settings)), null,
            () -> nowNs));

        subscriber.records.add(TestRecords.record(0, 10, "slow"));
        consumeAll(broker.get());
        consumeAll(broker.get());

        assertEquals(List.of("other queue", "slow", "after the reset"), List.copyOf(calls));
    }

    @Test
    void shouldWaitForRunningListenersAtShutdown() throws Exception
    {
        final CountDownLatch started = new CountDownLatch(1);
        final MessageDispatcher dispatcher = concurrent((msgs, context) ->
        {
            started.countDown();
            busyForMs(50);
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        dispatcher.submit(window, messages(0, 1));
        assertTrue(started.await(5, TimeUnit.SECONDS));
        threads.close();

        assertEquals(NEXT_OFFSET, window.commitOffset(NEXT_OFFSET));
    }

    private void consumeAll(final BrokerConsumer broker)
    {
        broker.doWork();
        while (tasks.hasTasks())
        {
            CompletableFuture.runAsync(tasks::runNext, (task) -> new Thread(task).start()).join();
        }
    }

    private static void busyForMs(final long ms)
    {
        final long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ms);
        while (System.nanoTime() - endNs < 0)
        {
            Thread.onSpinWait();
        }
    }

    private MessageDispatcher concurrent(final MessageListenerConcurrently listener)
    {
        threads = new ConsumeThreads(settings, () -> TIME_MS, SystemNanoClock.INSTANCE);
        return new ConcurrentDispatcher(listener, threads);
    }

    private MessageDispatcher orderly(final MessageListenerOrderly listener)
    {
        threads = new ConsumeThreads(settings, () -> TIME_MS, SystemNanoClock.INSTANCE);
        return new OrderlyDispatcher(listener, threads, 1, 1000, settings.getMaxReconsumeTimes());
    }

    /** Threads whose tasks run in the thread of the test. */
    private ConsumeThreads steppedThreads()
    {
        threads = new ConsumeThreads(settings, () -> TIME_MS, () -> nowNs, tasks);
        return threads;
    }

    private List<CachedMessage> messages(final long firstOffset, final int count)
    {
        final List<CachedMessage> messages = new ArrayList<>();
        for (long offset = firstOffset; offset < firstOffset + count; offset++)
        {
            final MessageExt message = new MessageExt();
            message.setQueueOffset(offset);
            final CachedMessage cached = new CachedMessage(message, offset, 200, null);
            window.add(List.of(cached));
            messages.add(cached);
        }
        return messages;
    }

    /** Retries are started by the thread of the test, in the place of the I/O thread. */
    private <T> T next(final BlockingQueue<T> queue) throws InterruptedException
    {
        T next;
        while (null == (next = queue.poll(1, TimeUnit.MILLISECONDS)))
        {
            threads.runDue();
        }
        return next;
    }

    private String next() throws InterruptedException
    {
        return next(calls);
    }

    private List<String> next(final int count) throws InterruptedException
    {
        final List<String> list = new ArrayList<>();
        for (int i = 0; i < count; i++)
        {
            list.add(next());
        }
        return list;
    }

    private void awaitEmptyWindow()
    {
        while (NEXT_OFFSET != window.commitOffset(NEXT_OFFSET))
        {
            Thread.yield();
        }
    }
}
