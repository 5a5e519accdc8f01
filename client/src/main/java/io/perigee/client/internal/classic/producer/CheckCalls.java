package io.perigee.client.internal.classic.producer;

import io.perigee.client.internal.shared.thread.TaskThreads;
import io.perigee.client.producer.TransactionMQProducer;
import org.agrona.concurrent.NanoClock;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Runs the checks of a producer, one at a time for each transaction. A call that hangs is reported, and a spare thread
 * takes its place. The I/O thread adds and watches the calls.
 */
final class CheckCalls
{
    static final long HANG_NS = TimeUnit.SECONDS.toNanos(10);

    private static final long WATCH_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_SPARE_THREADS = 16;
    /** From so many hanging calls on they are not repeated, so that one transaction cannot take all spare threads. */
    private static final int MAX_REPEATED = 4;
    /** An executor can drop a task without an exception, so a check that has waited this long is forgotten. */
    private static final long DROPPED_NS = TimeUnit.MINUTES.toNanos(1);
    /** Of the half messages that wait for their checks; the last ones may exceed it. */
    private static final long MAX_WAITING_BYTES = 32 * 1024 * 1024;

    private final Map<Key, Call> waiting = new ConcurrentHashMap<>();
    private final Set<Call> running = ConcurrentHashMap.newKeySet();
    private final AtomicLong waitingBytes = new AtomicLong();
    private final NanoClock clock;
    private final Consumer<String> warnings;
    private final int maxWaiting;
    private final int threadCount;
    private final TaskThreads threads;
    /** That of the application; null without one. */
    private final ExecutorService executor;
    private int hangingCount;
    private long nextWatchNs;

    private record Key(String brokerName, long id)
    {
        @Override
        public String toString()
        {
            return String.format("the check of transaction %016x at broker %s", id, brokerName);
        }
    }

    private static final class Call
    {
        final Key key;
        final int lengthBytes;
        final Runnable check;
        /** When it began to wait, and then to run. */
        volatile long sinceNs;
        boolean isHanging;

        Call(final Key key, final int lengthBytes, final Runnable check, final long nowNs)
        {
            this.key = key;
            this.lengthBytes = lengthBytes;
            this.check = check;
            sinceNs = nowNs;
        }
    }

    CheckCalls(final TransactionMQProducer settings, final NanoClock clock, final Consumer<String> warnings)
    {
        this.clock = clock;
        this.warnings = warnings;
        maxWaiting = settings.getCheckRequestHoldMax();
        threadCount = Math.min(settings.getCheckThreadPoolMaxSize(), Integer.MAX_VALUE - MAX_SPARE_THREADS);
        executor = settings.getExecutorService();
        threads = new TaskThreads(threadCount, (number) -> "PerigeeTransactionCheck", clock);
        nextWatchNs = clock.nanoTime();
    }

    int room()
    {
        return waitingBytes.get() >= MAX_WAITING_BYTES ? 0 : maxWaiting - waiting.size();
    }

    /** A check that is left out does not count at the broker, and comes again. */
    void add(final String brokerName, final long id, final int lengthBytes, final Runnable check)
    {
        final Key key = new Key(brokerName, id);
        final boolean mayRepeat = null == executor && hangingCount < MAX_REPEATED;
        if (waiting.containsKey(key) ||
            running.stream().anyMatch((it) -> key.equals(it.key) && !(it.isHanging && mayRepeat)))
        {
            return;
        }

        waitingBytes.addAndGet(lengthBytes);
        waiting.put(key, new Call(key, lengthBytes, check, clock.nanoTime()));
        try
        {
            (null == executor ? threads : executor).execute(() -> run(key));
        }
        catch (final RejectedExecutionException ex)
        {
            take(key);
            warnings.accept("the executor has rejected " + key + ", which comes again: " + ex.getMessage());
        }
    }

    void watch()
    {
        final long nowNs = clock.nanoTime();
        if (nowNs - nextWatchNs < 0)
        {
            return;
        }

        nextWatchNs = nowNs + WATCH_INTERVAL_NS;
        hangingCount = 0;
        for (final Call call : running)
        {
            if (!call.isHanging && nowNs - call.sinceNs >= HANG_NS)
            {
                call.isHanging = true;
                warnings.accept("the TransactionListener has not returned from " + call.key + " for " +
                    TimeUnit.NANOSECONDS.toSeconds(HANG_NS) + " s: give its calls a timeout. The transaction stays " +
                    "open, and other checks " + (null == executor ?
                    "use up to " + MAX_SPARE_THREADS + " spare threads" : "need a free thread of the executor"));
            }
            hangingCount += call.isHanging ? 1 : 0;
        }
        threads.maxThreads(threadCount + Math.min(hangingCount, MAX_SPARE_THREADS));
        if (null != executor && running.isEmpty())
        {
            waiting.values().stream().filter((it) -> nowNs - it.sinceNs >= DROPPED_NS).forEach((it) -> take(it.key));
        }
    }

    void close()
    {
        threads.close();
        if (null != executor)
        {
            executor.shutdown();
        }
    }

    private void run(final Key key)
    {
        final Call call = take(key);
        if (null != call)
        {
            call.sinceNs = clock.nanoTime();
            running.add(call);
            try
            {
                call.check.run();
            }
            finally
            {
                running.remove(call);
            }
        }
    }

    /** Null unless the check waits. */
    private Call take(final Key key)
    {
        final Call call = waiting.remove(key);
        waitingBytes.addAndGet(null == call ? 0 : -call.lengthBytes);

        return call;
    }
}
