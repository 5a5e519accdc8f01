package io.perigee.journal.log;

/** What the master or leader of a replica keeps, as of its last frame. Any agent. */
public final class LeaderRetention
{
    private static final long UNKNOWN = -1;

    private volatile long startPosition = UNKNOWN;
    private volatile long timeMs;
    private volatile long lengthBytes;

    /** A time or length of 0 is no bound. */
    public void set(final long newStartPosition, final long newTimeMs, final long newLengthBytes)
    {
        if (newStartPosition != startPosition || newTimeMs != timeMs || newLengthBytes != lengthBytes)
        {
            timeMs = newTimeMs;
            lengthBytes = newLengthBytes;
            startPosition = newStartPosition;
        }
    }

    /** The replica has become the leader itself. */
    public void forget()
    {
        startPosition = UNKNOWN;
    }

    boolean isKnown()
    {
        return UNKNOWN != startPosition;
    }

    /** Start of the leader's log. */
    long startPosition()
    {
        return startPosition;
    }

    long timeMs()
    {
        return timeMs;
    }

    long lengthBytes()
    {
        return lengthBytes;
    }

    /** Whether the leader's settings keep a segment of an age, which starts at a distance from the end of the log. */
    boolean keeps(final long ageMs, final long logLengthBytes)
    {
        return (0 == timeMs || ageMs < timeMs) && (0 == lengthBytes || logLengthBytes <= lengthBytes);
    }
}
