package io.perigee.perf.load;

import io.perigee.client.HotThread;
import io.perigee.perf.load.Progress.Count;
import io.perigee.perf.scenario.IdleStrategies;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.platform.idle.WaitPlan;
import org.agrona.CloseHelper;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SleepingIdleStrategy;

import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A thread that polls subscriptions in turn. A message counts as received when all of them have it. It cannot wait on
 * the sockets of many clients at once, so a simulated host naps after a poll that has emptied it, and the thread
 * naps when all its hosts do.
 */
final class SubscriberLoop implements Runnable
{
    static final String THREAD_NAME = "perf-subscriber";

    private static final int POLL_LIMIT = 256;
    /** Beside consumers with threads of their own, this one only counts, and leaves them the cores. */
    private static final long THREADED_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final Progress progress = new Progress();
    private final int[] indexes;
    private final LoadTarget target;
    private final LoadControl control;
    private final IdleStrategy idleStrategy;
    private final LoadSubscriber[] subscribers;
    private final MessageCheck[] checks;
    private final int hostCount;
    /** At full load no latency is measured, and a host naps for longer. */
    private final long napNs;
    /** By subscription: the end of its host's nap. */
    private final long[] napEndsNs;
    private final boolean isPlaced;

    private long backlog;
    private volatile long catchUpNs;
    private volatile boolean isStopped;
    private double directShare;

    /**
     * Create a loop.
     *
     * @param indexes of its subscriptions.
     */
    SubscriberLoop(
        final int[] indexes,
        final LoadSettings settings,
        final LoadTarget target,
        final LoadControl control,
        final TimedHandler timedHandler)
    {
        this.indexes = indexes;
        this.target = target;
        this.control = control;
        hostCount = settings.get(LoadKey.SIMULATED_HOSTS);
        napNs = hostCount > 1 && !settings.isOpenLoop() ? WaitPlan.TICK_NS : WaitPlan.NAP_NS;
        napEndsNs = new long[indexes.length];
        Arrays.fill(napEndsNs, System.nanoTime());
        idleStrategy = hostCount > 0 ? new SleepingIdleStrategy(napNs) : IdleStrategies.of(settings);
        // A classic consumer has threads of its own, which follow the placed publisher.
        isPlaced = settings.has(LoadKey.PLACED) && !settings.has(LoadKey.CLASSIC);
        subscribers = new LoadSubscriber[indexes.length];
        checks = new MessageCheck[indexes.length];
        Arrays.setAll(checks, (i) -> new MessageCheck(settings, target.traffic, timedHandler));
    }

    @Override
    public void run()
    {
        try
        {
            connect();
            if (isPlaced)
            {
                HotThread.place();
            }
            progress.set(Count.CONNECTED, 1);
            while (control.isRunning() && !isStopped)
            {
                idleStrategy.idle(pollFirst(subscribers.length));
            }
            directShare = (double)Arrays.stream(subscribers).filter(Objects::nonNull)
                .mapToLong(LoadSubscriber::directMessages).sum() /
                Math.max(1, Arrays.stream(checks).mapToLong(MessageCheck::received).sum());
        }
        catch (final Throwable throwable)
        {
            control.failed(throwable);
        }
        finally
        {
            CloseHelper.closeAll(control::failed, subscribers);
        }
    }

    Progress progress()
    {
        return progress;
    }

    /** End the thread before the run ends. */
    void stop()
    {
        isStopped = true;
    }

    /** Set the messages that are already stored, before the thread starts. */
    void backlog(final long messages)
    {
        backlog = messages;
    }

    /** The time from the first message until all subscriptions had as many as the backlog; 0 before. */
    long catchUpNs()
    {
        return catchUpNs;
    }

    /** Share of the messages that were read directly; known when the thread has ended. */
    double directShare()
    {
        return directShare;
    }

    /** The subscriptions of one client connect one after the other. A host starts while the earlier ones connect. */
    private void connect()
    {
        int openCount = 0;
        int connectedCount = 0;
        while (connectedCount < subscribers.length && control.isRunning())
        {
            if (openCount < subscribers.length && openCount - connectedCount < Math.max(1, hostCount))
            {
                subscribers[openCount] = target.newSubscriber(indexes[openCount], checks[openCount]);
                openCount++;
            }
            idleStrategy.idle(pollFirst(openCount));
            connectedCount += subscribers[connectedCount].isConnected() ? 1 : 0;
        }
    }

    private int pollFirst(final int count)
    {
        if (subscribers[0] instanceof ThreadedSubscriber)
        {
            LockSupport.parkNanos(THREADED_PAUSE_NS);
        }
        int workCount = 0;
        boolean hasMore = false;
        final long nowNs = hostCount > 1 ? System.nanoTime() : 0;
        for (int i = 0; i < count; i++)
        {
            if (hostCount <= 1 || nowNs - napEndsNs[i] >= 0)
            {
                final int messageCount = subscribers[i].poll(POLL_LIMIT);
                workCount += messageCount;
                hasMore |= messageCount >= POLL_LIMIT;
                napEndsNs[i] = messageCount >= POLL_LIMIT ? nowNs : nowNs + napNs;
            }
        }
        if (0 < workCount)
        {
            publish();
        }
        return hostCount > 1 && !hasMore ? 0 : workCount;
    }

    private void publish()
    {
        long received = Long.MAX_VALUE;
        long duplicates = 0;
        long malformed = 0;
        long minOffsetSum = Long.MAX_VALUE;
        long maxOffsetSum = Long.MIN_VALUE;
        for (final MessageCheck check : checks)
        {
            received = Math.min(received, check.received());
            duplicates += check.duplicates();
            malformed += check.malformed();
            minOffsetSum = Math.min(minOffsetSum, check.offsetSum());
            maxOffsetSum = Math.max(maxOffsetSum, check.offsetSum());
        }
        if (backlog > 0 && received >= backlog)
        {
            catchUpNs = Arrays.stream(checks).mapToLong((it) -> System.nanoTime() - it.firstNs()).max().orElseThrow();
            backlog = 0;
        }
        progress.set(Count.DUPLICATES, duplicates);
        progress.set(Count.MALFORMED, malformed);
        progress.set(Count.MIN_READ_OFFSETS, minOffsetSum);
        progress.set(Count.MAX_READ_OFFSETS, maxOffsetSum);
        progress.set(Count.RECEIVED, received);
    }
}
