package io.perigee.gateway.session;

import io.perigee.client.PerigeeException;
import io.perigee.client.StoredMessage;
import io.perigee.client.internal.TagFilter;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.PullEndDecoder;
import io.perigee.protocol.RecordPartDecoder;
import io.perigee.protocol.RecordsDecoder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayDeque;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * Reads ahead in one queue, so that a client's next request is answered from memory. Its pull stays open, and continues
 * after a long poll or a failover. It compares tags itself, since the broker does not report which offsets it skips.
 */
public final class QueueReader
{
    static final long RETRY_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final int WINDOW_BYTES = 256 * 1024;
    private static final int OBJECT_BYTES = 1024;
    private static final long MISSING_TOPIC_PAUSE_NS = TimeUnit.SECONDS.toNanos(1);

    private final PullSession pulls;
    private final ReadAhead memory;
    private final Object owner;
    private final QueueName name;
    private final TagFilter tags;
    private final int footprintBytes;
    private final ArrayDeque<StoredMessage> messages = new ArrayDeque<>();
    private final ReadPosition position = new ReadPosition();
    private final RecordView view = new RecordView();
    private Runnable listener;
    private QueueId queue;
    private long minOffset;
    private long maxOffset;
    /** 0 without an open pull. */
    private long pullId;
    private long receivedBytes;
    private long creditLimitBytes;
    private int bufferedBytes;
    /** The record whose parts are arriving or requested; otherwise null. */
    private UnsafeBuffer longRecord;
    /** Of the next record, if there was no room for it; otherwise 0. */
    private int refusedLength;
    private long pauseEndNs;
    private boolean isWanted = true;
    private boolean isLocating;
    private boolean isCut;
    private boolean isUnreported;
    private long movedOffset = GroupOffset.NONE;
    private RuntimeException failure;

    QueueReader(
        final PullSession pulls,
        final ReadAhead memory,
        final Object owner,
        final QueueName name,
        final Filter filter,
        final long offset)
    {
        this.pulls = pulls;
        this.memory = memory;
        this.owner = owner;
        this.name = name;
        tags = filter.tags();
        footprintBytes = OBJECT_BYTES + filter.footprintBytes();
        memory.addReader(owner, footprintBytes);
        position.queueOffset = offset;
        pauseEndNs = pulls.nowNs;
    }

    /** The listener runs when messages have arrived or were skipped, and when the reader has ended. Null for none. */
    public void listen(final Runnable newListener)
    {
        listener = newListener;
    }

    /** The next message; null if it has not arrived. Throws the reason if the queue cannot be read. */
    public StoredMessage peek()
    {
        if (null != failure && messages.isEmpty())
        {
            throw failure;
        }
        if (!isWanted)
        {
            isWanted = true;
            request();
        }
        return messages.peek();
    }

    /** Remove the next message, and return the one after it, or null. */
    public StoredMessage advance()
    {
        addBuffered(-messages.remove().record().length());
        request();
        return messages.peek();
    }

    /** Whether it has fewer messages than wanted, and more are on their way. */
    public boolean isFilling(final int wantedCount)
    {
        return messages.size() < wantedCount && position.queueOffset < maxOffset && receivedBytes < creditLimitBytes;
    }

    /** All messages before this offset were removed, or do not match. */
    public long offset()
    {
        return messages.isEmpty() ? position.queueOffset : messages.element().record().queueOffset();
    }

    /** Null until the broker has described the topic. */
    public QueueId queue()
    {
        return queue;
    }

    public long minOffset()
    {
        return minOffset;
    }

    public long maxOffset()
    {
        return maxOffset;
    }

    /** Where a new reader must continue, because this one's offset is not in the queue; otherwise negative. */
    public long movedOffset()
    {
        return messages.isEmpty() ? movedOffset : GroupOffset.NONE;
    }

    /** Whether the offset has moved because the log has lost messages, whose offsets new ones get. */
    public boolean isCut()
    {
        return isCut && movedOffset() >= 0;
    }

    public void close()
    {
        listener = null;
        shed();
        pulls.readers.remove(this);
        memory.removeReader(owner, footprintBytes);
    }

    /** Free the memory. The messages are reread after the next {@link #peek()}. */
    void shed()
    {
        stop();
        position.queueOffset = offset();
        position.lastTerm = 0;
        refusedLength = 0;
        movedOffset = GroupOffset.NONE;
        failure = null;
        messages.clear();
        addBuffered(-bufferedBytes);
        isWanted = false;
    }

    void stop()
    {
        pulls.stop(pullId);
        pullId = 0;
        receivedBytes = 0;
        creditLimitBytes = 0;
        dropLongRecord();
    }

    /** Write the request that is due, if any. */
    void request()
    {
        final long limitBytes = receivedBytes + WINDOW_BYTES - bufferedBytes;
        if (limitBytes - creditLimitBytes < WINDOW_BYTES / 2)
        {
            return;
        }
        if (0 != pullId)
        {
            creditLimitBytes = pulls.proxy.credit(pullId, limitBytes) > 0 ? limitBytes : creditLimitBytes;
        }
        else if (isWanted && !isLocating && null == failure && movedOffset < 0 && pulls.nowNs - pauseEndNs >= 0)
        {
            open(limitBytes);
        }
    }

    void report()
    {
        isUnreported = false;
        if (null != listener)
        {
            listener.run();
        }
        request();
    }

    void onRecords(final RecordsDecoder frame)
    {
        dropLongRecord();
        int offset = frame.limit() + RecordsDecoder.recordsHeaderLength();
        for (final int end = offset + frame.recordsLength(); offset < end; offset += view.length())
        {
            if (!add(frame.buffer(), offset, end - offset))
            {
                return;
            }
        }
        onReadTo(frame.nextQueueOffset(), frame.maxQueueOffset());
    }

