package io.perigee.transport.mux;

import io.perigee.transport.Link;
import io.perigee.transport.TransportResult;
import org.agrona.DirectBuffer;

import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The writing side of a trunk, for any number of threads, none of which ever waits. A branch that finds the trunk full
 * or in use keeps its frame and gets in line; the next thread that writes or polls serves the line first. So branches
 * take turns on a full trunk, and a busy one cannot starve the keep-alives of the others.
 */
final class TrunkWriter
{
    private final Link link;
    private final AtomicBoolean isTaken = new AtomicBoolean();
    /** The last branch that got in line; it refers to the one before. */
    private final AtomicReference<Branch> arrived = new AtomicReference<>();
    /** Of the thread that has taken the trunk. */
    private final ArrayDeque<Branch> line = new ArrayDeque<>();
    private final AtomicInteger lineLength = new AtomicInteger();
    private volatile boolean hasLine;
    private volatile boolean isHelloDue;
    private volatile boolean isOpen;

    TrunkWriter(final Link link)
    {
        this.link = link;
    }

    Link link()
    {
        return link;
    }

    /** The other end has said Hello: branches may write. */
    void open()
    {
        isOpen = true;
    }

    boolean isOpen()
    {
        return isOpen;
    }

    void sayHello()
    {
        isHelloDue = true;
    }

    /** Call {@link Branch#writeWaiting()} when it is the branch's turn. The branch is not in line yet. */
    void enqueue(final Branch branch)
    {
        lineLength.incrementAndGet();
        do
        {
            branch.before = arrived.get();
        }
        while (!arrived.compareAndSet(branch.before, branch));
    }

    /** The number of branches in line, with those that have just arrived. */
    int lineLength()
    {
        return lineLength.get();
    }

    /** Write what waits, as far as there is room. */
    void flush()
    {
        boolean isDue = hasWaiting();
        while (isDue && tryTake())
        {
            try
            {
                isDue = writeWaiting();
            }
            finally
            {
                release();
            }
            // A branch of another thread may have found the trunk in use, and that thread may not call again soon.
            isDue &= null != arrived.get();
        }
    }

    /** Take the trunk and claim a frame, unless others wait. If that succeeds, {@link #release()} must follow. */
    boolean tryTakeAndClaim(final int branchId, final int length)
    {
        if (!tryTake())
        {
            return false;
        }
        boolean isClaimed = false;
        try
        {
            isClaimed = (!hasWaiting() || writeWaiting()) && tryClaim(branchId, TrunkLayout.DATA, length);
            return isClaimed;
        }
        finally
        {
            if (!isClaimed)
            {
                release();
            }
        }
    }

    boolean tryTake()
    {
        return !isTaken.get() && isTaken.compareAndSet(false, true);
    }

    void release()
    {
        isTaken.set(false);
    }

    /** Claim a frame and write its header. The caller has taken the trunk. */
    boolean tryClaim(final int branchId, final int type, final int length)
    {
        long result = link.tryClaim(length);
        if (TransportResult.ADMIN_ACTION == result)
        {
            result = link.tryClaim(length);
        }
        if (result >= 0)
        {
            TrunkLayout.putHeader(link.claimedBuffer(), link.claimedOffset(), branchId, type);
        }
        else if (TransportResult.MAX_POSITION_EXCEEDED == result)
        {
            link.close();
        }
        return result >= 0;
    }

    /** Write a frame that is only a header. The caller has taken the trunk. */
    boolean tryWrite(final int branchId, final int type)
    {
        final boolean isClaimed = tryClaim(branchId, type, TrunkLayout.HEADER_LENGTH);
        if (isClaimed)
        {
            link.commit();
        }
        return isClaimed;
    }

    /** Write a frame from the buffer of a branch. The caller has taken the trunk. */
    boolean tryWriteData(final int branchId, final DirectBuffer frame, final int length)
    {
        final boolean isClaimed = tryClaim(branchId, TrunkLayout.DATA, TrunkLayout.HEADER_LENGTH + length);
        if (isClaimed)
        {
            link.claimedBuffer().putBytes(link.claimedOffset() + TrunkLayout.HEADER_LENGTH, frame, 0, length);
            link.commit();
        }
        return isClaimed;
    }

    private boolean hasWaiting()
    {
        return hasLine || isHelloDue || null != arrived.get();
    }

    /** Returns false if something still waits. */
    private boolean writeWaiting()
    {
        if (isHelloDue && link.isConnected() && tryClaim(0, TrunkLayout.HELLO, TrunkLayout.HEADER_LENGTH))
        {
            link.commit();
            isHelloDue = false;
        }
        if (!isOpen)
        {
            return false;
        }
        while (!line.isEmpty() || takeArrived())
        {
            if (!line.peekFirst().writeWaiting())
            {
                hasLine = true;
                return false;
            }
            lineLength.decrementAndGet();
            line.pollFirst().onLeftLine();
        }
        hasLine = false;
        return true;
    }

    private boolean takeArrived()
    {
        Branch branch = arrived.getAndSet(null);
        while (null != branch)
        {
            line.addFirst(branch);
            branch = branch.before;
            line.peekFirst().before = null;
        }
        return !line.isEmpty();
    }
}
