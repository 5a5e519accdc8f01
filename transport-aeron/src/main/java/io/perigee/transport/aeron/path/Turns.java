package io.perigee.transport.aeron.path;

/**
 * Gives each stream that a path has refused one datagram before any stream gets a second. Aeron visits its publications
 * in a fixed order, in which the first of two neighbours would take nearly all the room.
 */
final class Turns
{
    private int owedCount;
    /** Whether one of the refused streams was served, after which no other joins them. */
    private boolean isServing;

    boolean isTurnOf(final SendStream stream)
    {
        return !isServing || stream.isOwedTurn;
    }

    void onRefused(final SendStream stream)
    {
        if (!isServing && !stream.isOwedTurn)
        {
            stream.isOwedTurn = true;
            owedCount++;
        }
    }

    /** The stream has sent, or has left the path. */
    void onServed(final SendStream stream)
    {
        if (stream.isOwedTurn)
        {
            stream.isOwedTurn = false;
            isServing = --owedCount > 0;
        }
    }
}
