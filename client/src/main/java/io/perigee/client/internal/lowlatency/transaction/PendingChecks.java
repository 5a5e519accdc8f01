package io.perigee.client.internal.lowlatency.transaction;

import io.perigee.client.TransactionInfo;
import io.perigee.client.internal.lowlatency.session.BoundCalls;
import io.perigee.client.internal.lowlatency.session.Retry;
import io.perigee.client.internal.shared.Namespace;
import io.perigee.client.internal.shared.TransactionSession;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.HalfSend;
import io.perigee.protocol.TransactionInfoDecoder;
import io.perigee.protocol.TransactionOutcome;
import io.perigee.protocol.TransactionReplyDecoder;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.NanoClock;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.concurrent.TimeUnit;

/**
 * Queries a broker for the checks that are due, and reads their half messages, several at a time. The next query
 * travels with the last of these reads.
 */
final class PendingChecks
{
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long LOADING_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(10);
    /** A poll starts no check after this time, so that a slow listener does not hold up ends and heartbeats. */
    private static final long MAX_HAND_OUT_NS = TimeUnit.MILLISECONDS.toNanos(50);
    /** Parts in flight, of all messages together. */
    private static final int MAX_READS = 32;
    private static final int MAX_UNDECIDED = 4096;

    /** The checks whose messages are being read. */
    private final ArrayList<Check> checks = new ArrayList<>();
    private final ArrayDeque<Check> complete = new ArrayDeque<>();
    /** Answers without an outcome. Each is sent at most once, because a lost one only causes another check. */
    private final ArrayDeque<Long> undecided = new ArrayDeque<>();
    private final TransactionSession.Listener listener;
    private final Namespace namespace;
    private final BoundCalls<PendingChecks> query;
    private final BoundCalls<Check> reads;
    private long nextQueryNs;
    private long pauseEndNs;

    static final class Check
    {
        private final TransactionInfo transaction;
        private final int length;
        private final ExpandableArrayBuffer record = new ExpandableArrayBuffer();
        private int requestedLength;
        private int receivedLength;

        private Check(final TransactionInfo transaction, final int length)
        {
            this.transaction = transaction;
            this.length = length;
        }
    }

    PendingChecks(
        final TransactionSession.Listener listener,
        final Namespace namespace,
        final BoundCalls<PendingChecks> query,
        final BoundCalls<Check> reads)
    {
        this.query = query;
        this.reads = reads;
        this.listener = listener;
        this.namespace = namespace;
    }

    boolean isReading()
    {
        return !checks.isEmpty() || !complete.isEmpty();
    }

    void leaveOpen(final long id)
    {
        if (undecided.size() < MAX_UNDECIDED)
        {
            undecided.add(id);
        }
    }

    /** The checks of the last session are read in this one. */
    void onSessionOpen(final long nowNs)
    {
        undecided.clear();
        nextQueryNs = nowNs;
        pauseEndNs = nowNs;
        checks.forEach((check) -> check.requestedLength = check.receivedLength);
    }

    /** The listener may close the session during a check. */
    void close()
    {
        complete.clear();
    }

    int send(final TransactionProxy requests, final long nowNs)
    {
        while (!undecided.isEmpty() && requests.end(undecided.element(), TransactionOutcome.NONE) > 0)
        {
            undecided.remove();
        }
        if (!complete.isEmpty() || nowNs - pauseEndNs < 0)
        {
            return 0;
        }
        int count = 0;
        // An iterator would allocate while no check is due.
        for (int i = 0; i < checks.size(); i++)
        {
            final Check check = checks.get(i);
            for (; check.requestedLength < check.length; check.requestedLength += HalfSend.PART_LENGTH)
            {
                if (reads.size() >= MAX_READS ||
                    !reads.add(check, requests.read(check.transaction.id(), check.requestedLength)))
                {
                    return count;
                }
                count++;
            }
        }
        final int room = query.isEmpty() && nowNs - nextQueryNs >= 0 ? listener.roomForChecks() - checks.size() : 0;
        if (room > 0)
        {
            query.add(this, requests.query(0, room));
        }

        return count;
    }

    /** Give the listener the checks whose messages are complete. */
    int handOut(final NanoClock clock)
    {
        final long startNs = complete.isEmpty() ? 0 : clock.nanoTime();
        int count = 0;
        for (; !complete.isEmpty() && (0 == count || clock.nanoTime() - startNs < MAX_HAND_OUT_NS); count++)
        {
            final Check check = complete.remove();
            listener.onCheck(check.transaction, new RecordView().wrap(check.record, 0));
        }

        return count;
    }

    void onChecks(final TransactionInfoDecoder reply, final long nowNs)
    {
        final TransactionInfoDecoder.RowsDecoder rows = reply.rows();
        while (rows.hasNext())
        {
            final int length = rows.next().recordLengthBytes();
            checks.add(new Check(TransactionProxy.decode(rows, namespace), length));
        }
        nextQueryNs = 0 == rows.count() ? nowNs + POLL_INTERVAL_NS : nowNs;
    }

    /** Returns false if the parts are no record. Answers to parts after one that has failed are ignored. */
    boolean onPart(final Check check, final TransactionReplyDecoder reply, final long nowNs)
    {
        final ErrorCode status = ErrorCode.of(reply.status());
        if (check.receivedLength != reply.partOffset() || !checks.contains(check))
        {
            return true;
        }
        if (Retry.BUSY.covers(status))
        {
            check.requestedLength = check.receivedLength;
            pauseEndNs = nowNs + LOADING_PAUSE_NS;
            return true;
        }
        if (ErrorCode.OK != status)
        {
            // It has ended, or the term has.
            checks.remove(check);
            return true;
        }

        check.receivedLength += reply.getPart(check.record, check.receivedLength, reply.partLength());
        check.requestedLength = Math.max(check.requestedLength, check.receivedLength);
        if (check.receivedLength < check.length)
        {
            return true;
        }
        checks.remove(check);

        return check.length == RecordView.check(check.record, 0, check.length) && complete.add(check);
    }
}
