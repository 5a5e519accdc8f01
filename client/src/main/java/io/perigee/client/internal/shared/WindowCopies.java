package io.perigee.client.internal.shared;

import io.perigee.journal.record.BatchLayout;
import org.agrona.collections.ArrayUtil;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The copies that the readers of one mapped window make of it. The readers of a thread share them, so that a stretch of
 * the log is copied once, and stays in the cache. Thread-safe, and no thread waits for another.
 * <ul>
 * <li>Each reader adds one copy and holds at most one. So a free copy exists for a reader that needs one.</li>
 * <li>A copy that is held only grows. Its bytes stay, whatever other readers do during a handler or between polls.</li>
 * <li>A copy belongs to the thread that has emptied it last. Only that thread finds and extends it. A reader that has
 * moved to another thread still reads the bytes that it has seen, and releases the copy.</li>
 * </ul>
 */
public final class WindowCopies
{
    /** Bounds a search. Readers that are further apart would not find each other's bytes in the cache anyway. */
    private static final int MAX_SEARCHED = 32;

    private final AtomicReference<Copy[]> copies = new AtomicReference<>(new Copy[0]);
    /** The copies are emptied in turn. This is the index of the last one; a wrong value only costs time. */
    private volatile int newestIndex;

    /** A reader starts. */
    public void addReader()
    {
        final Copy added = new Copy();
        copies.updateAndGet((all) -> ArrayUtil.add(all, added));
    }

    /** @param held the reader's copy; null if it has none. */
    public void removeReader(final Copy held)
    {
        release(held);
        final Copy removed = holdFree(owner());
        copies.updateAndGet((all) -> ArrayUtil.remove(all, removed));
    }

    /**
     * Exchange a reader's copy for one that this thread may extend, and that has room for a batch record at a position.
     * The result starts at or before the position, and ends at or after it.
     *
     * @param held null if the reader has none.
     */
    public Copy exchange(final Copy held, final long epoch, final long position)
    {
        final long owner = owner();
        if (null != held && Copy.isOf(held.state.get(), owner) && held.reaches(epoch, position))
        {
            return held;
        }

        release(held);
        final Copy found = holdShared(owner, epoch, position);
        return null != found ? found : holdFree(owner).empty(epoch, position);
    }

    private Copy holdShared(final long owner, final long epoch, final long position)
    {
        final Copy[] all = copies.get();
        final int first = newestIndex + all.length;
        for (int i = 0; i < Math.min(all.length, MAX_SEARCHED); i++)
        {
            final Copy copy = all[(first - i) % all.length];
            final long state = copy.state.get();
            // The state changes if another thread empties the copy meanwhile.
            if (Copy.isOf(state, owner) && copy.reaches(epoch, position) && copy.state.compareAndSet(state, state + 1))
            {
                return copy;
            }
        }

        return null;
    }

    private Copy holdFree(final long owner)
    {
        int index = newestIndex;
        while (true)
        {
            final Copy[] all = copies.get();
            index = (index + 1) % all.length;
            final long state = all[index].state.get();
            if (0 == (state & Copy.HOLDERS_MASK) && all[index].state.compareAndSet(state, owner + 1))
            {
                newestIndex = index;
                return all[index];
            }
        }
    }

    private static void release(final Copy held)
    {
        if (null != held)
        {
            held.state.decrementAndGet();
        }
    }

    @SuppressWarnings("deprecation")
    private static long owner()
    {
        return Thread.currentThread().getId() << Copy.HOLDERS_BITS;
    }

    /** A stretch of the log that was valid when it was copied. */
    public static final class Copy
    {
        private static final int CAPACITY = 2 * BatchLayout.MAX_LENGTH;
        private static final int HOLDERS_BITS = 20;
        private static final long HOLDERS_MASK = (1L << HOLDERS_BITS) - 1;

        /** Off the heap, like frames: an accessor that meets both kinds of buffer is compiled to slower code. */
        private final UnsafeBuffer buffer = new UnsafeBuffer(ByteBuffer.allocateDirect(CAPACITY));
        /** The id of the owning thread in the high bits, and the number of holders in the low ones. */
        private final AtomicLong state = new AtomicLong();
        private long epoch;
        private long position;
        private int length;

        public UnsafeBuffer buffer()
        {
            return buffer;
        }

        /** Position of the buffer's start in the log. */
        public long position()
        {
            return position;
        }

        /** The valid bytes of the buffer. */
        public int length()
        {
            return length;
        }

        /** The bytes after the last length were written and checked. */
        public void extendTo(final int newLength)
        {
            length = newLength;
        }

        private static boolean isOf(final long state, final long owner)
        {
            return owner == (state & ~HOLDERS_MASK);
        }

        private boolean reaches(final long readerEpoch, final long readerPosition)
        {
            final long offset = readerPosition - position;
            return readerEpoch == epoch && offset >= 0 && offset <= Math.min(length, CAPACITY - BatchLayout.MAX_LENGTH);
        }

        private Copy empty(final long newEpoch, final long newPosition)
        {
            epoch = newEpoch;
            position = newPosition;
            length = 0;
            return this;
        }
    }
}
