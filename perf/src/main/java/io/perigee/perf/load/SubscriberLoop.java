package io.perigee.perf.load;

import io.perigee.client.HotThread;
import io.perigee.perf.load.LoadControl.Phase;
import io.perigee.perf.scenario.IdleStrategies;
import io.perigee.perf.scenario.LatencyRecorder;
import io.perigee.perf.scenario.LoadFlag;
import io.perigee.perf.scenario.LoadSettings;
import org.agrona.CloseHelper;
import org.agrona.concurrent.IdleStrategy;

import java.util.Arrays;

/**
 * The thread that polls the subscribers in turn. A message counts as received when all of them have it.
 */
final class SubscriberLoop implements Runnable
{
    static final String THREAD_NAME = "perf-subscriber";

    private static final int POLL_LIMIT = 256;

    private final LoadTarget target;
    private final LoadControl control;
    private final IdleStrategy idleStrategy;
    private final LoadSubscriber[] subscribers;
    private final MessageCheck[] checks;
    private final boolean isPlaced;
    private double directShare;

    SubscriberLoop(
        final LoadSettings settings,
        final LoadTarget target,
        final LoadControl control,
        final LatencyRecorder recorder)
    {
        this.target = target;
        this.control = control;
        this.idleStrategy = IdleStrategies.byName(settings.idle());
        // A classic consumer has threads of its own, which follow the placed publisher.
        this.isPlaced = settings.has(LoadFlag.PLACED) && !settings.isClassic();
        this.subscribers = new LoadSubscriber[settings.subscribers()];
        this.checks = new MessageCheck[subscribers.length];
        Arrays.setAll(checks, (i) -> new MessageCheck(settings, recorder));
    }

    @Override
    public void run()
    {
        try
        {
            for (int i = 0; i < subscribers.length; i++)
            {
                subscribers[i] = target.newSubscriber();
                pollFirst(i + 1);
            }
            if (isPlaced)
            {
                HotThread.place();
            }
            control.subscriberConnected();
            while (Phase.END != control.phase())
            {
                idleStrategy.idle(pollFirst(subscribers.length));
            }
            directShare = (double)Arrays.stream(subscribers).mapToLong(LoadSubscriber::directMessages).sum() /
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

    /** Called by the conductor between two steps. The next phase publishes it. */
    void nextStep(final LoadSettings step)
    {
        Arrays.stream(checks).forEach((check) -> check.sampling(new Sampling(step)));
    }

    /** Messages that arrived twice or after a later one. */
    long duplicates()
    {
        return Arrays.stream(checks).mapToLong(MessageCheck::duplicates).sum();
    }

    /** Messages that were changed. */
    long malformed()
    {
        return Arrays.stream(checks).mapToLong(MessageCheck::malformed).sum();
    }

    /** Share of the messages that were read directly; known when the thread has ended. */
    double directShare()
    {
        return directShare;
    }

    private int pollFirst(final int count)
    {
        int workCount = 0;
        long received = Long.MAX_VALUE;
        for (int i = 0; i < count; i++)
        {
            workCount += subscribers[i].poll(checks[i], POLL_LIMIT);
            received = Math.min(received, checks[i].received());
        }
        if (0 < workCount)
        {
            control.received().setRelease(received);
        }
        return workCount;
    }
}
