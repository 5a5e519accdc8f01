package io.perigee.client.internal.lowlatency.subscribe.queue;

import io.perigee.journal.record.RecordView;
import io.perigee.protocol.PullEncoder;
import org.agrona.concurrent.NanoClock;

/**
 * The place of one reader in a delivery session: its pull with the credit, its position, and its selection. The offsets
 * are those of a queue, or log positions for a reader in log order.
 */
public class PullCursor
{
    final int queueId;
    final Pull pull = new Pull();
    final QueuePosition position = new QueuePosition();
    final QueueWatch keys;
    long minOffset = QueuePosition.UNKNOWN;
    long maxOffset = QueuePosition.UNKNOWN;

    private final TopicSelection selection;
    private long endOffset = Long.MAX_VALUE;
    /** The store times that bound the period while its offsets cannot be known; otherwise 0 and the highest number. */
    private long startNs;
    private long endNs = Long.MAX_VALUE;

    /** A cursor without a watch list. */
    public PullCursor(final TopicSelection selection, final int queueId)
    {
        this(selection, queueId, new QueueWatch(null, false));
    }

    PullCursor(final TopicSelection selection, final int queueId, final QueueWatch keys)
    {
        this.selection = selection;
        this.queueId = queueId;
        this.keys = keys;
    }

    public TopicSelection selection()
    {
        return selection;
    }

    public int queueId()
    {
        return queueId;
    }

    public QueuePosition position()
    {
        return position;
    }

    public Pull pull()
    {
        return pull;
    }

    public QueueWatch keys()
    {
        return keys;
    }

    /** First stored offset, as the broker last reported it; {@link QueuePosition#UNKNOWN} if it has not. */
    public long minOffset()
    {
        return minOffset;
    }

    public void minOffset(final long queueOffset)
    {
        minOffset = queueOffset;
    }

    public long maxOffset()
    {
        return maxOffset;
    }

    public void maxOffset(final long queueOffset)
    {
        maxOffset = queueOffset;
    }

    /** Of the first message after the period; the highest number while that is not known. */
    public long endOffset()
    {
        return endOffset;
    }

    public void endAt(final long queueOffset)
    {
        endOffset = queueOffset;
        endNs = Long.MAX_VALUE;
    }

    /** End before the first message of a store time, until its offset is known. */
    public void endAtTime(final long timeNs)
    {
        endOffset = Long.MAX_VALUE;
        endNs = timeNs;
    }

    /** Leave out the next messages until one has a store time. */
    public void startAtTime(final long timeNs)
    {
        startNs = timeNs;
    }

    public boolean comparesTimes()
    {
        return 0 != startNs || Long.MAX_VALUE != endNs;
    }

    /** Whether the next message follows the period. */
    public boolean endsBefore(final RecordView message, final long queueOffset)
    {
        if (Long.MAX_VALUE != endNs && message.storeTimestampNs() >= endNs)
        {
            endAt(queueOffset);
        }

        return queueOffset >= endOffset;
    }

    /** Whether the next message precedes the period. */
    public boolean startsAfter(final RecordView message)
    {
        if (0 != startNs && message.storeTimestampNs() >= startNs)
        {
            startNs = 0;
        }

        return 0 != startNs;
    }

    /** The credit of the queue, given that of a queue without conflation. */
    public int creditBytes(final int usualBytes)
    {
        return usualBytes;
    }

    /** The same when the broker gets more credit: that of a conflated queue then follows the application's pace. */
    public int renewCredit(final int usualBytes, final NanoClock clock)
    {
        return usualBytes;
    }

    /** Whether a message that does not have the next offset is a last value. */
    public boolean isLastValue(final long queueOffset)
    {
        return false;
    }

    /** Complete the frame of the next pull, which names the position and the selection. */
    void onPull(final PullEncoder frame)
    {
        keys.onPull(frame, false);
    }

    /** The broker sends messages where this subscriber has asked for them. */
    public void onConfirmed()
    {
        position.confirm();
    }

    /**
     * A frame of messages has arrived, and names the end of the queue.
     *
     * @param drainCount polls so far that have found no more messages.
     */
    public void onRecords(final long endOffset, final long drainCount)
    {
        onConfirmed();
    }

    /** The broker has sent or left out all messages before an offset. */
    public void onReadTo(final long queueOffset)
    {
        position.skipTo(queueOffset);
    }

    /** The broker goes on at another offset. */
    public void onMoved(final long queueOffset)
    {
        position.moveTo(queueOffset);
    }
}
