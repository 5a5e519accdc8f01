package io.perigee.client.internal.classic.consumer.dispatch;

import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.consumer.listener.ConsumeOrderlyStatus;
import io.perigee.client.consumer.listener.MessageListenerOrderly;
import io.perigee.client.internal.shared.thread.TaskThreads;
import io.perigee.common.message.MessageExt;
import io.perigee.common.message.MessageQueue;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Timeout(10)
class ConsumeThreadsTest
{
    private static final long LONG_MS = TimeUnit.MINUTES.toMillis(1);
    private static final int MAX_COLLECTIONS = 20;

    private final DefaultMQPushConsumer settings = new DefaultMQPushConsumer("group");
    private final CountDownLatch isRunning = new CountDownLatch(1);
    private final CountDownLatch mayEnd = new CountDownLatch(1);
    private final AtomicBoolean hasEnded = new AtomicBoolean();

    @Test
    void shouldWaitForLastCall() throws Exception
    {
        final ConsumeThreads threads = threads(LONG_MS);
        threads.execute(this::call);
        isRunning.await();
        final Thread closer = new Thread(threads::close);
        closer.start();
        while (Thread.State.TIMED_WAITING != closer.getState())
        {
            Thread.onSpinWait();
        }
        assertFalse(hasEnded.get());
        mayEnd.countDown();
        closer.join();

        assertTrue(hasEnded.get());
    }

    @Test
    void shouldReportASlowCallOnce() throws Exception
    {
        settings.setConsumeTimeout(1);
        final AtomicLong nowNs = new AtomicLong();
        final AtomicInteger reports = new AtomicInteger();
        final ConsumeThreads threads = new ConsumeThreads(settings, SystemEpochClock.INSTANCE, nowNs::get);
        final ConsumeThreads.Task task = new ConsumeThreads.Task(threads)
        {
            @Override
            void call()
            {
                ConsumeThreadsTest.this.call();
            }

            @Override
            void onSlow()
            {
                reports.incrementAndGet();
            }
        };
        threads.executeAll(new ConsumeThreads.Task[]{task});
        isRunning.await();
        threads.reportSlowCalls();
        assertEquals(0, reports.get());
        nowNs.addAndGet(TimeUnit.MINUTES.toNanos(2));
        threads.reportSlowCalls();
        threads.reportSlowCalls();
        assertEquals(1, reports.get());

        mayEnd.countDown();
        threads.close();
    }

    @Test
    void shouldBoundWaitForListeners() throws Exception
    {
        final ConsumeThreads threads = threads(20);
        threads.execute(this::call);
        isRunning.await();
        threads.close();

        assertFalse(hasEnded.get());
        mayEnd.countDown();
    }

    @Test
    void shouldNotWaitForItself() throws Exception
    {
        final ConsumeThreads threads = threads(LONG_MS);
        final CountDownLatch isClosed = new CountDownLatch(1);
        threads.execute(() ->
        {
            threads.close();
            isClosed.countDown();
        });

        assertTrue(isClosed.await(5, TimeUnit.SECONDS));
    }

    @Test
    void shouldWaitForListenersWhenItIsInterrupted() throws Exception
    {
        final ConsumeThreads threads = threads(LONG_MS);
        final Thread closer = Thread.currentThread();
        threads.execute(() ->
        {
            isRunning.countDown();
            while (!threads.isClosed() || Thread.State.TIMED_WAITING != closer.getState())
            {
                Thread.onSpinWait();
            }
            hasEnded.set(true);
        });
        isRunning.await();
        closer.interrupt();
        threads.close();

        assertTrue(Thread.interrupted());
        assertTrue(hasEnded.get());
    }

    @Test
    void shouldInterruptAndReplaceAThreadThatIsBlocked() throws Exception
    {
        settings.setConsumeThreadMin(1);
        final AtomicLong passedNs = new AtomicLong();
        final Semaphore gate = new Semaphore(0);
        final CompletableFuture<Boolean> isInterrupted = new CompletableFuture<>();
        try (ConsumeThreads threads =
            new ConsumeThreads(settings, SystemEpochClock.INSTANCE, () -> System.nanoTime() + passedNs.get()))
        {
            threads.execute(() ->
            {
                isRunning.countDown();
                gate.acquireUninterruptibly();
                isInterrupted.complete(Thread.interrupted());
            });
            isRunning.await();
            threads.execute(gate::release);
            passedNs.set(TimeUnit.MINUTES.toNanos(16));
            threads.reportSlowCalls();

            assertTrue(isInterrupted.get());
        }
    }

    @Test
    void shouldTimeEachOrderlyCallByItself()
    {
        final AtomicLong nowNs = new AtomicLong();
        final TaskThreads calls = new TaskThreads(0, Integer::toString, nowNs::get);
        final ConsumeThreads threads = new ConsumeThreads(settings, SystemEpochClock.INSTANCE, nowNs::get, calls);
        final List<Integer> minutes = List.of(10, 10, 16, 10);
        final List<Boolean> interrupts = new ArrayList<>();
        final MessageListenerOrderly listener = (messages, context) ->
        {
            nowNs.addAndGet(TimeUnit.MINUTES.toNanos(minutes.get(interrupts.size())));
            threads.reportSlowCalls();
            interrupts.add(Thread.currentThread().isInterrupted());
            Thread.currentThread().interrupt(); // as a listener that has caught an InterruptedException does
            return ConsumeOrderlyStatus.SUCCESS;
        };
        final OrderlyDispatcher dispatcher = new OrderlyDispatcher(listener, threads, 1, 10, -1);
        final QueueWindow window = new QueueWindow(new MessageQueue("t", "b0", 0), 1, () -> true, (failed) -> {});
        for (int offset = 0; offset < minutes.size(); offset++)
        {
            final CachedMessage message = new CachedMessage(new MessageExt(), offset, 200, null);
            window.add(List.of(message));
            dispatcher.submit(window, List.of(message));
        }
        calls.runNext();

        assertEquals(List.of(false, false, true, false), interrupts);
    }

    @Test
    void shouldForgetAWorkerThatHasNoCall() throws Exception
    {
        final AtomicLong nowNs = new AtomicLong();
        final TaskThreads calls = new TaskThreads(0, Integer::toString, nowNs::get);
        final ConsumeThreads threads = new ConsumeThreads(settings, SystemEpochClock.INSTANCE, nowNs::get, calls);
        threads.execute(isRunning::countDown);
        final Reference<Thread> worker = runInNewThread(calls::runNext);

        nowNs.addAndGet(TimeUnit.SECONDS.toNanos(1));
        threads.runDue();
        for (int i = 0; i < MAX_COLLECTIONS && !worker.refersTo(null); i++)
        {
            System.gc();
        }

        assertEquals(0, isRunning.getCount());
        assertTrue(worker.refersTo(null));
        Reference.reachabilityFence(threads);
    }

    private static Reference<Thread> runInNewThread(final Runnable task) throws InterruptedException
    {
        final Thread thread = new Thread(task);
        thread.start();
        thread.join();
        return new WeakReference<>(thread);
    }

    private ConsumeThreads threads(final long awaitTerminationMs)
    {
        settings.setAwaitTerminationMillisWhenShutdown(awaitTerminationMs);
        return new ConsumeThreads(settings, SystemEpochClock.INSTANCE, SystemNanoClock.INSTANCE);
    }

    private void call()
    {
        isRunning.countDown();
        try
        {
            mayEnd.await();
            hasEnded.set(true);
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
        }
    }
}
