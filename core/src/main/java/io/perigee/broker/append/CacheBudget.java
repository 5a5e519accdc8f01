package io.perigee.broker.append;

/**
 * Limits how much of the log is written through the page cache. The kernel clears and copies each such page, which
 * takes a tenth of a core or more at full load. So a short burst is cached, and a high rate that lasts is not.
 * Owned by the flusher agent.
 */
final class CacheBudget
{
    static final long BURST_LENGTH = 8 * 1024 * 1024;
    /** Allows 33 MB in a second. */
    static final long NS_PER_BYTE = 30;

    private long creditBytes = BURST_LENGTH;
    private long lastNs;

    CacheBudget(final long nowNs)
    {
        lastNs = nowNs;
    }

    /** Count a write, and return whether it is to be cached. The other writes count too. */
    boolean onWrite(final long lengthBytes, final long nowNs)
    {
        creditBytes = Math.max(0, Math.min(BURST_LENGTH, creditBytes + (nowNs - lastNs) / NS_PER_BYTE) - lengthBytes);
        lastNs = nowNs;
        return creditBytes > 0;
    }
}
