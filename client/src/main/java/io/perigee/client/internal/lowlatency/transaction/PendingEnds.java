package io.perigee.client.internal.lowlatency.transaction;

import io.perigee.client.internal.lowlatency.session.BoundCalls;
import io.perigee.client.internal.lowlatency.session.Retry;
import io.perigee.client.internal.shared.TransactionSession;
import io.perigee.protocol.ErrorCode;
import org.agrona.collections.LongArrayQueue;

import java.util.concurrent.TimeUnit;

/**
 * Commits and rollbacks until the broker has answered them; it answers in order. Each is a number: twice the id, and 1
 * more for a commit.
 */
final class PendingEnds
{
    private static final long NONE = -1;
    private static final int MAX_UNANSWERED = 256;
    private static final long LOADING_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private final LongArrayQueue unsent = new LongArrayQueue(NONE);
    private final LongArrayQueue unanswered = new LongArrayQueue(NONE);
    private final LongArrayQueue paused = new LongArrayQueue(NONE);
    private final TransactionSession.Listener listener;
    private final BoundCalls<PendingEnds> calls;
    private long pauseEndNs;

    PendingEnds(final TransactionSession.Listener listener, final BoundCalls<PendingEnds> calls)
    {
        this.calls = calls;
        this.listener = listener;
    }

    int size()
    {
        return unsent.size() + unanswered.size() + paused.size();
    }

    void add(final long id, final boolean isCommit)
    {
        unsent.addLong(id << 1 | (isCommit ? 1 : 0));
    }

    int send(final TransactionProxy requests, final long nowNs)
    {
        if (nowNs - pauseEndNs >= 0)
        {
            move(paused, unsent);
        }
        int count = 0;
        while (!unsent.isEmpty() && unanswered.size() < MAX_UNANSWERED &&
            calls.add(this, requests.end(unsent.peekLong() >>> 1, isCommit(unsent.peekLong()))))
        {
            unanswered.addLong(unsent.pollLong());
            count++;
        }

        return count;
    }

    /** Returns false if that end was not the next to be answered. */
    boolean onAnswer(final long id, final ErrorCode status, final long nowNs)
    {
        if (unanswered.isEmpty() || id != unanswered.peekLong() >>> 1)
        {
            return false;
        }

        final long end = unanswered.pollLong();
        if (Retry.OUTAGE.covers(status))
        {
            final long pauseNs = Retry.BUSY.covers(status) ? LOADING_PAUSE_NS : PAUSE_NS;
            pauseEndNs = paused.isEmpty() ? nowNs + pauseNs : pauseEndNs;
            paused.addLong(end);
        }
        else
        {
            listener.onEnded(id, isCommit(end), status);
        }

        return true;
    }

    /** The unanswered ones are sent again first. */
    void onSessionEnded()
    {
        move(unsent, unanswered);
        move(unanswered, unsent);
    }

    /** Report all with a status, and forget them. */
    void abandon(final ErrorCode status)
    {
        onSessionEnded();
        move(paused, unsent);
        for (int i = unsent.size(); i > 0; i--)
        {
            final long end = unsent.pollLong();
            listener.onEnded(end >>> 1, isCommit(end), status);
        }
    }

    private static boolean isCommit(final long end)
    {
        return 0 != (end & 1);
    }

    private static void move(final LongArrayQueue from, final LongArrayQueue to)
    {
        while (!from.isEmpty())
        {
            to.addLong(from.pollLong());
        }
    }
}
