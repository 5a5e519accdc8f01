package io.perigee.transport.mux;

import org.agrona.DirectBuffer;

import java.util.Arrays;

import static io.perigee.transport.mux.TrunkLayout.PATCH_OFFSET;
import static io.perigee.transport.mux.TrunkLayout.SLOTS;

/**
 * Shortens the frames that several branches of a trunk get. The frames of a message for many subscribers differ only in
 * their head, which has the numbers of the session and the pull.
 * <ol>
 * <li>The first one is sent as DATA, and leaves only its hash. So a frame for a single branch is not kept.
 * <li>The second one is sent as KEEP.
 * <li>Each further one is compared with the kept frame byte for byte, and sent as REPEAT.
 * </ol>
 * Belongs to the thread that has taken the trunk.
 */
final class RepeatEncoder
{
    /** Fewer branches never reach the third step. */
    static final int MIN_BRANCHES = 3;
    /** The bytes between the head and this length are hashed. They hold the header of the first record. */
    static final int MIN_FRAME_LENGTH = 128;

    private static final int HEAD_LENGTH = 64;
    private static final long HASH_FACTOR = 0x9E37_79B9_7F4A_7C15L;
    private static final int SLOT_SHIFT = Long.SIZE - Integer.numberOfTrailingZeros(SLOTS);

    private final TrunkWriter writer;
    private final KeptFrames kept = new KeptFrames();
    private final long[] hashes = new long[SLOTS];

    RepeatEncoder(final TrunkWriter writer)
    {
        this.writer = writer;
    }

    /**
     * @param frame wraps a whole array, and has at least {@link #MIN_FRAME_LENGTH} bytes.
     * @return false if the trunk is full; the slots are unchanged then.
     */
    boolean tryWrite(final int branchId, final DirectBuffer frame, final int length)
    {
        final long hash = hash(frame, length);
        final int slot = (int)(hash >>> SLOT_SHIFT);
        if (isKept(slot, frame, length))
        {
            final int patchLength = patchLength(kept.frame(slot), frame);
            return writer.tryWrite(branchId, TrunkLayout.REPEAT + slot, frame, PATCH_OFFSET, patchLength) &&
                kept.tryPatch(slot, frame, PATCH_OFFSET, patchLength);
        }

        final boolean isSecond = hash == hashes[slot];
        if (!writer.tryWrite(branchId, isSecond ? TrunkLayout.KEEP + slot : TrunkLayout.DATA, frame, 0, length))
        {
            return false;
        }
        hashes[slot] = hash;
        if (isSecond)
        {
            kept.keep(slot, frame, 0, length);
        }
        return true;
    }

    private boolean isKept(final int slot, final DirectBuffer frame, final int length)
    {
        final DirectBuffer other = kept.frame(slot);
        return length == kept.length(slot) && frame.getLong(0) == other.getLong(0) &&
            Arrays.equals(frame.byteArray(), HEAD_LENGTH, length, other.byteArray(), HEAD_LENGTH, length);
    }

    private static int patchLength(final DirectBuffer other, final DirectBuffer frame)
    {
        int end = HEAD_LENGTH;
        while (end > PATCH_OFFSET && frame.getLong(end - Long.BYTES) == other.getLong(end - Long.BYTES))
        {
            end -= Long.BYTES;
        }
        return end - PATCH_OFFSET;
    }

    private static long hash(final DirectBuffer frame, final int length)
    {
        long hash = length;
        for (int offset = HEAD_LENGTH; offset < MIN_FRAME_LENGTH; offset += Long.BYTES)
        {
            hash = (hash + frame.getLong(offset)) * HASH_FACTOR;
        }
        return hash;
    }
}
