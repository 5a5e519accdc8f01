package io.perigee.transport.aeron;

import java.util.IdentityHashMap;
import java.util.Map;

/**
 * Limits the links of one transport that connect to one broker at the same time. Each step of a media driver visits all
 * streams, and each link waits for its memory, so hundreds of attempts would slow each other until all time out.
 * Thread-safe.
 */
final class ConnectTurns
{
    static final int MAX_TURNS = 8;

    private final Map<Object, Long> endNsByLink = new IdentityHashMap<>();
    private final long turnNs;
    private long lastOpenedNs;

    /** @param turnNs without a poll of its link after which a turn is free again. */
    ConnectTurns(final long turnNs, final long nowNs)
    {
        this.turnNs = turnNs;
        lastOpenedNs = nowNs;
    }

    /** Take a turn, or keep it. For each poll of a link that connects. */
    synchronized boolean tryTake(final Object link, final long nowNs)
    {
        if (MAX_TURNS == endNsByLink.size() && !endNsByLink.containsKey(link) &&
            !endNsByLink.values().removeIf((endNs) -> nowNs - endNs >= 0))
        {
            return false;
        }

        endNsByLink.put(link, nowNs + turnNs);
        return true;
    }

    synchronized void onOpened(final Object link, final long nowNs)
    {
        endNsByLink.remove(link);
        lastOpenedNs = nowNs;
    }

    synchronized void onClosed(final Object link)
    {
        endNsByLink.remove(link);
    }

    /** When the last link has opened; before the first one, when this was created. */
    synchronized long lastOpenedNs()
    {
        return lastOpenedNs;
    }
}
