package io.perigee.client.internal.lowlatency.subscribe.delivery;

import io.perigee.client.Subscriber;
import io.perigee.client.internal.lowlatency.subscribe.queue.GroupMembership;
import io.perigee.client.internal.lowlatency.subscribe.queue.Pull;
import io.perigee.client.internal.lowlatency.subscribe.queue.QueueGaps;
import io.perigee.client.internal.lowlatency.subscribe.queue.QueueRefusals;
import io.perigee.client.internal.lowlatency.subscribe.queue.QueueSubscription;
import io.perigee.client.internal.lowlatency.subscribe.queue.SubscriberProxy;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.WaitingQueue;
import io.perigee.transport.session.BrokerSession;
import org.agrona.concurrent.NanoClock;

import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Pulls the queues of a delivery session, and gives credit. Single queues are pulled from a slave instead, for as long
 * as the brokers suggest that.
 */
public final class Pulls
{
    private static final int INDEX_BITS = 20;
    private static final int INDEX_MASK = (1 << INDEX_BITS) - 1;
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(250);
    /** After a queue has returned from the slave, so that none alternates between the replicas. */
    private static final long SLAVE_PAUSE_NS = TimeUnit.SECONDS.toNanos(1);

    /** Of one queue. */
    final int creditBytes;
    private final BrokerSession session;
    private final SubscriberProxy requests;
    private final GroupMembership membership;
    private final QueueRefusals refusals;
    private final QueueGaps gaps;
    private final NanoClock clock;
    private final int longPollMs;
    private QueueSubscription[] queues = {};
    private Consumer<QueueSubscription> lossHandler = (queue) -> {};
    private long pullCount;
    /** Null unless a session with a slave is open. */
    private SubscriberProxy slaveRequests;
    private int suggestedBrokerId;
    private long nowNs;
    private long slavePauseEndNs;
    private long retryNs;
    private boolean isRetryDue;
    private boolean isRequestDue;
    private boolean areAllPulled;

    /**
     * @param longPollMs longest wait of a pull for a message.
     */
    Pulls(
        final SubscriberProxy requests,
        final GroupMembership membership,
        final QueueRefusals refusals,
        final QueueGaps gaps,
        final NanoClock clock,
        final int creditBytes,
        final int longPollMs)
    {
        this.session = requests.session();
        this.membership = membership;
        this.refusals = refusals;
        this.gaps = gaps;
        this.requests = requests;
        this.clock = clock;
        this.creditBytes = creditBytes;
        this.longPollMs = longPollMs;
    }

    /** Pull these queues in the next session. */
    public void start(final QueueSubscription[] newQueues)
    {
        queues = newQueues;
        areAllPulled = false;
        isRequestDue = true;
    }

    public QueueRefusals refusals()
    {
        return refusals;
    }

    /** The handler gets a queue when it starts to wait after a loss, and then each second. */
    public void lossHandler(final Consumer<QueueSubscription> handler)
    {
        lossHandler = handler;
    }

    /** Whether all queues were pulled or refused in this session. */
    boolean areAllPulled()
    {
        return areAllPulled;
    }

    /** The queue of a pull; null if the pull has ended. */
    QueueSubscription find(final long pullId)
    {
        final int index = (int)pullId & INDEX_MASK;
        return index < queues.length && queues[index].pull().id() == pullId ? queues[index] : null;
    }

    /** A queue can be pulled that could not before. */
    public void resume()
    {
        isRequestDue = true;
    }

    public void seek(final QueueSubscription queue, final Subscriber.Position position)
    {
        stop(queue);
        queue.seek(position);
        isRequestDue = true;
    }

    /** End the pull of a queue, if it has one. */
    public void stop(final QueueSubscription queue)
    {
        if (0 != queue.pull().id())
        {
            requests(queue).reportRead(queue);
            requests(queue).stop(queue.pull().id());
        }
    }

    /** A pull that waits passes unwanted messages in silence, but a new one reports how far its queue is read. */
    public void onEndFound(final QueueSubscription queue)
    {
        if (queue.topic().hasGaps() || queue.isAtEnd())
        {
            end(queue);
        }
    }

