package io.perigee.transport.aeron;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * The client links of one connection. Their handlers and claims run application code on Aeron's buffers, for any length
 * of time, and an access to an unmapped buffer ends the JVM. Thread-safe.
 */
final class BufferUsers
{
    private final Queue<AeronClientLink> links = new ConcurrentLinkedQueue<>();
    /** The conductor's thread only. */
    private AeronClientLink suspect;

    void add(final AeronClientLink link)
    {
        links.removeIf(AeronClientLink::isFinished);
        links.add(link);
    }

    boolean isAnyInBuffer()
    {
        return links.stream().anyMatch(AeronClientLink::isInBuffer);
    }

    boolean isAnyOwnedByOtherThread()
    {
        return links.stream().anyMatch(AeronClientLink::isOwnedByOtherThread);
    }

    /** Whether a handler was in a stream that has ended, in this call and in the previous one. */
    boolean hasBlockedHandler()
    {
        if (null != suspect && suspect.isInClosedImage())
        {
            return true;
        }

        suspect = null;
        for (final AeronClientLink link : links)
        {
            suspect = link.isInClosedImage() ? link : suspect;
        }
        return false;
    }
}
