package io.perigee.client.internal.lowlatency.subscribe.delivery;

import io.perigee.client.MessageHandler;
import io.perigee.client.internal.lowlatency.subscribe.queue.PullCursor;
import io.perigee.client.internal.lowlatency.subscribe.queue.TopicSelection;
import io.perigee.protocol.ErrorCode;

/** The read of one queue in {@link QueueReads}. Each message takes credit until its owner releases it. */
public final class QueueRead extends PullCursor
{
    /** Gets the messages and the events of a read, within the polls of its session. */
    public interface Listener extends MessageHandler
    {
        /** Accept a part of a long record, or stop the read and return false. */
        boolean beginLongRecord(int recordLength);

        /** All messages of a frame were handed out. */
        void onProgress();

        /** The broker has ended the pull. One of the calls below may follow. */
        void onPullEnd(ErrorCode status);

        void onRefused(ErrorCode status);

        /** The read is at a damaged message. */
        void onDamaged(long offset, long position, String file);

        /** The offset of the read is not in the queue, perhaps because the log was cut. The read has not moved. */
        void onMoved(long toOffset, boolean isByCut);
    }

    final Listener listener;

    QueueRead(final TopicSelection selection, final int queueId, final Listener listener)
    {
        super(selection, queueId);
        this.listener = listener;
    }

    /** The broker has described the topic and the queue. */
    public void locate(final int topicId, final long minOffset, final long maxOffset)
    {
        selection().topicId(topicId);
        minOffset(minOffset);
        maxOffset(maxOffset);
    }

    public long nextOffset()
    {
        return position().nextOffset();
    }

    /** Let the next pull start at an offset of the same log and term. */
    public void returnTo(final long queueOffset)
    {
        position().returnTo(queueOffset);
    }

    public boolean isPulled()
    {
        return 0 != pull().id();
    }

    /** Whether the broker leaves out messages with other tags. */
    public boolean skipsTags()
    {
        return selection().hasGaps() && !selection().hasSql();
    }

    /** Whether the broker may send another message. */
    public boolean hasCredit()
    {
        return pull().hasCredit();
    }

    /** Length of the messages that were handed out and not released. */
    public long keptBytes()
    {
        return pull().keptBytes();
    }

    public void release(final int lengthBytes)
    {
        pull().onReturned(lengthBytes);
    }

    /** Allocate the memory for a long record, or free it with 0. */
    public void reserve(final int recordLength)
    {
        pull().reserve(recordLength);
    }
}