    /** End the pull of a queue, if it has one. Another one follows unless the queue is at its end. */
    void end(final QueueSubscription queue)
    {
        if (0 != queue.pull().id())
        {
            stop(queue);
            onPullEnd(queue, ErrorCode.PULL_STOPPED);
        }
    }

    void onKeysAdded(final QueueSubscription queue)
    {
        if (0 != queue.pull().id() && queue.keys().onAddition(queue.position().nextOffset()))
        {
            interrupt(queue);
        }
    }

    /** Drop the remaining frames of a queue with a watch list, and pull it again from its position. */
    void interrupt(final QueueSubscription queue)
    {
        stop(queue);
        queue.keys().onInterrupted(queue.pull().id());
        onPullEnd(queue, ErrorCode.PULL_STOPPED);
    }

    void onPullEnd(final QueueSubscription queue, final ErrorCode status)
    {
        if (queue.pull().isAtSlave())
        {
            slavePauseEndNs = nowNs + SLAVE_PAUSE_NS;
        }
        else if (ErrorCode.OFFSET_NOT_AVAILABLE == status)
        {
            retryNs = nowNs + RETRY_NS;
            isRetryDue = true;
        }
        isRequestDue |= queue.pull().isAtSlave() || ErrorCode.OFFSET_NOT_AVAILABLE != status;
        queue.onPullEnd(status);
    }

    /** The pull of a queue has ended without messages, or cannot begin. */
    void onRefused(final QueueSubscription queue, final ErrorCode status)
    {
        refusals.refuse(queue, status, ErrorCode.LIMIT_REACHED != status ? "" :
            "it allows " + maxPulls() + " queues that a client reads at once (perigee.broker.max.pulls)");
    }

    /** A queue continues after messages that the broker cannot send. */
    void onSkipped(final QueueSubscription queue, final long count)
    {
        queue.onMissed(count);
        requests.reportGap(queue, gaps.group(), ErrorCode.OK, count);
    }

    /** A broker has named the replica for the next messages of a queue; 0 or less is the master. */
    void onSuggestion(final QueueSubscription queue, final int brokerId)
    {
        final boolean isToSlave = brokerId > 0;
        suggestedBrokerId = isToSlave ? brokerId : suggestedBrokerId;
        if (isToSlave != queue.pull().isAtSlave() &&
            (!isToSlave || null != slaveRequests && nowNs - slavePauseEndNs >= 0))
        {
            stop(queue);
            onPullEnd(queue, ErrorCode.PULL_STOPPED);
            if (isToSlave)
            {
                queue.pull().moveToSlave();
            }
        }
    }

    /** A slave that was suggested since the last call; 0 if none was. */
    int takeSuggestion()
    {
        final int brokerId = suggestedBrokerId;
        suggestedBrokerId = 0;
        return brokerId;
    }

    void onSlaveOpen(final SubscriberProxy opened)
    {
        slaveRequests = opened;
        slavePauseEndNs = nowNs;
    }

    void onSlaveClosed()
    {
        slaveRequests = null;
        for (final QueueSubscription queue : queues)
        {
            if (queue.pull().isAtSlave())
            {
                onPullEnd(queue, ErrorCode.PULL_STOPPED);
            }
        }
    }

    /** Give credit, if half of it is used up. */
    public void giveCredit(final QueueSubscription queue)
    {
        isRequestDue |= !requests(queue).giveCredit(queue, creditBytes, clock);
    }

    /** Report the queues whose messages wait in the link, in the application or for a retry, if there is room. */
    public void reportProgress(final boolean isBehind)
    {
        long stoppedLag = 0;
        for (final QueueSubscription queue : queues)
        {
            final Pull pull = queue.pull();
            if (0 != pull.id() && (isBehind || pull.keptBytes() > 0) && !queue.readsLastValues() &&
                !pull.direct().isInPass())
            {
                requests(queue).reportProgress(pull.id(), queue.position().nextOffset() - pull.keptMessages());
            }
            stoppedLag += queue.isStopped() ? queue.lag() : 0;
            if (WaitingQueue.isReported(queue.refusal()))
            {
                requests.reportGap(queue, gaps.group(), queue.refusal(), 0);
            }
        }
        if (stoppedLag > 0)
        {
            requests.reportProgress(0, stoppedLag);
        }
    }

