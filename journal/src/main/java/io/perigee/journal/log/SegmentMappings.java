package io.perigee.journal.log;

import io.perigee.journal.storage.StorageFile;
import io.perigee.journal.storage.StorageIo;

import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * Maps segments, within a bound: a process that has reached {@code vm.max_map_count} cannot even start a thread. The
 * newest segments are always mapped. An older one is mapped by its first reader, which for consumers and replicas is
 * the agent that prefetches, and takes the place of the one that was mapped first. A mapping needs no open file.
 */
final class SegmentMappings
{
    /** The newest segments have so many times the mappings of the older ones. */
    private static final int OLDER_DIVISOR = 8;

    private final StorageIo storageIo;
    private final int newestCount;
    private final ArrayDeque<SegmentMapping> newest = new ArrayDeque<>();
    private final AtomicReferenceArray<SegmentMapping> older;
    private final AtomicLong nextOlder = new AtomicLong();

    SegmentMappings(final StorageIo storageIo, final int newestCount)
    {
        this.storageIo = storageIo;
        this.newestCount = newestCount;
        older = new AtomicReferenceArray<>(Math.max(1, newestCount / OLDER_DIVISOR));
    }

    /** Number of the newest segments that are always mapped. */
    int newestCount()
    {
        return newestCount;
    }

    /** Recovery, then the preparer: map the next segment of the log, before readers can find it. */
    void mapNewest(final LogSegment segment)
    {
        final SegmentMapping mapping = map(segment);
        segment.replaceMapping(null, mapping);
        newest.addLast(mapping);
        if (newest.size() > newestCount)
        {
            newest.removeFirst().release();
        }
    }

    /** Any agent: the mapping of a segment that cannot be deleted meanwhile, to be released by the caller. */
    SegmentMapping retain(final LogSegment segment)
    {
        while (true)
        {
            final SegmentMapping last = segment.mapping();
            if (null != last && last.retain())
            {
                return last;
            }

            final SegmentMapping mapping = map(segment);
            if (segment.replaceMapping(last, mapping))
            {
                mapping.retain();
                final SegmentMapping evicted =
                    older.getAndSet((int)(nextOlder.getAndIncrement() % older.length()), mapping);
                if (null != evicted)
                {
                    evicted.release();
                }
                return mapping;
            }
            mapping.close();
        }
    }

    /** A file that is shorter grows. */
    private SegmentMapping map(final LogSegment segment)
    {
        try (StorageFile file = storageIo.open(segment.path()))
        {
            return new SegmentMapping(file.map(0, (int)(segment.endPosition() - segment.startPosition())));
        }
    }
}
