package io.perigee.perf.load;

/**
 * The messages of the mixed load. Queue, length, tag and key follow from the number of a message, so that a subscriber
 * can check them. The body ends with that number.
 */
final class MixedLoad
{
    static final int QUEUES = 16;
    static final int TAGS = 8;
    static final int MIN_LENGTH = 40;
    static final int MAX_LENGTH = 400;

    private static final long GOLDEN_RATIO = 0x9E37_79B9_7F4A_7C15L;

    private MixedLoad()
    {
    }

    static int queueId(final long sequence)
    {
        return (int)(hash(sequence) >>> 60);
    }

    static int tagIndex(final long sequence)
    {
        return (int)(hash(sequence) >>> 56) & (TAGS - 1);
    }

    static int length(final long sequence)
    {
        return MIN_LENGTH + (int)((hash(sequence) >>> 32 & 0xFFFF) * (MAX_LENGTH - MIN_LENGTH + 1) >>> 16);
    }

    /** Eight letters, one for each four bits of the lower half of the number. */
    static long key(final long sequence)
    {
        long letters = sequence & 0xFFFF_FFFFL;
        letters = (letters | letters << 16) & 0x0000_FFFF_0000_FFFFL;
        letters = (letters | letters << 8) & 0x00FF_00FF_00FF_00FFL;
        letters = (letters | letters << 4) & 0x0F0F_0F0F_0F0F_0F0FL;
        return letters + 0x6161_6161_6161_6161L;
    }

    private static long hash(final long sequence)
    {
        final long product = sequence * GOLDEN_RATIO;
        return (product ^ product >>> 32) * GOLDEN_RATIO;
    }
}
