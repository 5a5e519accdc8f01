package io.perigee.gateway.session;

import io.perigee.client.BrokerInfo;
import io.perigee.client.StoredMessage;
import io.perigee.client.internal.subscribe.delivery.Pulls;
import io.perigee.client.internal.subscribe.queue.Pull;
import io.perigee.client.internal.subscribe.queue.QueuePosition;
import io.perigee.client.internal.subscribe.queue.QueueSubscription;
import io.perigee.journal.record.RecordView;

import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/**
 * Reads ahead in one queue, so that a client's next request is answered from memory. Its pull stays open, and continues
 * after a long poll or a failover. The broker selects by tag, unless it is too old to report the offsets that it skips.
 */
public final class QueueReader
{
    static final long RETRY_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final int WINDOW_BYTES = 256 * 1024;
    private static final int OBJECT_BYTES = 1024;
    private static final long MISSING_TOPIC_PAUSE_NS = TimeUnit.SECONDS.toNanos(1);

    final QueueName name;
    final QueueSubscription subscription;

    private final PullSession pulls;
    private final ReadAhead memory;
    private final Object owner;
    private final int footprintBytes;
    private final ArrayDeque<StoredMessage> messages = new ArrayDeque<>();
    private final QueuePosition position;
    private final Pull pull;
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
        subscription = pulls.anyTopic.newDetachedQueue(name.queueId(), filter.tags());
        position = subscription.position();
        pull = subscription.pull();
        footprintBytes = OBJECT_BYTES + filter.footprintBytes();
        memory.addReader(owner, footprintBytes);
        position.returnTo(offset);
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
        release(messages.remove().record().length());
        request();
        return messages.peek();
    }

    /** Whether it has fewer messages than wanted, and more are on their way. */
    public boolean isFilling(final int wantedCount)
    {
        return messages.size() < wantedCount && position.nextOffset() < maxOffset() && pull.hasCredit();
    }

    /** Whether it has no message yet, although the queue may have one. */
    public boolean isLoading()
    {
        return messages.isEmpty() &&
            (null == queue ? pulls.nowNs - pauseEndNs >= 0 : position.nextOffset() < maxOffset());
    }

    /** The queue has messages up to an offset. A waiting pull skips other tags in silence, so a new one is opened. */
    public void readTo(final long endOffset)
    {
        if (position.nextOffset() >= maxOffset() && position.nextOffset() < endOffset &&
            subscription.topic().hasGaps() && !subscription.topic().hasSql())
        {
            subscription.maxOffset(endOffset);
            stop();
            onChange();
        }
    }

    /** All messages before this offset were removed, or do not match. */
    public long offset()
    {
        return messages.isEmpty() ? position.nextOffset() : messages.element().record().queueOffset();
    }

    /** Null until the broker has described the topic. */
    public QueueId queue()
    {
        return queue;
    }

    public long minOffset()
    {
        return Math.max(0, subscription.minOffset());
    }

    public long maxOffset()
    {
        return Math.max(0, subscription.maxOffset());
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
        pulls.dropTags(subscription.topic());
        memory.removeReader(owner, footprintBytes);
    }

    /** Free the memory. The messages are reread after the next {@link #peek()}. */
    void shed()
    {
        stop();
        position.returnTo(offset());
        refusedLength = 0;
        movedOffset = GroupOffset.NONE;
        failure = null;
        messages.clear();
        release((int)pull.keptBytes());
        isWanted = false;
    }

    void stop()
    {
        pulls.stop(pull.id());
        pull.end();
        dropLongRecord();
    }

    /** Write the request that is due, if any. */
    void request()
    {
        if (0 != pull.id())
        {
            Pulls.giveCredit(subscription, pulls.proxy, WINDOW_BYTES, pulls.clock);
        }
        else if (isWanted && pull.keptBytes() <= WINDOW_BYTES / 2 && !isLocating && null == failure &&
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

    void add(final BrokerInfo replica, final RecordView message)
    {
        messages.add(new StoredMessage(name.topic(), replica, message));
        memory.onBuffered(this, pull.keptBytes(), pull.keptBytes() + message.length());
    }

    void onMoved(final long toOffset, final boolean isByCut)
    {
        movedOffset = toOffset;
        isCut = isByCut;
    }

    void fail(final RuntimeException reason)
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
        else if (null == queue || pulls.isReady() && queue.logId() != pulls.session().handshake().logId())
        {
            isLocating = true;
            pulls.dropTags(subscription.topic());
            pulls.requests.range(name).whenComplete(this::onLocated);
        }
        else if (pulls.isReady() && (0 == refusedLength || beginLongRecord(refusedLength)))
        {
            pulls.open(this, subscription, WINDOW_BYTES);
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

        subscription.minOffset(range.minOffset());
        subscription.maxOffset(range.maxOffset());
        subscription.topic().locate(range.queue().topicId());
        queue = range.queue().exists() ? range.queue() : null;
        if (position.nextOffset() < 0 || null == queue && position.nextOffset() > 0)
        {
            onMoved(range.minOffset(), false);
        }
        else if (null == queue)
        {
            pause(MISSING_TOPIC_PAUSE_NS);
        }
    }

    void onChange()
    {
        if (!isUnreported)
        {
            isUnreported = true;
            pulls.changed.add(this);
        }
    }

    void pause(final long pauseNs)
    {
        stop();
        pauseEndNs = pulls.nowNs + pauseNs;
    }

    private void release(final int lengthBytes)
    {
        memory.onBuffered(this, pull.keptBytes(), pull.keptBytes() - lengthBytes);
        pull.onReturned(lengthBytes);
    }

    /** Without room, the next attempt waits for a {@link #peek()}, so a client that does not read causes no work. */
    boolean beginLongRecord(final int length)
    {
        if (length == reservedLength)
        {
            return true;
        }
        dropLongRecord();
        isWanted = memory.beginLongRecord(length, pulls.nowNs);
        refusedLength = isWanted ? 0 : length;
        reservedLength = isWanted ? length : 0;
        pull.reserve(reservedLength);
        if (!isWanted)
        {
            stop();
        }
        return isWanted;
    }

    void dropLongRecord()
    {
        if (0 != reservedLength)
        {
            memory.endLongRecord(reservedLength);
            reservedLength = 0;
            pull.reserve(0);
        }
    }
}
