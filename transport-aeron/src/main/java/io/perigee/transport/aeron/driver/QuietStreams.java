package io.perigee.transport.aeron.driver;

import org.agrona.collections.Hashing;
import org.agrona.collections.Long2LongHashMap;

import java.util.function.IntSupplier;

/**
 * Thins the heartbeats or the status messages of streams that barely move, once a driver has many. Aeron sends ten of
 * each in a second, which are most of the datagrams of an idle link. Belongs to the agent that sends them.
 */
final class QuietStreams
{
    static final int MANY_STREAMS = 32;
    /** Less than a datagram, so that a sender with a window of two is never stopped. */
    static final int QUIET_LENGTH = 1024;
    /** Of so many repeats, the first is sent. */
    static final int THINNING = 5;

    /** At this number all streams are forgotten, because nothing tells which ones have ended. */
    private static final int MAX_STREAMS = 8192;
    private static final long UNKNOWN = -1;

    /** A hash of the last state, and how often it was repeated; by stream and session. */
    private final Long2LongHashMap states = new Long2LongHashMap(UNKNOWN);
    private final IntSupplier streamCount;

    QuietStreams(final IntSupplier streamCount)
    {
        this.streamCount = streamCount;
    }

    /** Whether a frame must be sent. A stream at offset 0 may still be connecting. */
    boolean isDue(final int sessionId, final int streamId, final int termId, final int termOffset, final int window)
    {
        if (0 == termOffset || streamCount.getAsInt() < MANY_STREAMS)
        {
            return true;
        }
        if (states.size() >= MAX_STREAMS)
        {
            states.clear();
        }

        final long key = Hashing.compoundKey(streamId, sessionId);
        final int state = Hashing.hash(Hashing.compoundKey(termId, termOffset / QUIET_LENGTH)) ^ window;
        final long last = states.get(key);
        final int repeats = UNKNOWN != last && state == (int)(last >> Integer.SIZE) ? (int)last % THINNING + 1 : 0;
        states.put(key, Hashing.compoundKey(state, repeats));
        return repeats <= 1;
    }
}
