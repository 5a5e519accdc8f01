package io.perigee.gateway.remoting;

import io.perigee.gateway.loop.Loop;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Lets connections complete their long frames one after the other, while TCP holds the others back. A connection that
 * is silent or slow may still complete its frame, but the next one no longer waits for it.
 */
final class Turns
{
    private static final long CHECK_INTERVAL_MS = 25;
    private static final int MAX_CHECKS = 40;

    private final Set<RemotingConnection> waiting = new LinkedHashSet<>();
    private RemotingConnection current;
    private int checkCount;
    private long receivedBytes;

    Turns(final Loop loop)
    {
        loop.every(CHECK_INTERVAL_MS, this::check);
    }

    void add(final RemotingConnection connection)
    {
        waiting.add(connection);
        if (null == current)
        {
            startNext();
        }
    }

    void remove(final RemotingConnection connection)
    {
        waiting.remove(connection);
        if (connection == current)
        {
            startNext();
        }
    }

    private void check()
    {
        if (null != current)
        {
            final boolean isSilent = checkCount > 0 && receivedBytes == current.receivedBytes() && !current.isPaused();
            receivedBytes = current.receivedBytes();
            if (isSilent || ++checkCount > MAX_CHECKS)
            {
                startNext();
            }
        }
    }

    private void startNext()
    {
        checkCount = 0;
        current = waiting.isEmpty() ? null : waiting.iterator().next();
        if (null != current)
        {
            waiting.remove(current);
            current.onTurn();
        }
    }
}
