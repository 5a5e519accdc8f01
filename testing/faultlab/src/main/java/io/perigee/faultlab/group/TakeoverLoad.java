package io.perigee.faultlab.group;

import io.perigee.client.Admin;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ServiceNames;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.SleepingIdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

/** Sends the next number each millisecond, and checks and times the outputs of the {@link TakeoverHost}. */
final class TakeoverLoad implements Agent
{
    private static final long INTERVAL_NS = MILLISECONDS.toNanos(1);
    private static final long IDLE_NS = 200_000;
    private static final int POLL_LIMIT = 256;

    private final UnsafeBuffer body = new UnsafeBuffer(new byte[TakeoverHost.LENGTH]);
    private final AtomicLong gapNs = new AtomicLong();
    private final Publisher publisher;
    private final Subscriber subscriber;
    private volatile Throwable failure;
    private volatile boolean isSending = true;
    private volatile long sent;
    private volatile long received;
    private long dueNs = System.nanoTime();
    private long receivedNs = dueNs;

    private TakeoverLoad(final PerigeeClient client)
    {
        publisher = client.addIdempotentPublisher(TakeoverHost.INPUTS, GroupRig.NAME, 0);
        subscriber = client.addSubscriber(new Subscription().topic(TakeoverHost.OUTPUTS));
    }

    /** Create all topics, which a user under the policy may not, and run on a thread that the rig owns. */
    static TakeoverLoad launch(final GroupRig rig)
    {
        final ServiceNames names = TakeoverHost.NAMES;
        try (Admin admin = rig.client().admin(GroupRig.NAME).timeout(GroupRig.TIMEOUT))
        {
            List.of(TakeoverHost.INPUTS, TakeoverHost.OUTPUTS, names.ticks(), names.snapshots())
                .forEach((topic) -> admin.createTopic(topic, 1));
            admin.createTopic(names.progress(), ServiceNames.PROGRESS_QUEUE_COUNT);
        }
        final TakeoverLoad load = new TakeoverLoad(rig.client());
        AgentRunner.startOnThread(
            rig.own(new AgentRunner(new SleepingIdleStrategy(IDLE_NS), load::onError, null, load)));
        return load;
    }

    @Override
    public int doWork()
    {
        body.putLong(0, sent + 1);
        if (isSending && System.nanoTime() - dueNs >= 0 && publisher.offer(body, 0, body.capacity()) > 0)
        {
            sent++;
            dueNs += INTERVAL_NS;
        }
        return publisher.poll() + subscriber.poll(this::onOutput, POLL_LIMIT);
    }

    @Override
    public void onClose()
    {
        CloseHelper.closeAll(publisher::closeNow, subscriber);
    }

    @Override
    public String roleName()
    {
        return "takeover-load";
    }

    void stopSending()
    {
        isSending = false;
    }

    long sent()
    {
        return sent;
    }

    /** Throws the first violation. */
    long received()
    {
        if (null != failure)
        {
            throw new AssertionError(failure.getMessage(), failure);
        }
        return received;
    }

    /** The longest time between two outputs since the last call. */
    long takeGapNs()
    {
        return gapNs.getAndSet(0);
    }

    private void onError(final Throwable error)
    {
        failure = null == failure ? error : failure;
    }

    private void onOutput(final RecordView output)
    {
        final long nowNs = System.nanoTime();
        final long count = output.buffer().getLong(output.bodyOffset());
        final long sum = output.buffer().getLong(output.bodyOffset() + TakeoverHost.SUM_OFFSET);
        if (count != received + 1 || sum != count * (count + 1) / 2)
        {
            onError(new AssertionError("output " + count + " with the sum " + sum + " follows output " + received));
        }
        gapNs.accumulateAndGet(nowNs - receivedNs, Math::max);
        receivedNs = nowNs;
        received++;
    }
}
