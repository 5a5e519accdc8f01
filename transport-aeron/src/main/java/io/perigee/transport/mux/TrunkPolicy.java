package io.perigee.transport.mux;

/**
 * How the client's end of a trunk uses memory.
 *
 * @param outlivesBranches whether the trunk waits for further branches after its last one has closed.
 * @param keepsBuffers     whether a branch keeps its buffers after a burst, so that the next one allocates nothing.
 * @param windowsLength    bytes that are divided among the receive windows of the branches.
 */
record TrunkPolicy(boolean outlivesBranches, boolean keepsBuffers, int windowsLength)
{
    /** For the trunks that carry all sessions of a process. */
    static final TrunkPolicy SHARED = new TrunkPolicy(true, false, Integer.MAX_VALUE);
    /** For the trunks of an {@link OverflowTransport}, which only their branches poll. */
    static final TrunkPolicy OVERFLOW = new TrunkPolicy(false, true, 8 * 1024 * 1024);

    private static final int MAX_WINDOW_LENGTH = 512 * 1024;

    int windowLength(final int branchCount)
    {
        return Math.max(TrunkLayout.FIRST_LIMIT, Math.min(MAX_WINDOW_LENGTH, windowsLength / Math.max(1, branchCount)));
    }
}