    void onPart(final RecordPartDecoder frame)
    {
        final int length = frame.recordLengthBytes();
        if ((null == longRecord || length != longRecord.capacity()) && !beginLongRecord(length))
        {
            stop();
            return;
        }

        final int end = frame.recordOffset() + frame.getSlice(longRecord, frame.recordOffset(), frame.sliceLength());
        if (length == end && add(longRecord, 0, length))
        {
            dropLongRecord();
            onReadTo(frame.nextQueueOffset(), frame.maxQueueOffset());
        }
    }

    void onEnd(final PullEndDecoder frame)
    {
        stop();
        minOffset = frame.minQueueOffset();
        maxOffset = frame.maxQueueOffset();
        final ErrorCode status = ErrorCode.of(frame.status());
        isCut = ErrorCode.OFFSET_MOVED == status;
        switch (status)
        {
            case OK, LONG_POLL_EXPIRED, PULL_STOPPED -> onReadTo(frame.nextQueueOffset(), maxOffset);
            case CORRUPT -> skipDamage(frame);
            case OFFSET_TOO_SMALL, OFFSET_TOO_LARGE, OFFSET_MOVED, LOG_CHANGED -> movedOffset = frame.nextQueueOffset();
            case OFFSET_NOT_AVAILABLE, TERM_ENDED, NOT_LEADER, SHUTTING_DOWN -> pause(RETRY_PAUSE_NS);
            default -> failure = new PerigeeException(status, name + " at offset " + frame.nextQueueOffset());
        }
        onChange();
    }

    private void skipDamage(final PullEndDecoder frame)
    {
        pulls.onDamage.accept(String.format(Locale.ROOT,
            "consumers skip offset %d in %s: the message is damaged at position %d in commitlog/%020d (%s). %s",
            frame.nextQueueOffset() - 1, name, frame.damagedPosition(), frame.damagedFile(),
            ErrorCode.CORRUPT.label(), ErrorCode.CORRUPT.hint()));
        onReadTo(frame.nextQueueOffset(), maxOffset);
    }

    private void open(final long limitBytes)
    {
        if (null != pulls.refusal())
        {
            failure = pulls.refusal();
            onChange();
        }
        else if (null == queue || pulls.isReady() && queue.logId() != pulls.session.handshake().logId())
        {
            isLocating = true;
            pulls.requests.range(name).whenComplete(this::onLocated);
        }
        else if (pulls.isReady() && (0 == refusedLength || beginLongRecord(refusedLength)))
        {
            pullId = pulls.open(this, queue, position, limitBytes);
            creditLimitBytes = 0 == pullId ? 0 : limitBytes;
        }
    }

    private void onLocated(final GroupSession.Range range, final Throwable error)
    {
        isLocating = false;
        onChange();
        if (null != error)
        {
            failure = Futures.cause(error);
            return;
        }

        minOffset = range.minOffset();
        maxOffset = range.maxOffset();
        queue = range.queue().exists() ? range.queue() : null;
        if (position.queueOffset < 0 || null == queue && position.queueOffset > 0)
        {
            movedOffset = minOffset;
        }
        else if (null == queue)
        {
            pause(MISSING_TOPIC_PAUSE_NS);
        }
    }

    private boolean add(final DirectBuffer buffer, final int offset, final int maxLength)
    {
        if (RecordView.INVALID == RecordView.check(buffer, offset, maxLength))
        {
            pulls.session.end(ErrorCode.FRAME_INVALID, "the broker sent a record that is not valid");
            return false;
        }

        view.wrap(buffer, offset);
        receivedBytes += view.length();
        position.queueOffset = view.queueOffset() + 1;
        position.lastTerm = view.term();
        if (tags.accepts(view))
        {
            messages.add(new StoredMessage(name.topic(), pulls.replica, view));
            addBuffered(view.length());
        }
        return true;
    }

    private void onReadTo(final long nextOffset, final long newMaxOffset)
    {
        // The term of a record says nothing about the messages that a filter has skipped after it.
        position.lastTerm = nextOffset == position.queueOffset ? position.lastTerm : 0;
        position.queueOffset = nextOffset;
        position.logId = pulls.session.handshake().logId();
        position.term = pulls.session.handshake().term();
        maxOffset = newMaxOffset;
        onChange();
    }

    private void onChange()
    {
        if (!isUnreported)
        {
            isUnreported = true;
            pulls.reportLater(this);
        }
    }

    private void pause(final long pauseNs)
    {
        stop();
        pauseEndNs = pulls.nowNs + pauseNs;
    }

    private void addBuffered(final int lengthBytes)
    {
        memory.onBuffered(this, bufferedBytes, bufferedBytes + lengthBytes);
        bufferedBytes += lengthBytes;
    }

    /** Without room, the next attempt waits for a {@link #peek()}, so a client that does not read causes no work. */
    private boolean beginLongRecord(final int length)
    {
        dropLongRecord();
        isWanted = memory.beginLongRecord(length, pulls.nowNs);
        longRecord = isWanted ? new UnsafeBuffer(new byte[length]) : null;
        refusedLength = isWanted ? 0 : length;
        return isWanted;
    }

    private void dropLongRecord()
    {
        if (null != longRecord)
        {
            memory.endLongRecord(longRecord.capacity());
            // The view would keep the bytes alive.
            longRecord.wrap(0, 0);
            longRecord = null;
        }
    }
}
