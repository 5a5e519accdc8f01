package io.perigee.client.internal.transaction;

import io.perigee.client.TransactionInfo;
import io.perigee.client.internal.Namespace;
import io.perigee.client.internal.TransactionSession;
import io.perigee.client.internal.session.BoundCalls;
import io.perigee.client.internal.session.Retry;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.HalfSend;
import io.perigee.protocol.TransactionInfoDecoder;
import io.perigee.protocol.TransactionOutcome;
import io.perigee.protocol.TransactionReplyDecoder;
import org.agrona.ExpandableArrayBuffer;

import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/** Asks a broker for the checks that are due, and reads their half messages one after the other. */
final class PendingChecks
{
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long LOADING_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(10);
    /** Bytes that are requested ahead. */
    private static final int WINDOW_LENGTH = 32 * HalfSend.PART_LENGTH;
    private static final int MAX_UNDECIDED = 4096;

    private final ArrayDeque<Check> checks = new ArrayDeque<>();
    /** Answers without an outcome. Each is sent at most once, because a lost one only causes another check. */
    private final ArrayDeque<Long> undecided = new ArrayDeque<>();
    private final TransactionSession.Listener listener;
    private final Namespace namespace;
    private final BoundCalls<PendingChecks> query;
    private final BoundCalls<PendingChecks> reads;
    private long nextNs;
    /** Of the first check. */
    private ExpandableArrayBuffer record;
    private int requestedLength;
    private int receivedLength;

    private record Check(TransactionInfo transaction, int length)
    {
    }

    PendingChecks(
        final TransactionSession.Listener listener,
        final Namespace namespace,
        final BoundCalls<PendingChecks> query,
        final BoundCalls<PendingChecks> reads)
    {
        this.query = query;
        this.reads = reads;
        this.listener = listener;
        this.namespace = namespace;
    }

    boolean isReading()
    {
        return !checks.isEmpty();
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
        nextNs = nowNs;
        requestedLength = receivedLength;
    }

    int send(final TransactionProxy requests, final long nowNs)
    {
        while (!undecided.isEmpty() && requests.end(undecided.element(), TransactionOutcome.NONE) > 0)
        {
            undecided.remove();
        }
        if (!query.isEmpty() || nowNs - nextNs < 0)
        {
            return 0;
        }
        final Check first = checks.peek();
        if (null == first)
        {
            final int room = listener.roomForChecks();
            if (room > 0)
            {
                query.add(this, requests.query(0, room));
            }
            return 0;
        }

        int count = 0;
        while (requestedLength < first.length && requestedLength - receivedLength < WINDOW_LENGTH &&
            reads.add(this, requests.read(first.transaction.id(), requestedLength)))
        {
            requestedLength += HalfSend.PART_LENGTH;
            count++;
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
        nextNs = checks.isEmpty() ? nowNs + POLL_INTERVAL_NS : nowNs;
    }

    /** Returns false if the parts are no record. Answers to parts after one that has failed are ignored. */
    boolean onPart(final TransactionReplyDecoder reply, final long nowNs)
    {
        final Check first = checks.peek();
        final ErrorCode status = ErrorCode.of(reply.status());
        if (null == first || first.transaction.id() != reply.transactionId() || receivedLength != reply.partOffset())
        {
            return true;
        }
        if (Retry.BUSY.covers(status))
        {
            requestedLength = receivedLength;
            nextNs = nowNs + LOADING_PAUSE_NS;
            return true;
        }
        if (ErrorCode.OK != status)
        {
            // It has ended, or the term has.
            next();
            return true;
        }

        record = null == record ? new ExpandableArrayBuffer() : record;
        receivedLength += reply.getPart(record, receivedLength, reply.partLength());
        requestedLength = Math.max(requestedLength, receivedLength);
        if (receivedLength < first.length)
        {
            return true;
        }
        final ExpandableArrayBuffer whole = record;
        next();
        final boolean isRecord = first.length == RecordView.check(whole, 0, first.length);
        if (isRecord)
        {
            listener.onCheck(first.transaction, new RecordView().wrap(whole, 0));
        }

        return isRecord;
    }

    private void next()
    {
        checks.remove();
        record = null;
        requestedLength = 0;
        receivedLength = 0;
    }
}
