package io.perigee.transport.aeron.path;

/**
 * Gives each stream that a path has refused one turn before any stream gets a second. All turns have one length in
 * bytes. The sender visits its publications in a fixed order, in which the first of two neighbours would take nearly
 * all the room.
 */
final class Turns
{
    /** The refused streams that wait for their turn in this round, and those that have had it. */
    private int owedCount;
    private int nextCount;
    /** A stream has one turn in each round. A round ends when no refused stream waits for its turn. */
    private long round = 1;

    boolean isTurnOf(final SendStream stream)
    {
        if (round == stream.servedRound && 0 == owedCount)
        {
            round++;
            owedCount = nextCount;
            nextCount = 0;
        }
        return round != stream.servedRound;
    }

    void onRefused(final SendStream stream)
    {
        if (!stream.isOwedTurn)
        {
            stream.isOwedTurn = true;
            count(stream, 1);
        }
    }

    void onSent(final SendStream stream, final int length, final int turnLength)
    {
        stream.turnBytes += length;
        if (stream.turnBytes >= turnLength)
        {
            stopWaiting(stream);
            stream.turnBytes = 0;
            stream.servedRound = round;
        }
    }

    /** The stream has had its turn, has nothing more to send, or has left the path. */
    void stopWaiting(final SendStream stream)
    {
        if (stream.isOwedTurn)
        {
            stream.isOwedTurn = false;
            count(stream, -1);
        }
    }

    private void count(final SendStream stream, final int change)
    {
        if (round == stream.servedRound)
        {
            nextCount += change;
        }
        else
        {
            owedCount += change;
        }
    }
}
