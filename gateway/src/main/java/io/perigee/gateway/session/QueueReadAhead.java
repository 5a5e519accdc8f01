package io.perigee.gateway.session;

import io.perigee.client.PerigeeException;
import io.perigee.client.StoredMessage;
import io.perigee.client.internal.lowlatency.subscribe.delivery.QueueRead;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.WaitingQueue;

import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/**
 * Reads ahead in one queue, so that a client's next request is answered from memory. Its pull stays open, and continues
 * after a long poll or a failover. The broker selects by tag.
 */
public final class QueueReadAhead implements QueueRead.Listener
{
    static final long RETRY_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final int WINDOW_BYTES = 256 * 1024;
    private static final int OBJECT_BYTES = 1024;
    private static final long MISSING_TOPIC_PAUSE_NS = TimeUnit.SECONDS.toNanos(1);
    /** Between two attempts to read a damaged message, and between two reports of a wait. */
    private static final long WAIT_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private final QueueName name;
    private final ReadSession pulls;
    private final ReadAhead memory;
    private final Object owner;
    private final int footprintBytes;
    private final ArrayDeque<StoredMessage> messages = new ArrayDeque<>();
    private final QueueRead read;
    private Runnable listener;
    private QueueId queue;
    /** Of the record whose parts are arriving or requested; otherwise 0. */
    private int reservedLength;
    /** Of the next record, if there was no room for it; otherwise 0. */
    private int refusedLength;
    private long pauseEndNs;
    private boolean isWanted = true;
    private boolean isLocating;
    private boolean isCut;
    private boolean isUnreported;
    private long movedOffset = GroupOffset.NONE;
    private RuntimeException failure;
    private long damagedOffset = GroupOffset.NONE;
    /** Where that message lies at the broker. */
    private String damage;
    private long reportDueNs;

    QueueReadAhead(
        final ReadSession pulls,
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
        read = pulls.reads.newRead(name.queueId(), filter.tags(), this);
        footprintBytes = OBJECT_BYTES + filter.footprintBytes();
        memory.addReader(owner, footprintBytes);
        read.returnTo(offset);
        pauseEndNs = pulls.nowNs;
        reportDueNs = pulls.nowNs;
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
        release(messages.remove().record().length());
        request();
        return messages.peek();
    }

    /** Whether it has fewer messages than wanted, and more are on their way. */
    public boolean isFilling(final int wantedCount)
    {
        return messages.size() < wantedCount && read.nextOffset() < maxOffset() && read.hasCredit();
    }

    /** Whether it has no message yet, although the queue may have one. */
    public boolean isLoading()
    {
        return messages.isEmpty() && !isAtDamage() && 0 == removedCount() &&
            (null == queue ? pulls.nowNs - pauseEndNs >= 0 : read.nextOffset() < maxOffset());
    }

    /** The queue has messages up to an offset. A waiting pull skips other tags in silence, so a new one is opened. */
    public void readTo(final long endOffset)
    {
        if (read.nextOffset() >= maxOffset() && read.nextOffset() < endOffset && read.skipsTags())
        {
            read.maxOffset(endOffset);
            stop();
            onChange();
        }
    }

    /** All messages before this offset were removed, or do not match. */
    public long offset()
    {
        return messages.isEmpty() ? read.nextOffset() : messages.element().record().queueOffset();
    }

    /** Null until the broker has described the topic. */
    public QueueId queue()
    {
        return queue;
    }

    public long minOffset()
    {
        return Math.max(0, read.minOffset());
    }

