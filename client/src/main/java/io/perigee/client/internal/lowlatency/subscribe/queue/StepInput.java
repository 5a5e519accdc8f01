package io.perigee.client.internal.lowlatency.subscribe.queue;

import io.perigee.client.ProcessorListener;
import io.perigee.client.Step;
import io.perigee.client.Subscriber;
import io.perigee.protocol.ErrorCode;

/**
 * The progress of a processor in one queue: {@code stored <= sent <= handled}. Lives as long as the member owns the
 * queue, also between two sessions.
 */
public final class StepInput implements QueueCommit.Steps
{
    private final QueueSubscription queue;
    /** Of the log to which the offsets belong. */
    private long logId;
    private long handledOffset = QueuePosition.UNKNOWN;
    private long sentOffset = QueuePosition.UNKNOWN;
    private long storedOffset = QueuePosition.UNKNOWN;
    /** An input before this offset has failed, or was in a refused step. */
    private long suspectEndOffset = QueuePosition.UNKNOWN;
    private boolean isInStep;
    private boolean isWaiting;
    /** Why the first session has ended since the last lease; null while that lease is held. */
    private ErrorCode endCode;

    private StepInput(final QueueSubscription queue)
    {
        this.queue = queue;
        logId = queue.position().brokerLogId();
    }

    /** Null unless the queue is leased in this session. */
    public static StepInput of(final QueueSubscription queue)
    {
        return null != queue && queue.lease().isHeld() ? lastOf(queue) : null;
    }

    /** Also between two sessions; null if the member does not own the queue. */
    public static StepInput lastOf(final QueueSubscription queue)
    {
        return queue.commit().steps instanceof final StepInput input ? input : null;
    }

    /** A new lease has fenced all earlier steps, so the offset of the group decides which of them are stored. */
    public static void onLease(final QueueSubscription queue, final boolean isReset, final ProcessorListener listener)
    {
        final StepInput last = lastOf(queue);
        final StepInput input = new StepInput(queue);
        final long groupOffset = queue.groupOffset();
        input.handledOffset = groupOffset;
        input.sentOffset = groupOffset;
        input.storedOffset = groupOffset;
        queue.commit().steps = input;
        if (null != last && !isReset && groupOffset >= last.storedOffset)
        {
            input.suspectEndOffset = last.suspectEndOffset;
        }
        input.isWaiting = null != last && last.isWaiting;

        final boolean isUnknown = isReset || null != last && last.hasStepsInOtherLog();
        if (null != last && !isUnknown && Math.min(groupOffset, last.sentOffset) > last.storedOffset)
        {
            last.onStored(Math.min(groupOffset, last.sentOffset), listener);
        }
        if (null != last && (isUnknown || groupOffset < last.handledOffset))
        {
            listener.onRewind(
                queue.topic().name(), queue.queueId(), groupOffset, isReset ? ErrorCode.OFFSETS_RESET : last.endCode);
        }
    }

    /** The next session reads the queue from the offset of the group, and not after the last message. */
    public static void onSessionEnded(final QueueSubscription queue, final ErrorCode code)
    {
        final StepInput input = lastOf(queue);
        if (null != input)
        {
            input.endCode = null == input.endCode ? code : input.endCode;
            queue.forget();
            queue.commit().steps = input;
        }
    }

    /**
     * In the place of {@link #onLease}, keep the progress of a step that was never sent.
     *
     * @return false unless the group is exactly at the start of that step.
     */
    public boolean tryContinue(final ProcessorListener listener)
    {
        if (sentOffset < 0 || sentOffset != queue.groupOffset() || hasStepsInOtherLog())
        {
            return false;
        }
        if (sentOffset > storedOffset)
        {
            onStored(sentOffset, listener);
        }
        endCode = null;
        logId = queue.position().brokerLogId();
        queue.seek(new Subscriber.Position(handledOffset, 0, 0));
        return true;
    }

    /** No step after the stored offset will be stored. The caller moves the pull. */
    public void rewind(final ErrorCode reason, final ProcessorListener listener)
    {
        handledOffset = storedOffset;
        sentOffset = storedOffset;
        isInStep = false;
        listener.onRewind(queue.topic().name(), queue.queueId(), storedOffset, reason);
    }

    public QueueSubscription queue()
    {
        return queue;
    }

    /** Each input before this offset needs a step of its own, so that a refusal shows which one is at fault. */
    public void suspectBefore(final long queueOffset)
    {
        suspectEndOffset = Math.max(suspectEndOffset, queueOffset);
    }

    public boolean isSuspect(final long queueOffset)
    {
        return Math.max(0, queueOffset) < suspectEndOffset;
    }

    @Override
    public boolean isWaiting()
    {
        return isWaiting;
    }

    public void isWaiting(final boolean isToWait)
    {
        isWaiting = isToWait;
    }

    public long storedOffset()
    {
        return storedOffset;
    }

    public long handledOffset()
    {
        return handledOffset;
    }

    public void onHandled(final long nextOffset)
    {
        handledOffset = Math.max(handledOffset, nextOffset);
    }

    public boolean isStored()
    {
        return storedOffset == handledOffset;
    }

    /** Returns true if it has progress to send, and was not part of the next step yet. */
    public boolean tryJoinStep()
    {
        final boolean isNew = !isInStep && handledOffset > sentOffset;
        isInStep |= isNew;
        return isNew;
    }

    public void addTo(final Step step)
    {
        step.input(queue.topic().topicId(), queue.queueId(), queue.lease().generation(), queue.resetEpoch(),
            sentOffset, handledOffset);
    }

    public void onSent()
    {
        sentOffset = handledOffset;
        isInStep = false;
    }

    public void onStored(final long nextOffset, final ProcessorListener listener)
    {
        storedOffset = nextOffset;
        listener.onStored(queue.topic().name(), queue.queueId(), nextOffset);
    }

    /** The group's offset in another log does not show whether an unanswered step is stored. */
    private boolean hasStepsInOtherLog()
    {
        return sentOffset > storedOffset && logId != queue.position().brokerLogId();
    }
}
