package io.perigee.client.internal.lowlatency.subscribe.delivery;

import io.perigee.client.internal.lowlatency.subscribe.queue.DirectPull;
import io.perigee.client.internal.lowlatency.subscribe.queue.Pull;
import io.perigee.client.internal.lowlatency.subscribe.queue.QueuePosition;
import io.perigee.client.internal.lowlatency.subscribe.queue.QueueSubscription;
import io.perigee.client.internal.lowlatency.subscribe.queue.SubscriberProxy;
import io.perigee.client.internal.lowlatency.subscribe.queue.SubscriberTopics;

import java.util.concurrent.TimeUnit;

/**
 * The pulls that the broker has handed over to the pass: reports their progress, and returns them to the broker. A pull
 * stays open during the pass, so the broker can still end it if its lease expires or its topic is deleted.
 */
public final class DirectPulls
{
    static final long REPORT_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final SubscriberProxy requests;
    private final SubscriberTopics topics;
    private final int creditBytes;
    private final boolean isAtSlave;
    private int count;
    /** No queue before this index is read in the pass. */
    private int readingIndex;
    private boolean isReturnDue;
    private boolean isOverdue;
    private long nextReportNs;

    DirectPulls(
        final SubscriberProxy requests, final SubscriberTopics topics, final int creditBytes, final boolean isAtSlave)
    {
        this.requests = requests;
        this.topics = topics;
        this.creditBytes = creditBytes;
        this.isAtSlave = isAtSlave;
    }

    /** Includes the pulls that have ended since the last report. */
    int size()
    {
        return count;
    }

    /** Whether a queue is read in this pass. The master and a slave each have one. */
    boolean reads(final QueueSubscription queue)
    {
        return queue.pull().direct().isReading() && isAtSlave == queue.pull().isAtSlave();
    }

    /** Whether any queue is. */
    boolean isReading()
    {
        final QueueSubscription[] queues = topics.queues();
        while (readingIndex < queues.length && !reads(queues[readingIndex]))
        {
            readingIndex++;
        }
        return readingIndex < queues.length;
    }

    /** Whether the last report has found a message unread that the broker had named before the report before it. */
    boolean isOverdue()
    {
        return isOverdue;
    }

    void add(final QueueSubscription queue, final long nowNs)
    {
        final DirectPull direct = queue.pull().direct();
        nextReportNs = 0 == count++ ? nowNs + REPORT_INTERVAL_NS : nextReportNs;
        readingIndex = 0;
        direct.transition(DirectPull.State.READING);
        direct.reportedOffset = QueuePosition.UNKNOWN;
        direct.reportedEnd = QueuePosition.UNKNOWN;
        giveBackIfChanged(queue);
    }

    /** Whether the application has room for another message of a queue. */
    boolean hasCredit(final QueueSubscription queue)
    {
        return queue.pull().keptBytes() < creditBytes;
    }

    /** Let the broker send the next messages of a queue. */
    void giveBack(final QueueSubscription queue)
    {
        if (reads(queue))
        {
            queue.pull().direct().transition(DirectPull.State.RETURNING);
            isReturnDue = true;
        }
    }

    /** Only the broker applies the changes of watch lists. */
    void giveBackChanged()
    {
        for (final QueueSubscription queue : topics.queues())
        {
            giveBackIfChanged(queue);
        }
    }

    private void giveBackIfChanged(final QueueSubscription queue)
    {
        if (queue.keys().isBehind())
        {
            giveBack(queue);
        }
    }

    void giveBackAll()
    {
        for (final QueueSubscription queue : topics.queues())
        {
            giveBack(queue);
        }
    }

    /**
     * Send the reports that are due, as far as there is room.
     *
     * @param silenceNs after which a pull at the end of its queue is returned, so that it waits as a long poll does.
     * @param isHeldUp  whether an unread block holds up the frames that name the ends of the queues.
     */
    void poll(final long nowNs, final long silenceNs, final boolean isHeldUp)
    {
        final boolean isPeriodic = nowNs - nextReportNs >= 0;
        if (0 == count || !isPeriodic && !isReturnDue)
        {
            return;
        }
        nextReportNs = isPeriodic ? nowNs + REPORT_INTERVAL_NS : nextReportNs;
        isReturnDue = false;
        isOverdue = false;

        count = 0;
        for (final QueueSubscription queue : topics.queues())
        {
            if (isPeriodic && reads(queue))
            {
                checkProgress(queue, nowNs, silenceNs, isHeldUp);
            }
            if (has(queue) && !reads(queue))
            {
                sendReturn(queue);
            }
            count += has(queue) ? 1 : 0;
        }
    }

    /** The session ends. */
    void close()
    {
        for (final QueueSubscription queue : topics.queues())
        {
            if (has(queue))
            {
                requests.reportRead(queue);
                queue.pull().direct().transition(DirectPull.State.OFF);
            }
        }
        count = 0;
    }

    private boolean has(final QueueSubscription queue)
    {
        return queue.pull().direct().isInPass() && isAtSlave == queue.pull().isAtSlave();
    }

    private void checkProgress(
        final QueueSubscription queue, final long nowNs, final long silenceNs, final boolean isHeldUp)
    {
        final DirectPull direct = queue.pull().direct();
        final long nextOffset = queue.position().nextOffset();
        final boolean isBehind = nextOffset < queue.maxOffset();
        direct.progressNs = direct.reportedOffset == nextOffset ? direct.progressNs : nowNs;
        isOverdue |= nextOffset < direct.reportedEnd;
        direct.reportedOffset = nextOffset;
        direct.reportedEnd = queue.maxOffset();
        if (!isBehind && nowNs - direct.progressNs >= silenceNs)
        {
            direct.transition(DirectPull.State.RETURNING);
        }
        else if (isBehind || isHeldUp || 0 != direct.messageCount || queue.pull().keptBytes() > 0)
        {
            requests.directReport(queue, SubscriberProxy.READS_ON);
        }
    }

    private void sendReturn(final QueueSubscription queue)
    {
        final Pull pull = queue.pull();
        if (requests.directReport(queue, Math.max(0, creditBytes - pull.keptBytes())))
        {
            pull.start(pull.id(), creditBytes, false);
        }
        else
        {
            isReturnDue = true;
        }
    }
}
