package io.perigee.broker.delivery.pull;

import static java.util.concurrent.TimeUnit.SECONDS;

/**
 * The lag of a pull: the messages that were not sent, and those that the client has not handled. A client that is
 * behind reports its offset each second. A silent one counts as having handled nothing since the last sample before
 * its silence. Part of delivery.
 */
public final class PullLag
{
    /** A polled client sends a keep-alive far sooner. */
    private static final long SILENCE_NS = SECONDS.toNanos(1);

    /** A client that sends other frames for so long after its last report has caught up. */
    private static final long REPORT_LIFE_NS = SECONDS.toNanos(2);

    private long unhandled;
    private long reportNs;

    /** The sent offset at the last sample, and at the last one that a frame of the client has followed. */
    private long sampledOffset;
    private long heardOffset;

    void onOpen(final PullSession pull)
    {
        sampledOffset = pull.isOver() ? 0 : sentOffset(pull, pull.source().endOffset());
        heardOffset = sampledOffset;
    }

    /** The client has handled the messages before an offset. */
    public void onReport(final PullSession pull, final long handledOffset, final long nowNs)
    {
        if (!pull.isOver() && handledOffset >= 0)
        {
            sampledOffset = sentOffset(pull, pull.source().endOffset());
            heardOffset = sampledOffset;
            unhandled = Math.max(0, sampledOffset - handledOffset);
            reportNs = nowNs;
        }
    }

    /** Whether the client has reported that it has not handled all that was sent. */
    boolean isClientBehind()
    {
        return unhandled > 0;
    }

    /** The part of the sent messages that the client has not handled. A direct reader reports only handled ones. */
    long unhandledMessages(final PullSession pull)
    {
        return pull.source().sendsEachMessage() && PullSession.State.DIRECT != pull.state() ? unhandled : 0;
    }

    /** Whether a report of that time still holds. */
    static boolean isCurrent(final long reportNs, final long nowNs, final long silenceNs)
    {
        return nowNs - silenceNs - reportNs < REPORT_LIFE_NS;
    }

    /** Returns the lag, in the unit of the source. The pull is not over. */
    long sample(final PullSession pull, final long nowNs, final long silenceNs)
    {
        final long endOffset = pull.source().endOffset();
        final long sentOffset = sentOffset(pull, endOffset);
        heardOffset = silenceNs < SILENCE_NS ? sampledOffset : heardOffset;
        sampledOffset = sentOffset;
        unhandled = isCurrent(reportNs, nowNs, silenceNs) ? unhandled : 0;

        return endOffset - (silenceNs < SILENCE_NS ? sentOffset : Math.min(heardOffset, sentOffset)) + unhandled;
    }

    /** A waiting pull has no wanted message left, and a direct reader has access to all. */
    private static long sentOffset(final PullSession pull, final long endOffset)
    {
        final boolean hasAll = PullSession.State.LONG_POLL == pull.state() || PullSession.State.DIRECT == pull.state();
        return hasAll ? endOffset : Math.min(endOffset, Math.max(0, pull.source().sentOffset()));
    }
}
