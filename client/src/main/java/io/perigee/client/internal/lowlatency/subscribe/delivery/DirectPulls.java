package io.perigee.client.internal.lowlatency.subscribe.delivery;

import io.perigee.client.internal.lowlatency.subscribe.queue.DirectPull;
import io.perigee.client.internal.lowlatency.subscribe.queue.Pull;
import io.perigee.client.internal.lowlatency.subscribe.queue.QueuePosition;
import io.perigee.client.internal.lowlatency.subscribe.queue.QueueSubscription;
import io.perigee.client.internal.lowlatency.subscribe.queue.SubscriberProxy;
import org.agrona.collections.ArrayListUtil;

import java.util.ArrayList;
import java.util.concurrent.TimeUnit;

/**
 * The pulls that the broker has handed over to the pass: reports their progress, and returns them to the broker. A pull
 * stays open during the pass, so the broker can still end it if its lease expires or its topic is deleted.
 */
public final class DirectPulls
{
    static final long REPORT_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long READS_ON = -1;

    private final SubscriberProxy requests;
    private final int creditBytes;
    /** Pulls that have ended leave it at the next report. */
    private final ArrayList<QueueSubscription> queues = new ArrayList<>(0);
    private boolean isReturnDue;
    private boolean isOverdue;
    private long nextReportNs;

    DirectPulls(final SubscriberProxy requests, final int creditBytes)
    {
        this.requests = requests;
        this.creditBytes = creditBytes;
    }

    /** Make room before the first pull is handed over. */
    void reserve(final int queueCount)
    {
        queues.ensureCapacity(queueCount);
    }

    /** Of one queue. */
    int creditBytes()
    {
        return creditBytes;
    }

    /** Includes the pulls that have ended since the last report. */
    int size()
    {
        return queues.size();
    }

    /** Whether any queue is read in the pass. */
    boolean isReading()
    {
        for (int i = 0; i < queues.size(); i++)
        {
            if (queues.get(i).pull().direct().isReading())
            {
                return true;
            }
        }
        return false;
    }

    /** Whether the last report has found a message unread that the broker had named before the report before it. */
    boolean isOverdue()
    {
        return isOverdue;
    }

    void add(final QueueSubscription queue, final long nowNs)
    {
        final DirectPull direct = queue.pull().direct();
        nextReportNs = queues.isEmpty() ? nowNs + REPORT_INTERVAL_NS : nextReportNs;
        direct.transition(DirectPull.State.READING);
        direct.reportedOffset = QueuePosition.UNKNOWN;
        direct.reportedEnd = QueuePosition.UNKNOWN;
        if (!direct.isListed)
        {
            direct.isListed = true;
            queues.add(queue);
        }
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
        if (queue.pull().direct().isReading())
        {
            queue.pull().direct().transition(DirectPull.State.RETURNING);
            isReturnDue = true;
        }
    }

    /** Only the broker applies the changes of watch lists. */
    void giveBackChanged()
    {
        for (int i = 0; i < queues.size(); i++)
        {
            giveBackIfChanged(queues.get(i));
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
        for (int i = 0; i < queues.size(); i++)
        {
            giveBack(queues.get(i));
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
        if (queues.isEmpty() || !isPeriodic && !isReturnDue)
        {
            return;
        }
        nextReportNs = isPeriodic ? nowNs + REPORT_INTERVAL_NS : nextReportNs;
        isReturnDue = false;
        isOverdue = false;

        for (int i = queues.size() - 1; i >= 0; i--)
        {
            final QueueSubscription queue = queues.get(i);
            final DirectPull direct = queue.pull().direct();
            if (isPeriodic && direct.isReading())
            {
                checkProgress(queue, nowNs, silenceNs, isHeldUp);
            }
            if (DirectPull.State.RETURNING == direct.state())
            {
                sendReturn(queue);
            }
            if (!direct.isInPass())
            {
                direct.isListed = false;
                ArrayListUtil.fastUnorderedRemove(queues, i);
            }
        }
    }

    /** Report the messages that were handed out since the last report, if there are any and there is room. */
    void report(final QueueSubscription queue)
    {
        if (0 != queue.pull().direct().messageCount && queue.pull().direct().isInPass())
        {
            send(queue, READS_ON);
        }
    }

    /** The session ends. */
    void close()
    {
        for (final QueueSubscription queue : queues)
        {
            report(queue);
            queue.pull().direct().transition(DirectPull.State.OFF);
            queue.pull().direct().isListed = false;
        }
        queues.clear();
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
            send(queue, READS_ON);
        }
    }

    private void sendReturn(final QueueSubscription queue)
    {
        final Pull pull = queue.pull();
        if (send(queue, Math.max(0, creditBytes - pull.keptBytes())))
        {
            pull.start(pull.id(), creditBytes, false);
        }
        else
        {
            isReturnDue = true;
        }
    }

    private boolean send(final QueueSubscription queue, final long creditLimitBytes)
    {
        final boolean isSent = requests.directReport(queue, creditLimitBytes) > 0;
        if (isSent)
        {
            queue.pull().direct().messageCount = 0;
        }
        return isSent;
    }
}