    /** Send the pulls and credits that are due, as far as there is room. */
    void poll(final long newNowNs)
    {
        nowNs = newNowNs;
        if (isRetryDue && nowNs - retryNs >= 0)
        {
            isRetryDue = false;
            isRequestDue = true;
        }
        if (!trySendStops() || !isRequestDue || !session.isOpen())
        {
            return;
        }

        isRequestDue = false;
        int room = room();
        for (int i = 0; i < queues.length && !isRequestDue; i++)
        {
            final int index = membership.queueIndex(i, queues.length);
            final QueueSubscription queue = queues[index];
            final boolean isDue = isDue(queue) && mayPull(queue);
            if (isDue && !hasPlace(queue) && room-- <= 0)
            {
                onRefused(queue, ErrorCode.LIMIT_REACHED);
            }
            else if (isDue)
            {
                isRequestDue = !pull(queue, index);
            }
            else if (queue.pull().isCreditDue())
            {
                giveCredit(queue);
            }
        }
        areAllPulled |= !isRequestDue;
    }

    /** Refuses the queue if it waits after a loss, or the broker has refused its SQL filter. */
    private boolean mayPull(final QueueSubscription queue)
    {
        if (ErrorCode.OK == queue.topic().sqlRefusal())
        {
            final boolean waits = gaps.waitsAfterLoss(queue);
            if (waits)
            {
                lossHandler.accept(queue);
            }
            return !waits;
        }
        refusals.refuse(queue, queue.topic().sqlRefusal(), queue.topic().sqlRefusalDetail());
        return false;
    }

    private boolean trySendStops()
    {
        return requests.trySendStops() && (null == slaveRequests || slaveRequests.trySendStops());
    }

    /** A commit that is held needs a pull to confirm its position, also at the end of a period. */
    private static boolean isDue(final QueueSubscription queue)
    {
        return QueueSubscription.State.PULL_DUE == queue.state() && !queue.isPaused() &&
            (!queue.isAtEnd() || queue.commit().isHeld());
    }

    /** Whether a queue counts for the broker's limit of pulls. It keeps its place from one pull to the next. */
    private static boolean hasPlace(final QueueSubscription queue)
    {
        return QueueSubscription.State.PULLING == queue.state() || isDue(queue) && queue.wasPulled();
    }

    /** How many more queues may be read. The broker ends a session that goes far beyond its limit. */
    private int room()
    {
        int room = maxPulls();
        if (queues.length > room)
        {
            for (final QueueSubscription queue : queues)
            {
                room -= hasPlace(queue) ? 1 : 0;
            }
        }

        return room;
    }

    private int maxPulls()
    {
        return session.handshake().brokerMaxInFlight();
    }

    private SubscriberProxy requests(final QueueSubscription queue)
    {
        return queue.pull().isAtSlave() ? slaveRequests : requests;
    }

    private boolean pull(final QueueSubscription queue, final int index)
    {
        if (!queue.keys().mayPull())
        {
            return false;
        }
        // The next message confirms the position. Without that, the application may be unable to make room.
        queue.pull().start(++pullCount << INDEX_BITS | index, queue.creditBytes(creditBytes), queue.commit().isHeld());
        // New messages are awaited at the master. After a refusal, an early end shows that the queue is readable.
        final boolean isBrief = queue.pull().isAtSlave() || ErrorCode.OK != queue.refusal();
        if (requests(queue).pull(membership, queue, isBrief ? 1 : longPollMs) > 0)
        {
            queue.onPulled();
            return true;
        }

        queue.pull().end();
        return false;
    }
}
