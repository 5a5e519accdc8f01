package io.perigee.transport.aeron.path;

/**
 * Gives each stream that a path has refused one datagram before any stream gets a second. Aeron visits its publications
 * in a fixed order, in which the first of two neighbours would take nearly all the room.
 */
final class Turns
{
    private int owedCount;
    /** A stream has one turn in each round. A round ends when no refused stream waits for its turn. */
    private long round = 1;

    boolean isTurnOf(final SendStream stream)
    {
        if (round == stream.servedRound && 0 == owedCount)
        {
            round++;
        }
        return round != stream.servedRound;
    }

    void onRefused(final SendStream stream)
    {
        if (round != stream.servedRound && !stream.isOwedTurn)
        {
            stream.isOwedTurn = true;
            owedCount++;
        }
    }

    /** The stream has sent, or has left the path. */
    void onServed(final SendStream stream)
    {
        stream.servedRound = round;
        if (stream.isOwedTurn)
        {
            stream.isOwedTurn = false;
            owedCount--;
        }
    }
}
