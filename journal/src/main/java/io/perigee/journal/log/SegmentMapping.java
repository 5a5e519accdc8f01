package io.perigee.journal.log;

import io.perigee.journal.storage.MappedRegion;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * One mapping of a segment. It ends when {@link SegmentMappings} and the last reader have released it. Any agent.
 */
final class SegmentMapping
{
    private final MappedRegion region;
    private final AtomicInteger users = new AtomicInteger(1);

    /** Create with one user. */
    SegmentMapping(final MappedRegion region)
    {
        this.region = region;
    }

    UnsafeBuffer buffer()
    {
        return region.buffer();
    }

    ByteBuffer newView()
    {
        return region.newView();
    }

    /** Add a user; false if the mapping has ended. */
    boolean retain()
    {
        return users.getAndUpdate((count) -> 0 == count ? 0 : count + 1) > 0;
    }

    void release()
    {
        if (1 == users.getAndUpdate((count) -> Math.max(0, count - 1)))
        {
            region.close();
        }
    }

    /** End the mapping now. No reader uses its buffer any more. */
    void close()
    {
        if (users.getAndSet(0) > 0)
        {
            region.close();
        }
    }
}
