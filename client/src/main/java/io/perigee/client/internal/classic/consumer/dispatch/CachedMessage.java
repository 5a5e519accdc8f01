package io.perigee.client.internal.classic.consumer.dispatch;

import io.perigee.common.message.MessageExt;

import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;

/**
 * A message that is not consumed yet. Its window guards the state; any thread may read whether it is done.
 */
public final class CachedMessage
{
    private static final AtomicIntegerFieldUpdater<CachedMessage> DONE =
        AtomicIntegerFieldUpdater.newUpdater(CachedMessage.class, "done");

    /** The neighbours among the messages of its window that are not done. */
    CachedMessage previous;
    CachedMessage next;
    /** Number of the messages that its window has got before. */
    long sequence;

    private final MessageExt message;
    private final long queueOffset;
    private final int lengthBytes;
    private final long position;
    private final Runnable whenDone;
    private int heapBytes;
    private Receipt receipt;
    private volatile int done;
    private boolean isSentBack;

    /**
     * @param whenDone null for nothing.
     */
    public CachedMessage(
        final MessageExt message, final long queueOffset, final int lengthBytes, final Runnable whenDone)
    {
        this.whenDone = whenDone;
        this.message = message;
        this.queueOffset = queueOffset;
        this.lengthBytes = lengthBytes;
        this.position = message.getCommitLogOffset();
        measureBody();
    }

    /** Update {@link #heapBytes()} after a change of the body. Called before the message is added to its window. */
    public void measureBody()
    {
        heapBytes = Math.max(lengthBytes, null == message.getBody() ? 0 : message.getBody().length);
    }

    public MessageExt message()
    {
        return message;
    }

    public long queueOffset()
    {
        return queueOffset;
    }

    /** Null unless its queue may be reread. */
    public Receipt receipt()
    {
        return receipt;
    }

    /** Called before it is added to its window. */
    public void receipt(final Receipt newReceipt)
    {
        receipt = newReceipt;
    }

    /** Length of its record. */
    public int lengthBytes()
    {
        return lengthBytes;
    }

    /** Length with the body as the application gets it, which may be decompressed. */
    public int heapBytes()
    {
        return heapBytes;
    }

    /** Position in the log of the broker. */
    public long position()
    {
        return position;
    }

    /** Whether the message is on its way back to the broker. */
    boolean isSentBack()
    {
        return isSentBack;
    }

    void isSentBack(final boolean isOnItsWay)
    {
        isSentBack = isOnItsWay;
    }

    boolean isDone()
    {
        return 0 != done;
    }

    void done()
    {
        DONE.lazySet(this, 1);
        if (null != receipt)
        {
            receipt.done();
        }
        if (null != whenDone)
        {
            whenDone.run();
        }
    }
}
