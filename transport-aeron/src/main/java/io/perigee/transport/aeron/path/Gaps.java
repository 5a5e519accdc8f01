package io.perigee.transport.aeron.path;

import java.util.Arrays;

/**
 * The ranges of a stream that its receiver has reported as lost. A gap is kept until its resent bytes have passed the
 * path. Until then a further report of it is only a repeat; afterwards it is another loss. So a retransmission is never
 * repeated while it waits in a queue, whatever the round trip is.
 */
final class Gaps
{
    /** Further gaps are ignored; the receiver reports each again when it has become the first. */
    static final int MAX_COUNT = 1024;
    /** So many losses of the same datagram are hardly chance. */
    static final int REPEATED_LOSS_COUNT = 3;

    /** Gaps beyond the count are kept for reuse. */
    private Gap[] gaps = {};
    private int count;
    private int unsentCount;
    private long highestPosition;
    private long repeatedPosition = -1;
    private int lossCount;

    /**
     * Add a reported range.
     *
     * @param passedBytes of the path, so long ago that none of them can still arrive.
     * @return the bytes that must be resent in addition; 0 for a repeated report.
     */
    int add(final long position, final int length, final long passedBytes)
    {
        long endPosition = position + length;
        for (int i = count - 1; i >= 0; i--)
        {
            final Gap gap = gaps[i];
            if (0 == gap.unsentLength() && gap.resentBytes <= passedBytes)
            {
                gaps[i] = gaps[--count];
                gaps[count] = gap;
            }
            else if (position >= gap.position && position < gap.endPosition)
            {
                if (position != gap.position || gap.firstResentBytes > passedBytes)
                {
                    return 0;
                }
                // The start of a long gap was lost again. Its later parts can still be on their way.
                endPosition = Math.min(endPosition, gap.firstEndPosition);
                gap.startAt(endPosition);
            }
            else if (position < gap.position)
            {
                endPosition = Math.min(endPosition, gap.position);
            }
        }
        if (MAX_COUNT == count)
        {
            return 0;
        }

        final Gap gap = take();
        gap.position = position;
        gap.unsentPosition = position;
        gap.endPosition = endPosition;
        gap.firstResentBytes = Long.MAX_VALUE;
        unsentCount++;
        countLoss(position);
        highestPosition = Math.max(highestPosition, endPosition);
        return gap.unsentLength();
    }

    /** Whether the same datagram was lost several times, since the last such result. */
    boolean takeRepeatedLoss()
    {
        final boolean isRepeated = lossCount >= REPEATED_LOSS_COUNT;
        lossCount = isRepeated ? 0 : lossCount;
        return isRepeated;
    }

    boolean hasUnsent()
    {
        return unsentCount > 0;
    }

    Gap firstUnsent()
    {
        Gap first = null;
        for (int i = 0; i < count; i++)
        {
            if (gaps[i].unsentLength() > 0 && (null == first || gaps[i].position < first.position))
            {
                first = gaps[i];
            }
        }
        return first;
    }

    /** @param sentBytes of the path, with those that were resent. */
    void onResent(final Gap gap, final int length, final long sentBytes)
    {
        if (length > 0)
        {
            gap.unsentPosition += length;
            gap.resentBytes = sentBytes;
            if (Long.MAX_VALUE == gap.firstResentBytes)
            {
                gap.startAt(gap.position);
            }
            unsentCount -= 0 == gap.unsentLength() ? 1 : 0;
        }
    }

    void clear()
    {
        count = 0;
        unsentCount = 0;
    }

    /** Only the first gap of a stream is reported again, so one count is enough. */
    private void countLoss(final long position)
    {
        if (position < highestPosition)
        {
            lossCount = position == repeatedPosition ? lossCount + 1 : 2;
            repeatedPosition = position;
        }
    }

    private Gap take()
    {
        if (count == gaps.length)
        {
            gaps = Arrays.copyOf(gaps, Math.max(8, 2 * count));
            for (int i = count; i < gaps.length; i++)
            {
                gaps[i] = new Gap();
            }
        }
        return gaps[count++];
    }

    /** A range within one term. */
    static final class Gap
    {
        private long position;
        private long unsentPosition;
        private long endPosition;
        /** The sent bytes of the path after the first and the last resent part. */
        private long firstResentBytes;
        private long resentBytes;
        private long firstEndPosition;

        long unsentPosition()
        {
            return unsentPosition;
        }

        int unsentLength()
        {
            return (int)(endPosition - unsentPosition);
        }

        /** All that was resent from a position on becomes the first part. */
        private void startAt(final long newPosition)
        {
            position = newPosition;
            firstEndPosition = unsentPosition;
            firstResentBytes = newPosition < unsentPosition ? resentBytes : Long.MAX_VALUE;
        }
    }
}
