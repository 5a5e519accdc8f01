package io.perigee.broker.delivery.pull;

import java.util.concurrent.TimeUnit;

/**
 * How far the messages of a pull are in memory, and its one request for more. The numbers are values of the source's
 * cursor. Owned by the delivery agent; the agent that serves a request calls only {@link #from} and {@link #answer}.
 */
public final class Prefetch
{
    /** After this time without use, a page may have left memory. */
    public static final long RESIDENT_NS = TimeUnit.SECONDS.toNanos(5);

    private long end;
    private long answeredNs;
    private boolean isRequested;
    /** Whether the stretch before the open request was forgotten, so that the answer would leave a hole. */
    private boolean isVoid;
    private long from;
    private long answer;
    private boolean hasMore;

    /** The messages before this value are in memory; 0 if none is known to be. */
    public long end()
    {
        return end;
    }

    /** Start of the last request. */
    public long from()
    {
        return from;
    }

    /** @param isFull whether the stretch has ended at its length, so that another one can follow. */
    public void answer(final long newEnd, final boolean isFull)
    {
        answer = newEnd;
        hasMore = isFull;
    }

    public void forget()
    {
        end = 0;
        isVoid = true;
    }

    public void forgetIfOld(final long nowNs)
    {
        if (0 != end && nowNs - answeredNs >= RESIDENT_NS)
        {
            forget();
        }
    }

    /** Whether the cursor has entered the newest stretch, and more messages may be on the disk. */
    boolean isNextDue(final long cursor)
    {
        return !isRequested && hasMore && cursor >= from && cursor < end;
    }

    /** Returns false while another request is open. */
    boolean tryRequest(final long newFrom)
    {
        if (isRequested)
        {
            return false;
        }
        isRequested = true;
        isVoid = false;
        from = newFrom;
        return true;
    }

    void onAnswered(final long nowNs)
    {
        isRequested = false;
        end = isVoid ? 0 : answer;
        answeredNs = nowNs;
    }
}