    public long maxOffset()
    {
        return Math.max(0, read.maxOffset());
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

    /** Whether the next message is damaged. The reader continues by itself after a repair. */
    public boolean isAtDamage()
    {
        return messages.isEmpty() && movedOffset < 0 && damagedOffset >= 0 && damagedOffset == read.nextOffset();
    }

    /** How many messages retention has removed from the offset of the reader on. */
    public long removedCount()
    {
        return isCut || offset() < 0 ? 0 : Math.max(0, movedOffset() - offset());
    }

    /** Whether even a consumer that needs each message continues after removed ones. */
    public boolean skipsGaps()
    {
        return pulls.reads.skipsGaps();
    }

    /** A group waits at the damaged or removed messages. Reports that to the broker and the log, and returns why. */
    public PerigeeException reportWait(final String group)
    {
        return reportWait(group, isAtDamage() ? ErrorCode.WAITS_AT_DAMAGE : ErrorCode.WAITS_AT_GAP);
    }

    /** The same for a reason that the reader does not have. */
    public PerigeeException reportWait(final String group, final ErrorCode reason)
    {
        final PerigeeException wait = new PerigeeException(reason, "offset " + offset() + " of " + name +
            (isAtDamage() ? ", " + damage : "") + "; " +
            new WaitingQueue(group, name.topic(), name.queueId(), offset(), reason).fix());
        if (pulls.nowNs - reportDueNs >= 0)
        {
            reportDueNs = pulls.nowNs + WAIT_INTERVAL_NS;
            pulls.reads.reportGap(read, group, reason, 0);
            pulls.onGap.accept(group + ' ' + name + reason, "group '" + group + "': " + wait.describe());
        }
        return wait;
    }

    /** A group continues after the removed messages. Reports that to the broker and the log. */
    public void reportRemoved(final String group)
    {
        pulls.reads.reportGap(read, group, ErrorCode.OK, removedCount());
        pulls.onGap.accept(group + ' ' + name, "group '" + group + "' skips the offsets " + offset() + " to " +
            (movedOffset - 1) + " in " + name + ", which were deleted (" + ErrorCode.OFFSET_TOO_SMALL.label() +
            "): consume faster, or retain messages for longer");
    }

    public void close()
    {
        listener = null;
        shed();
        pulls.readers.remove(this);
        pulls.reads.dropTags(read);
        memory.removeReader(owner, footprintBytes);
    }

    /** Free the memory. The messages are reread after the next {@link #peek()}. */
    void shed()
    {
        stop();
        read.returnTo(offset());
        refusedLength = 0;
        movedOffset = GroupOffset.NONE;
        failure = null;
        messages.clear();
        release((int)read.keptBytes());
        isWanted = false;
    }

    void stop()
    {
        pulls.reads.stop(read);
        dropLongRecord();
    }

    /** Write the request that is due, if any. */
    void request()
    {
        if (read.isPulled())
        {
            pulls.reads.giveCredit(read, WINDOW_BYTES);
        }
        else if (isWanted && read.keptBytes() <= WINDOW_BYTES / 2 && !isLocating && null == failure &&
            movedOffset < 0 && pulls.nowNs - pauseEndNs >= 0)
        {
            open();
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

    @Override
    public void onMessage(final RecordView message)
    {
        damagedOffset = GroupOffset.NONE;
        messages.add(new StoredMessage(name.topic(), pulls.replica, message));
        memory.onBuffered(this, read.keptBytes(), read.keptBytes() + message.length());
    }

    @Override
    public void onProgress()
    {
        dropLongRecord();
        onChange();
    }

    @Override
    public void onPullEnd(final ErrorCode status)
    {
        pause(ErrorCode.OFFSET_NOT_AVAILABLE == status ? RETRY_PAUSE_NS : 0);
        onChange();
    }

    @Override
    public void onRefused(final ErrorCode status)
    {
        fail(new PerigeeException(status, name + " at offset " + read.nextOffset()));
    }

    @Override
    public void onDamaged(final long offset, final long position, final String file)
    {
        damage = "at position " + position + " in " + file;
        if (skipsGaps())
        {
            read.onMoved(offset + 1);
            pulls.onGap.accept(damage, "consumers skip offset " + offset + " in " + name +
                ": the message is damaged " + damage + " (" + ErrorCode.CORRUPT.label() + "). " +
                ErrorCode.CORRUPT.hint());
        }
        else
        {
            damagedOffset = offset;
            pause(WAIT_INTERVAL_NS);
        }
    }

    @Override
    public void onMoved(final long toOffset, final boolean isByCut)
    {
        movedOffset = toOffset;
        isCut = isByCut;
    }

    private void fail(final RuntimeException reason)
    {
        failure = reason;
        onChange();
    }

    private void open()
    {
        if (null != pulls.refusal)
        {
            fail(pulls.refusal);
        }
        else if (null == queue || pulls.reads.isReady() && queue.logId() != pulls.reads.session().handshake().logId())
        {
            isLocating = true;
            pulls.reads.dropTags(read);
            pulls.requests.range(name).whenComplete(this::onLocated);
        }
        else if (pulls.reads.isReady() && (0 == refusedLength || beginLongRecord(refusedLength)))
        {
            pulls.reads.pull(read, WINDOW_BYTES);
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

        read.locate(range.queue().topicId(), range.minOffset(), range.maxOffset());
        queue = range.queue().exists() ? range.queue() : null;
        if (read.nextOffset() < 0 || null == queue && read.nextOffset() > 0)
        {
            onMoved(range.minOffset(), false);
        }
        else if (null == queue)
        {
            pause(MISSING_TOPIC_PAUSE_NS);
        }
    }

    private void onChange()
    {
        if (!isUnreported)
        {
            isUnreported = true;
            pulls.changed.add(this);
        }
    }

    private void pause(final long pauseNs)
    {
        stop();
        pauseEndNs = pulls.nowNs + pauseNs;
    }

    private void release(final int lengthBytes)
    {
        memory.onBuffered(this, read.keptBytes(), read.keptBytes() - lengthBytes);
        read.release(lengthBytes);
    }

    /** Without room, the next attempt waits for a {@link #peek()}, so a client that does not read causes no work. */
    @Override
    public boolean beginLongRecord(final int length)
    {
        if (length == reservedLength)
        {
            return true;
        }
        dropLongRecord();
        isWanted = memory.beginLongRecord(length, pulls.nowNs);
        refusedLength = isWanted ? 0 : length;
        reservedLength = isWanted ? length : 0;
        read.reserve(reservedLength);
        if (!isWanted)
        {
            stop();
        }
        return isWanted;
    }

    private void dropLongRecord()
    {
        if (0 != reservedLength)
        {
            memory.endLongRecord(reservedLength);
            reservedLength = 0;
            read.reserve(0);
        }
    }
}
