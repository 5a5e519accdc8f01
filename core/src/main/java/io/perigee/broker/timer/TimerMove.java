package io.perigee.broker.timer;

/**
 * Asks for the first timers in a part of the log, and for their records to be read into memory.
 */
final class TimerMove extends LoaderRequest
{
    private static final int MAX_COUNT = 1024;

    /** The timers up to this key are left out. */
    final TimerKey cursor = new TimerKey();
    /** Start of the part; in the answer, how far it was read. */
    long position;
    long endPosition;
    /** The answer, in the order of the log. */
    final long[] positions = new long[MAX_COUNT];
    int count;
}
