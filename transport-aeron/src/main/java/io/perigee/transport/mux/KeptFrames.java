package io.perigee.transport.mux;

import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static io.perigee.transport.mux.TrunkLayout.PATCH_OFFSET;
import static io.perigee.transport.mux.TrunkLayout.SLOTS;

/**
 * The slots of a trunk, which hold the same frames at both ends. Their buffers grow on demand. Belongs to the thread
 * that writes the trunk at the server, and to the thread that polls it at the client.
 */
final class KeptFrames
{
    private final UnsafeBuffer[] frames = new UnsafeBuffer[SLOTS];
    private final int[] lengths = new int[SLOTS];

    void keep(final int slot, final DirectBuffer buffer, final int offset, final int length)
    {
        if (null == frames[slot] || frames[slot].capacity() < length)
        {
            frames[slot] = new UnsafeBuffer(new byte[BitUtil.findNextPositivePowerOfTwo(length)]);
        }
        frames[slot].putBytes(0, buffer, offset, length);
        lengths[slot] = length;
    }

    /** Returns false if the slot is empty, or its frame ends before the patch does. */
    boolean tryPatch(final int slot, final DirectBuffer buffer, final int offset, final int length)
    {
        final boolean fits = PATCH_OFFSET + length <= lengths[slot];
        if (fits)
        {
            frames[slot].putBytes(PATCH_OFFSET, buffer, offset, length);
        }
        return fits;
    }

    DirectBuffer frame(final int slot)
    {
        return frames[slot];
    }

    /** Returns 0 for an empty slot. */
    int length(final int slot)
    {
        return lengths[slot];
    }
}
