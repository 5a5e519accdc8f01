package io.perigee.broker.delivery.pull;

import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.PullEndEncoder;

/**
 * The origin of the messages of a pull. A source owns the cursor, sends the frames, and waits for more. Called by the
 * delivery agent, except for {@link #prefetch}.
 */
public interface PullSource
{
    /** The {@link #position()} of a pull that has sent all messages. */
    long AT_END = Long.MAX_VALUE;
    /** The {@link #position()} of a pull that may have a backlog, but has no place in the log. */
    long UNKNOWN = Long.MIN_VALUE;

    /**
     * Send the next frame, within the {@link ReadBudget}.
     *
     * @return true if a frame was sent. Otherwise the state of the pull says what it waits for; if it is still ready,
     *     it continues in its next turn.
     */
    boolean send(long nowNs);

    /** A log position near the next message. It decides whether the pull is live or late. */
    long position();

    /** Where a later pull resumes: a queue offset, or in log order a position. */
    long sentOffset();

    /** The end of the messages that can be read, in the same unit. */
    long endOffset();

    /** Whether offsets are positions of the log. */
    default boolean isInLogOrder()
    {
        return false;
    }

    /** Whether it sends each message of one queue, so that offsets count the sent messages. */
    default boolean sendsEachMessage()
    {
        return false;
    }

    /** Why the client may not read; OK if it may. */
    ErrorCode readStatus();

    /** Bring the messages from a value of the cursor on into memory, and return the value after them. */
    long prefetch(long from, Stretch stretch);

    /** Write the offsets of the last frame. */
    void describeEnd(PullEndEncoder end);

    /** Whether a status reports messages that this replica lacks, and that its master may have. */
    default boolean isGap(final ErrorCode status)
    {
        return ErrorCode.CORRUPT == status || ErrorCode.OFFSET_TOO_SMALL == status || ErrorCode.LOG_CHANGED == status;
    }

    /** Called before the first frame of each turn. */
    default void beginTurn()
    {
    }

    /** The pull has begun a long poll. The source {@linkplain PullScheduler#wake wakes} it for the next message. */
    default void await()
    {
    }

    /** The long poll ends without a message. */
    default void stopWaiting()
    {
    }

    /** Called a few times in a second, until the pull ends. */
    default void onTick(final long nowNs)
    {
    }

    /** The pull sends no more messages. Called once. */
    default void close()
    {
    }
}
